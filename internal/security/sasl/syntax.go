package sasl

import "strings"

// This file holds the syntax that SCRAM and OAUTHBEARER share, with Kafka's character sets.

// maxFields bounds the attributes and extensions of a message. Clients send about five.
const maxFields = 256

// only reports whether s is not empty and has only allowed bytes.
func only(s string, allowed func(byte) bool) bool {
	for i := range len(s) {
		if !allowed(s[i]) {
			return false
		}
	}
	return s != ""
}

func isLetter(c byte) bool  { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }
func isDigit(c byte) bool   { return '0' <= c && c <= '9' }
func isVisible(c byte) bool { return '!' <= c && c <= '~' }
func isASCII(c byte) bool   { return 0 < c && c < 0x80 }

// isSASLName reports whether s is ASCII text in which "," and "=" are escaped.
func isSASLName(s string) bool {
	return only(s, isASCII) && !strings.Contains(s, ",") && strings.Count(s, "=") == strings.Count(s, "=2C")+strings.Count(s, "=3D")
}

// parseHeader returns the authorization ID of a GS2 header (RFC 5801), or a diagnosis. The ID stays
// escaped, because Kafka compares it in that form.
func parseHeader(flag, field string) (authzID, problem string) {
	authzID, hasID := strings.CutPrefix(field, "a=")
	switch {
	case flag == "y" || strings.HasPrefix(flag, "p="):
		return "", `Kafka does not support channel binding; the message must begin with "n,"`
	case flag != "n" || field != "" && !hasID:
		return "", malformed
	case hasID && !isSASLName(authzID):
		return "", `the authorization ID is empty, is not ASCII or has an unescaped "="; omit it`
	}
	return authzID, ""
}
