//go:build unix && soak

package frameworks_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestWatermillService(t *testing.T) {
	watermill := services[0]
	dir := watermill.worker.prepare(t)
	options := []fakekafka.Option{fakekafka.Topic("out", 4)}
	for _, topic := range watermill.topics {
		options = append(options, fakekafka.Topic(topic, 4))
	}
	order := func(i int) fakekafka.Record { return fakekafka.V(fmt.Sprint("order ", i)) }
	servicetest.Run(t, servicetest.Service{
		Options: options,
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Exec(name, func(*fakekafka.Process) *exec.Cmd { return exec.Command(filepath.Join(dir, "watermill")) })
		},
		Group: "shipping", In: "orders", Out: "out", Churn: true,
		Input:  order,
		Output: func(i int) []fakekafka.Record { return []fakekafka.Record{order(i)} },
	})
}
