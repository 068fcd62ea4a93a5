package schemas

import "github.com/fakekafka/fakekafka/partitionlog"

// Speller gives the other spellings of a decoded key or value.
type Speller interface {
	// Readable returns the JSON with dates, times and decimals in their usual notation.
	Readable() []byte
	// Comparable returns the JSON with which the results of Respell are compared.
	Comparable() ([]byte, error)
	// Respell returns what a test's text can mean for a record of this type. The text matches the
	// record if one of the results does. With subset, they may lack fields. An error means that
	// some results are missing.
	Respell(text []byte, subset bool) ([]Spelling, error)
	// Check returns the reason why no record of this type can have a test's text. It returns nil if one
	// can, or if that is unknown. With subset, the text may lack fields.
	Check(text []byte, subset bool) error
	// Dialect is equal for two Spellers if Respell gives the same results. It is not empty.
	Dialect() string
}

// Spelling is a result of [Speller.Respell].
type Spelling struct {
	JSON   []byte
	Subset bool // the record's objects may have more fields
}

// Unset is the string that stands in a [Spelling] for a field that the record must lack.
const Unset = "\x00fakekafka:unset"

// IsString reports whether the decoded JSON is a string.
func (d *Decoded) IsString() bool { return len(d.JSON) > 0 && d.JSON[0] == '"' }

// Readable returns a registry that decodes to the result of [Speller.Readable], or nil for nil.
func Readable(r Registry) Registry {
	if r == nil {
		return nil
	}
	return readable{r}
}

type readable struct{ Registry }

func (r readable) Decode(part Part, data []byte, headers []partitionlog.Header) *Decoded {
	d := r.Registry.Decode(part, data, headers)
	if d != nil && d.Err == nil {
		d.JSON = d.Speller.Readable()
	}
	return d
}
