package inject

import "github.com/fakekafka/fakekafka/internal/search/schedule"

// actions cause the faults, and report whether they took effect.
var actions = map[schedule.Kind]func(*Injector, *request) bool{
	schedule.CrashAfter:        (*Injector).crash,
	schedule.CrashBefore:       (*Injector).crash,
	schedule.LoseResponse:      (*Injector).disconnect,
	schedule.DropConnection:    (*Injector).disconnect,
	schedule.Stall:             (*Injector).stall,
	schedule.Restart:           (*Injector).redeploy,
	schedule.Outage:            (*Injector).outage,
	schedule.OutageAfter:       (*Injector).outageAfter,
	schedule.PermanentError:    (*Injector).rejectPermanently,
	schedule.RejectedWrite:     (*Injector).rejectPermanently,
	schedule.RetriableError:    (*Injector).reject,
	schedule.Delay:             (*Injector).delay,
	schedule.Evict:             (*Injector).evict,
	schedule.Zombie:            (*Injector).zombie,
	schedule.Rebalance:         (*Injector).rebalance,
	schedule.SecondInstance:    (*Injector).addInstance,
	schedule.MoveLeader:        (*Injector).moveLeader,
	schedule.MoveCoordinator:   (*Injector).moveCoordinator,
	schedule.RestartBroker:     (*Injector).restartBroker,
	schedule.EvictFetchSession: (*Injector).evictFetchSessions,
	schedule.LagFollower:       (*Injector).lagFollower,
	schedule.ChangeAddress:     (*Injector).changeAddress,
	schedule.AddBroker:         (*Injector).addBroker,
	schedule.RemoveBroker:      (*Injector).removeBroker,
	schedule.UncleanElection:   (*Injector).electUnclean,
	schedule.CorruptBatch:      (*Injector).corruptBatch,
	schedule.Hold:              (*Injector).stallPastCommits,
	schedule.CrashAtProgress:   (*Injector).crash,
}
