package script

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Where no "?" appears, the expected words are those of GNU seq 9.1.
func TestSeq(t *testing.T) {
	for args, want := range map[string]string{
		`3`:                              "1|2|3",
		`0`:                              "",
		`3 1`:                            "",
		`0 2 5`:                          "0|2|4",
		`3 -1 1`:                         "3|2|1",
		`-1 +1`:                          "-1|0|1",
		`-- -1 0`:                        "-1|0",
		`08 010`:                         "8|9|10",
		`50000 50001`:                    "50000|50001",
		`-w 9 10`:                        "09|10",
		`-w 1 9 9`:                       "1",
		`-w 001 2`:                       "001|002",
		`--equal-width -1 +1`:            "-1|00|01",
		`-s, 3`:                          "1,2,3",
		`-ws '' 9 10`:                    "0910",
		`--separator=: 2`:                "1:2",
		`-f 't-%02g.v1' 2`:               "t-01.v1|t-02.v1",
		`--format %.0f -s + 2`:           "1+2",
		`-f %g 999999 1000000`:           "999999|1e+06",
		``:                               "?",
		`1 2 3 4`:                        "?",
		`1 0 3`:                          "?",
		`1 0.5 2`:                        "?",
		`three`:                          "?",
		`$(nproc)`:                       "?",
		`-s`:                             "?",
		`-x 3`:                           "?",
		`3 -w`:                           "?",
		`-w -f %g 3`:                     "?",
		`-f %d 3`:                        "?",
		`-f %999999999g 3`:               "?",
		`2000000000`:                     "?",
		`9223372036854775807 2147483647`: "?",
	} {
		got, err := callsOfMk("mk $(seq " + args + ")")
		require.NoError(t, err, args)
		require.Equal(t, want, got, args)
	}
}

func TestSeqInLoops(t *testing.T) {
	for _, code := range []string{
		`for i in $(seq 2); do mk t$i; done`,
		"N=2; for i in `seq $N`; do mk t$i; done",
		`seq 2 | while read i; do mk t$i; done`,
	} {
		got, err := callsOfMk(code)
		require.NoError(t, err, code)
		require.Equal(t, "t1 t2", got, code)
	}
}
