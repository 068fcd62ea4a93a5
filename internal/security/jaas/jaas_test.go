package jaas

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const sample = `// Users of the test cluster.
KafkaServer {
    org.apache.kafka.common.security.plain.PlainLoginModule required
    username="admin" /* the brokers'
    own */ password = admin-secret
    user_alice="a;b}//c" // user_old="x"
    "user_bob@example.com"="q\"\\\101\t"
    user_zoë="";
    org.apache.kafka.common.security.scram.ScramLoginModule SUFFICIENT;
};
external.KafkaServer{};
`

// The expected values are those of Java's ConfigFile, which drops an empty section.
func TestParseFile(t *testing.T) {
	want := File{"external.KafkaServer": nil, "KafkaServer": {
		{"org.apache.kafka.common.security.plain.PlainLoginModule", map[string]string{
			"username": "admin", "password": "admin-secret", "user_alice": "a;b}//c", "user_bob@example.com": "q\"\\A\t", "user_zoë": "",
		}},
		{"org.apache.kafka.common.security.scram.ScramLoginModule", map[string]string{}},
	}}
	for _, lineEnd := range []string{"\n", "\r\n", "\r", " \u00a0\n\n"} {
		file, err := ParseFile(strings.ReplaceAll(sample, "\n", lineEnd))
		require.NoError(t, err)
		require.Equal(t, want, file)
	}
}

func TestErrorsNameLineAndHideText(t *testing.T) {
	for text, want := range map[string]string{
		"KafkaServer {\n M required\n user_a=\"secret\"\n};":     "line 4: expected an option, or ;",
		"KafkaServer { M required user_a=\"secret\"; }":          "line 1: expected ;",
		"KafkaServer {\n M required user_a=\"secret;\n};":        "line 2: expected a value",
		"KafkaServer { M required user_a=“secret”; };":           "straight quotes",
		"// \ufffd\nA { M required user_a=\"secret\ufffd\"; };":  "line 2: a character is not valid UTF-8",
		"A {\n\ufffdM required user_a=secret; };":                "line 2: a character is not valid UTF-8",
		"# secret\nKafkaServer { M required; };":                 "a comment starts with //",
		"KafkaServer { M secret; };":                             "expected required",
		"KafkaServer { M required user_a=my secret; };":          "expected =",
		"A { M required; };\nA { M required user_a=secret; };":   "line 2: expected a section with a new name",
		"M required user_a=\"secret\";":                          "expected {",
		"KafkaServer { M required; /* user_a=\"secret\"; };\n\n": "line 1: expected the class",
	} {
		_, err := ParseFile(text)
		require.ErrorContains(t, err, want, text)
		require.NotContains(t, err.Error(), "secret")
	}
}

func TestTruncatedFiles(t *testing.T) {
	start, end := strings.Index(sample, "KafkaServer"), strings.Index(sample, "\n};")+len("\n};")
	for n := start + 1; n < end; n++ {
		_, err := ParseFile(sample[:n])
		require.Error(t, err, sample[:n])
	}
}

// The expected values are those of Kafka 4.3.1, with the exceptions that are marked.
func TestParseConfig(t *testing.T) {
	for text, want := range map[string]string{
		`M required user_a="a \"b\"; user_c=d";`:       `a "b"; user_c=d`,
		`M optional user_a = 'p' username="x";`:        "p",
		`M required user_a=1p@ss{w}#\d;`:               `1p@ss{w}#\d`, // Kafka needs quotes
		`M required user_a=“p”;`:                       "“p”",
		`M required user_a="\t\101\q";`:                "\tAq",
		`"M" "Required" "user_a"="x" user_a="p"; // c`: "p",
		"M required /* user_b=x */ user_a=p/c\n; /* c": "p",
		"M required user_a=\"p\r\n;":                   "p",
		"M required \\\n\tuser_a=p \\ username=x;":     "p", // Kafka rejects the backslashes
	} {
		m, err := ParseConfig(text)
		require.NoError(t, err, text)
		require.Equal(t, map[string]string{"a": want}, m.Users(), text)
	}
	for _, text := range []string{
		"", `user_a="secret";`, `M required user_a="secret"`, `M required user_a="secret;`, `M required user_a=secret/1;`,
		`M required user_a="secret"; M required;`, `M required user_a="secret";;`,
	} {
		_, err := ParseConfig(text)
		require.ErrorContains(t, err, "line 1: expected", text)
		require.NotContains(t, err.Error(), "secret")
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample)
	f.Add("M required user_=\"a\\n\u00a0\" user_b='p';")
	f.Fuzz(func(t *testing.T, text string) {
		_, _ = ParseFile(text)
		m, _ := ParseConfig(text)
		require.NotContains(t, m.Users(), "")

		want := Module{"M", map[string]string{text: text}}
		got, err := ParseConfig(want.Config())
		require.NoError(t, err)
		require.Equal(t, want, got)
	})
}
