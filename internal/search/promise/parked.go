package promise

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Topics has records by topic.
type Topics map[string][]fakekafka.Record

// DeadLetters matches the records of dead-letter topics with those of a reference. A match never
// depends on which records are missing, so one parked record cannot hide the loss of another.
type DeadLetters struct {
	ref     *Reference
	lineage lineage
	inputs  Inputs
	byField map[string]string // the content of an input record, by lineage.field
	unique  map[string]bool   // the IDs that different records of the reference do not share
	keys    map[string]string // the quoted key of each ID
	// byUntyped has the IDs of the reference's decoded records by their content without its type, which
	// the part of an envelope lacks. The ID is "" if records with different IDs have that content.
	byUntyped map[string]string
}

// NewDeadLetters returns the matcher for a reference whose run had these inputs. The reference
// identifies its records by id.
func NewDeadLetters(ref *Reference, id string, inputs Topics) *DeadLetters {
	var all []fakekafka.Record
	for _, topic := range slices.Sorted(maps.Keys(inputs)) {
		all = append(all, inputs[topic]...)
	}
	d := &DeadLetters{
		ref: ref, lineage: traceInputs(ref, all, fieldName(id)),
		byField: map[string]string{}, unique: map[string]bool{}, keys: map[string]string{}, byUntyped: map[string]string{},
	}
	for _, r := range all {
		d.inputs.Add(r)
	}
	if d.lineage.field != "" {
		for i, value := range columns(all)[d.lineage.field] {
			d.byField[value] = content(all[i])
		}
	}
	first := map[string]string{}
	for i, r := range ref.records {
		id := ref.ids[i]
		if other, seen := first[id]; !seen {
			first[id], d.unique[id], d.keys[id] = content(r), true, quote(r.Key)
		} else if other != content(r) {
			d.unique[id] = false
		}
		if typeOf(r) != "" {
			untyped := content(fakekafka.Record{Key: r.Key, Value: r.Value})
			if other, seen := d.byUntyped[untyped]; seen && other != id {
				id = ""
			}
			d.byUntyped[untyped] = id
		}
	}
	return d
}

// Relays reports whether every record of the reference is a known input record, or was made from one.
func (d *DeadLetters) Relays() bool { return d.lineage.linked }

// origin is the record that a dead letter was made from.
type origin struct {
	name    string   // the same in every run
	at      position // tells equal inputs apart; it is zero if the letter names no place
	key     string   // quoted
	outputs []string // the IDs of the reference's records that the letter replaces
}

// originOf tries the input before the output, and the whole letter before its parts. An
// annotated input comes last.
func (d *DeadLetters) originOf(letter Letter, inputs map[position]fakekafka.Record) origin {
	o, found := d.input(d.inputs.Find(letter))
	for _, at := range positions(letter.Record) {
		if r, ok := inputs[at]; ok && (!found || o.name == content(r)) {
			equal, _ := d.inputs.equalTo(r, false)
			o, found = d.input([][]int{equal})
			if !found { // the input varies between runs
				o, found = d.output([]fakekafka.Record{r})
			}
			o.at = at
			break
		}
	}
	for _, candidates := range [][]fakekafka.Record{letter.Payloads(), {letter.Record}} {
		if !found {
			o, found = d.output(candidates)
		}
	}
	if !found {
		o, found = d.input(d.inputs.FindAnnotated(letter))
	}
	if !found {
		return origin{name: d.ref.idOf(letter.Record), key: quote(letter.Key)}
	}
	return o
}

// input returns the input record in a result of Inputs.Find, if there is exactly one.
func (d *DeadLetters) input(found [][]int) (origin, bool) {
	if len(found) != 1 || len(found[0]) == 0 {
		return origin{}, false
	}
	r := d.inputs.records[found[0][0]]
	name := content(r)
	return origin{name: name, key: quote(r.Key), outputs: d.lineage.outputs[name]}, true
}

// output returns the record whose ID a candidate has, if there is exactly one.
func (d *DeadLetters) output(candidates []fakekafka.Record) (origin, bool) {
	found := map[string]origin{}
	for i, r := range candidates {
		id, err := d.ref.identify(r)
		if err == nil && !d.unique[id] {
			id = d.byUntyped[content(r)]
		}
		if err == nil && d.unique[id] {
			found[id] = origin{name: id, key: d.keys[id], outputs: []string{id}}
		} else if values := columns(candidates[i : i+1])[d.lineage.field]; len(values) == 1 && d.byField[values[0]] != "" {
			name := d.byField[values[0]]
			found[name] = origin{name: name, key: quote(r.Key), outputs: d.lineage.outputs[name]}
		}
	}
	return only(found)
}

