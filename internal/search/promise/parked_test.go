package promise_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// each formats three records with their numbers. The first two have the same key.
func each(format string) (records []fk.Record) {
	for i, key := range []string{"ann", "ann", "bo"} {
		r := fk.KV(key, fmt.Sprintf(format, i+1))
		r.Offset = int64(i)
		records = append(records, r)
	}
	return records
}

var orders = each(`{"id":%d,"cents":5}`)

func parked(ref *promise.Reference, id string, input, clean []fk.Record, letters ...fk.Record) *promise.Parked {
	inputs := promise.Topics{"in": input}
	d := promise.NewDeadLetters(ref, id, inputs)
	return d.Match(asLetters(letters), inputs, d.Match(asLetters(clean), inputs, nil))
}

func asLetters(records []fk.Record) (letters []promise.Letter) {
	for _, r := range records {
		letters = append(letters, promise.Letter{Record: r})
	}
	return letters
}

func TestParkedRecordReplacesOnlyItsOwnOutput(t *testing.T) {
	second := string(orders[1].Value)
	letters := map[string]fk.Record{
		"input":       orders[1].With("error", "timeout"),
		"without key": fk.V(second),
		"envelope":    fk.KV("x", `{"id":1,"error":"timeout","record":`+second+`}`),
		"annotated":   fk.KV("ann", `{"id":2,"cents":5,"error":"timeout"}`),
		"text":        fk.V(fmt.Sprintf(`{"attempts":1,"payload":%q}`, second)),
		"base64":      fk.V(fmt.Sprintf(`{"payload":%q}`, base64.StdEncoding.EncodeToString([]byte(second)))),
		"place":       fk.V(`{"source":{"topic":"in","partition":0,"offset":1}}`),
		"Spring": fk.V("failed").With("kafka_dlt-original-topic", "in").With("kafka_dlt-original-partition", "\x00\x00\x00\x00").
			With("kafka_dlt-original-offset", "\x00\x00\x00\x00\x00\x00\x00\x01"),
		"Connect": fk.V("failed").With("__connect.errors.topic", "in").With("__connect.errors.partition", "0").With("__connect.errors.offset", "1"),
	}
	for _, c := range []struct{ id, format string }{
		{"", `{"cents":5,"id":%d}`}, {"", `{"id":%d,"paid":true}`}, {"", `{"order":"%d"}`},
		{"json:id", `{"id":%d,"at":7}`}, {"json:$.order", `{"order":%d,"at":7}`},
	} {
		out := each(c.format)
		ref := reference(t, c.id, out...)
		letters["output"] = out[1]
		for form, letter := range letters {
			name := fmt.Sprint(c, " ", form)
			p := parked(ref, c.id, orders, nil, letter)
			require.Empty(t, p.Missing([]fk.Record{out[0], out[2]})+p.Surplus([]fk.Record{out[0], out[2]})+p.Unmatched(), name)
			require.NotEmpty(t, p.Missing(out[1:]), name)
			require.Contains(t, p.Surplus(out), "(1 written and 1 parked, instead of 1 in all)", name)

			twice := parked(ref, c.id, orders, nil, letter, letter)
			require.NotEmpty(t, twice.Missing(out[2:]), name)
			require.Contains(t, twice.Surplus([]fk.Record{out[0], out[2]}), "0 written and 2 parked", name)
		}
		require.NotEmpty(t, parked(ref, c.id, orders, nil).Missing(out[1:]), "nothing is parked")
	}
}

func TestParkedRecordWithoutEvidenceIsUnmatched(t *testing.T) {
	swapped := []fk.Record{fk.KV("ann", `{"order":1,"number":2}`), fk.KV("ann", `{"order":2,"number":1}`), fk.KV("bo", `{"order":3,"number":3}`)}
	for name, c := range map[string]struct {
		id      string
		in, out []fk.Record
		letter  fk.Record
	}{
		"no common field":        {"", orders, each("invoice-%d"), orders[1]},
		"shared ID":              {"key", orders, orders, orders[1]},
		"fields that disagree":   {"", orders, swapped, orders[1]},
		"counter":                {"", orders, []fk.Record{fk.KV("ann", `{"n":1}`), fk.KV("ann", `{"n":2}`)}, orders[1]},
		"output of another one":  {"", keyed("a1 a2 a3"), keyed("a2 a3 a4"), fk.KV("a", "2")},
		"envelope of two inputs": {"", keyed("a1 a2 a3"), keyed("a1 a2 a3"), fk.KV("a", `{"value":"1","attempts":"2"}`)},
	} {
		ref := reference(t, c.id, c.out...)
		p := parked(ref, c.id, c.in, nil, c.letter)
		require.NotEmpty(t, p.Unmatched(), name)
		for i := range c.out {
			require.NotEmpty(t, p.Missing(slices.Delete(slices.Clone(c.out), i, i+1)), name)
		}
	}
	p := parked(reference(t, "json:order", swapped...), "json:order", orders, nil, fk.V(`{"id":2,"error":"timeout"}`))
	require.Empty(t, p.Missing([]fk.Record{swapped[0], swapped[2]}), "the ID decides")
}

