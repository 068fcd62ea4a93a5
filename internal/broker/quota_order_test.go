package broker_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

var quotaKeys = map[byte]string{
	'p': "producer_byte_rate", 'c': "consumer_byte_rate", 'r': "request_percentage",
	'm': "controller_mutation_rate", 'n': "connection_creation_rate",
}

// quotaChanges parses entries such as "user=ada p1 c0; user= r2". A letter is a key of quotaKeys,
// and the digit after it is the value. The value 0 removes the key.
func quotaChanges(text string) *kmsg.AlterClientQuotasRequest {
	req := kmsg.NewPtrAlterClientQuotasRequest()
	for entry := range strings.SplitSeq(text, "; ") {
		words, e := strings.Fields(entry), kmsg.NewAlterClientQuotasRequestEntry()
		for part := range strings.SplitSeq(words[0], ",") {
			kind, name, _ := strings.Cut(part, "=")
			p := kmsg.AlterClientQuotasRequestEntryEntity{Type: kind}
			if name != "" {
				p.Name = &name
			}
			e.Entity = append(e.Entity, p)
		}
		for _, op := range words[1:] {
			e.Ops = append(e.Ops, kmsg.AlterClientQuotasRequestEntryOp{Key: quotaKeys[op[0]], Value: float64(op[1]-'0') * 1e9, Remove: op[1] == '0'})
		}
		req.Entries = append(req.Entries, e)
	}
	return req
}

func quotaOrder(resp *kmsg.DescribeClientQuotasResponse) string {
	letters := map[string]byte{}
	for letter, key := range quotaKeys {
		letters[key] = letter
	}
	var entries []string
	for _, e := range resp.Entries {
		var parts []string
		for _, p := range e.Entity {
			parts = append(parts, p.Type+"="+*cmp.Or(p.Name, new("")))
		}
		text := strings.Join(parts, ",") + ":"
		for _, v := range e.Values {
			text += string(letters[v.Key])
		}
		entries = append(entries, text)
	}
	return strings.Join(entries, " ")
}

// The orders are those of Apache Kafka 4.3.1 after the same requests.
func TestQuotasAreDescribedInKafkasOrder(t *testing.T) {
	t.Parallel()
	cl := brokertest.Dial(t, brokertest.Start(t, broker.Options{}))
	for _, step := range []struct{ changes, want string }{
		{"user=ada p1 c1 r1",
			"user=ada:crp"},
		{"client-id=shop,user=ada p1 c1",
			"user=ada:crp client-id=shop,user=ada:cp"},
		{"user=ada m1",
			"user=ada:pcmr client-id=shop,user=ada:cp"},
		{"user=ada p1 c1 r1 m1",
			"user=ada:pcmr client-id=shop,user=ada:cp"},
		{"user=ada r0",
			"user=ada:cmp client-id=shop,user=ada:cp"},
		{"user=ada p1",
			"user=ada:cmp client-id=shop,user=ada:cp"},
		{"user=ada p2",
			"user=ada:cmp client-id=shop,user=ada:cp"},
		{"user= m1 r1 c1 p1; client-id= r1 p1; ip=10.0.0.1 n1",
			"user=ada:cmp client-id=shop,user=ada:cp user=:pcmr ip=10.0.0.1:n client-id=:rp"},
		{"user=eve p1; user=bob c1; client-id=shop m1 p1",
			"user=ada:cmp client-id=shop,user=ada:cp user=eve:p user=bob:c user=:pcmr ip=10.0.0.1:n client-id=:rp client-id=shop:mp"},
		{"user= m0 r0 c0 p0; client-id= r0 p0; ip=10.0.0.1 n0; user=eve p0; user=bob c0",
			"user=ada:cmp client-id=shop,user=ada:cp client-id=shop:mp"},
		{"user=eve p0",
			"user=ada:cmp client-id=shop,user=ada:cp client-id=shop:mp"},
		{"client-id=shop c1",
			"client-id=shop:cmp user=ada:cmp client-id=shop,user=ada:cp"},
	} {
		cl.Do(quotaChanges(step.changes))
		resp := cl.Do(kmsg.NewPtrDescribeClientQuotasRequest()).(*kmsg.DescribeClientQuotasResponse)
		require.Equal(t, step.want, quotaOrder(resp), "after %s", step.changes)
	}
}
