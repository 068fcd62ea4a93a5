package testcontainers_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	mobynet "github.com/moby/moby/api/types/network"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/fakekafka/fakekafka/clients/testcontainers/kafka"
	"github.com/fakekafka/fakekafka/clients/testcontainers/redpanda"
	"github.com/fakekafka/fakekafka/fakekafka"
)

type broker interface {
	testcontainers.Container
	Fakekafka() *fakekafka.Cluster
}

// eachModule runs a test for both packages. port is the Kafka port inside the container.
func eachModule(t *testing.T, test func(t *testing.T, c broker, address, port string)) {
	t.Run("kafka", func(t *testing.T) {
		c, address := runKafka(t, kafkaImage)
		test(t, c, address, "9093/tcp")
	})
	t.Run("redpanda", func(t *testing.T) {
		c, address := runRedpanda(t)
		test(t, c, address, "9092/tcp")
	})
}

func TestRoundTrip(t *testing.T) {
	require.NoFileExists(t, dockerSocket)
	eachModule(t, func(t *testing.T, c broker, address, port string) {
		mapped, err := c.MappedPort(t.Context(), port)
		require.NoError(t, err)
		assert.Equal(t, "localhost", get(t, c.Host))
		assert.Equal(t, "localhost:"+mapped.Port(), address)

		client := newClient(t, address)
		brokers := metadata(t, client).Brokers
		require.Len(t, brokers, 1)
		assert.Equal(t, "localhost", brokers[0].Host)
		assert.EqualValues(t, mapped.Num(), brokers[0].Port)

		require.NoError(t, createTopic(t, client, "orders"))
		require.NoError(t, produce(t, client, "12.50"))
		assert.Equal(t, "12.50", consumeOne(t, address))
		c.Fakekafka().Topic("orders").AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("ada", "12.50")))
	})
}

func TestRestartKeepsRecordsAndOffsets(t *testing.T) {
	eachModule(t, func(t *testing.T, c broker, address, port string) {
		client := newClient(t, address)
		require.NoError(t, createTopic(t, client, "orders"))
		require.NoError(t, errors.Join(produce(t, client, "first"), produce(t, client, "second")))
		require.Equal(t, "first", consumeOne(t, address))

		for range 2 { // Docker accepts a repeated stop or start
			require.NoError(t, c.Stop(t.Context(), nil))
		}
		assert.False(t, c.IsRunning())
		assert.Equal(t, container.StateExited, get(t, c.State).Status)
		_, err := c.MappedPort(t.Context(), port)
		assert.ErrorContains(t, err, "not running")
		assert.Error(t, newClient(t, address).Ping(limited(t)))

		for range 2 {
			require.NoError(t, c.Start(t.Context()))
		}
		assert.True(t, c.IsRunning())
		assert.Equal(t, "second", consumeOne(t, address))
	})
}

func TestStartAndStopAfterTheBrokersOwnCalls(t *testing.T) {
	eachModule(t, func(t *testing.T, c broker, address, _ string) {
		k := c.Fakekafka()
		node := k.Broker(k.NodeIDs()[0])
		require.NoError(t, node.Kill()) // instead of "docker kill"
		require.NoError(t, c.Start(t.Context()))
		require.NoError(t, newClient(t, address).Ping(limited(t)))

		require.NoError(t, errors.Join(c.Stop(t.Context(), nil), node.Start(), c.Start(t.Context())))
		require.True(t, c.IsRunning())

		require.NoError(t, errors.Join(c.Stop(t.Context(), nil), node.Start(), c.Stop(t.Context(), nil)))
		require.Error(t, newClient(t, address).Ping(limited(t)))
	})
}

func TestRestartNeedsAContainerThatKeepsItsData(t *testing.T) {
	for want, opt := range map[string]option{
		"AutoRemove": testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.AutoRemove = true }),
		"tmpfs":      testcontainers.WithTmpfs(map[string]string{"/var/lib/kafka/data": "rw"}),
	} {
		c, _ := runKafka(t, kafkaImage, opt)
		require.NoError(t, c.Start(t.Context()), "the container is still running")
		require.NoError(t, c.Stop(t.Context(), nil))
		assert.ErrorContains(t, c.Start(t.Context()), want)
		assert.False(t, c.IsRunning())
	}
}

func TestTerminate(t *testing.T) {
	eachModule(t, func(t *testing.T, c broker, address, _ string) {
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		require.ErrorIs(t, c.Terminate(ended), context.Canceled)
		assert.Error(t, newClient(t, address).Ping(limited(t)), "the broker closes although the context has ended")
		assert.ErrorContains(t, c.Start(t.Context()), "terminated")
		assert.NoError(t, testcontainers.TerminateContainer(c))
	})
}