func TestParkedInputReplacesAllOfItsOutputs(t *testing.T) {
	mails, bills := each(`{"id":%d,"kind":"mail"}`), each(`{"id":%d,"kind":"bill"}`)
	p := parked(reference(t, "", slices.Concat(mails, bills)...), "", orders, nil, orders[0])
	require.Empty(t, p.Missing(slices.Concat(mails[1:], bills[1:])))
	require.NotEmpty(t, p.Missing(slices.Concat(mails[1:], bills[2:])))
}

func TestParkedOutputWithAllFieldsOfItsInputReplacesOnlyItself(t *testing.T) {
	mails, bills := each(`{"id":%d,"cents":5,"kind":"mail"}`), each(`{"id":%d,"cents":5,"kind":"bill"}`)
	p := parked(reference(t, "", slices.Concat(mails, bills)...), "", orders, nil, mails[0])
	require.Empty(t, p.Missing(slices.Concat(mails[1:], bills)))
	require.NotEmpty(t, p.Missing(slices.Concat(mails[1:], bills[1:])))
}

func TestEqualInputsAreToldApartByTheirPlace(t *testing.T) {
	in := keyed("a1 a1")
	in[1].Offset = 1
	from := func(offset string) fk.Record {
		return in[0].With("topic", "in").With("partition", "0").With("offset", offset)
	}
	ref := reference(t, "", in...)
	require.Empty(t, parked(ref, "", in, nil, from("0"), from("1")).Missing(nil))
	require.Contains(t, parked(ref, "", in, nil, from("0"), from("0")).Missing(nil), "(1 of 2)")
}

func TestEqualInputsCanEachBeParked(t *testing.T) {
	again := func(records []fk.Record) []fk.Record { return append(slices.Clone(records), records[0]) }
	in := again(orders)
	for _, format := range []string{`{"id":%d,"cents":5}`, `{"id":%d,"paid":true}`, `{"order":"%d"}`} {
		out := again(each(format))
		ref := reference(t, "", out...)
		for form, letter := range map[string]fk.Record{"input": in[0], "output": out[0], "envelope": fk.V(`{"record":` + string(in[0].Value) + `}`)} {
			name := format + " " + form
			one, both := parked(ref, "", in, nil, letter), parked(ref, "", in, nil, letter, letter)
			require.Empty(t, one.Missing(out[:3])+one.Surplus(out[:3]), name)
			require.Contains(t, one.Missing(out[1:3]), "(1 of 2)", name)
			require.Empty(t, both.Missing(out[1:3])+both.Surplus(out[1:3]), name)
			require.NotEmpty(t, both.Missing(out[2:3]), name)
			require.NotEmpty(t, both.Surplus(out[:3]), name)
		}
	}
}

func TestRecordsThatTheReferenceParks(t *testing.T) {
	letter := func(at int) fk.Record { return fk.V(fmt.Sprintf(`{"at":%d,"record":%s}`, at, orders[2].Value)) }
	ref, clean := reference(t, "", orders[:2]...), []fk.Record{letter(1)}
	again := parked(ref, "", orders, clean, letter(2))
	require.Empty(t, again.Lost()+again.Repeated()+again.Unmatched())
	require.Contains(t, parked(ref, "", orders, clean, orders[0]).Lost(), `"id":3} (parked 0 times instead of 1)`)
	require.Contains(t, parked(ref, "", orders, clean, letter(2), letter(3)).Repeated(), "2 times instead of 1")

	// A topic that gets a copy of every record is no excuse.
	require.NotEmpty(t, parked(reference(t, "", orders...), "", orders, orders, orders...).Missing(orders[1:]))
}

func table(t *testing.T, id string, records ...fk.Record) *promise.Reference {
	identify, err := promise.ParseIdentity(id)
	require.NoError(t, err)
	ref, err := promise.NewTable(records, identify)
	require.NoError(t, err)
	return ref
}

// rows is like keyed. A word such as "a-" is a tombstone.
func rows(words string) []fk.Record {
	records := keyed(words)
	for i, r := range records {
		if string(r.Value) == "-" {
			records[i].Value = nil
		}
	}
	return records
}

