package clienttests

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// javaHost runs Consumers.java, which describes the lines that the two exchange. All scripts share
// one, because the start of a JVM takes more CPU time than a script.
type javaHost struct {
	writing sync.Mutex
	in      io.Writer
	exited  chan struct{}

	mu        sync.Mutex
	started   int
	questions map[string]chan []string // by the consumer's number
}

func startJavaHost(t *testing.T) *javaHost {
	_, path := compiled(t, "Consumers")
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp", path, "Consumers")
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())

	h := &javaHost{in: in, exited: make(chan struct{}), questions: map[string]chan []string{}}
	go func() {
		defer close(h.exited)
		eachLine(out, h.deliver)
	}()
	t.Cleanup(func() {
		_ = in.Close()
		<-h.exited
		require.NoError(t, cmd.Wait())
	})
	return h
}

func javaScriptClients(t *testing.T) []matrixClient {
	h := startJavaHost(t)
	client := func(name, key, value string) matrixClient {
		launch := func(_ *testing.T, target fakekafka.Target, m memberSpec) *worker {
			return m.consumer.run(func(stop <-chan struct{}) error {
				return h.consume(m.consumer, m.topics(), javaSettings(target, m, key, value), stop)
			})
		}
		return matrixClient{name: "Java " + name, isRange: name == "range", launch: launch}
	}
	const strategy, prefix = "partition.assignment.strategy", "org.apache.kafka.clients.consumer."
	return []matrixClient{
		client("range", strategy, prefix+"RangeAssignor"),
		client("cooperative-sticky", strategy, prefix+"CooperativeStickyAssignor"),
		client("KIP-848", "group.protocol", "consumer"),
	}
}

func javaSettings(target fakekafka.Target, m memberSpec, key, value string) map[string]string {
	d := m.consumer.deployment
	app := nativeSettings(m, key, value)
	app["enable.auto.commit"] = strconv.FormatBool(d.commits == autoCommits)
	app["metric.reporters"] = "" // JMX would take most of a consumer's start
	if d.addsPartitions {
		app["metadata.max.age.ms"] = milliseconds(metadataRefresh)
	}
	if rejoinAfterRebootstrap.applies(d) {
		app["metadata.recovery.strategy"] = "none"
	}
	return target.ClientConfig(m.id, m.opts...).Java(app)
}

// consume runs a consumer in the JVM until it has ended or its process has crashed.
func (h *javaHost) consume(c *scriptConsumer, topics []string, settings map[string]string, stop <-chan struct{}) error {
	number, questions := h.register()
	defer h.unregister(number)
	start := []string{number, "start", string(c.commits), strings.Join(topics, ",")}
	for key, value := range settings {
		start = append(start, key+"="+value)
	}
	h.send(start...)
	for {
		select {
		case <-h.exited:
			return errors.New("the JVM has exited")
		case <-c.alive.Done():
			h.send(number, "kill")
			return nil
		case <-stop:
			stop = nil
			h.send(number, "stop")
		case fields := <-questions:
			switch {
			case fields[0] != "ended":
				h.send(number, replyToJava(c, fields[0], fields[1:]))
			case len(fields) > 1:
				return errors.New(fields[1])
			default:
				return nil
			}
		}
	}
}

func replyToJava(c *scriptConsumer, question string, args []string) string {
	switch question {
	case "assigned":
		if c.assigned(parsePartitions(args)) {
			return "seek"
		}
	case "revoked", "lost":
		c.revoked(question, parsePartitions(args))
	case "record":
		offset, _ := strconv.ParseInt(args[1], 10, 64)
		c.handle(recordPosition{parsePartitions(args[:1])[0], offset})
	case "committed":
		if c.mustRewind() {
			return "rewind"
		}
	case "rewound":
		c.rewound()
	case "note":
		c.note("%s", args[0])
	}
	return "ok"
}

func parsePartitions(fields []string) (all []scriptPartition) {
	for _, field := range fields {
		topic, number, _ := strings.Cut(field, ":")
		index, _ := strconv.Atoi(number)
		all = append(all, scriptPartition{topic, int32(index)})
	}
	return all
}

func (h *javaHost) register() (number string, questions chan []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.started++
	// A consumer has at most one open question. After a kill, its last line can follow that question.
	number, questions = strconv.Itoa(h.started), make(chan []string, 2)
	h.questions[number] = questions
	return number, questions
}

func (h *javaHost) unregister(number string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.questions, number)
}

func (h *javaHost) deliver(line string) {
	fields := strings.Split(line, "\t")
	h.mu.Lock()
	defer h.mu.Unlock()
	if questions, ok := h.questions[fields[0]]; ok {
		questions <- fields[1:]
	}
}

func (h *javaHost) send(fields ...string) {
	h.writing.Lock()
	defer h.writing.Unlock()
	_, _ = io.WriteString(h.in, strings.Join(fields, "\t")+"\n") // consume reports a JVM that has exited
}