func only(found map[string]origin) (origin, bool) {
	if len(found) != 1 {
		return origin{}, false
	}
	return slices.Collect(maps.Values(found))[0], true
}

// Parked is what the dead letters of one run account for.
type Parked struct {
	*DeadLetters
	// once and copies count the parked records by ID, without and with the letters that repeat a place.
	once, copies map[string]int
	// want and got count the letters that the reference's run also has, by the name of their origin.
	want, got map[string]int
	keys      map[string]bool // quoted
	unmatched []fakekafka.Record
}

// Match returns what the letters of a run with these inputs account for. The argument clean is its
// result for the reference's run, or nil for that run itself. Those letters replace no output.
func (d *DeadLetters) Match(letters []Letter, inputs Topics, clean *Parked) *Parked {
	p := &Parked{DeadLetters: d, once: map[string]int{}, copies: map[string]int{}, got: map[string]int{}, keys: map[string]bool{}}
	if p.want = p.got; clean != nil {
		p.want = clean.want
	}
	places := map[position]fakekafka.Record{}
	for topic, records := range inputs {
		for _, r := range records {
			places[position{topic, r.Partition, r.Offset}] = r
		}
	}
	type source struct {
		name string
		at   position
	}
	seen := map[source]bool{}
	for _, letter := range letters {
		o := d.originOf(letter, places)
		if clean == nil || p.want[o.name] > 0 {
			p.got[o.name]++
			continue
		}
		// A letter that names no place may belong to any of several equal inputs. Only those inputs have
		// its outputs, so counting each such letter cannot hide the loss of a different record.
		isRepeated := o.at != position{} && seen[source{o.name, o.at}]
		for _, id := range o.outputs {
			if p.copies[id]++; !isRepeated {
				p.once[id]++
			}
			p.keys[d.keys[id]] = true
		}
		seen[source{o.name, o.at}] = true
		if len(o.outputs) == 0 {
			p.keys[o.key], p.unmatched = true, append(p.unmatched, letter.Record)
		}
	}
	return p
}

// Any reports whether the run has parked a record that the reference's run has not.
func (p *Parked) Any() bool { return len(p.keys) > 0 }

// Missing lists the records that are neither in the output nor parked, or returns "".
func (p *Parked) Missing(records []fakekafka.Record) string { return p.ref.missing(records, p.once) }

// Surplus lists the records that are in the output or parked too often, or returns "".
func (p *Parked) Surplus(records []fakekafka.Record) string { return p.ref.surplus(records, p.copies) }

// Lost lists the records that the reference's run parked more often, or returns "".
func (p *Parked) Lost() string {
	return p.compare(func(want, got int) bool { return got < want })
}

// Repeated lists the records that the reference's run parked, but less often, or returns "".
func (p *Parked) Repeated() string {
	return p.compare(func(want, got int) bool { return got > want })
}

func (p *Parked) compare(wrong func(want, got int) bool) string {
	var lines []string
	for _, origin := range slices.Sorted(maps.Keys(p.want)) {
		if want, got := p.want[origin], p.got[origin]; wrong(want, got) {
			lines = append(lines, fmt.Sprintf("%s (parked %d times instead of %d)", name(origin), got, want))
		}
	}
	return list(lines)
}

// Unmatched lists the letters that replace no known record, or returns "".
func (p *Parked) Unmatched() string {
	var lines []string
	for _, r := range p.unmatched {
		lines = append(lines, name(content(r)))
	}
	return list(lines)
}

// LastDiffers is like Reference.LastDiffers. If the output copies the input, a key may end with its
// last record that is not parked. Otherwise the value that a key should have without a parked record
// is unknown; unchecked reports that such a key differs.
func (p *Parked) LastDiffers(records []fakekafka.Record) (text string, unchecked bool) {
	text = p.ref.lastDiffers(records, func(key string, want, got []fakekafka.Record) bool {
		if !p.lineage.copies {
			unchecked = unchecked || p.keys[key]
			return p.keys[key]
		}
		for len(want) > 0 && p.once[p.ref.idOf(want[len(want)-1])] > 0 {
			if want = want[:len(want)-1]; p.ref.sameLast(want, got) {
				return true
			}
		}
		return false
	})
	return text, unchecked
}
