package script

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var files = map[string]string{
	"/init.sh":             "#!/bin/bash\r\nmk from-file \"$1\"\r\nexit 0\r\nmk never\r\n",
	"/d/find.sh":           `D=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd); "$D/other.sh"`,
	"/d/other.sh":          "mk sibling",
	"/d/specs":             "#c\na:1\n\nb:2",
	"/d/list":              "x\ny\n",
	"/usr/local/bin/named": "mk on-path",
	"/vars":                "NAME=sourced",
	"/self.sh":             "/self.sh",
	"/tool.py":             "#!/usr/bin/env python3\nmk(1)",
	"/noshebang":           "mk plain",
}

func container() Container {
	return Container{Environ: []string{"TOPICS=a,b", "ON=true"}, ReadFile: func(path string) (string, error) {
		if text, ok := files[path]; ok {
			return text, nil
		}
		return "", fs.ErrNotExist
	}}
}

// callsOfMk returns the arguments of each call of the program mk, with "?" for unknown text.
func callsOfMk(code string) (string, error) {
	var calls []string
	err := container().Read([]string{"/bin/bash", "-euo", "pipefail", "-c", code}, func(c Call) {
		if c.Name == "mk" {
			calls = append(calls, strings.ReplaceAll(strings.Join(c.Args, "|"), Unknown, "?"))
		}
	})
	return strings.Join(calls, " "), err
}

