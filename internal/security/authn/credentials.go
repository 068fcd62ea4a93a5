package authn

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

var (
	scramCredentials = regexp.MustCompile(`(SCRAM-SHA-(?:256|512))\s*=\s*(\[(?:"[^"]*"|[^\]])*\])`)
	scramFields      = regexp.MustCompile(`[\[,]\s*(\w+)=("[^"]*"|[^,\]]*)`)
)

// ParseCredentials parses a list such as SCRAM-SHA-256=[name=alice,password=secret], which Kafka's
// tools take. If user is not empty, it replaces the names. The result is nil if Kafka rejects an
// iteration count.
func ParseCredentials(list, user string) (accounts []Account) {
	for _, credential := range scramCredentials.FindAllStringSubmatch(list, -1) {
		fields := map[string]string{}
		for _, m := range scramFields.FindAllStringSubmatch(credential[2], -1) {
			fields[m[1]] = strings.Trim(m[2], `"`)
		}
		if n, err := strconv.Atoi(fields["iterations"]); err == nil && n != -1 && (n < sasl.MinIterations || n > sasl.MaxIterations) {
			return nil
		}
		accounts = append(accounts, Account{credential[1], cmp.Or(user, fields["name"]), fields["password"]})
	}
	return accounts
}
