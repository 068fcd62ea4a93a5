package plan

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Singles are the schedules of one fault, by tier. Each tier is in the order of its yield.
type Singles struct {
	Core, Repeats, Setup []schedule.Schedule
	// Optional has the schedules of the core that come after those in Core. A search is conclusive
	// without them, so a budget that was chosen for Core stays sufficient.
	Optional   []schedule.Schedule
	Equivalent int
	Applicable map[schedule.Kind]bool
	Obstacles  []string // where and why TakePartitions is not planned; may have duplicates
}

// class is a row of the core: the first of its kinds that is allowed, at each step with its role.
type class struct {
	at       schedule.Role
	kinds    []schedule.Kind
	inBubble bool // it takes too long for the core in real time
}

// classes is in the order in which they find bugs.
var classes = []class{
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.CrashAfter}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.CrashAfter}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.Stall, schedule.Delay}},
	{at: schedule.Calls, kinds: []schedule.Kind{schedule.DropConnection}},
	{at: schedule.Produces, kinds: []schedule.Kind{schedule.PermanentError}},
	{at: schedule.Produces, kinds: []schedule.Kind{schedule.RejectedWrite}},
	{at: schedule.Produces, kinds: []schedule.Kind{schedule.Outage, schedule.RetriableError, schedule.DropConnection}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.Restart}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.LoseResponse}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.CrashBefore}},
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.Evict, schedule.Rebalance}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.Zombie}},
	{at: schedule.Calls, kinds: []schedule.Kind{schedule.Outage}},
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.CrashBefore}},
	{at: schedule.Effects, kinds: []schedule.Kind{schedule.Evict, schedule.Rebalance}},
	{at: schedule.Effects | schedule.Commits, kinds: []schedule.Kind{schedule.SecondInstance}},
	{at: schedule.Commits | schedule.Fetches, kinds: []schedule.Kind{schedule.Restart}},
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.LoseResponse}},
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.RetriableError, schedule.DropConnection}},
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.Zombie}},
	{at: schedule.Calls, kinds: []schedule.Kind{schedule.OutageAfter}},
	{at: schedule.Produces, kinds: []schedule.Kind{schedule.OutageAfter}, inBubble: true},
	{at: schedule.Commits, kinds: []schedule.Kind{schedule.Outage}, inBubble: true},
	{at: schedule.Produces | schedule.Commits, kinds: []schedule.Kind{schedule.RestartBroker, schedule.MoveLeader, schedule.MoveCoordinator, schedule.LagFollower, schedule.ChangeAddress, schedule.AddBroker, schedule.RemoveBroker}},
	{at: schedule.Produces | schedule.Fetches, kinds: []schedule.Kind{schedule.UncleanElection}},
	{at: schedule.Fetches, kinds: []schedule.Kind{schedule.CorruptBatch}},
}

// Singles sorts every allowed fault at every stable step into a tier.
func (c *Options) Singles(visits []schedule.Visit, base *Baseline) Singles {
	visits = slices.DeleteFunc(slices.Clone(visits), func(v schedule.Visit) bool { return !v.Stable() })
	p := Singles{Applicable: map[schedule.Kind]bool{}}
	planned := map[schedule.Fault]bool{}
	plan := func(tier *[]schedule.Schedule, k schedule.Kind, v schedule.Visit) {
		f := schedule.Fault{Kind: k, Step: v.Step}
		if planned[f] {
			return
		}
		planned[f], p.Applicable[k] = true, true
		if c.hasEquivalent(k, v, base) {
			p.Equivalent++
		} else {
			*tier = append(*tier, schedule.Schedule{f})
		}
	}
	addToCore := func(at schedule.Role, kinds []schedule.Kind, visits []schedule.Visit) {
		for _, v := range visits {
			if i := slices.IndexFunc(kinds, func(k schedule.Kind) bool { return c.allows(k, v) }); i >= 0 && schedule.RoleOf(v.API)&at != 0 {
				plan(&p.Core, kinds[i], v)
			}
		}
	}

	commit, effect := firstOvertaking(visits)
	addToCore(schedule.Commits, []schedule.Kind{schedule.CrashAfter}, commit)
	addToCore(schedule.Effects, []schedule.Kind{schedule.Stall}, effect)
	crashes, rest := c.laterCrashes(nil, visits, commit)
	p.Core, p.Repeats = append(p.Core, crashes...), rest
	// Of concurrent effects, the first to arrive may be the last of its key, which nothing overtakes.
	const concurrent = 4
	early := slices.DeleteFunc(slices.Clone(visits), func(v schedule.Visit) bool { return v.Occurrence > concurrent || isRead(v) })
	if c.OrderedCalls {
		addToCore(schedule.Calls, []schedule.Kind{schedule.Stall}, early)
	}
	if c.OrderedProduces {
		addToCore(schedule.Produces, []schedule.Kind{schedule.Stall}, early)
	}
	writes, reads := firstOccurrences(visits)
	writes, extraExchanges := c.aimAtInput(writes, visits)
	for _, firsts := range [][]schedule.Visit{writes, reads} {
		for _, cl := range classes {
			if c.Bubble || !cl.inBubble {
				addToCore(cl.at, cl.kinds, firsts)
			}
		}
	}
	partial := c.partialWrites(visits)
	firstPartial, _ := firstOccurrences(partial)
	addToCore(schedule.Produces, []schedule.Kind{schedule.RejectedPartition}, firstPartial)
	if c.Bubble {
		addToCore(schedule.Effects, []schedule.Kind{schedule.Stall}, early)
	}
	if len(p.Core) == 0 { // the application or the filter has no side effect or commit
		for _, cl := range classes {
			addToCore(schedule.AnyRole, cl.kinds, slices.Concat(writes, reads))
		}
	}
	// A client that fetches each partition by itself has no records to lose at its first fetch.
	firstTwo := slices.DeleteFunc(slices.Clone(visits), func(v schedule.Visit) bool { return v.Occurrence > 2 })
	addToCore(schedule.Fetches, []schedule.Kind{schedule.UnreadablePartition}, firstTwo)
	addToCore(schedule.AnyRole, []schedule.Kind{schedule.TakePartitions}, c.firstInFlight(visits))
	p.Obstacles = c.obstacles(visits)

	first, all := c.afterGaps(visits, base)
	for _, v := range first {
		plan(&p.Core, schedule.RestartBefore, v)
	}
	for _, v := range all {
		plan(&p.Repeats, schedule.RestartBefore, v)
	}

	for _, v := range slices.Concat(writes, reads) {
		if c.allows(schedule.HTTPError, v) || (v.HTTP && c.Command && c.hasDefaults()) {
			plan(&p.Optional, schedule.HTTPError, v)
		}
	}
	for _, v := range extraExchanges {
		if c.allows(schedule.DropConnection, v) {
			plan(&p.Optional, schedule.DropConnection, v)
		}
	}
	for _, v := range firstPartial {
		plan(&p.Optional, schedule.RejectedLastPartition, v)
	}
	for _, spec := range schedule.Kinds {
		candidates := visits
		if spec.Kind == schedule.RejectedPartition {
			candidates = partial
		}
		for _, v := range candidates {
			switch {
			case !c.allows(spec.Kind, v):
			case schedule.MovesData(v.API):
				plan(&p.Repeats, spec.Kind, v)
			default:
				plan(&p.Setup, spec.Kind, v)
			}
		}
	}
	if c.Seed != DefaultSeed { // so that searches with different seeds cover more if they are cut
		rng := rand.New(rand.NewPCG(c.Seed, 1))
		for _, tier := range [][]schedule.Schedule{p.Repeats, p.Setup} {
			rng.Shuffle(len(tier), func(i, j int) { tier[i], tier[j] = tier[j], tier[i] })
		}
		return p
	}
	slices.SortStableFunc(p.Repeats, func(a, b schedule.Schedule) int {
		return cmp.Compare(rank(a[0]), rank(b[0]))
	})
	return p
}

