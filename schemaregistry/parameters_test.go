package schemaregistry_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry"
)

const (
	isJSON     = `"schemaType":"JSON"`
	sortedJSON = `{"title":"t","type":"object"}`
	otherJSON  = `{"type":"object","title":"t"}`
)

func invoiceBody(v int) string {
	return body(invoice, moneyIn("money"), fmt.Sprintf(`"metadata":{"properties":{"v":"%d"}}`, v))
}

// startFilled starts a registry with these versions. Those in brackets are soft-deleted.
//
//	subject   versions   IDs
//	money     1          1
//	invoice   1 2 [3]    2 3 [4]   all refer to money and have the property v
//	copy      1          2
//	gone      [1]        [2]
//	proto     1          5
//	json      1          6
//
// It also returns the GUID of ID 2.
func startFilled(t *testing.T) (api, string) {
	_, _, a := start(t, schemaregistry.Compatibility("NONE"))
	a.register("money", money, 1)
	for v := 1; v <= 3; v++ {
		a.ok("POST /subjects/invoice/versions", invoiceBody(v), "")
	}
	a.ok("POST /subjects/copy/versions", invoiceBody(1), "")
	a.ok("POST /subjects/gone/versions", invoiceBody(1), "")
	a.register("proto", orderProto, 5, `"schemaType":"PROTOBUF"`)
	a.register("json", sortedJSON, 6, isJSON)
	a.ok("DELETE /subjects/invoice/versions/3", "", "")
	a.ok("DELETE /subjects/gone", "", "")
	a.ok("PUT /mode/proto", `{"mode":"READONLY"}`, "")
	var e struct{ GUID string }
	require.NoError(t, json.Unmarshal([]byte(a.ok("GET /schemas/ids/2", "", "")), &e))
	return a, e.GUID
}

