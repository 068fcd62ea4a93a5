// Racy has a data race at the time that its argument names: "start", "start, then fail", "stop" or
// "never". It prints "ready" before it waits for the signal to stop.
package main

import (
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
)

var total int

func race() {
	var wg sync.WaitGroup
	wg.Add(2)
	for range 2 {
		go func() { total++; wg.Done() }()
	}
	wg.Wait()
}

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)
	if strings.HasPrefix(os.Args[1], "start") {
		race()
	}
	if strings.HasSuffix(os.Args[1], "fail") {
		fmt.Println("no database")
		os.Exit(3)
	}
	fmt.Println(strings.Repeat("a long log\n", 1000) + "ready")
	<-stop
	if os.Args[1] == "stop" {
		race()
	}
}
