package clienttests

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// jvm runs Members.java, which hosts Java consumers that the test controls individually.
type jvm struct {
	in  io.WriteCloser
	pid int

	mu      sync.Mutex
	members map[string]*javaMember
}

// javaMember is one consumer in a jvm. The worker's lock guards its mutable fields.
type javaMember struct {
	*worker
	j           *jvm
	name        string
	done        map[string]int // how often each command has completed
	failed      string
	transitions []string        // the KIP-848 member states that it has entered, in order
	known       map[string]bool // the topics for which it has received metadata
}

var (
	// transitioned matches the Java consumer's log line for a change of state.
	transitioned = regexp.MustCompile(`clientId=([^,\]]+).*transitioned from \w+ to (\w+)`)
	// updated matches its log line for a metadata update, which lists all known partitions.
	updated   = regexp.MustCompile(`clientId=([^,\]]+).*Updated cluster metadata`)
	partition = regexp.MustCompile(`partition=(\S+)-\d+,`)
)

// startJVM starts Members.java, which runs until the test ends.
func startJVM(t testing.TB) *jvm { return startJVMWith(t) }

// startJVMWith is like startJVM, with arguments for Maven that select the client.
func startJVMWith(t testing.TB, mavenArgs ...string) *jvm {
	t.Helper()
	_, path := compiled(t, "Members", mavenArgs...)
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-Xshare:auto", "-Xmx256m",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
		"-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.consumer.internals.ConsumerMembershipManager=debug",
		"-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.Metadata=debug",
		"-cp", path, "Members")
	j := &jvm{members: map[string]*javaMember{}}
	var err error
	j.in, err = cmd.StdinPipe()
	require.NoError(t, err)
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	stderr, err := cmd.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	j.pid = cmd.Process.Pid
	var readers sync.WaitGroup
	readers.Go(func() { eachLine(stdout, j.told) })
	readers.Go(func() { eachLine(stderr, j.logged) })
	t.Cleanup(func() {
		_ = j.in.Close()
		kill := time.AfterFunc(10*time.Second, func() { _ = cmd.Process.Kill() })
		readers.Wait()
		_ = cmd.Wait()
		kill.Stop()
	})
	return j
}

func eachLine(r io.Reader, fn func(string)) {
	for s := bufio.NewScanner(r); s.Scan(); {
		fn(s.Text())
	}
}

func (j *jvm) find(name string) *javaMember {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.members[name]
}

func (j *jvm) told(line string) {
	f := strings.Split(line, "\t")
	if len(f) < 3 {
		return
	}
	m := j.find(f[1])
	if m == nil {
		return
	}
	n, _ := strconv.Atoi(f[2])
	m.change(func() {
		switch f[0] {
		case "assigned":
			m.owned += n
			m.called(f[0], n)
		case "revoked", "lost":
			m.owned -= n
			m.called(f[0], n)
		case "record":
			m.seen[f[2]]++
		case "done":
			m.done[f[2]]++
		case "error":
			m.calls = append(m.calls, "error: "+f[2])
		case "failed":
			m.failed = f[2]
			m.calls = append(m.calls, "error: "+f[2])
		}
	})
}

func (j *jvm) logged(line string) {
	if f := transitioned.FindStringSubmatch(line); f != nil {
		if m := j.find(f[1]); m != nil {
			m.change(func() { m.transitions = append(m.transitions, f[2]) })
		}
	}
	if f := updated.FindStringSubmatch(line); f != nil {
		if m := j.find(f[1]); m != nil {
			m.change(func() {
				for _, p := range partition.FindAllStringSubmatch(line, -1) {
					m.known[p[1]] = true
				}
			})
		}
	}
}

// start starts a consumer with name as its client ID. settings override the client's defaults.
func (j *jvm) start(name, addr, group, topic string, settings ...string) (*javaMember, error) {
	m := &javaMember{worker: newWorker(), j: j, name: name, done: map[string]int{}, known: map[string]bool{}}
	m.close = func() error {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		return m.do(ctx, "close")
	}
	m.commit = func(ctx context.Context) error { return m.do(ctx, "commit") }
	m.extend = func(add bool) error {
		if add {
			return j.say("extend", name)
		}
		return j.say("subscribe", name)
	}
	j.mu.Lock()
	j.members[name] = m
	j.mu.Unlock()
	line := append([]string{"start", name, topic, "client.id=" + name, "bootstrap.servers=" + addr, "group.id=" + group, "auto.offset.reset=earliest"}, settings...)
	return m, j.say(line...)
}

func (j *jvm) say(fields ...string) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	_, err := io.WriteString(j.in, strings.Join(fields, "\t")+"\n")
	return err
}

// do sends the consumer a command of Members.java, and waits until it completes or fails.
func (m *javaMember) do(ctx context.Context, command string) error {
	m.mu.Lock()
	before := m.done[command]
	m.mu.Unlock()
	if err := m.j.say(command, m.name); err != nil {
		return err
	}
	return m.until(ctx, command, func() bool { return m.done[command] > before || m.failed != "" })
}

// until waits until ok returns true. It calls ok with the member's lock held, after each change.
func (m *javaMember) until(ctx context.Context, what string, ok func() bool) error {
	for {
		m.mu.Lock()
		is, state := ok(), fmt.Sprintf("%d partitions, states %v, failure %q", m.owned, m.transitions, m.failed)
		m.mu.Unlock()
		if is {
			return nil
		}
		select {
		case <-m.moved:
		case <-ctx.Done():
			return fmt.Errorf("%s: waiting for %s: %w; %s", m.name, what, ctx.Err(), state)
		}
	}
}
