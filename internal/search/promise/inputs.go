package promise

import (
	"errors"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// DeadLetterTopics returns the different names in a list that is separated by commas.
func DeadLetterTopics(list string) (topics []string, err error) {
	if list == "" {
		return nil, nil
	}
	for _, topic := range textfmt.SplitTrimmed(list, ",") {
		if topic == "" {
			return nil, errors.New("the name of a dead-letter topic is empty")
		}
		if !slices.Contains(topics, topic) {
			topics = append(topics, topic)
		}
	}
	return topics, nil
}

// Inputs finds the input records that a dead letter was made from. Its zero value is empty.
type Inputs struct {
	// AnyKey lets the value alone identify an input, whatever the key of the letter. Otherwise it does
	// so only in an envelope or a letter without a key, and only if that value has a single key.
	AnyKey bool

	records   []fakekafka.Record
	byValue   map[string][]int
	byContent map[keyAndValue][]int
	objects   objectIndex // it has the first of equal inputs
}

type keyAndValue struct{ key, value string }

// Add adds a record. Its index is the number of earlier calls.
func (x *Inputs) Add(r fakekafka.Record) {
	if x.byValue == nil {
		x.byValue, x.byContent, x.objects = map[string][]int{}, map[keyAndValue][]int{}, objectIndex{}
	}
	i, both := len(x.records), keyAndValue{quote(r.Key), ValueText(r.Value)}
	if x.byContent[both] == nil {
		x.objects.add(i, r)
	}
	x.byValue[both.value] = append(x.byValue[both.value], i)
	x.byContent[both] = append(x.byContent[both], i)
	x.records = append(x.records, r)
}

// Find returns the inputs that a letter equals, or else those that it encloses. Each element of the
// result has the indexes of inputs with one value. There are several elements if an envelope has
// the values of several inputs, and its key does not single one of them out. The caller must not
// change the elements.
func (x *Inputs) Find(letter Letter) (found [][]int) {
	if equal, _ := x.equalTo(letter.Record, letter.Key == nil); len(equal) > 0 {
		return [][]int{equal}
	}
	var withKey [][]int
	isCopied := x.copiedParts(letter)
	for _, part := range letter.Payloads() {
		equal, hasKey := x.equalTo(part, true)
		isKnown := func(known []int) bool { return known[0] == equal[0] }
		if len(equal) == 0 || isCopied[string(part.Value)] || slices.ContainsFunc(found, isKnown) {
			continue
		}
		found = append(found, equal)
		if hasKey && letter.Key != nil {
			withKey = append(withKey, equal)
		}
	}
	if len(withKey) == 1 {
		return withKey
	}
	return found
}

// equalTo returns the inputs with the value of r, and reports whether they have its key too.
func (x *Inputs) equalTo(r fakekafka.Record, mayLackKey bool) (equal []int, hasKey bool) {
	value := ValueText(r.Value)
	all := x.byValue[value]
	withKey := func(key []byte) []int { return x.byContent[keyAndValue{quote(key), value}] }
	if equal := withKey(r.Key); len(equal) > 0 || len(all) == 0 {
		return equal, true
	}
	hasOneKey := len(withKey(x.records[all[0]].Key)) == len(all)
	if x.AnyKey || (mayLackKey && hasOneKey && r.Value != nil) {
		return all, false
	}
	return nil, false
}
