package jsonl

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTimestampForms(t *testing.T) {
	for _, text := range []string{`1700000000123`, `"2023-11-14T22:13:20.123Z"`, `"2023-11-14 23:13:20.123+01:00"`} {
		got, err := parseTimestamp([]byte(text))
		require.NoError(t, err)
		require.Equal(t, int64(1700000000123), got.UnixMilli(), text)
	}
	_, err := parseTimestamp([]byte(`"2023-11-14 22:13:20"`))
	require.ErrorContains(t, err, "RFC 3339", "a time without a zone is ambiguous")
}
