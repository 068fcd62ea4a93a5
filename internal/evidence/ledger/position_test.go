package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPositionHasTheOwnersIsolationLevel(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	require.Equal(t, Position{}, m.Position(orders0, 0, w.end), "the level is unknown before a fetch")

	c := w.dial("c")
	c.last.ReadCommitted = true
	c.fetch(0, 10)
	require.Equal(t, Position{ReadCommitted: true}, m.Position(orders0, 0, w.end))

	m.rebalanceEagerly()
	require.Equal(t, Position{ReadCommitted: true}, m.Position(orders0, 0, w.end), "a rebalance does not change it")

	c.fetch(0, 10)
	w.dial("c").fetch(0, 10)
	require.Equal(t, Position{SharedID: true}, m.Position(orders0, 0, w.end))
}
