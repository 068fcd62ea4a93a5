package api

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestErrorOfAWrongTypeNamesTheRecords(t *testing.T) {
	for body, want := range map[string]string{
		`["a"]`:                           "unexpected array for the body;",
		`{"count":"1"}`:                   "unexpected string for count;",
		`{"records":["a"]}`:               "unexpected string for records;",
		`{"records":[{"partition":"0"}]}`: "unexpected string for records.partition;",
	} {
		require.ErrorContains(t, unmarshal([]byte(body), new(expectationSpec)), want, body)
	}
}

func TestErrorOfAWrongTypeShortensAKey(t *testing.T) {
	var body struct {
		Configs map[string]string `json:"configs"`
	}
	err := unmarshal([]byte(`{"configs":{"`+strings.Repeat("k", 10_000)+`":1}}`), &body)
	require.ErrorContains(t, err, "unexpected number for configs")
	require.Less(t, len(err.Error()), 200)
}
