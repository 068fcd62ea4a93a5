package textfmt

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHide(t *testing.T) {
	for text, want := range map[string]string{
		`open https://alice:p@s/s@host/a.json: no such file`: `open https://alice:[hidden]@host/a.json: no such file`,
		`"http://t0ken@localhost:8081" is wrong`:             `"http://[hidden]@localhost:8081" is wrong`,
		`listen "alice:pass@host:9092": too many colons`:     `listen "alice:[hidden]@host:9092": too many colons`,
		`advertise alice:pass@host`:                          `advertise alice:[hidden]@host`,
		`advertise alice:pass@[::1]:9092`:                    `advertise alice:[hidden]@[::1]:9092`,
		`"http://host/#token=a\"b" is not a flag`:            `"http://host/#token=[hidden]" is not a flag`,
		`exec: "DB_PASSWORD=pass": not found`:                `exec: "DB_PASSWORD=[hidden]": not found`,
		`username="a" password="b c";`:                       `username="a" password="[hidden]";`,
		`"password=\"b c\";" is wrong`:                       `"password=\"[hidden]\";" is wrong`,
		`https://t0ken:@host/a`:                              `https://[hidden]@host/a`,
		`/db?password=a&b&token=c&ssl=off`:                   `/db?password=[hidden]&token=[hidden]&ssl=off`,
		`PGPASSWORD='a b' psql; API_KEY=c; run`:              `PGPASSWORD='[hidden]' psql; API_KEY=[hidden]; run`,
		`root:pw@tcp(db:3306)/shop`:                          `root:[hidden]@tcp(db:3306)/shop`,
		`MYSQL_PWD=pw PWD=/app BYPASS=1`:                     `MYSQL_PWD=[hidden] PWD=/app BYPASS=1`,
		`password=$ecret`:                                    `password=[hidden]`,
	} {
		require.Equal(t, want, HideSecrets(text))
	}
}

func TestHideKeepsOtherText(t *testing.T) {
	for _, text := range []string{
		"-user: give NAME:PASSWORD", "image kafka:3.9@sha256:0123abcd", `open C:\mod\kafka@v1 failed`, "subject orders-value@1#Refund",
		"https://example.com/schemas@1/order.json", "PLAINTEXT://localhost:9092", "add -config ssl.keystore.password= to start",
		`-acl "allow User:alice@EXAMPLE.COM read": want more`, `PGPASSWORD="$PW" psql postgres://app:${PW}@db`,
		"the argument after -oauth-token is not a flag",
	} {
		require.Equal(t, text, HideSecrets(text))
	}
}

func TestHideCommandHidesKnownSecrets(t *testing.T) {
	known := NewSecrets("horse", "", "horse-7", "password", "long-horse", "my-key-7")
	for _, c := range [][2][]string{
		{{"worker", "-login", "alice/horse-7", "-p", "horse", "horses"}, {"worker", "-login", "alice/[hidden]", "-p", "[hidden]", "horses"}},
		{{"worker", "--db-password", "a b", "--token=c d", "-topic", "in"}, {"worker", "--db-password", "[hidden]", "--token=[hidden]", "-topic", "in"}},
		{{"horse_worker.py", "--db-pass", "pw"}, {"horse_worker.py", "--db-pass", "[hidden]"}},
		{{"mysql", "-plong-horse", "-pmy-key-7"}, {"mysql", "-p[hidden]", "-p[hidden]"}},
	} {
		require.Equal(t, c[1], known.HideCommand(c[0]))
	}
	require.Equal(t, "login [hidden]", known.HideScript("login horse"))
}

func TestHideCommandShowsOnlyTheNameOfAValue(t *testing.T) {
	for _, arg := range []string{
		"AWS_SECRET_ACCESS_KEY=a/b+c", "SR_BASIC_AUTH_USER_INFO=id:a b", "GH_PAT=x", "PIN=42", "DB_PASSWORD=a b;c=d", "SK=a{b}$C", "SK=$X", "SK=a\nb",
		`CONFIG={"servers":"{brokers}","password":"x"}`, "OPTS=servers={brokers},info=id:x", "SK={brokers},x", "URL=http://{proxy:api}/x",
		"url=http://{brokers}/v1?key=x", "db=postgres://app:pw@{proxy:db}/shop", "db_pw=x", "--env=STRIPE_SK=x", "--credentials=x",
		"-Dbasic.auth.user.info=x", "-DSTRIPE_SK=x", "sasl.jaas.config=M required a=b;",
	} {
		name, _, _ := strings.Cut(arg, "=")
		require.Equal(t, []string{"env", name + "=[hidden]", "worker"}, Secrets(nil).HideCommand([]string{"env", arg, "worker"}))
	}
}

