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
