package fakekafka

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// ParseAPI returns the API with a name such as "OffsetCommit" or "AnyAPI". It ignores case and
// underscores.
func ParseAPI(name string) (API, error) {
	for api := AnyAPI; api <= DeleteShareGroupOffsets; api++ {
		if sameName(name, api.String()) {
			if _, known := wire.KeyNamed(api.String()); known || api == AnyAPI {
				return api, nil
			}
		}
	}
	return 0, fmt.Errorf("fakekafka: unknown API %.80q; use Kafka's name, such as Produce or OffsetCommit", name)
}

// ParseErrorCode returns the error code with a name such as "NOT_LEADER_OR_FOLLOWER". It ignores
// case and underscores.
func ParseErrorCode(name string) (ErrorCode, error) {
	for code := UnknownServerError; code <= ShareSessionLimitReached; code++ {
		if sameName(name, code.String()) {
			return code, nil
		}
	}
	return 0, fmt.Errorf("fakekafka: unknown error %.80q; use Kafka's name, such as NOT_LEADER_OR_FOLLOWER", name)
}

func sameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(strings.TrimSpace(a), "_", ""), strings.ReplaceAll(b, "_", ""))
}
