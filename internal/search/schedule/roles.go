package schedule

import "github.com/fakekafka/fakekafka/fakekafka"

// Role is what a step means to the application.
type Role int

const (
	Produces Role = 1 << iota
	Calls         // an External step
	Commits
	Fetches
	Other

	Effects = Produces | Calls
	AnyRole = Effects | Commits | Fetches | Other
)

func RoleOf(api fakekafka.API) Role {
	switch {
	case api == fakekafka.Produce:
		return Produces
	case api == fakekafka.External:
		return Calls
	case IsCommit(api) || api == fakekafka.TxnOffsetCommit:
		return Commits
	case IsFetch(api):
		return Fetches
	}
	return Other
}

func MovesData(api fakekafka.API) bool { return RoleOf(api) != Other }

func IsLookup(api fakekafka.API) bool {
	switch api {
	case fakekafka.Metadata, fakekafka.FindCoordinator, fakekafka.ListOffsets, fakekafka.OffsetForLeaderEpoch, fakekafka.OffsetFetch:
		return true
	}
	return false
}

func IsFetch(api fakekafka.API) bool { return api == fakekafka.Fetch || api == fakekafka.ShareFetch }

func IsEffect(api fakekafka.API) bool { return api == fakekafka.Produce || api == fakekafka.External }

func IsCommit(api fakekafka.API) bool {
	return api == fakekafka.OffsetCommit || api == fakekafka.EndTxn || api == fakekafka.ShareAcknowledge
}
