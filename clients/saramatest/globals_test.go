package saramatest_test

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
)

// The test needs a process in which no meter has been created.
func TestBubbleNeedsNoGlobalState(t *testing.T) {
	const child = "SARAMATEST_CHILD"
	if os.Getenv(child) == "" {
		t.Parallel()
		cmd := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), child+"=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	stacks := make([]byte, 1<<20)
	if stacks = stacks[:runtime.Stack(stacks, true)]; strings.Contains(string(stacks), "go-metrics") {
		t.Errorf("the import started a goroutine:\n%s", stacks)
	}
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		registry := metrics.NewRegistry()
		client(func(config *sarama.Config) { config.MetricRegistry = registry }).Join(t, adaptertest.To(k, "worker"))
		k.Topic("orders").Produce(fk.V("order"))
		k.Group("billing").AwaitCommitted(t, "orders", 0, 1)
		if metrics.GetOrRegisterMeter("consumer-fetch-rate", registry).Count() == 0 {
			t.Error("the application's meter counted no fetch")
		}
	}, fk.Topic("orders", 1))
	// go-metrics panics if the parent of a prefixed registry has another type.
	if _, ok := metrics.DefaultRegistry.(*metrics.StandardRegistry); !ok || metrics.UseNilMetrics {
		t.Errorf("the default registry is a %T, and UseNilMetrics is %v", metrics.DefaultRegistry, metrics.UseNilMetrics)
	}
}
