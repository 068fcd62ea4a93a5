package memguard

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// explain adds the limit and the ways out to an error about lack of memory.
func (g *Guard) explain(err error) error {
	return fmt.Errorf("%w; the limit is %s; %s", err, g.o.Source, g.advice())
}

func (g *Guard) advice() string {
	return "delete topics or records, lower their retention, set or lower -max-memory to drop the oldest records, or " + g.o.Raise
}

// log writes a line about the state. The caller holds g.mu.
func (g *Guard) log(level slog.Level, text string, used int64) {
	g.o.Log.Log(context.Background(), level, text,
		"used", textfmt.Bytes(used), "limit", g.o.Source, "largest_topics", largest(g.topicSizes()), "fix", g.advice())
}

func (g *Guard) topicSizes() map[string]int64 {
	sizes := map[string]int64{}
	for _, h := range g.holders {
		h.AddTopicSizes(sizes)
	}
	return sizes
}

// largest lists the three largest topics with their sizes.
func largest(sizes map[string]int64) string {
	names := sorted.Keys(sizes)
	sorted.Stable(names, func(a, b string) int { return cmp.Compare(sizes[b], sizes[a]) })
	names = names[:min(len(names), 3)]
	for i, name := range names {
		names[i] = fmt.Sprintf("%s (%s)", name, textfmt.Bytes(sizes[name]))
	}
	return strings.Join(names, ", ")
}