// rank puts the faults of the application's own logic at its first few steps ahead of the
// cluster's incidents, and those ahead of the many occurrences of a polling loop.
func rank(f schedule.Fault) int {
	const incidentRank = 3
	if f.Kind.Spec().Incident {
		return f.Step.Occurrence + incidentRank
	}
	return f.Step.Occurrence
}

// readOnlyName matches the names that package external gives to calls that usually change nothing.
// It only affects the order of the plan.
var readOnlyName = regexp.MustCompile(`(^| )(SELECT|GET|HEAD|EXISTS)( |$)`)

func isRead(v schedule.Visit) bool {
	return v.API == fakekafka.External && readOnlyName.MatchString(v.Resource)
}

// firstOccurrences returns the first visit of each step; for commits, the first with progress.
func firstOccurrences(visits []schedule.Visit) (writes, reads []schedule.Visit) {
	var firsts []schedule.Visit
	index := map[schedule.Step]int{}
	for _, v := range visits {
		key := v.Name()
		if i, seen := index[key]; !seen {
			index[key] = len(firsts)
			firsts = append(firsts, v)
		} else if v.Advances && !firsts[i].Advances {
			firsts[i] = v
		}
	}
	for _, v := range firsts {
		if isRead(v) {
			reads = append(reads, v)
		} else {
			writes = append(writes, v)
		}
	}
	return writes, reads
}

// partialWrites returns a visit for each topic of each Produce that RejectedPartition may hit.
//
// Clients batch differently in each run, and that fault waits for a request with several partitions.
// Each visit therefore has the earliest occurrence that leads to its request.
func (c *Options) partialWrites(visits []schedule.Visit) (found []schedule.Visit) {
	previous := map[schedule.Step]int{}
	for _, v := range visits {
		for _, part := range v.Parts {
			v.Step = part
			if c.allows(schedule.RejectedPartition, v) {
				v.Occurrence = previous[part.Name()] + 1
				if !c.allows(schedule.RejectedPartition, v) { // the filter selects occurrences
					v.Step = part
				}
				found = append(found, v)
			}
			previous[part.Name()] = part.Occurrence
		}
	}
	return found
}

// firstOvertaking returns the first commit that overtook an effect without any fault, and that
// effect. Each result has at most one visit.
func firstOvertaking(visits []schedule.Visit) (commit, effect []schedule.Visit) {
	for i, v := range visits {
		if v.Advances && v.Overtaking() {
			if j := slices.IndexFunc(visits, func(e schedule.Visit) bool { return e.Step == v.Overtakes }); j >= 0 {
				return visits[i : i+1], visits[j : j+1]
			}
		}
	}
	return nil, nil
}

// hasEquivalent reports whether the plan has another fault that the application cannot tell from
// this one.
func (c *Options) hasEquivalent(k schedule.Kind, v schedule.Visit, base *Baseline) bool {
	switch k {
	case schedule.CrashBefore: // a lookup changes nothing, so it does not matter whether the broker saw it
		return schedule.IsLookup(v.API) && c.allows(schedule.CrashAfter, v)
	case schedule.DropConnection:
		return schedule.IsLookup(v.API) && c.allows(schedule.LoseResponse, v)
	case schedule.Zombie: // no other process can take over, and only the membership can expire
		return base.Processes == 1 && !v.Transactional && !v.Share && c.allows(schedule.Evict, v)
	case schedule.EvictFetchSession: // only a fetch notices it, and sessions begin with a fetch
		return !schedule.IsFetch(v.API) && c.Filter == nil
	}
	return false
}
