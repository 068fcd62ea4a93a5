package explorecmd

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// The keys and their murmur2 hashes are those of Kafka's UtilsTest. Without the sign bit, the hashes
// leave these remainders:
//
//	                      mod 2  mod 3
//	21      -973932308      0      0
//	abc      479470107      1      0
//	long    -985981536      0      2
const longKey = "a-little-bit-long-string"

func TestExploreChoosesThePartitionsOfItsInput(t *testing.T) {
	keys := func(keys ...string) (lines string) {
		for _, key := range keys {
			lines += fmt.Sprintf(`{"key": %q, "value": 1}`+"\n", key)
		}
		return lines
	}
	keyless, two := strings.Repeat(`{"key": null, "value": 1}`+"\n", 3), keys("21", "abc", "21")
	for name, c := range map[string]struct{ flags, in, other, want string }{
		"two keys":                {in: two, want: "in[2 1] out[0 0]"},
		"keys that two would mix": {in: keys("21", longKey, "21"), want: "in[2 1] out[0 0]"},
		"those with -partitioner": {flags: "-partitioner java", in: keys("21", longKey), want: "in[1 0 1] out[0 0 0]"},
		"those in a join":         {in: keys("21", longKey), other: keys(longKey), want: "in[1 0 1] other[0 0 1] out[0 0 0]"},
		"one key":                 {in: keys("21", "21"), want: "in[2] out[0]"},
		"no keys":                 {in: keyless, want: "in[2 1] out[0 0]"},
		"no keys, in order":       {flags: "-promise order-per-key", in: keyless, want: "in[3] out[0]"},
		"keys, in order":          {flags: "-promise order-per-key", in: two, want: "in[2 1] out[0 0]"},
		"-topic":                  {flags: "-topic in", in: two, want: "in[3] out[0]"},
		"num.partitions":          {flags: "-config num.partitions=1", in: two, want: "in[3] out[0]"},
		"partition in the file":   {in: two + `{"key": "abc", "value": 1, "partition": 0}`, want: "in[4] out[0]"},
		"a join":                  {in: two, other: keys("abc"), want: "in[2 1] other[0 1] out[0 0]"},
		"a join with a -topic":    {flags: "-topic other:3", in: two, other: keys(longKey), want: "in[3 0 0] other[0 0 1] out[0 0 0]"},
	} {
		t.Run(name, func(t *testing.T) {
			args := strings.Fields("-out out " + c.flags)
			for topic, content := range map[string]string{"in": c.in, "other": c.other} {
				if path := filepath.Join(t.TempDir(), topic+".jsonl"); content != "" {
					require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
					args = append(args, "-load", path)
				}
			}
			args = append(args, "worker")
			shared := new(cmdline.Flags)
			_, err := shared.Parse(nil, shared.Sections()...)
			require.NoError(t, err)
			command, err := Parse(shared, args)
			require.NoError(t, err)
			config, err := command.resolve(slog.New(slog.DiscardHandler))
			require.NoError(t, err)
			k := fakekafka.Start(t, config.Scenario.Options...)
			_, err = config.Prepare(k, false)
			require.NoError(t, err)
			var got []string
			for _, topic := range k.Topics() {
				var sizes []int64
				for _, p := range topic.Partitions {
					sizes = append(sizes, p.EndOffset)
				}
				got = append(got, fmt.Sprintf("%s%v", topic.Name, sizes))
			}
			require.Equal(t, c.want, strings.Join(got, " "))
		})
	}
}
