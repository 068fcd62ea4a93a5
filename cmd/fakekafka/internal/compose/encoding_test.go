package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestValueThatIsNotUTF8IsRejected(t *testing.T) {
	const want = ": a value is not valid UTF-8; save the file as UTF-8"
	withEnvFile := services("k: {image: apache/kafka, env_file: a.env}")
	for _, c := range []struct {
		where, file string
		others      []string
	}{
		{"compose.yaml: line 3", "# caf\xe9\n" + services("k: {image: apache/kafka, environment: {A: 'a #\xe9'}}"), nil},
		{"compose.yaml: line 4", services(oneBroker) + "---\nx-caf\xe9: 1\n", nil},
		{".env: line 3", services(oneBroker), []string{".env", "# caf\xe9\nA=1 # caf\xe9\nexport B = caf\xe9\n"}},
		{"a.env: line 1", withEnvFile, []string{"a.env", "\ufeffA=caf\xe9\n"}},
		{"a.env: line 2", withEnvFile, []string{"a.env", "A=1\rB: \"a\r#\xe9\"\r"}},
		{"a.env: line 1", "include: [{path: a.yaml, env_file: a.env}]", []string{"a.yaml", services(oneBroker), "a.env", "A=\xe9"}},
	} {
		_, _, err := load(t, Options{}, c.file, c.others...)
		require.ErrorContains(t, err, c.where+want)
	}
}

func TestUnusedBytesNeedNotBeUTF8(t *testing.T) {
	plan, _, err := load(t, Options{},
		"# caf\xe9\n"+services("k: {image: apache/kafka, env_file: a.env} # caf\xe9", "db: {image: postgres, env_file: db.env}"),
		".env", "# caf\xe9\nID=5 # caf\xe9\n", "a.env", "# caf\xe9\nKAFKA_NODE_ID=$ID\nKAFKA_BROKER_RACK=é\n", "db.env", "A=\xe9")
	require.NoError(t, err)
	require.Equal(t, "k#5=9092", layout(plan))
	require.Equal(t, "é", plan.Clusters[0].Brokers[0].Rack)
}

func TestReplacementCharacterInUTF8IsKept(t *testing.T) {
	plan, _, err := load(t, Options{}, services("k: {image: apache/kafka, environment: [KAFKA_BROKER_RACK=\ufffd$A]}"), ".env", "A=\ufffd")
	require.NoError(t, err)
	require.Equal(t, "\ufffd\ufffd", plan.Clusters[0].Brokers[0].Rack)
}

// The loader reads an included file itself, without decoding it.
func TestErrorNamesTheLineOfAByteThatIsNotText(t *testing.T) {
	_, _, err := load(t, Options{}, "include: [a.yaml]", "a.yaml", services(oneBroker)+"# caf\xe9\n\n")
	require.ErrorContains(t, err, "a.yaml: line 3:")
	require.ErrorContains(t, err, "save the file as UTF-8 text")
	_, _, err = load(t, Options{}, services(oneBroker)+"# \x01\n")
	require.ErrorContains(t, err, "compose.yaml: line 3: control characters")
}

func TestMountedScriptMayHaveAByteOrderMark(t *testing.T) {
	plan, _, err := load(t, Options{}, services(oneBroker, "init: {image: apache/kafka, command: sh /t.sh, volumes: ['./t.sh:/t.sh']}"),
		"t.sh", "\ufeffkafka-topics.sh --create --topic t --partitions 2\n")
	require.NoError(t, err)
	require.Equal(t, "kafka#1=9092 t:2:0", layout(plan))
}
