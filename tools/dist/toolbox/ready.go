package main

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// kafkaStartLines has the messages of a starting Kafka that Testcontainers waits for. Each appears
// once, because a wait can count them.
const kafkaStartLines = `For tools that wait for Kafka's log:
  [KafkaServer id=%d] started
  Transitioning from RECOVERY to RUNNING
  Kafka Server started

`

// relayOutput copies the broker's standard output and adds kafkaStartLines. The broker prints its
// ready line when clients can connect, and scripts read its addresses up to the next blank line, so
// the lines follow that one. Write errors are ignored: a closed log must not block the broker.
func relayOutput(to io.Writer, from io.Reader, env dockerimage.Variables) {
	id, err := strconv.ParseUint(cmp.Or(env.Setting("node.id", "broker.id"), "1"), 10, 31)
	if err != nil { // -1 asks Kafka to generate the ID
		id = 1
	}
	r, isReady := bufio.NewReader(from), false
	for {
		line, err := r.ReadString('\n')
		fmt.Fprint(to, line)
		if err != nil {
			return
		}
		if isReady && line == "\n" {
			fmt.Fprintf(to, kafkaStartLines, id)
			break
		}
		isReady = isReady || strings.HasPrefix(line, "fakekafka ready on ")
	}
	_, _ = io.Copy(to, r)
	_, _ = io.Copy(io.Discard, r)
}
