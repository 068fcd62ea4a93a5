package inject

import "github.com/fakekafka/fakekafka/internal/search/schedule"

// actions cause the faults, and report whether they took effect.
var actions = map[schedule.Kind]func(*injector, *request) bool{
	schedule.CrashAfter:          (*injector).crash,
	schedule.CrashBefore:         crashBefore,
	schedule.LoseResponse:        (*injector).disconnect,
	schedule.DropConnection:      (*injector).disconnect,
	schedule.Stall:               (*injector).stall,
	schedule.Restart:             (*injector).redeploy,
	schedule.Outage:              (*injector).outage,
	schedule.OutageAfter:         (*injector).outageAfter,
	schedule.PermanentError:      (*injector).rejectPermanently,
	schedule.RejectedWrite:       (*injector).rejectPermanently,
	schedule.RejectedPartition:   (*injector).rejectPermanently,
	schedule.UnreadablePartition: (*injector).makeUnreadable,
	schedule.RetriableError:      (*injector).reject,
	schedule.Delay:               (*injector).delay,
	schedule.Evict:               (*injector).evict,
	schedule.Zombie:              (*injector).zombie,
	schedule.Rebalance:           (*injector).rebalance,
	schedule.TakePartitions:      (*injector).takePartitions,
	schedule.SecondInstance:      (*injector).addInstance,
	schedule.MoveLeader:          (*injector).moveLeader,
	schedule.MoveCoordinator:     (*injector).moveCoordinator,
	schedule.RestartBroker:       (*injector).restartBroker,
	schedule.EvictFetchSession:   (*injector).evictFetchSessions,
	schedule.LagFollower:         (*injector).lagFollower,
	schedule.ChangeAddress:       (*injector).changeAddress,
	schedule.AddBroker:           (*injector).addBroker,
	schedule.RemoveBroker:        (*injector).removeBroker,
	schedule.UncleanElection:     (*injector).electUnclean,
	schedule.CorruptBatch:        (*injector).corruptBatch,
	schedule.Hold:                (*injector).stallPastCommits,
	schedule.CrashAtProgress:     (*injector).crash,
	schedule.RestartBefore:       (*injector).restartInGap,

	schedule.RejectedLastPartition: (*injector).rejectPermanently,
	schedule.HTTPError:             beginHTTPError,
}
