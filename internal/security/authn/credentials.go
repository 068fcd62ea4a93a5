package authn

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

var (
	scramStart = regexp.MustCompile(`(?:^|,)\s*(SCRAM-SHA-(?:256|512))\s*=\s*\[`)
	scramField = regexp.MustCompile(`\s*(\w+)=(?:"([^"]*|[^,]*)"|([^,]*))(?:,|$)`)
)

// ParseCredentials parses a list such as SCRAM-SHA-256=[name=alice,password=secret], which Kafka's
// tools take. If user is not empty, it replaces the names. The result is nil if Kafka rejects the list.
func ParseCredentials(list, user string) (accounts []Account) {
	bodies := scramStart.Split(list, -1)[1:]
	for i, start := range scramStart.FindAllStringSubmatch(list, -1) {
		body, fields := bodies[i][:max(strings.LastIndex(bodies[i], "]"), 0)], map[string]string{}
		for _, m := range scramField.FindAllStringSubmatch(body, -1) {
			fields[m[1]] = m[2] + m[3]
		}
		n, err := strconv.Atoi(fields["iterations"])
		if scramField.ReplaceAllString(body, "") != "" || err == nil && n != -1 && (n < sasl.MinIterations || n > sasl.MaxIterations) {
			return nil
		}
		accounts = append(accounts, Account{start[1], cmp.Or(user, fields["name"]), fields["password"]})
	}
	return accounts
}