func TestLastPerKey(t *testing.T) {
	for ref, outputs := range map[string]map[string]string{
		"a1 b1 a3": {
			"b1 a3": "", "a2 a9 a3 b1": "", "a3 b1 c1 c-": "",
			"a3 b1 a4": `key "a": "4" instead of "3"`, "a3": `key "b": no record instead of "1"`,
			"a3 b1 c1": `key "c": "1" instead of no record`, "a3 b1 b-": `key "b": a tombstone instead of "1"`,
		},
		"a1 a- b1": {"b1": "", "a- b1": "", "a1 b1": `key "a": "1" instead of a tombstone`},
		"a- b1":    {"b1": `key "a": no record instead of a tombstone`},
	} {
		for output, want := range outputs {
			if want != "" {
				want = "\n  - " + want
			}
			require.Equal(t, want, table(t, "", rows(ref)...).LastDiffers(rows(output)), output)
		}
	}
	ref := table(t, "json:n", fk.KV("a", `{"n":1,"at":1}`), fk.Tombstone("b"))
	require.Empty(t, ref.LastDiffers([]fk.Record{fk.KV("a", `{"n":1,"at":2}`), fk.Tombstone("b")}))
	require.NotEmpty(t, ref.LastDiffers([]fk.Record{fk.KV("a", `{"n":2,"at":1}`), fk.Tombstone("b")}))

	_, stable := table(t, "", fk.KV("a", `{"n":1,"at":1}`)).LastVariation([]fk.Record{fk.KV("a", `{"n":0}`), fk.KV("a", `{"n":1,"at":2}`)})
	require.Equal(t, []string{"json:n"}, stable)

	for output, only := range map[string]bool{"a3": true, "a1 a2 a3": true, "a1 a1 a3": false, "a1 a2": false} {
		require.Equal(t, only, reference(t, "", keyed("a1 a3")...).OnlyEarlierValuesDiffer(keyed(output)), output)
	}
}

func TestLastPerKeyWithParkedRecords(t *testing.T) {
	in := keyed("a1 a2 a3 b1")
	for output, ok := range map[string]bool{"a1 a2 b1": true, "a3 b1": true, "a1 b1": false, "a2": false} {
		text, unchecked := parked(table(t, "", in...), "", in, nil, in[2]).LastDiffers(keyed(output))
		require.Equal(t, ok, text == "", output)
		require.False(t, unchecked)
	}
	counts := parked(table(t, "", fk.KV("ann", "2"), fk.KV("bo", "1")), "", orders, nil, fk.V(string(orders[0].Value)))
	text, unchecked := counts.LastDiffers([]fk.Record{fk.KV("ann", "1")})
	require.Equal(t, "\n  - key \"bo\": no record instead of \"1\"", text)
	require.True(t, unchecked)
}

func TestKeyDecidesBetweenTheInputsOfAnEnvelope(t *testing.T) {
	in := keyed("a1 b2")
	p := parked(reference(t, "", in...), "", in, nil, fk.KV("b", `{"attempts":"1","record":"2"}`))
	require.Empty(t, p.Missing(in[:1]))
	require.NotEmpty(t, p.Missing(in[1:]))
}

func TestEnvelopeMayUseAnyFormOfBase64(t *testing.T) {
	in := []fk.Record{fk.V("\xfb\xff\xfe1"), fk.V("\xfb\xff\xfe2")}
	for _, form := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding, base64.RawStdEncoding, base64.RawURLEncoding} {
		letter := fk.V(fmt.Sprintf(`{"payload":%q}`, form.EncodeToString(in[1].Value)))
		p := parked(reference(t, "", in...), "", in, nil, letter)
		require.Empty(t, p.Missing(in[:1]), letter)
		require.NotEmpty(t, p.Missing(in[1:]), letter)
	}
}

func TestEnvelopeCannotTellTypesWithTheSameFieldsApart(t *testing.T) {
	typed := func(name string) fk.Record { return fk.V(`{"id":1}`).With("(schema type)", name) }
	letter := fk.V(`{"payload":{"id":1}}`)
	require.Empty(t, parked(reference(t, "", typed("Placed")), "", nil, nil, letter).Missing(nil))
	require.NotEmpty(t, parked(reference(t, "", typed("Placed"), typed("Canceled")), "", nil, nil, letter).Unmatched())
	require.NotEmpty(t, parked(reference(t, "", typed("Placed")), "", nil, nil, typed("Canceled")).Unmatched())
}
