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
	Optional []schedule.Schedule
	// AfterInput has the faults of the core at the effects that firstAfterInput returns. They are
	// optional too, but get follow-ups as those in Core do. They are many, so they run last.
	AfterInput []schedule.Schedule
	Equivalent int
	Applicable map[schedule.Kind]bool
	Obstacles  []string // where and why TakePartitions is not planned; may have duplicates

	afterInput []schedule.Visit // see firstAfterInput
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
	p := planner{
		Options: c, base: base, visits: visits,
		planned: map[schedule.Fault]bool{}, tiers: Singles{Applicable: map[schedule.Kind]bool{}},
	}
	p.writes, p.reads = firstOccurrences(visits)
	p.writes, p.extraExchanges = c.aimAtInput(p.writes, visits)
	p.tiers.afterInput = firstAfterInput(visits)
	p.partial = c.partialWrites(visits)
	p.firstPartial, _ = firstOccurrences(p.partial)

	// A fault stays in the first tier that gets it, so the order of these calls matters.
	p.planOvertaking()
	p.planCore()
	p.planRestartsAfterGaps()
	p.addClasses(&p.tiers.AfterInput, p.tiers.afterInput)
	p.addHTTPErrors(&p.tiers.AfterInput, p.tiers.afterInput)
	p.planOptional()
	p.planRemaining()
	p.orderRemaining()
	p.tiers.Obstacles = c.obstacles(visits)
	return p.tiers
}

// planner is the state of one call of Options.Singles.
type planner struct {
	*Options
	base *Baseline

	visits         []schedule.Visit // the stable ones
	writes, reads  []schedule.Visit // one visit of each step
	extraExchanges []schedule.Visit // see aimAtInput
	partial        []schedule.Visit // see partialWrites
	firstPartial   []schedule.Visit // the first of those for each step

	planned map[schedule.Fault]bool
	tiers   Singles
}

// add puts a fault into a tier, unless it is already planned or has an equivalent.
func (p *planner) add(tier *[]schedule.Schedule, k schedule.Kind, v schedule.Visit) {
	f := schedule.Fault{Kind: k, Step: v.Step}
	if p.planned[f] {
		return
	}
	p.planned[f] = true
	p.tiers.Applicable[k] = true
	if p.hasEquivalent(k, v, p.base) {
		p.tiers.Equivalent++
	} else {
		*tier = append(*tier, schedule.Schedule{f})
	}
}

func (p *planner) addToCore(at schedule.Role, visits []schedule.Visit, kinds ...schedule.Kind) {
	p.addFirstAllowed(&p.tiers.Core, at, visits, kinds)
}

// addFirstAllowed adds the first allowed kind at each visit that has one of the roles.
func (p *planner) addFirstAllowed(tier *[]schedule.Schedule, at schedule.Role, visits []schedule.Visit, kinds []schedule.Kind) {
	for _, v := range visits {
		i := slices.IndexFunc(kinds, func(k schedule.Kind) bool { return p.allows(k, v) })
		if i >= 0 && schedule.RoleOf(v.API)&at != 0 {
			p.add(tier, kinds[i], v)
		}
	}
}

// planOvertaking adds the faults at the commits that overtook an effect in the clean run.
func (p *planner) planOvertaking() {
	commit, effect := firstOvertaking(p.visits)
	p.addToCore(schedule.Commits, commit, schedule.CrashAfter)
	p.addToCore(schedule.Effects, effect, schedule.Stall)
	urgent, others := p.laterCrashes(nil, p.visits, commit)
	p.tiers.Core = append(p.tiers.Core, urgent...)
	p.tiers.Repeats = append(p.tiers.Repeats, others...)
}

// planCore adds the classes, and the kinds that need other visits than the first of each step.
func (p *planner) planCore() {
	// Of concurrent effects, the first to arrive may be the last of its key, which nothing overtakes.
	const concurrent = 4
	early := slices.DeleteFunc(p.upToOccurrence(concurrent), isRead)
	if p.OrderedCalls {
		p.addToCore(schedule.Calls, early, schedule.Stall)
	}
	if p.OrderedProduces {
		p.addToCore(schedule.Produces, early, schedule.Stall)
	}
	p.addClasses(&p.tiers.Core, p.writes)
	p.addClasses(&p.tiers.Core, p.reads)
	p.addToCore(schedule.Produces, p.firstPartial, schedule.RejectedPartition)
	if p.Bubble {
		p.addToCore(schedule.Effects, early, schedule.Stall)
	}
	if len(p.tiers.Core) == 0 { // the application or the filter has no side effect or commit
		for _, cl := range classes {
			p.addToCore(schedule.AnyRole, slices.Concat(p.writes, p.reads), cl.kinds...)
		}
	}
	if slices.Contains(p.Faults, schedule.UnreadablePartition) { // if it is only implied, it is optional
		p.addUnreadablePartitions(&p.tiers.Core)
	}
	p.addToCore(schedule.AnyRole, p.firstInFlight(p.visits), schedule.TakePartitions)
}

