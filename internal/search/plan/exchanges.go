package plan

import (
	"regexp"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// If a proxy cannot read a protocol, it names each step after its position on the connection. The
// first occurrence of every name may then be a query of the startup, which handles no record. This
// file moves the core's faults to the exchanges that follow the input.

const (
	// inputExchanges covers a MySQL transaction with three prepared statements.
	inputExchanges = 8
	// finalExchanges covers the preparation, execution and closing of one statement.
	finalExchanges = 3
)

var exchangeName = regexp.MustCompile(`(?s)^(.+) (?:exchange \d+|(later) exchange)$`)

// exchanges has the unnamed steps of one process with one server.
type exchanges struct {
	process, server string
	afterInput      []schedule.Visit // those after its first fetch of records
	final           []schedule.Visit // the last of those before a commit of progress followed one
	isCommitted     bool
}

func (e *exchanges) includes(v schedule.Visit) bool {
	server, _ := parseExchange(v)
	return v.Process == e.process && server == e.server
}

// parseExchange returns the name of a step's proxy, or "" if the step is not an unnamed exchange.
func parseExchange(v schedule.Visit) (server string, isNumbered bool) {
	match := exchangeName.FindStringSubmatch(v.Resource)
	if v.API != fakekafka.External || match == nil {
		return "", false
	}
	return match[1], match[2] == ""
}

// isRepeatedExchange reports whether a step is an unnamed exchange, and not the first with its name.
func isRepeatedExchange(s schedule.Step) bool {
	server, _ := parseExchange(schedule.Visit{Step: s})
	return server != "" && s.Occurrence > 1
}

func findExchanges(visits []schedule.Visit) (all []*exchanges) {
	hasInput := map[string]bool{}
	for _, v := range visits {
		hasInput[v.Process] = hasInput[v.Process] || schedule.IsFetch(v.API)
		for _, e := range all {
			e.isCommitted = e.isCommitted || (v.Advances && v.Process == e.process)
		}
		server, _ := parseExchange(v)
		if server == "" || !hasInput[v.Process] {
			continue
		}
		i := slices.IndexFunc(all, func(e *exchanges) bool { return e.process == v.Process && e.server == server })
		if i < 0 {
			i, all = len(all), append(all, &exchanges{process: v.Process, server: server})
		}
		e := all[i]
		e.afterInput = append(e.afterInput, v)
		if !e.isCommitted {
			e.final = e.afterInput[max(0, len(e.afterInput)-finalExchanges):]
		}
	}
	return all
}

// wanted returns the first few exchanges after the input, and the first with each other name.
func (e *exchanges) wanted() (found []schedule.Visit) {
	seen := map[string]bool{}
	for i, v := range e.afterInput {
		if _, isNumbered := parseExchange(v); !seen[v.Resource] || (!isNumbered && i < inputExchanges) {
			found = append(found, v)
		}
		seen[v.Resource] = true
	}
	return found
}

// aimAtInput replaces exchanges of the startup in firsts, so that the core keeps its size. The
// exchanges in extra deserve a lost request too, which takes one quick run.
func (c *Options) aimAtInput(firsts, visits []schedule.Visit) (targets, extra []schedule.Visit) {
	targets = slices.Clone(firsts)
	for _, e := range findExchanges(visits) {
		spare := e.replaceable(targets)
		for _, v := range e.wanted() {
			// An exchange with the same name gives way, or else the latest one.
			i := max(0, slices.IndexFunc(spare, func(at int) bool { return targets[at].Resource == v.Resource }))
			_, isNumbered := parseExchange(v)
			hasPlace := len(spare) > 0 && (!isNumbered || targets[spare[i]].Resource == v.Resource)
			switch {
			case v.Occurrence == 1: // firsts has it
			case hasPlace && c.canReplace(targets[spare[i]], v):
				targets[spare[i]] = v
				spare = slices.Delete(spare, i, i+1)
			default:
				extra = append(extra, v)
			}
		}
		// A client may fetch in the background during the startup. The exchanges that precede its
		// commit handle a record even then.
		for _, v := range e.final {
			if _, isNumbered := parseExchange(v); !isNumbered {
				extra = append(extra, v)
			}
		}
	}
	return targets, extra
}

// replaceable returns the indexes of the targets that precede the input, the latest first. It omits
// the earliest, so that the core still has faults during the startup.
func (e *exchanges) replaceable(targets []schedule.Visit) (indexes []int) {
	for i, v := range slices.Backward(targets) {
		isSame := func(other schedule.Visit) bool { return other.Step == v.Step }
		if e.includes(v) && !slices.ContainsFunc(e.afterInput, isSame) {
			indexes = append(indexes, i)
		}
	}
	return indexes[:max(0, len(indexes)-1)]
}

// canReplace reports whether the filter allows every fault at next that it allows at old.
func (c *Options) canReplace(old, next schedule.Visit) bool {
	return !slices.ContainsFunc(c.Faults, func(k schedule.Kind) bool { return c.allows(k, old) && !c.allows(k, next) })
}
