package promise

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestFindAnnotated(t *testing.T) {
	var inputs Inputs
	for _, value := range []string{
		0: `{"id":1,"price":1.50,"meta":{"v":1},"items":[{"sku":"a"}]}`,
		1: `{"id":2}`, 2: `{"id":2,"paid":true}`, 3: `{"id":2,"note":null}`,
		4: `{}`, 5: `[5]`, 6: `{"id":6}`, 7: `{"id":6}`, 8: `{"id":9007199254740993}`,
	} {
		inputs.Add(fk.KV("ann", value))
	}
	inputs.Add(fk.V(`{"id":9}`))
	for name, c := range map[string]struct {
		letter fk.Record
		want   [][]int
	}{
		"added field":       {fk.KV("ann", `{"why":"x","id":1,"price":1.5,"meta":{"v":1},"items":[{"sku":"a"}]}`), [][]int{{0}}},
		"added inner field": {fk.KV("ann", `{"id":1,"price":1.5,"meta":{"v":1,"why":"x"},"items":[{"sku":"a","n":0}]}`), [][]int{{0}}},
		"added element":     {fk.KV("ann", `{"id":1,"price":1.5,"meta":{"v":1},"items":[{"sku":"a"},{}]}`), nil},
		"changed field":     {fk.KV("ann", `{"id":1,"price":1.5,"meta":{"v":2},"items":[{"sku":"a"}]}`), nil},
		"absent field":      {fk.KV("ann", `{"id":1,"meta":{"v":1},"items":[{"sku":"a"}],"why":"x"}`), nil},
		"another type":      {fk.KV("ann", `{"id":"2","why":"x"}`), nil},
		"rounded number":    {fk.KV("ann", `{"id":9007199254740992,"why":"x"}`), nil},
		"another key":       {fk.KV("bo", `{"id":2,"why":"x"}`), nil},
		"no key":            {fk.V(`{"id":2,"why":"x"}`), nil},
		"both without key":  {fk.V(`{"id":9,"why":"x"}`), [][]int{{9}}},
		"fewer fields":      {fk.KV("ann", `{"id":2,"why":"x"}`), [][]int{{1}}},
		"most fields":       {fk.KV("ann", `{"id":2,"paid":true,"why":"x"}`), [][]int{{2}}},
		"as many fields":    {fk.KV("ann", `{"id":2,"paid":true,"note":null}`), [][]int{{2}, {3}}},
		"equal inputs":      {fk.KV("ann", `{"id":6,"why":"x"}`), [][]int{{6, 7}}},
		"in an envelope":    {fk.KV("ann", `{"why":"x","order":{"id":2,"state":""}}`), [][]int{{1}}},
		"no object":         {fk.KV("ann", `[5,"x"]`), nil},
		"no common field":   {fk.KV("ann", `{"why":"x"}`), nil},
	} {
		require.Equal(t, c.want, inputs.FindAnnotated(Letter{Record: c.letter}), name)
	}
}

func TestFieldOfAnAnnotatedInputEnclosesNoOther(t *testing.T) {
	var inputs Inputs
	inputs.Add(fk.KV("ann", `{"id":1,"items":[]}`))
	inputs.Add(fk.KV("ann", `[]`))
	require.Empty(t, inputs.Find(Letter{Record: fk.KV("ann", `{"id":1,"items":[],"why":"x"}`)}))
	require.Equal(t, [][]int{{1}}, inputs.Find(Letter{Record: fk.KV("ann", `{"items":[],"why":"x"}`)}))
}

func TestLetterIsComparedWithFewInputs(t *testing.T) {
	for _, format := range []string{`{"a":1,"id":%d,"z":{"type":"order"}}`, `{"type":"order","field-%d":true}`} {
		var inputs Inputs
		for i := range 1000 {
			inputs.Add(fk.KV("ann", fmt.Sprintf(format, i)))
			inputs.Add(fk.KV("ann", `{"type":"order"}`))
		}
		for _, listed := range inputs.objects {
			require.LessOrEqual(t, len(listed), 2, format)
		}
	}
}