// addUnreadablePartitions uses two fetches, because a client that fetches each partition by itself has
// no records to lose at its first.
func (p *planner) addUnreadablePartitions(tier *[]schedule.Schedule) {
	p.addFirstAllowed(tier, schedule.Fetches, p.upToOccurrence(2), []schedule.Kind{schedule.UnreadablePartition})
}

func (p *planner) addClasses(tier *[]schedule.Schedule, visits []schedule.Visit) {
	for _, cl := range classes {
		if p.Bubble || !cl.inBubble {
			p.addFirstAllowed(tier, cl.at, visits, cl.kinds)
		}
	}
}

// upToOccurrence returns a new slice with the first n visits of each step.
func (p *planner) upToOccurrence(n int) []schedule.Visit {
	return slices.DeleteFunc(slices.Clone(p.visits), func(v schedule.Visit) bool { return v.Occurrence > n })
}

func (p *planner) planRestartsAfterGaps() {
	first, all := p.afterGaps(p.visits, p.base)
	for _, v := range first {
		p.add(&p.tiers.Core, schedule.RestartBefore, v)
	}
	for _, v := range all {
		p.add(&p.tiers.Repeats, schedule.RestartBefore, v)
	}
}

func (p *planner) addHTTPErrors(tier *[]schedule.Schedule, visits []schedule.Visit) {
	for _, v := range visits {
		if p.allows(schedule.HTTPError, v) {
			p.add(tier, schedule.HTTPError, v)
		}
	}
}

func (p *planner) planOptional() {
	p.addHTTPErrors(&p.tiers.Optional, slices.Concat(p.writes, p.reads))
	for _, v := range p.extraExchanges {
		if p.allows(schedule.DropConnection, v) {
			p.add(&p.tiers.Optional, schedule.DropConnection, v)
		}
	}
	for _, v := range p.firstPartial {
		p.add(&p.tiers.Optional, schedule.RejectedLastPartition, v)
	}
	p.addUnreadablePartitions(&p.tiers.Optional)
}

// planRemaining adds every allowed fault that is in no tier yet.
func (p *planner) planRemaining() {
	for _, spec := range schedule.Kinds {
		candidates := p.visits
		if spec.Kind == schedule.RejectedPartition {
			candidates = p.partial
		}
		for _, v := range candidates {
			switch {
			case !p.allows(spec.Kind, v):
			case schedule.MovesData(v.API):
				p.add(&p.tiers.Repeats, spec.Kind, v)
			default:
				p.add(&p.tiers.Setup, spec.Kind, v)
			}
		}
	}
}

// orderRemaining sorts the repeats by rank. With a seed other than the default, it shuffles them and
// the setup instead, so that searches with different seeds cover more if they are cut.
func (p *planner) orderRemaining() {
	if p.Seed == DefaultSeed {
		slices.SortStableFunc(p.tiers.Repeats, func(a, b schedule.Schedule) int {
			return cmp.Compare(rank(a[0]), rank(b[0]))
		})
		return
	}
	rng := rand.New(rand.NewPCG(p.Seed, 1))
	for _, tier := range [][]schedule.Schedule{p.tiers.Repeats, p.tiers.Setup} {
		rng.Shuffle(len(tier), func(i, j int) { tier[i], tier[j] = tier[j], tier[i] })
	}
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

// firstAfterInput returns the first visit of an effect after its process has received records, if the
// process also had that effect before. The earlier one, such as the COMMIT of a migration, handles no
// record. It leaves unnamed exchanges to aimAtInput.
func firstAfterInput(visits []schedule.Visit) (found []schedule.Visit) {
	hasInput, onlyAtStartup := map[string]bool{}, map[schedule.Step]bool{}
	for _, v := range visits {
		server, _ := parseExchange(v)
		switch {
		case schedule.IsFetch(v.API):
			hasInput[v.Process] = true
		case !schedule.IsEffect(v.API) || server != "":
		case !hasInput[v.Process]:
			onlyAtStartup[v.Name()] = true
		case onlyAtStartup[v.Name()]:
			delete(onlyAtStartup, v.Name())
			found = append(found, v)
		}
	}
	return found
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