type logLines chan string

func (l logLines) Accept(line testcontainers.Log) { l <- string(line.Content) }

// all returns the log of a terminated container.
func (l logLines) all() (text string) {
	close(l)
	for line := range l {
		text += line
	}
	return text
}

func TestDockerIsNotContacted(t *testing.T) {
	listener, err := net.Listen("unix", dockerSocket)
	require.NoError(t, err)
	var requests atomic.Int32
	docker := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) })}
	go docker.Serve(listener)
	defer listener.Close()
	defer docker.Close()

	lines := make(logLines, 1000)
	common := options{
		testcontainers.WithName("broker"), testcontainers.WithLabels(map[string]string{"team": "billing"}), testcontainers.WithAlwaysPull(),
		testcontainers.WithExposedPorts("9101/tcp"), testcontainers.WithLogConsumers(lines), network.WithBridgeNetwork(), env("TZ", "UTC"),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.Memory, h.AutoRemove = 1<<30, true }),
	}
	k, _ := runKafka(t, kafkaImage, append(common, testcontainers.WithWaitStrategy(
		wait.ForListeningPort("9093/tcp"), wait.ForExposedPort(), wait.ForLog("Kafka Server started"),
		wait.ForLog(".*Transitioning from RECOVERY to RUNNING.*").AsRegexp()))...)
	r, _ := runRedpanda(t, append(common, testcontainers.WithAdditionalWaitStrategy(
		wait.ForListeningPort("9092"), wait.ForHTTP("/v1/status/ready").WithPort("9644/tcp"), wait.ForHTTP("/subjects").WithPort("8081/tcp"),
		wait.ForLog("Successfully started Redpanda!")))...)
	var logs string
	for _, c := range []broker{k, r} {
		info := get(t, c.Inspect)
		assert.Equal(t, "/broker", info.Name)
		assert.Equal(t, "billing", info.Config.Labels["team"])
		assert.Contains(t, info.Config.Env, "TZ=UTC")
		assert.Equal(t, testcontainers.SessionID(), c.SessionID())
		logs += readAll(t, get(t, c.Logs))
		require.NoError(t, testcontainers.TerminateContainer(c, testcontainers.RemoveVolumes("data")))
	}
	assert.Zero(t, requests.Load())

	close(lines) // Terminate has waited for the consumer
	var consumed []string
	for line := range lines {
		consumed = append(consumed, line)
	}
	for line := range strings.Lines(logs) {
		assert.Contains(t, consumed, line)
	}
}

func TestHooksAndNoStart(t *testing.T) {
	var calls []string
	hook := func(name string) []testcontainers.ContainerHook {
		return []testcontainers.ContainerHook{func(ctx context.Context, c testcontainers.Container) error {
			if c.IsRunning() {
				name += " running"
			}
			calls = append(calls, name)
			return nil
		}}
	}
	c, err := kafka.Run(t.Context(), kafkaImage, testcontainers.WithNoStart(), testcontainers.WithAdditionalLifecycleHooks(testcontainers.ContainerLifecycleHooks{
		PostCreates: hook("created"), PreStarts: hook("starting"), PostStarts: hook("started"), PostReadies: hook("ready"),
		PreStops: hook("stopping"), PostStops: hook("stopped"), PreTerminates: hook("terminating"), PostTerminates: hook("terminated"),
	}))
	testcontainers.CleanupContainer(t, c)
	require.NoError(t, err)
	assert.Equal(t, container.StateCreated, get(t, c.State).Status)
	assert.Equal(t, []string{"created"}, calls)
	require.NoError(t, c.Start(t.Context()))
	require.NoError(t, newClient(t, get(t, c.Brokers)[0]).Ping(limited(t)))
	require.NoError(t, c.Terminate(t.Context()))
	assert.Equal(t, []string{"created", "starting", "started running", "ready running", "stopping running", "stopped", "terminating", "terminated"}, calls)
}

func bind(port, hostPort string) option {
	return testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
		h.PortBindings = mobynet.PortMap{mobynet.MustParsePort(port): {{HostPort: hostPort}}}
	})
}

func TestFixedHostPort(t *testing.T) {
	first, address := runKafka(t, kafkaImage)
	_, port, _ := net.SplitHostPort(address)
	_, err := kafka.Run(t.Context(), kafkaImage, bind("9093/tcp", port))
	require.ErrorContains(t, err, port, "the port is in use")
	require.NoError(t, first.Terminate(t.Context()))
	_, again := runKafka(t, kafkaImage, bind("9093/tcp", port))
	assert.Equal(t, address, again)
}

