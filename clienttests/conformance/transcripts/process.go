package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// readyLine matches the line that fakekafka and apache-kafka/start.sh print when they are ready.
var readyLine = regexp.MustCompile(`^(?:fakekafka )?ready (?:on )?([^\s,]+:\d+)`)

// withBroker starts a broker process, calls use with its first address, and stops it. It returns an
// error with the end of the broker's log if the broker does not start, or exits by itself.
func withBroker(ctx context.Context, args []string, use func(addr string)) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var log bytes.Buffer
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Cancel = func() error {
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
			return cmd.Process.Kill() // Windows has no SIGTERM
		}
		return nil
	}
	cmd.WaitDelay = 30 * time.Second
	stdout, w := io.Pipe()
	cmd.Stdout, cmd.Stderr = w, &log
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	go func() {
		cmd.Wait() // the status is in cmd.ProcessState
		close(exited)
		w.Close()
	}()

	var addr string
	limit := time.AfterFunc(5*time.Minute, stop) // start.sh may first download Kafka
	for lines := bufio.NewScanner(stdout); addr == "" && lines.Scan(); {
		if m := readyLine.FindStringSubmatch(lines.Text()); m != nil {
			addr = m[1]
		}
	}
	limit.Stop()
	go io.Copy(io.Discard, stdout)

	problem := "did not start"
	if addr != "" {
		use(addr)
		problem = "exited during the replay"
		select {
		case <-exited:
		default:
			problem = ""
		}
	}
	stop()
	<-exited
	if problem == "" {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	return fmt.Errorf("the broker %s (%s): %s\n%s", problem, cmd.ProcessState, strings.Join(args, " "),
		strings.Join(lines[max(len(lines)-40, 0):], "\n"))
}

// settings returns the configs as sorted KEY=VALUE pairs.
func settings(config map[string]string) (pairs []string) {
	for _, name := range slices.Sorted(maps.Keys(config)) {
		pairs = append(pairs, name+"="+config[name])
	}
	return pairs
}

// replayOnFakekafka replays r's scenario over TCP, on a new process of the command at path.
func replayOnFakekafka(ctx context.Context, path string, r runner, known knownDifferences) (err error) {
	args := []string{path, "-listen", "127.0.0.1:0"}
	if !r.defaultTimings {
		args = append(args, "-kafka-timings")
	}
	if r.sc.Release != "" {
		args = append(args, "-kafka-version", r.sc.Release)
	}
	racks, config := r.sc.cluster(r.defaultTimings)
	if racks != nil {
		args = append(args, "-brokers", strconv.Itoa(len(racks)), "-racks", strings.Join(racks, ","))
	}
	for _, pair := range settings(config) {
		args = append(args, "-config", pair)
	}
	brokerErr := withBroker(ctx, args, func(addr string) {
		r.bootstrap, r.dialContext, r.runID = addr, dialTCP, fixedRunID
		err = r.replay(known)
	})
	return cmp.Or(brokerErr, err)
}

// withKafka runs one Apache Kafka broker with these KEY=VALUE settings while it calls use. An empty
// release selects the script's default.
func withKafka(ctx context.Context, script, release string, settings []string, use func(addr string)) error {
	data, err := os.MkdirTemp("", "transcripts-kafka-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(data)
	port := strconv.Itoa(29000 + os.Getpid()%500*2) // the controller takes the next one
	args := []string{script, data, port}
	if release != "" {
		args = append([]string{"env", "KAFKA_VERSION=" + release}, args...)
	}
	return withBroker(ctx, append(args, settings...), func(addr string) {
		time.Sleep(3 * time.Second) // Kafka accepts connections before the controller has unfenced it
		use(addr)
	})
}

var dialTCP = (&net.Dialer{Timeout: 5 * time.Second}).DialContext