// Where no "?" appears, the expected calls are those that bash makes if every program succeeds.
func TestRead(t *testing.T) {
	for code, want := range map[string]string{
		`mk a 'b c' "d $ON" \` + "\n e # mk f":                                       "a|b c|d true|e",
		`/opt/bin/mk.sh a && mk b; mk c | cat; (mk d) & x=$(mk e)`:                   "a b c d e",
		`for t in ${TOPICS//,/ } c{1..2}; do mk $t; done`:                            "a b c1 c2",
		`l=("x:1" y:2); for s in "${l[@]}"; do mk ${s%%:*} ${s##*:}; done`:           "x|1 y|2",
		`IFS=: read -r n p <<< "x:3"; mk $n $p; mk $(( p * 2 ))`:                     "x|3 6",
		`IFS=, read -ra l <<< "$TOPICS"; for t in "${l[@]}"; do mk "$t"; done`:       "a b",
		`declare -A m=([x]=1); m[x]=2; for k in "${!m[@]}"; do mk $k ${m[$k]}; done`: "x|2",
		`f() { local n=$1; shift; mk $n "$@"; return; mk no; }; f a b c; f d`:        "a|b|c d",
		`K="mk --x"; $K ${UNSET:-d}; eval "mk $ON"`:                                  "--x|d true",
		`if [ "$ON" = true ]; then mk a; else mk b; fi; [[ -z $ON ]] && mk c`:        "a",
		`case $ON in f*) mk a;; t*) mk b;; *) mk c;; esac`:                           "b",
		`for t in a b c; do [ $t = b ] && continue; mk $t; done`:                     "a c",
		`for t in a b c; do mk $t; break; done; mk d; exit; mk e`:                    "a d",
		`until probe; do sleep 1; done; probe || exit 1; mk a`:                       "a",
		`probe && N=1; mk $N`: "1",
		`/init.sh x; sh /init.sh y; . /vars; mk $NAME; /noshebang; /tool.py`:  "from-file|x from-file|y sourced plain",
		`timeout 5 mk a; env X=1 mk b; wait-for-it.sh k:1 -- mk c; exec mk d`: "a b c d",
		`sh -c 'mk $0 $1' a b`: "a|b",
		`if probe | grep -q a; then echo exists; else mk a; fi`:                                         "a",
		`w() { for i in {1..3}; do if probe; then return 0; fi; done; exit 1; }; w; mk a`:               "a",
		`f() { local n=$1; mk $n; }; for n in a; do f $n.x; f $n.y; done`:                               "a.x a.y",
		`f() { shift 2; mk "$@"; }; f 1 2 a; set -- b c; mk $2`:                                         "a c",
		`{ mk a; exit 0; } & N=3; [ $N -gt 5 ] && mk b; [[ $N -le 3 ]] && mk c`:                         "a c",
		`sudo -u kafka mk a; timeout -s KILL 3 mk b`:                                                    "a b",
		"bash <<EOF\nmk $ON\nEOF":                                                                       "true",
		`cd /d && ./find.sh; cd /; /d/find.sh; named`:                                                   "sibling sibling on-path",
		`declare -A m=([a.b-c]=1); mk "${!m[@]}"`:                                                       "a.b-c",
		`mk $(echo $TOPICS | tr ',' '\n') $(echo a:3 | cut -d: -f 2) $(seq 4 5) $(cat /d/list)`:         "a|b|3|4|5|x|y",
		`printf -v n %s a; mk $n $(echo a | sed s/a/b/)`:                                                "?|?",
		`N=2; for ((i=0; i<N; i++)); do mk t$i; done`:                                                   "t0 t1",
		`while IFS=: read -r n p || [ -n "$n" ]; do [ -z "$n" ] && continue; mk $n $p; done < /d/specs`: "#c a|1 b|2",
		`grep -v '^#' /d/specs | grep . | while read l; do mk $l; done`:                                 "a:1 b:2",
		"while read n; do mk $n; done <<EOF\na\nb\nEOF":                                                 "a b",
		`for t in a b; do if echo $t | grep -q b; then mk $t 1; else mk $t 2; fi; done`:                 "a|2 b|1",
		`echo mk a | sh; su kafka -c 'mk b'`:                                                            "a b",
		`if probe; then N=1; else N=2; fi; mk $N`:                                                       "?",
		`mk t-$(hostname) $HOSTNAME ~root`:                                                              "t-?|?|?",
		`while read t; do mk $t; done < /topics`:                                                        "?",
		`for f in /topics/*; do mk $f; done`:                                                            "?",
		`i=0; while [ $i -lt 3 ]; do mk t$i $((i+1)); i=$((i+1)); done`:                                 "t?|?",
		`for ((i=0; i<$(nproc); i++)); do mk t$i; done`:                                                 "t?",
		`cat list | xargs -I {} mk t-{}; cat list | xargs -n 1 mk`:                                      "t-? ?",
		`mk {1..999999999} {a,b}{1..9999}`:                                                              "?|?",
		strings.Repeat("probe && ", 500) + "mk a":                                                       "a",
	} {
		got, err := callsOfMk(code)
		require.NoError(t, err, code)
		require.Equal(t, want, got, code)
	}
}

func TestReadRejects(t *testing.T) {
	for code, want := range map[string]string{
		`mk "a`:                       "not valid shell code",
		strings.Repeat("( ", 100_000): "more than 256 deep",
		`/self.sh`:                    "more than 64 deep",
		`f() { f; f; }; f`:            "more than 64 deep",
		`for a in {1..9999}; do for b in {1..9999}; do :; done; done`: "more than 50000 steps",
		`a=x; for i in {1..99}; do a=$a$a; done`:                      "more than 16 MiB",
		`a=x; for i in {1..99}; do a=${a//x/xxxxxxxxxxxxxxx}; done`:   "more than 16 MiB",
		strings.Repeat("#", MaxBytes+1):                               "larger than 256 KiB",
	} {
		_, err := callsOfMk(code)
		require.ErrorContains(t, err, want, "%.80s", code)
	}
}

func TestCallHasExportedVariables(t *testing.T) {
	var got Call
	var environ []string
	require.NoError(t, container().Read([]string{"sh", "-c", `A=1; export B=2; ON=false; unset TOPICS; C=3 /missing.sh`}, func(c Call) {
		got, environ = c, c.Environ()
	}))
	require.Equal(t, "missing", got.Name)
	require.True(t, got.IsScript)
	require.Equal(t, []string{"B=2", "C=3", "ON=false"}, environ)
}

func FuzzRead(f *testing.F) {
	f.Add(`f() { for t in {1..3} ${A//,/ }; do [ -n "$t" ] && mk ${t:1:2} $((t+1)); done; }; f`)
	f.Fuzz(func(t *testing.T, code string) {
		first, _ := callsOfMk(code)
		again, _ := callsOfMk(code)
		require.Len(t, again, len(first))
	})
}