func TestQueryParameters(t *testing.T) {
	t.Parallel()
	const (
		inlined    = `Money\",\"fields\"` // the definition of the referenced type, in a JSON string
		descriptor = `"schema":"Cg`       // base64 for a file descriptor's first tag
		contexts   = `42208`
	)
	// The response must contain want with the query, and must not contain it without.
	for _, c := range []struct{ request, query, body, want string }{
		{"GET /contexts", "contextPrefix=.eu", "", `[]`},
		{"GET /contexts", "offset=1", "", `[]`},
		{"GET /contexts", "limit=x", "", `400`},

		{"GET /schemas", "subjectPrefix=mon", "", `[{"subject":"money"`},
		{"GET /schemas", "subjectPrefix=:.eu:", "", contexts},
		{"GET /schemas", "deleted=true", "", `"subject":"gone"`},
		{"GET /schemas?subjectPrefix=invoice", "latestOnly=true", "", `[{"subject":"invoice","version":2`},
		{"GET /schemas?subjectPrefix=json", "ruleType=ENCRYPT", "", `[]`},
		{"GET /schemas", "offset=3", "", `[{"subject":"json"`},
		{"GET /schemas?offset=3", "limit=1", "", `object\"}"}]`},

		{"GET /schemas/ids/2", "subject=invoice", "", `"subject":"invoice","version":1`},
		{"GET /schemas/ids/2", "subject=:.:gone", "", `"subject":"gone","version":1`},
		{"GET /schemas/ids/1", "subject=unknown", "", `"subject":"money","version":1`},
		{"GET /schemas/ids/2", "subject=:.eu:invoice", "", contexts},
		{"GET /schemas/ids/2", "format=resolved", "", inlined},
		{"GET /schemas/ids/5", "format=serialized", "", descriptor},
		{"GET /schemas/ids/2", "format=logical", "", `support the format \"logical\"`},
		{"GET /schemas/ids/2", "fetchMaxId=true", "", `"maxId":6`},
		{"GET /schemas/ids/2/schema", "subject=:.eu:invoice", "", contexts},
		{"GET /schemas/ids/2/schema", "format=resolved", "", `Money","fields"`},
		{"GET /schemas/ids/2/subjects", "subject=:.eu:invoice", "", contexts},
		{"GET /schemas/ids/2/subjects", "deleted=true", "", `["copy","gone","invoice"]`},
		{"GET /schemas/ids/2/subjects", "offset=1", "", `["invoice"]`},
		{"GET /schemas/ids/2/subjects", "limit=1", "", `["copy"]`},
		{"GET /schemas/ids/2/versions", "subject=:.eu:invoice", "", contexts},
		{"GET /schemas/ids/2/versions", "deleted=true", "", `{"subject":"gone","version":1}`},
		{"GET /schemas/ids/2/versions", "offset=1", "", `[{"subject":"invoice","version":1}]`},
		{"GET /schemas/ids/2/versions", "limit=1", "", `[{"subject":"copy","version":1}]`},
		{"GET /schemas/guids/GUID", "format=resolved", "", inlined},
		{"GET /schemas/guids/GUID/ids", "offset=1", "", `[]`},
		{"GET /schemas/guids/GUID/ids", "limit=x", "", `"error_code":400`},

		{"GET /subjects", "subjectPrefix=:*:in", "", `["invoice"]`},
		{"GET /subjects", "subjectPrefix=a;b", "", `[]`},
		{"GET /subjects", "subjectPrefix=%zz", "", `400`},
		{"GET /subjects", "deleted=true", "", `"copy","gone","invoice"`},
		{"GET /subjects", "deletedOnly=true", "", `["gone"]`},
		{"GET /subjects", "offset=4", "", `["proto"]`},
		{"GET /subjects", "offset=2147483648", "", `[]`},
		{"GET /subjects", "limit=1", "", `["copy"]`},
		{"GET /subjects", "limit=9223372036854775808", "", `400`},

		{"POST /subjects/json", "normalize=true", body(otherJSON, isJSON), `"id":6`},
		{"POST /subjects/invoice", "deleted=true", invoiceBody(3), `"version":3`},
		{"POST /subjects/invoice", "format=resolved", invoiceBody(1), inlined},
		{"DELETE /subjects/gone", "permanent=true", "", `[1]`},

		{"GET /subjects/invoice/metadata", "key=v&value=1", "", `"version":1,"id":2`},
		{"GET /subjects/invoice/metadata", "key=v&value=1&key=w&value=", "", `40403`},
		{"GET /subjects/invoice/metadata", "key=v", "", `"error_code":400`},
		{"GET /subjects/invoice/metadata?key=v&value=3", "deleted=true", "", `"version":3`},
		{"GET /subjects/invoice/metadata?key=v&value=1", "format=resolved", "", inlined},

		{"GET /subjects/invoice/versions", "deleted=true", "", `[1,2,3]`},
		{"GET /subjects/invoice/versions", "deletedOnly=true", "", `[3]`},
		{"GET /subjects/invoice/versions", "deletedAsNegative=true", "", `[1,2,-3]`},
		{"GET /subjects/gone/versions", "deletedAsNegative=true", "", `[-1]`},
		{"GET /subjects/invoice/versions", "offset=1", "", `[2]`},
		{"GET /subjects/invoice/versions", "limit=1", "", `[1]`},
		{"POST /subjects/new/versions", "normalize=true", body(otherJSON, isJSON), `"id":6`},
		{"POST /subjects/new/versions", "format=resolved", invoiceBody(1), inlined},

		{"GET /subjects/invoice/versions/3", "deleted=true", "", `"id":4`},
		{"GET /subjects/invoice/versions/1", "format=RESOLVED", "", inlined},
		{"GET /subjects/proto/versions/latest", "format=serialized", "", descriptor},
		{"DELETE /subjects/invoice/versions/2", "permanent=true", "", `40407`},
		{"GET /subjects/invoice/versions/3/schema", "deleted=true", "", `"Invoice"`},
		{"GET /subjects/invoice/versions/1/schema", "format=resolved", "", `Money","fields"`},
		{"GET /subjects/money/versions/1/referencedby", "deleted=true", "", `[2,3,4]`},
		{"GET /subjects/money/versions/1/referencedby", "offset=1", "", `[3]`},
		{"GET /subjects/money/versions/1/referencedby", "limit=1", "", `[2]`},

		{"POST /compatibility/subjects/money/versions", "verbose=true", body(money), `"messages":[]`},
		{"POST /compatibility/subjects/money/versions/1", "verbose=true", body(money), `"messages":[]`},
		{"POST /compatibility/subjects/money/versions/1", "verbose=true", body(`{`), `{"is_compatible":false,"messages":["Invalid schema`},

		{"GET /config/money", "defaultToGlobal=true", "", `"NONE"`},
		{"GET /mode/money", "defaultToGlobal=true", "", `"READWRITE"`},
		{"PUT /mode", "force=true", `{"mode":"IMPORT"}`, `{"mode":"IMPORT"}`},
		{"PUT /mode/money", "force=true", `{"mode":"IMPORT"}`, `{"mode":"IMPORT"}`},
	} {
		t.Run(c.request+" "+c.query, func(t *testing.T) {
			require.NotContains(t, respond(t, c.request, "", c.body), c.want)
			require.Contains(t, respond(t, c.request, c.query, c.body), c.want)
		})
	}
}

