package produce

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestProduce(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	cl, _ := kgo.NewClient(kgotest.Opts(k, "p")...)
	defer cl.Close()
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
}