func TestUnsupportedOptionsNameTheAlternative(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		option option
		want   string
	}{
		"network":      {network.WithNetwork([]string{"kafka"}, &testcontainers.DockerNetwork{Name: "test"}), "fakekafka's image"},
		"new network":  {network.WithNewNetwork(ended, nil), "fakekafka's image"},
		"host network": {testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.NetworkMode = "host" }), "MappedPort"},
		"command":      {testcontainers.WithCmdArgs("--smp=2"), "WithEnv"},
		"entrypoint":   {testcontainers.WithConfigModifier(func(c *container.Config) { c.Entrypoint = []string{"sh"} }), "WithEnv"},
		"file":         {testcontainers.WithFiles(testcontainers.ContainerFile{ContainerFilePath: "/jaas.conf"}), "WithEnv"},
		"volume":       {testcontainers.WithMounts(testcontainers.VolumeMount("data", "/data")), "DataDir"},
		"Dockerfile":   {testcontainers.WithDockerfile(testcontainers.FromDockerfile{Context: "."}), "base image"},
		"reuse":        {testcontainers.WithReuseByName("kafka"), "TestMain"},
		"host port":    {testcontainers.WithExposedPorts("9092:9092"), "PortBindings"},
		"other port":   {bind("9101/tcp", "9101"), "ports that fakekafka serves"},
		"no image":     {testcontainers.WithImage(""), "image name is empty"},
		"nil":          {nil, "option 1 is nil"},
		"startup":      {testcontainers.WithStartupCommand(testcontainers.NewRawCommand([]string{"rpk", "topic", "create", "a"})), "Topic(name).Create"},
		"wait exec":    {testcontainers.WithWaitStrategy(wait.ForExec([]string{"true"})), "Fakekafka()"},
		"wait log":     {testcontainers.WithWaitStrategy(wait.ForLog("binding to port")), "remove the strategy"},
		"wait port":    {testcontainers.WithWaitStrategy(wait.ForListeningPort("8082/tcp")), "remove the strategy"},
		"wait HTTP":    {testcontainers.WithWaitStrategy(wait.ForHTTP("/topics").WithPort("8082/tcp")), "remove the strategy"},
		"wait health":  {testcontainers.WithWaitStrategy(wait.ForHealthCheck()), "remove the strategy"},
		"wait file":    {testcontainers.WithWaitStrategy(wait.ForFile("/ready")), "remove the strategy"},
	} {
		t.Run(name, func(t *testing.T) {
			k, err := kafka.Run(t.Context(), kafkaImage, c.option)
			testcontainers.CleanupContainer(t, k)
			assert.ErrorContains(t, err, c.want)
			r, err := redpanda.Run(t.Context(), redpandaImage, c.option)
			testcontainers.CleanupContainer(t, r)
			assert.ErrorContains(t, err, c.want)
		})
	}
}

func TestUnsupportedMethodsNameTheAlternative(t *testing.T) {
	c, _ := runKafka(t, kafkaImage)
	code, _, err := c.Exec(t.Context(), []string{"kafka-topics", "--create", "--topic", "orders"})
	assert.NotZero(t, code)
	assert.ErrorContains(t, err, "Topic(name).Create")
	_, err = c.ContainerIP(t.Context())
	assert.ErrorContains(t, err, "MappedPort")
	_, err = c.MappedPort(t.Context(), "9092/tcp")
	assert.ErrorContains(t, err, "[9093]")
	assert.ErrorContains(t, c.CopyToContainer(t.Context(), nil, "/records", 0o600), "Topic(name).Load")
}

// docs/testcontainers.md replaces "docker pause" with these calls.
func TestIsolateReplacesPause(t *testing.T) {
	eachModule(t, func(t *testing.T, c broker, address, _ string) {
		client := newClient(t, address)
		require.NoError(t, createTopic(t, client, "orders"))
		k := c.Fakekafka()
		node := k.Broker(k.NodeIDs()[0])
		require.NoError(t, node.Isolate())

		conn, err := net.Dial("tcp", address)
		require.NoError(t, err, "a paused container still accepts connections")
		require.NoError(t, conn.Close())
		short, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		require.Error(t, client.Ping(short))
		require.Error(t, short.Err(), "the request failed before its deadline")

		require.NoError(t, node.Heal())
		require.NoError(t, produce(t, client, "12.50"))
		require.NoError(t, node.Isolate())
		require.NoError(t, c.Terminate(t.Context()))
	})
}
