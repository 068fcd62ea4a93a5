package clienttests

import (
	"context"
	"fmt"
	"slices"
	"testing"
)

func TestShortcutsChangeNoResultInPython(t *testing.T) { compareResults(t, pythonScenarios(t), nil) }

func TestShortcutsChangeNoResultInNode(t *testing.T) { compareResults(t, nodeScenarios(t), nil) }

func pythonScenarios(tb testing.TB) []scenario {
	return []scenario{{name: "kafka-python", run: resumes(pythonStory(tb))}}
}

func nodeScenarios(tb testing.TB) []scenario {
	return []scenario{{name: "kafkajs", run: resumes(nodeStory(tb))}}
}

// resumes runs a producer and a consumer twice. The second consumer starts at the first one's commit.
func resumes(p program) func(*trial) {
	const n = 20
	round := func(tr *trial, name string, first int) bool {
		return tr.step(name+" produce", stepLimit, func(ctx context.Context) error {
			return p.produce(ctx, tr.addr, "orders", "none", makeRecords(first, n))
		}) && tr.op(name+" consume", stepLimit, func(ctx context.Context) (any, error) {
			got, err := p.consume(ctx, tr.addr, "orders", "billing", 1, n)
			var positions []string
			for _, d := range got {
				positions = append(positions, fmt.Sprintf("%s at %d/%d", d.Key, d.Partition, d.Offset))
			}
			slices.Sort(positions)
			return positions, err
		})
	}
	return func(tr *trial) { _ = round(tr, "first", 0) && round(tr, "second", n) }
}
