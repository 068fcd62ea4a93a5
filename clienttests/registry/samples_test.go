//go:build long

// Package registry tests the schema registry with Confluent's serializers for Python and Go, and
// with franz-go's sr. Each client builds the same samples from its own types.
package registry

import (
	"context"
	"math/big"
	"os"
	"sync"
	"time"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// A sample is a value of one of the schemas in testdata. Its key is the Avro string "customer-1".
type sample struct {
	Format  string `json:"format"`
	Message string `json:"message"`
	file    string
	json    string // the form that docs/schema-registry.md describes
	text    string // for Protobuf, the text format
}

var samples = []sample{
	{Format: "AVRO", Message: "Order", file: "testdata/avro/order.avsc",
		json: `{"order_id": 9007199254740993, "customer": {"name": "Zoë"}, "status": "PAID", "note": "ring",
			"coupon": null, "counts": {"tea": 2}, "tags": ["a", "b"], "total": -12.50, "placed": 1704164645678,
			"due": 19753, "token": "\u0000\u00ff"}`},
	{Format: "JSON", Message: "Order", file: "testdata/json/order.json",
		json: `{"order_id": 9007199254740993, "customer": {"name": "Zoë"}, "status": "PAID", "coupon": null,
			"counts": {"tea": 2}}`},
	{Format: "PROTOBUF", Message: "Order", file: "testdata/protobuf/shop/order.proto",
		json: `{"order_id": 9007199254740993, "customer": {"name": "Zoë"}, "status": "PAID", "counts": {"tea": 2},
			"placed": "2024-01-02T03:04:05.678Z", "note": "ring", "account": 18446744073709551615, "token": "AP8=",
			"gift": false, "lines": []}`,
		text: `order_id: 9007199254740993 customer {name: "Zoë"} status: PAID counts {key: "tea" value: 2}
			placed {seconds: 1704164645 nanos: 678000000} note {value: "ring"} account: 18446744073709551615
			token: "\x00\xff"`},
	{Format: "PROTOBUF", Message: "Order.Line", file: "testdata/protobuf/shop/order.proto",
		json: `{"sku": "tea", "sizes": [-1, 2]}`, text: `sku: "tea" sizes: [-1, 2]`},
	{Format: "PROTOBUF", Message: "Refund", file: "testdata/protobuf/shop/order.proto",
		json: `{"order_id": -9007199254740993}`, text: `order_id: -9007199254740993`},
}

func (s sample) String() string { return s.Format + "-" + s.Message }

type customer struct {
	Name string `avro:"name" json:"name"`
}

type avroOrder struct {
	OrderID  int64          `avro:"order_id"`
	Customer customer       `avro:"customer"`
	Status   string         `avro:"status"`
	Note     *string        `avro:"note"`
	Coupon   *string        `avro:"coupon"`
	Counts   map[string]int `avro:"counts"`
	Tags     []string       `avro:"tags"`
	Total    *big.Rat       `avro:"total"`
	Placed   time.Time      `avro:"placed"`
	Due      time.Time      `avro:"due"`
	Token    []byte         `avro:"token"`
}

type jsonOrder struct {
	OrderID  int64          `json:"order_id"`
	Customer customer       `json:"customer"`
	Status   string         `json:"status"`
	Coupon   *string        `json:"coupon" jsonschema:"nullable"`
	Counts   map[string]int `json:"counts"`
}

// values returns the sample as the Go clients hold it, and an empty value of the same type.
func (s sample) values() (full, empty any) {
	const id = 1<<53 + 1 // a float64 cannot hold it
	zoe, counts := customer{"Zoë"}, map[string]int{"tea": 2}
	switch s.Format {
	case "AVRO":
		return &avroOrder{id, zoe, "PAID", new("ring"), nil, counts, []string{"a", "b"}, big.NewRat(-25, 2),
			time.Date(2024, 1, 2, 3, 4, 5, 678e6, time.UTC), time.Date(2024, 1, 31, 0, 0, 0, 0, time.UTC),
			[]byte{0, 0xff}}, new(avroOrder)
	case "JSON":
		return &jsonOrder{id, zoe, "PAID", nil, counts}, new(jsonOrder)
	}
	messages := orderProto().Messages()
	descriptor := map[string]protoreflect.MessageDescriptor{
		"Order": messages.Get(0), "Order.Line": messages.Get(0).Messages().Get(0), "Refund": messages.Get(1),
	}[s.Message]
	message := dynamicpb.NewMessage(descriptor)
	if err := prototext.Unmarshal([]byte(s.text), message); err != nil {
		panic(err)
	}
	return message, dynamicpb.NewMessage(descriptor)
}

// orderProto replaces generated code, which would need protoc.
var orderProto = sync.OnceValue(func() protoreflect.FileDescriptor {
	sources := &protocompile.SourceResolver{ImportPaths: []string{"testdata/protobuf"}}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(sources)}
	return must(compiler.Compile(context.Background(), "shop/order.proto"))[0]
})

func readFile(path string) string { return string(must(os.ReadFile(path))) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
