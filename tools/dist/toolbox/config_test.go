package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLoginFromPropertiesFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "client.properties")
	const text = "\ufeff=====\r\nsasl.mechanism : PLAIN\r\nsasl.jaas.config=M required \\\r\n" +
		"  username=alice password=\"a\\\\tb\" /* password=\"old\" */;\r\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	values, err := readProperties(path)
	if err != nil {
		t.Fatal(err)
	}
	mechanism, err := saslMechanism(values)
	if err != nil {
		t.Fatal(err)
	}
	if _, message, err := mechanism.Authenticate(t.Context(), ""); err != nil || string(message) != "\x00alice\x00a\tb" {
		t.Fatalf("the PLAIN message is %q, %v", message, err)
	}
}
