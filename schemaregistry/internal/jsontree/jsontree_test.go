package jsontree

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

// FuzzParse compares parsing and printing with encoding/json, and a view with the tree.
func FuzzParse(f *testing.F) {
	f.Add(` {"a": [1.50, -0, 1e9, true, null], "b": "\"\\\u00e9\n[", "a": {}} `)
	f.Add(`{"a":0,"b":0,"c":0,"d":0,"e":0,"f":0,"g":0,"h":0,"i":0,"j":0,"k":0,"l":0,"m":0,"n":0,"o":0,"p":0,"q":0,"r":0,"a":1,"r":1}`)
	f.Add(`[1,]`)
	f.Add(byteOrderMark + `{"\ud800": ["\ud800\u0041", "\ude00\ud83d", "\ud83d\ude00", ",:]} "] , "": {} }`)
	f.Add(`{} {}`)
	f.Add(`[[{"]": "` + strings.Repeat("}", minSpan) + `"}, [[], {"a": [1]}], 2], {"b": [` + strings.Repeat("[3], ", minSpan) + `4]}, 5]`)
	f.Fuzz(func(t *testing.T, text string) {
		v, err := Parse(text, 10)
		if !errors.Is(err, ErrTooDeep) {
			valid := utf8.ValidString(text) && json.Valid([]byte(strings.TrimPrefix(text, byteOrderMark)))
			require.Equal(t, valid, err == nil)
		}
		if err != nil {
			require.ErrorContains(t, err, "column")
			return
		}
		decode := func(text string) (value any) {
			d := json.NewDecoder(strings.NewReader(strings.TrimPrefix(text, byteOrderMark)))
			d.UseNumber()
			require.NoError(t, d.Decode(&value))
			return value
		}
		require.Equal(t, decode(text), decode(string(Style{SortKeys: true}.Append(nil, v))))
		view, err := Read(text, 10)
		require.NoError(t, err)
		require.Equal(t, string(Style{}.Append(nil, v)), string(view.Append(nil)))
	})
}

// An Avro union reads the same object for each branch, and a default is read at each use.
func TestLargeObjectsAreScannedOnce(t *testing.T) {
	v, err := Read(`{"b":{"text":"`+strings.Repeat(`x\n`, 1000)+`"},"a":1}`, 10)
	require.NoError(t, err)
	var text string
	require.Zero(t, testing.AllocsPerRun(10, func() { text = v.Members()[0].Value.Members()[0].Value.Text }))
	require.Equal(t, strings.Repeat("x\n", 1000), text)

	require.Equal(t, "a", v.SortedMembers()[0].Key)
	require.Equal(t, "b", v.Members()[0].Key)
}

func TestColumnIsThatOfTheInvalidCharacter(t *testing.T) {
	for _, invalid := range []string{"x", "é", "“", "😀"} {
		require.ErrorContains(t, Validate(`{"é": `+invalid+`}`, 10), "line 1, column 7: invalid character", invalid)
	}
}
