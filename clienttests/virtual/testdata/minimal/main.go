// Command minimal is the smallest program that rejects a build, so that each build is quick.
package main

import _ "github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"

func main() {}
