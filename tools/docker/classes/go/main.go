// Command go starts an image with the Kafka module of Testcontainers. It prints the container's ID
// and its bootstrap address, and removes the container when standard input ends.
//
//	go IMAGE LABEL
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, image, label string) error {
	container, err := kafka.Run(ctx, image, testcontainers.WithLabels(map[string]string{label: ""}))
	if err != nil {
		return err
	}
	brokers, err := container.Brokers(ctx)
	if err != nil {
		return err
	}
	fmt.Println(container.GetContainerID(), brokers[0])
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	return container.Terminate(ctx, testcontainers.StopTimeout(0)) // its shell ignores SIGTERM
}
