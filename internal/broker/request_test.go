package broker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

func TestChainRunsStagesInOrder(t *testing.T) {
	var calls []string
	step := func(name string) stage {
		return func(r *request, next handler) (protocol.Response, error) {
			calls = append(calls, name)
			if r.client == name {
				return name, nil
			}
			return next(r)
		}
	}
	h := chain([]stage{step("a"), step("b")}, func(*request) (protocol.Response, error) { return "handler", nil })
	for _, responder := range []string{"handler", "a"} {
		resp, err := h(&request{client: responder})
		require.NoError(t, err)
		require.Equal(t, responder, resp)
	}
	require.Equal(t, []string{"a", "b", "a"}, calls)
}

func TestSlotsAreSeparateByTypeAndSession(t *testing.T) {
	type first int
	type second int
	var a, b session
	*slot[first](&a) = 7
	require.EqualValues(t, 7, *slot[first](&a))
	require.Zero(t, *slot[second](&a))
	require.Zero(t, *slot[first](&b))
}
