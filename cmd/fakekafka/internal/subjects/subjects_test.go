package subjects

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMismatches(t *testing.T) {
	// want is the subject that the warning advises, or "" for no warning.
	for _, c := range []struct{ subjects, topics, want string }{
		{"refund_request-value", "refund-request", "refund-request-value"},
		{"RefundRequestEvent-value", "other refund.request.event", "refund.request.event-value"},
		{"order-value", "orders", "orders-value"},
		{"ordres-key orders-value", "orders", "orders-key"},
		{"orders_key-value", "orders", "orders-key"},
		{"orders_value-value", "orders", "orders-value"},
		{"orders.schema-value", "orders", "orders-value"},
		{"orders", "orders", "orders-value"},

		{"orders-value", "orders", ""},
		{"orders-key", "orders", ""},
		{"order-value orders-value", "orders", ""},
		{"order-value", "order orders", ""},
		{"orders-v1-value", "orders-v2", ""},
		{"payments-value", "orders", ""},
		{"Order", "orders", ""},
		{"schemas-value", "_schemas", ""},
	} {
		var advised []string
		for _, m := range Mismatches(strings.Fields(c.subjects), strings.Fields(c.topics)) {
			advised = append(advised, m.Part.Subject(m.Topic))
		}
		require.Equal(t, c.want, strings.Join(advised, " "), c)
	}
}