// respond returns the response of a new, filled registry.
func respond(t *testing.T, request, query, body string) string {
	a, guid := startFilled(t)
	separator := "?"
	if strings.Contains(request, "?") {
		separator = "&"
	}
	_, text, err := a.try(strings.Replace(request, "GUID", guid, 1)+separator+query, body)
	require.NoError(t, err)
	return text
}

func TestParametersThatChangeNothing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ request, query, body string }{
		// Clients send these by default.
		{"GET /subjects", "deleted=False&deleted_only=False&offset=0&limit=-1", ""},
		{"GET /subjects", "subjectPrefix=:*:&deleted=false&deletedOnly=false", ""},
		{"GET /contexts", "offset=0&limit=-1", ""},
		{"GET /schemas", "subjectPrefix=&aliases=false&deleted=false&latestOnly=false&ruleType=", ""},
		{"GET /schemas/ids/2", "fetchMaxId=false&format=&findTags=", ""},
		{"GET /subjects/invoice/metadata?key=v&value=1", "deleted=false&&format=%20", ""},
		{"POST /subjects/money", "normalize=False&deleted=False", body(money)},

		// Release 1c0acf7a accepted these.
		{"GET /schemas", "offset=-1", ""},
		{"GET /subjects", "limit=9223372036854775807", ""},

		// They concern features that no schema here has.
		{"GET /schemas", "aliases=true", ""},
		{"GET /schemas", "resourceType=topic&associationType=value&lifecycle=STRONG", ""},
		{"GET /schemas/ids/2", "findTags=PII", ""},
		{"GET /subjects/invoice/versions/1", "findTags=*", ""},
		{"GET /schemas/ids/5", "format=ignore_extensions", ""},
		{"GET /schemas/ids/2", "referenceFormat=qualified", ""},
		{"GET /subjects/invoice/versions/1", "referenceFormat=qualified", ""},
		{"GET /schemas/ids/2/subjects", "subject=copy", ""},
		{"GET /schemas/ids/2/versions", "subject=copy", ""},
		{"GET /config", "defaultToGlobal=true", ""},
		{"GET /mode", "defaultToGlobal=true", ""},
		{"DELETE /mode/proto", "recursive=true", ""},

		// A format applies to one language, and normalization keeps a schema's meaning.
		{"GET /schemas/ids/2", "format=serialized", ""},
		{"GET /schemas/ids/5", "format=resolved", ""},
		{"GET /schemas/ids/6", "format=resolved", ""},
		{"GET /schemas/ids/5", "format=default", ""},
		{"GET /schemas/ids/2", "format=ignore_extensions", ""},
		{"POST /subjects/new/versions", "format=unknown", body(money)},
		{"POST /compatibility/subjects/json/versions", "normalize=true", body(otherJSON, isJSON)},
		{"POST /compatibility/subjects/json/versions/1", "normalize=true", body(otherJSON, isJSON)},

		// Confluent does not know these for the route.
		{"GET /schemas", "deletedOnly=true&format=x", ""},
		{"GET /schemas/ids/2/subjects", "deletedOnly=true", ""},
		{"GET /schemas/ids/2", "limit=x&reference_format=x&subjectPrefix=:.eu:", ""},
		{"GET /subjects", "deletedAsNegative=true&findTags=x&subject=:.eu:a&DELETED=true", ""},
	} {
		t.Run(c.request+" "+c.query, func(t *testing.T) {
			plain := respond(t, c.request, "", c.body)
			require.NotContains(t, plain, "error_code")
			require.Equal(t, plain, respond(t, c.request, c.query, c.body))
		})
	}
}

