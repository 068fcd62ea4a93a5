package protobuf

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

var (
	_ format.Respeller = (*schema)(nil)
	_ format.Varier    = (*schema)(nil)
	_ format.Presenter = (*schema)(nil)
)

func requireRespelled(t *testing.T, s *schema, message, document, want string) {
	t.Helper()
	payload, err := s.Encode([]byte("{}"), message, format.NoLimit)
	require.NoError(t, err)
	parse := func(text []byte) (value any) {
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		require.NoError(t, d.Decode(&value))
		return value
	}
	require.Equal(t, parse([]byte(want)), parse(s.Respell([]byte(document), payload)))
}

func TestRespell(t *testing.T) {
	s := mustParse(t, sample(t, "order.proto"))
	unset, _ := json.Marshal(schemas.Unset)
	for _, c := range []struct{ message, json, want string }{
		{"Order", `{"orderId":"a","status":1,"previous":{"lines":[{"count":"2"},{}]}}`, `{"order_id":"a","status":"PAID","previous":{"lines":[{"count":2},{}]}}`},
		{"Order", `{"bySku":{"1e1":{"count":1.0}},"flags":{"1e1":true},"@unknown":"eAE"}`, `{"by_sku":{"1e1":{"count":1}},"flags":{"10":true},"@unknown":"eAE="}`},
		{"Order", `{"order_id":null,"lines":null,"flags":null,"note":null,"cash":null}`, `{"order_id":"","lines":[],"flags":{},"note":` + string(unset) + `,"cash":` + string(unset) + `}`},
		{"Scalars", `{"u64":"18446744073709551615","f":16777217,"d":"1.50","raw":"-_8","by_bool":{"true":1}}`, `{"u64":18446744073709551615,"f":16777216,"d":1.5,"raw":"+/8=","by_bool":{"true":"PAID"}}`},
		{"Known", `{"time":"2024-01-31T13:00:00.5+01:00","duration":{"seconds":2},"count":"7","value":null}`, `{"time":"2024-01-31T12:00:00.500Z","duration":"2s","count":7,"value":null}`},
		{"Known", `{"any":{"@type":"x/google.type.Money","currencyCode":"EUR"}}`, `{"any":{"@type":"x/google.type.Money","currency_code":"EUR"}}`},
		{"Known", `{"any":{"@type":"x/google.protobuf.Duration","value":"1.5s"}}`, `{"any":{"@type":"x/google.protobuf.Duration","value":"1.500s"}}`},
		{"Known", `{"any":{"@type":"x/google.protobuf.Empty","value":{}}}`, `{"any":{"@type":"x/google.protobuf.Empty"}}`},
		{"Known", `{"any":{"typeUrl":"x"}}`, `{"any":{"type_url":"x"}}`},
	} {
		requireRespelled(t, s, c.message, c.json, c.want)
	}
	for _, misfit := range []string{`{"typo":"1","status":"LOST","lines":{"count":"1"},"previous":3}`, `{"order_id":"a","orderId":"b"}`, `[]`} {
		requireRespelled(t, s, "Order", misfit, misfit)
	}
	require.Equal(t, "{", string(s.Respell([]byte("{"), []byte{0})))
}

func TestNotations(t *testing.T) {
	s := mustParse(t, proto3+`import "confluent/type/decimal.proto"; import "google/type/date.proto"; import "google/type/timeofday.proto";
		message M { confluent.type.Decimal n = 1; google.type.Date d = 2; google.type.TimeOfDay t = 3; }`)
	for presented, decoded := range map[string]string{
		`{"n":12.50}`:         `{"n":{"value":"BOI=","precision":4,"scale":2}}`,
		`{"n":1.28}`:          `{"n":{"value":"AIA=","precision":3,"scale":2}}`,
		`{"n":-0.128}`:        `{"n":{"value":"gA==","precision":3,"scale":3}}`,
		`{"n":0}`:             `{"n":{"value":"AA==","precision":1,"scale":0}}`,
		`{"n":5e3}`:           `{"n":{"value":"BQ==","precision":1,"scale":-3}}`,
		`{"d":"2024-02-29"}`:  `{"d":{"year":2024,"month":2,"day":29}}`,
		`{"t":"13:05:09.25"}`: `{"t":{"hours":13,"minutes":5,"seconds":9,"nanos":250000000}}`,
		// These have no usual notation.
		`{"d":{"year":0,"month":2,"day":1}}`:                      "",
		`{"d":{"year":2023,"month":2,"day":29}}`:                  "",
		`{"t":{"hours":24,"minutes":0,"seconds":0,"nanos":0}}`:    "",
		`{"n":{"value":"AQ==","precision":0,"scale":2000000000}}`: "",
	} {
		if decoded == "" {
			decoded = presented
		}
		payload, err := s.Encode([]byte(presented), "", format.NoLimit)
		require.NoError(t, err)
		got, err := s.Decode(payload)
		require.NoError(t, err)
		require.Equal(t, decoded, string(got))
		got, err = s.Present(payload)
		require.NoError(t, err)
		require.Equal(t, presented, string(got))
		requireRespelled(t, s, "", presented, decoded)
	}
	for _, document := range []string{`{"n":"x"}`, `{"n":1e9999}`, `{"d":"2023-02-29"}`, `{"t":1}`} {
		_, err := s.Encode([]byte(document), "", format.NoLimit)
		require.ErrorContains(t, err, "such as")
	}
}
