package jsonl

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeyedLinesAreNamed(t *testing.T) {
	for text, separator := range map[string]string{
		`1|{"city": "a"}`:      `"|"`,
		`o-1:{"a":1,"b":2}`:    `":"`,
		`shop:1::{"a":1}`:      `"::"`,
		"k\t{\"a\":1,\"b\":2}": `"\t"`,
		`"ada",[1,2]`:          `","`,
		`ada = {"a":1}`:        `" = "`,
		`ada {"a":1}`:          `" "`,
		`{"id":3}|{"id":4}`:    `"|"`,
		"ada:hello":            `":"`,
		"ada|hello world":      `"|"`,
		"ada\thello":           `"\t"`,
	} {
		for _, format := range []string{"", "events"} {
			_, _, err := readAll(t, text+"\n"+text, format)
			require.ErrorContains(t, err, "-key-separator "+separator, text)
		}
	}
}

func TestOtherInputIsNotCalledKeyed(t *testing.T) {
	for _, text := range []string{"a|b|c", "id,total", `a,b,{"c":1}`, "Orders of March", `"a:b"`, `{"value":1},`, "# a:b"} {
		_, _, err := readAll(t, text, "")
		require.Error(t, err, text)
		require.NotContains(t, err.Error(), "separator", text)
	}
}

func TestAdviceForKeyedLinesInGo(t *testing.T) {
	_, err := NewReader(strings.NewReader(`1|{"a":1}`), Options{Setting: "LoadFormat(%q)"}).Next()
	require.ErrorContains(t, err, `{"key": KEY, "value": VALUE}`)
	require.NotContains(t, err.Error(), "-key-separator")
}
