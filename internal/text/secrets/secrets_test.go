package secrets

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHide(t *testing.T) {
	for text, want := range map[string]string{
		`open https://alice:p@s/s@host/a.json: no such file`: `open https://[hidden]@host/a.json: no such file`,
		`"http://t0ken@localhost:8081" is wrong`:             `"http://[hidden]@localhost:8081" is wrong`,
		`listen "alice:pass@host:9092": too many colons`:     `listen "[hidden]@host:9092": too many colons`,
		`advertise alice:pass@host`:                          `advertise [hidden]@host`,
		`advertise alice:pass@[::1]:9092`:                    `advertise [hidden]@[::1]:9092`,
		`"http://host/#token=a\"b" is not a flag`:            `"http://host/#token=[hidden]" is not a flag`,
		`exec: "DB_PASSWORD=pass": not found`:                `exec: "DB_PASSWORD=[hidden]": not found`,
		`username="a" password="b c";`:                       `username="a" password=[hidden];`,
		`"password=\"b c\";" is wrong`:                       `"password=[hidden];" is wrong`,
	} {
		require.Equal(t, want, Hide(text))
	}
}

func TestHideKeepsOtherText(t *testing.T) {
	for _, text := range []string{
		"-user: give NAME:PASSWORD", "image kafka:3.9@sha256:0123abcd", `open C:\mod\kafka@v1 failed`, "subject orders-value@1#Refund",
		"https://example.com/schemas@1/order.json", "PLAINTEXT://localhost:9092", "add -config ssl.keystore.password= to start",
		`-acl "allow User:alice@EXAMPLE.COM read": want more`,
	} {
		require.Equal(t, text, Hide(text))
	}
}
