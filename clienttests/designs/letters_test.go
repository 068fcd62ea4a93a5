//go:build long

package designs

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// A letterForm says what the dead letter of an invalid input is. The zero value is a copy.
type letterForm string

const (
	annotated letterForm = "the input with one more field"
	enclosed  letterForm = "an envelope, in which the input has one more field"
	named     letterForm = "only the ID of the input"
)

const dropsLetter loss = "ignores the error of a dead letter"

// drawParker returns a correct design whose invalid inputs are JSON objects, and whose dead letters are no
// copies. It is a draw of its own, so that the seeds of drawCorrect and drawLossy keep their designs.
func drawParker(seed int) design {
	d := drawCorrect(int(rand.New(rand.NewPCG(uint64(seed), 20)).Int32()))
	d.HasDeadLetters, d.Letter = true, []letterForm{annotated, enclosed, named}[seed%3]
	return d
}

func invalidObject(i int) string { return fmt.Sprintf(`{"id":%d,"cents":-1.50}`, i) }

func namedLetter(i int) []fakekafka.Record {
	return []fakekafka.Record{fakekafka.JSONSubset(fmt.Sprintf(`{"order":%d}`, i))}
}

// park writes the dead letter of an invalid input.
func (h handler) park(m message) error {
	err := h.write(h.grace, message{topic: dead, key: m.key, value: h.Letter.of(m.value)})
	if h.Loss == dropsLetter {
		return nil
	}
	return err
}

func (form letterForm) of(input []byte) []byte {
	if form == "" {
		return input
	}
	var fields map[string]any
	_ = json.Unmarshal(input, &fields) // the letter of a variant then has nothing of its input
	switch {
	case form == named || fields == nil:
		fields = map[string]any{"order": fields["id"]}
	case form == enclosed:
		fields["state"] = "new"
		fields = map[string]any{"order": fields}
	}
	fields["reason"] = "invalid"
	letter, _ := json.Marshal(fields)
	return letter
}

func TestFormsOfDeadLetters(t *testing.T) {
	runAll(t, drawParker, share(*correct, 8, 3), "(Backlog|BrokenWrites|Faults|OddInput)", func(t *testing.T, output string, err error) {
		assert.NoError(t, err, output)
		assert.NotContains(t, output, "cannot check the dead letters")
	})
}

func TestLostDeadLetters(t *testing.T) {
	draw := func(seed int) design {
		d := drawParker(seed)
		if d.Result == inTransaction { // the failed write would abort the commit too
			d.Result = inTopic
		}
		return d.with(dropsLetter)
	}
	runAll(t, draw, share(*lossy, 4, 3), "Faults", func(t *testing.T, output string, err error) {
		assert.Error(t, err)
		assert.Regexp(t, `has no dead letter; instance "a" committed past it`, output)
	})
}