func TestRecursiveDeletionOfModes(t *testing.T) {
	t.Parallel()
	a, _ := startFilled(t)
	a.ok("DELETE /mode", "", `{"mode":"READWRITE"}`)
	a.ok("GET /mode/proto", "", `{"mode":"READONLY"}`)
	a.ok("DELETE /mode?recursive=true", "", `{"mode":"READWRITE"}`)
	a.fails("GET /mode/proto", "", 40409)
}

func TestAnUnsupportedFormatRegistersNothing(t *testing.T) {
	t.Parallel()
	_, _, a := start(t)
	a.fails("POST /subjects/a/versions?format=logical", body(orderV1), 422)
	a.ok("GET /subjects", "", `[]`)
}

func TestIgnoreExtensions(t *testing.T) {
	t.Parallel()
	_, _, a := start(t)
	a.register("a", `syntax = "proto2";
		import "google/protobuf/descriptor.proto";
		option java_package = "shop";
		extend google.protobuf.FieldOptions { optional string unit = 50000; }
		message Order {
			optional int64 cents = 1 [(unit) = "ct", (undefined) = 1, (confluent.field_meta).doc = "sum"];
			extensions 10 to 20;
			extend Order { optional string note = 10; }
		}`, 1, `"schemaType":"PROTOBUF"`)
	require.Contains(t, a.ok("GET /schemas/ids/1?format=ignore_extensions", "", ""), "int64 cents")
	_, text, err := a.try("GET /schemas/ids/1/schema?format=ignore_extensions", "")
	require.NoError(t, err)
	require.NotRegexp(t, "exten|unit|undefined|note", text)
	require.Regexp(t, `(?s)java_package.*confluent\.field_meta`, text)
}

func TestTagsAreRejectedOnlyIfTheSchemaHasThem(t *testing.T) {
	t.Parallel()
	const propagate = `"propagateSchemaTags":true`
	for language, schema := range map[string]string{
		"AVRO":     `{"type":"record","name":"A","fields":[{"name":"a","type":"int","confluent:tags":["PII"]}]}`,
		"JSON":     `{"type":"object","properties":{"a":{"type":"string","confluent:tags":["PII"]}}}`,
		"PROTOBUF": `syntax = "proto3"; message A { string a = 1 [(confluent.field_meta).tags = "PII"]; }`,
	} {
		_, _, a := start(t)
		schemaType := fmt.Sprintf(`"schemaType":%q`, language)
		a.register("a", schema, 1, schemaType, propagate)
		for _, route := range []string{"GET /schemas/ids/1", "GET /subjects/a/versions/1"} {
			a.ok(route+"?findTags=OTHER", "", "")
			require.Contains(t, a.fails(route+"?findTags=OTHER&findTags=PII", "", 422), "findTags")
			a.fails(route+"?findTags=*", "", 422)
		}
		a.fails("POST /subjects/a/versions", body(schema, schemaType, propagate), 422)
	}
}
