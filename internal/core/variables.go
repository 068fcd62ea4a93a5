package core

import "strings"

// The variables with which "fakekafka run" describes its broker to a child, besides the brokers' addresses.
const (
	URLVariable    = "FAKEKAFKA_HTTP_URL"
	TokenVariable  = "FAKEKAFKA_HTTP_TOKEN"
	TLSDirVariable = "FAKEKAFKA_TLS_DIR"
)

// DescribesBroker reports whether an entry of an environment sets one of those variables. A child that gets
// the addresses of another broker must not inherit it, or its commands would change the first broker.
func DescribesBroker(entry string) bool {
	name, _, _ := strings.Cut(strings.ToUpper(entry), "=") // Windows ignores the case
	return name == URLVariable || name == TokenVariable || name == TLSDirVariable
}
