package shortcut

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

func TestLooksLikeKafkaGo(t *testing.T) {
	t.Parallel()
	like := "\x00\x01" + "\x00\x00\x00\x01" + "\x00\x01a" + "\xff\xff\xff\xff"
	for name, tc := range map[string]struct {
		metadata []string
		want     bool
	}{
		"one protocol":          {[]string{like}, true},
		"several":               {[]string{like, like}, true},
		"none":                  {nil, false},
		"version 0":             {[]string{"\x00\x00" + like[2:]}, false},
		"version 3":             {[]string{"\x00\x03" + like[2:]}, false},
		"with owned partitions": {[]string{like + "\x00\x00\x00\x00"}, false},
		"with one byte more":    {[]string{like + "\x00"}, false},
		"truncated":             {[]string{"\x00\x01"}, false},
		"empty":                 {[]string{""}, false},
		"only the first":        {[]string{like, "\x00\x00" + like[2:]}, false},
		"only the last":         {[]string{"\x00\x00" + like[2:], like}, false},
	} {
		var protocols []records.ClassicProtocol
		for _, metadata := range tc.metadata {
			protocols = append(protocols, records.ClassicProtocol{Name: "range", Metadata: []byte(metadata)})
		}
		require.Equal(t, tc.want, looksLikeKafkaGo(protocols), name)
	}
}
