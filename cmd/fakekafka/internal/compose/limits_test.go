package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// repeat joins n texts. In the format, %[1]d is the index and %[2]d the next one.
func repeat(n int, format string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(strings.NewReplacer("%[1]d", fmt.Sprint(i), "%[2]d", fmt.Sprint(i+1)).Replace(format))
	}
	return text.String()
}

// numberedFiles returns NAME, CONTENT pairs for 0.yaml and the following files.
func numberedFiles(n int, format string) (files []string) {
	for i := range n {
		files = append(files, fmt.Sprint(i, ".yaml"), strings.ReplaceAll(format, "NEXT", fmt.Sprint(i+1, ".yaml")))
	}
	return append(files, fmt.Sprint(n, ".yaml"), services("a: {image: a}"))
}

func TestLimits(t *testing.T) {
	long.Only(t)
	const (
		values   = "more than 50000 values, which is the limit"
		commands = "the commands of all services take more than 100000 steps or 24 MiB of text to read, which is the limit"
		bytes    = "more than 16 MiB, which is the limit"
		deep     = "nested more than 50 deep, which is the limit"
	)
	broker, long := services(oneBroker), strings.Repeat("x", 100_000)
	withEnvFile := services("k: {image: apache/kafka, env_file: a.env}")
	doubling := "V0=xxxxxxxxxx\n" + repeat(40, "V%[2]d=${V%[1]d}$V%[1]d\n")
	nested := strings.Repeat("${X:-", 5000) + strings.Repeat("}", 5000)
	large := "{image: a, command: [" + strings.Repeat("a,", 5000) + "]}"
	running := func(code string) string {
		return broker + repeat(999, "  s%[1]d: {image: a, command: [sh, -c, '"+code+"']}\n")
	}
	hooks := "{pre_start: [" + strings.Repeat("{command: a},", 100) + "]}"
	variables := "environment: [" + repeat(10_000, "V%[1]d=v,") + "]"
	laughs := "x-0: &a0 {a: 1}\n" + repeat(20, "x-%[2]d: &a%[2]d {<<: [*a%[1]d, *a%[1]d, *a%[1]d]}\n")
	for name, c := range map[string]struct {
		want, file string
		others     []string
	}{
		"long anchor":               {bytes, "x-a: &a " + long + "\nx-b: [" + strings.Repeat("*a,", 1000) + "]\n" + broker, nil},
		"merge keys":                {values, laughs + broker, nil},
		"merge keys in version 1":   {values, laughs + oneBroker, nil},
		"alias as a key":            {values, "x-a: &a " + large + "\nx-b: [" + strings.Repeat("{*a : 1},", 100) + "]\n" + broker, nil},
		"anchor inside itself":      {deep, "x-a: &a [*a]\n" + broker, nil},
		"many aliases":              {"more than 5000 aliases", "x-a: &a 1\nx-b: [" + strings.Repeat("*a,", 5001) + "]\n" + broker, nil},
		"many keys":                 {"5001 keys; the limit is 5000", repeat(5000, "x-%[1]d: 1\n") + broker, nil},
		"long key":                  {"more than 1000 bytes", "x-a:\n  ? " + long + "\n  : [1]\n" + broker, nil},
		"many resets":               {values, "x-a: [" + strings.Repeat("!reset 1,", 20_000) + "]\n" + broker, nil},
		"deep YAML":                 {deep, "x-a: " + strings.Repeat("{a: ", 60) + strings.Repeat("}", 60) + "\n" + broker, nil},
		"many deep values":          {values, "x-a: " + strings.Repeat("{a: ", 45) + "[" + strings.Repeat("a,", 20_000) + "]" + strings.Repeat("}", 45) + "\n" + broker, nil},
		"nested defaults":           {deep, "x-a: " + nested + "\n" + broker, nil},
		"many defaults in a line":   {bytes, "x-a: " + strings.Repeat("${X:-a}", 5000) + "\n" + broker, nil},
		"long variable":             {bytes, "x-a: " + strings.Repeat("$V", 1000) + "\n" + broker, []string{".env", "V=" + long}},
		"variable by name":          {bytes, broker + repeat(500, "  s%[1]d: {environment: [V]}\n"), []string{".env", "V=" + long}},
		"doubling .env":             {bytes, broker, []string{".env", doubling}},
		"doubling env_file":         {bytes, withEnvFile, []string{"a.env", doubling}},
		"nested in .env":            {deep, broker, []string{".env", "A=" + nested}},
		"nested in env_file":        {deep, withEnvFile, []string{"a.env", "A=" + nested}},
		"large env_file":            {"larger than 1 MiB", withEnvFile, []string{"a.env", strings.Repeat(long, 11)}},
		"repeated env_file":         {bytes, broker + repeat(200, "  s%[1]d: {env_file: a.env}\n"), []string{"a.env", "#" + long}},
		"port ranges":               {values, broker + "  a: {ports: ['1-${LAST:-65535}']}", nil},
		"short ports":               {values, broker + "  a: {ports: [" + strings.Repeat("80,", 15_000) + "]}", nil},
		"short volumes":             {values, broker + "  a: {volumes: [" + strings.Repeat("/a,", 15_000) + "]}", nil},
		"many loops":                {commands, running("for a in {1..999}; do for b in {1..999}; do :; done; done"), nil},
		"many expansions":           {commands, running("a=x; for b in {1..22}; do a=$$a$$a; done"), nil},
		"loops and no variable":     {commands, "x-a: ${A:?}\n" + running("for a in {1..999}; do :; done"), nil},
		"hooks with variables":      {commands, broker + "  a: {environment: [" + repeat(5000, "V%[1]d=v,") + "], post_start: [" + strings.Repeat("{command: [a]},", 1000) + "]}", nil},
		"pre_start hooks":           {values, broker + "  a: {environment: [" + repeat(5000, "V%[1]d=v,") + "], pre_start: [" + strings.Repeat("{command: [a]},", 1000) + "]}", nil},
		"inherited hooks":           {values, services(oneBroker, "a: "+hooks, "b: {extends: a, "+variables+"}"), nil},
		"hooks of another document": {values, services(oneBroker, "a: "+hooks) + "---\n" + services("a: {"+variables+"}"), nil},
		"hooks of another include":  {values, "include: [a.yaml, b.yaml]", []string{"a.yaml", services("a: " + hooks), "b.yaml", services("a: {" + variables + "}")}},
		"many services":             {"1001 services; the limit is 1000", broker + repeat(1000, "  s%[1]d: {}\n"), nil},
		"services of two files":     {"1201 services; the limit is 1000", "include: [a.yaml]\n" + broker + repeat(600, "  s%[1]d: {}\n"), []string{"a.yaml", "services:\n" + repeat(600, "  t%[1]d: {}\n")}},
		"services of version 1":     {"1001 services; the limit is 1000", repeat(1001, "s%[1]d: {image: a}\n"), nil},
		"many documents":            {"more than 1000 files and YAML documents", strings.Repeat("{}\n---\n", 1000) + broker, nil},
		"documents on a large one":  {values, services("a: "+large) + strings.Repeat("---\n{}\n", 100), nil},
		"large include":             {"a.yaml is larger than 1 MiB", "include: ['${PART:-a}.yaml']", []string{"a.yaml", strings.Repeat(long, 11)}},
		"include by project name":   {deep, "name: a\ninclude: ['$COMPOSE_PROJECT_NAME.yaml']", []string{"a.yaml", "x-a: " + nested}},
		"override of an include":    {deep, "<<: {include: [{path: [a.yaml, b.yaml]}]}", []string{"a.yaml", broker, "b.yaml", "x-a: " + nested}},
		"env_file of an include":    {bytes, "include: [{path: a.yaml, env_file: a.env}]", []string{"a.yaml", broker, "a.env", doubling}},
		"include of a directory":    {"is not a regular file", "include: [.]", nil},
		"repeated include":          {values, "include: [" + strings.Repeat("a.yaml,", 100) + "]", []string{"a.yaml", services("a: " + large)}},
		"doubling includes":         {"more than 1000 files", "include: [0.yaml]", numberedFiles(12, "include: [NEXT, NEXT]")},
		"deep includes":             {deep, "include: [0.yaml]", numberedFiles(60, "include: [NEXT]")},
		"circular include":          {"include each other", "include: [a.yaml]", []string{"a.yaml", "include: [{path: [b.yaml, a.yaml]}]", "b.yaml", broker}},
		"large base file":           {"a.yaml is larger than 1 MiB", services("k: {extends: {file: a.yaml, service: a}}"), []string{"a.yaml", strings.Repeat(long, 11)}},
		"repeated extends":          {values, services("a: "+large) + repeat(100, "  s%[1]d: {extends: a}\n"), nil},
		"extends of an include":     {values, "include: [a.yaml]\nservices:\n" + repeat(100, "  s%[1]d: {extends: a}\n"), []string{"a.yaml", services("a: " + large)}},
		"extends of a file":         {values, "services:\n" + repeat(100, "  s%[1]d: {extends: {file: a.yaml, service: a}}\n"), []string{"a.yaml", services("a: " + large)}},
		"extends of a job":          {values, broker + "jobs:\n  a: " + large + "\n" + repeat(100, "  j%[1]d: {extends: a}\n"), nil},
		"large base file of a job":  {"a.yaml is larger than 1 MiB", broker + "jobs: {j: {extends: {file: a.yaml, service: a}}}", []string{"a.yaml", strings.Repeat(long, 11)}},
		"deep extends":              {deep, services("k: {extends: {file: 0.yaml, service: a}}"), numberedFiles(60, services("a: {extends: {file: NEXT, service: a}}"))},
		"circular extends":          {"extends is circular", services("a: {extends: b}", "b: {extends: a}"), nil},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := load(t, Options{}, c.file, c.others...)
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestLargeProjectLoads(t *testing.T) {
	long.Only(t)
	shared := "x-app: &app {restart: always, env_file: a.env, label_file: labels, environment: {" + repeat(5, "V%[1]d: '${V%[1]d:-${W:-v}}',") + "}}\n"
	plan, _, err := load(t, Options{}, shared+"include: [kafka.yaml]\nservices:\n"+repeat(999, "  s%[1]d: {<<: *app, extends: {file: base.yaml, service: app}}\n"),
		"kafka.yaml", services(`kafka: {image: apache/kafka, ports: ["9000-9100:9000-9100"]}`), "base.yaml", services("app: {image: app}"),
		"a.env", repeat(20, "E%[1]d=value\n"), "labels", "V0=xxxxxxxxxx\n"+repeat(40, "V%[2]d=$V%[1]d$V%[1]d\n"))
	require.NoError(t, err)
	require.Equal(t, "kafka#1=9092", layout(plan))
	require.Len(t, plan.Services, 1000)
}

func TestHundredsOfOrdinaryServicesLoad(t *testing.T) {
	long.Only(t)
	shared := "x-env: &env {" + repeat(30, "A%[1]d: value, B%[1]d: '${B%[1]d:-value}',") + `}
x-app: &app
  restart: unless-stopped
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}
  deploy: {resources: {limits: {cpus: "0.5", memory: 512M}}}
  healthcheck: {test: [CMD, curl, -f, "http://localhost/health"], interval: 10s, retries: 5}
  depends_on: [kafka, db]
`
	const service = `  s%[1]d:
    <<: *app
    image: example/s%[1]d:${TAG:-latest}
    command: [sh, -c, "until nc -z kafka 9092; do sleep 1; done; exec ./server"]
    environment: {<<: *env, NAME: s%[1]d}
    ports: ["1%[1]d:8080", "2%[1]d:5005"]
    volumes: ["./s%[1]d:/app", "./certs:/certs:ro", /app/node_modules]
`
	plan, _, err := load(t, Options{}, shared+services("kafka: {image: apache/kafka}", "db: {image: postgres}")+repeat(300, service))
	require.NoError(t, err)
	require.Len(t, plan.Services, 302)
}

func TestPathsOfAnIncludedDirectory(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "base"), 0o700))
	for name, text := range map[string]string{
		"a.yaml": services("k: {extends: {file: $BASE/b.yaml, service: b}}"), ".env": "BASE=base",
		"base/b.yaml": services("b: {extends: {file: c.yaml, service: c}}"), "base/c.yaml": strings.Repeat("#", maxFileBytes+1),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	_, _, err := load(t, Options{}, fmt.Sprintf("include: [%q]", filepath.Join(dir, "a.yaml")))
	require.ErrorContains(t, err, "c.yaml is larger than 1 MiB")
}

