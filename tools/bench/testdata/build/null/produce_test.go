package produce

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestProduce(t *testing.T) {
	t.Skip("there is no broker")
	cl, _ := kgo.NewClient()
	defer cl.Close()
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
}
