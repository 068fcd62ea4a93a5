package transport

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

func TestChainRunsStagesInOrder(t *testing.T) {
	var calls []string
	step := func(name string) Stage {
		return func(r *Request, next Handler) (protocol.Response, error) {
			calls = append(calls, name)
			if r.ClientID == name {
				return name, nil
			}
			return next(r)
		}
	}
	h := Chain([]Stage{step("a"), step("b")}, func(*Request) (protocol.Response, error) { return "handler", nil })
	for _, responder := range []string{"handler", "a"} {
		resp, err := h(&Request{ClientID: responder})
		require.NoError(t, err)
		require.Equal(t, responder, resp)
	}
	require.Equal(t, []string{"a", "b", "a"}, calls)
}

func TestSlotsAreSeparateByTypeAndSession(t *testing.T) {
	type first int
	type second int
	var a, b Session
	*Slot[first](&a) = 7
	require.EqualValues(t, 7, *Slot[first](&a))
	require.Zero(t, *Slot[second](&a))
	require.Zero(t, *Slot[first](&b))
}