func TestEncodingsOfEnvFiles(t *testing.T) {
	inUTF16 := func(text string) string {
		data := []byte("\xff\xfe")
		for _, unit := range utf16.Encode([]rune(text)) {
			data = append(data, byte(unit), byte(unit>>8))
		}
		return string(data)
	}
	for name, encode := range map[string]func(string) string{
		"CR":              strings.NewReplacer("\n", "\r").Replace,
		"CRLF":            strings.NewReplacer("\n", "\r\n").Replace,
		"mixed":           func(text string) string { return strings.Replace(text, "\n", "\r", 2) },
		"Latin-1 comment": strings.NewReplacer("café", "caf\xe9").Replace,
		"UTF-16":          inUTF16,
	} {
		plan, _, err := load(t, Options{}, encode("# café\n"+services(`k: {image: apache/kafka, ports: ["$PORT:9092"], env_file: a.env}`)),
			".env", encode("# café\nID=5\n\nPORT=7\n"), "a.env", encode("# café\nKAFKA_BROKER_RACK='é'\nKAFKA_NODE_ID=$ID\n"))
		require.NoError(t, err, name)
		require.Equal(t, "k#5=7", layout(plan), name)
		require.Equal(t, "é", plan.Clusters[0].Brokers[0].Rack, name)
	}
	included := services(`k: {image: apache/kafka, ports: ["$PORT:9092"]}`)
	plan, _, err := load(t, Options{}, "include: [a.yaml]", "a.yaml", included, ".env", "ID=5\rPORT=7\r")
	require.NoError(t, err)
	require.Equal(t, "k#1=7", layout(plan))
	_, _, err = load(t, Options{}, "include: [{path: a.yaml, env_file: a.env}]", "a.yaml", included, "a.env", "ID=5\rPORT=7\r")
	require.ErrorContains(t, err, "lines that end in LF or CRLF")
	_, _, err = load(t, Options{}, "include: [a.yaml]", "a.yaml", included, ".env", inUTF16("PORT=7\n"))
	require.ErrorContains(t, err, ".env belongs to an included file, so it must be UTF-8")
}

func TestPrecedenceOfEnvFiles(t *testing.T) {
	plan, _, err := load(t, Options{Environ: []string{"SHELL_ONLY=shell", "BOTH=shell"}},
		services(`k: {image: apache/kafka, environment: [A=own, SHELL_ONLY], env_file: [a.env, {path: gone.env, required: false}, b.env]}`),
		".env", "BOTH=dotenv", "a.env", "A=a\nB=a\nC=a\nBOTH\n", "b.env", "B=b\nD=$A $C $BOTH\n")
	require.NoError(t, err)
	require.Equal(t, dockerimage.Variables{"A": "own", "B": "b", "C": "a", "D": "own a shell", "BOTH": "shell", "SHELL_ONLY": "shell"}, plan.project.byName["k"].env)
}
