# The service that stays in Docker. The test runs a client in it.
services:
  app:
    image: $IMAGE
    command: sleep 3600