func TestHideCommandHidesAWholeArgument(t *testing.T) {
	for _, c := range [][2]string{
		{"--secret-id", "x"}, {"--token", "-x"}, {"--token", "a=b"}, {"--token", "x{run}"}, {"-cp", "SK x"},
		{"-H", "Authorization: Bearer x"}, {"-H", "Bearer x"}, {"-u", "me:x"}, {"-u", "me:1234"}, {"-u", "me:a/b"},
		{"-c", "psql 'host=db passwd=pw'"}, {"-c", "GH_PAT =x"}, {"in", "aKey7Q=="}, {"in", "aGVsbG8="}, {"in", `{"sk":"x"}`},
		{"in", "https://hooks.example.com/x"}, {"in", "http://x@localhost"}, {"in", "http://localhost/?sig=x"}, {"in", "a\n"}, {"in", "\xff"},
	} {
		require.Equal(t, []string{c[0], Hidden, "out"}, Secrets(nil).HideCommand([]string{c[0], c[1], "out"}), c[1])
	}
}

func TestHideCommandKeepsOrdinaryCommands(t *testing.T) {
	for _, command := range [][]string{
		{"python3", "worker.py", "--brokers", "{brokers}", "--topics", "in,größe", "--group=g-{run}", ""},
		{"java", "-cp", "lib/*", "Worker.java"},
		{"java", "-Djava.io.tmpdir={dir}", "-Dport=80", "-cp", "classes:lib/*", "shipping.Shipping"},
		{"node", "worker.js", "http://{proxy:payments}/{run}", "jdbc:postgresql://localhost:{proxy:db:port}/shop", "127.0.0.1:9092"},
		{"env", "BROKERS={brokers}", "DEBUG=1", "python3", "keys.py", "--topic", "in"},
		{`C:\Users\RUNNER~1\worker.exe`, "--tls-key", "{tls-dir}/client.key", "--keystore={tls-dir}/client.p12"},
	} {
		require.Equal(t, command, Secrets(nil).HideCommand(command))
	}
}

func TestHideScript(t *testing.T) {
	for _, script := range []string{
		"a --token \\\n x", "a --token\\\n x", "a --token\tx", `CONF="{\"sk\":\"x\"}" a`, `B=pre"x" a`, `a -H "Authorization: Bearer x"`,
		"a -u me:x", "GH_PAT=x a", "a;SK=x b", "export db_pw=x", "a --password= x", "psql postgres://app:x@db", "echo x | login", `a "--token" x`,
	} {
		require.Equal(t, Hidden, Secrets(nil).HideScript(script), script)
	}
	for _, script := range []string{"", "node payments.js reset", "psql -v ON_ERROR_STOP=1 \\\n -f reset.sql shop$FAKEKAFKA_RUN", "rm -f db/* && ./seed.sh"} {
		require.Equal(t, script, Secrets(nil).HideScript(script))
	}
}

func TestSecretsOfCommandsAreHiddenInOutput(t *testing.T) {
	all := NewSecrets(CommandSecrets([]string{
		"env", "GH_PAT=from-variable", "MODE=fast", "PEM=first line\r\n  second line\n", "OPTS=s={brokers},id:after-brokers", `J={"sk":"in-json-a1"}`,
		"sh", "-c", "SK='from-argument' worker", "--auth", "from-flag", "--topic", "orders-v1",
	},
		"psql postgres://app:from-the-url@db; a --token \\\n from-script -H 'Authorization: Bearer b34rer-token'",
		`test -e invoices || echo "duplicate invoices: (something unexpected)"`, "node payments2.js",
	)...)
	for _, secret := range []string{
		"from-variable", "first line", "second line", ",id:after-brokers", "in-json-a1", "from-argument", "from-flag", "from-the-url", "from-script", "b34rer-token",
	} {
		require.Equal(t, "<[hidden]>", all.Hide("<"+secret+">"))
	}
	const harmless = "fast worker orders-v1 duplicate invoices: (something unexpected) payments2.js"
	require.Equal(t, harmless, all.Hide(harmless))
}
