package textfmt

import (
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

func TestHideCommand(t *testing.T) {
	known := NewSecrets("horse", "", "horse-7", "password", "long-horse")
	for _, c := range [][2][]string{
		{{"worker", "-login", "alice:horse-7", "-p", "horse", "horses"}, {"worker", "-login", "alice:[hidden]", "-p", "[hidden]", "horses"}},
		{{"worker", "--db-password", "a b", "--token=c d", "-topic", "in"}, {"worker", "--db-password", "[hidden]", "--token=[hidden]", "-topic", "in"}},
		{{"horse_worker.py", "--db-pass", "pw"}, {"horse_worker.py", "--db-pass", "[hidden]"}},
		{{"mysql", "-plong-horse"}, {"mysql", "-p[hidden]"}},
		{{"sh", "-c", "psql 'host=db passwd=pw'"}, {"sh", "-c", "psql 'host=db passwd=[hidden]'"}},
		{{"psql", "--no-password", "-c", "select 1"}, {"psql", "--no-password", "-c", "select 1"}},
		{{"env", "DB=postgres://app:pw@{proxy:db}/shop", "worker"}, {"env", "DB=postgres://app:[hidden]@{proxy:db}/shop", "worker"}},
		{
			{"sh", "-c", `a --token x --secret "y z" --api-key "$KEY"; b -token w; c`},
			{"sh", "-c", `a --token [hidden] --secret "[hidden]" --api-key "$KEY"; b -token [hidden]; c`},
		},
	} {
		require.Equal(t, c[1], known.HideCommand(c[0]))
		require.Equal(t, c[1], known.HideCommand(c[1]))
	}
}

func TestHideCommandHidesWhatMayBeASecret(t *testing.T) {
	for _, c := range [][2][]string{
		{{"env", "AWS_SECRET_ACCESS_KEY=a/b+c", "worker"}, {"env", "AWS_SECRET_ACCESS_KEY=[hidden]", "worker"}},
		{{"env", "SR_BASIC_AUTH_USER_INFO=id:a b", "GH_PAT=x", "PIN=42"}, {"env", "SR_BASIC_AUTH_USER_INFO=[hidden]", "GH_PAT=[hidden]", "PIN=[hidden]"}},
		{{"env", "DB_PASSWORD=a b;c=d", `CONFIG={"sk": "a"}`, "SK=a{b}$C"}, {"env", "DB_PASSWORD=[hidden]", "CONFIG=[hidden]", "SK=[hidden]"}},
		{{"docker", "run", "--env=STRIPE_SK=x", "-e", "DSN=y"}, {"docker", "run", "--env=STRIPE_SK=[hidden]", "-e", "DSN=[hidden]"}},
		{{"java", "-Dbasic.auth.user.info=id:x", "-Dport=80"}, {"java", "-Dbasic.auth.user.info=[hidden]", "-Dport=80"}},
		{{"worker", "-X", "sasl.jaas.config=M required a=b;"}, {"worker", "-X", "sasl.jaas.config=[hidden]"}},
		{{"worker", "--secret-id", "x", "--credentials=y", "in"}, {"worker", "--secret-id", "[hidden]", "--credentials=[hidden]", "in"}},
		{
			{"bash", "-ec", `GH_PAT=x SK='a b' setup; export db_pw=y; worker --access-key-id z in`},
			{"bash", "-ec", `GH_PAT=[hidden] SK='[hidden]' setup; export db_pw=[hidden]; worker --access-key-id [hidden] in`},
		},
	} {
		require.Equal(t, c[1], Secrets(nil).HideCommand(c[0]))
		require.Equal(t, c[1], Secrets(nil).HideCommand(c[1]))
	}
}

func TestHideCommandKeepsWhatIsNoSecret(t *testing.T) {
	for _, command := range [][]string{
		{"env", "DATABASE_URL=postgres://{proxy:db}/shop{run}", "DEBUG=1", "EMPTY=", "python3", "keys.py", "--topic", "in", "--group=g"},
		{"worker", "--tls-key", "{tls-dir}/client.key", "--keystore={tls-dir}/client.p12"},
		{"sh", "-c", `N=$(psql -v ON_ERROR_STOP=1) PATH="$PATH:bin" GH_PAT=$PAT i=10 worker`},
	} {
		require.Equal(t, command, Secrets(nil).HideCommand(command))
	}
}

func TestKnownSecretsThatLookLikeNamesAreHiddenWhole(t *testing.T) {
	known := NewSecrets("my-key-7", "aKey7Q==")
	require.Equal(t, []string{"mysql", "[hidden]", "-p[hidden]"}, known.HideCommand([]string{"mysql", "aKey7Q==", "-pmy-key-7"}))
}

func TestSecretsOfCommandsAreHiddenInOutput(t *testing.T) {
	all := NewSecrets("horse").WithCommand([]string{"env", "GH_PAT=from-variable", "MODE=fast", "worker", "--auth", "from-flag"}).
		WithScript("psql postgres://app:from-the-url@db")
	require.Equal(t, "[hidden] [hidden] [hidden] [hidden] fast worker", all.Hide("horse from-variable from-flag from-the-url fast worker"))
}
