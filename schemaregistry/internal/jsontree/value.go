package jsontree

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

// Kind is a JSON type.
type Kind uint8

// The JSON types.
const (
	Null Kind = iota
	Bool
	Number
	String
	Array
	Object
)

// Value is a JSON value.
type Value struct {
	Kind Kind
	// Offset is the position of the value's first byte in the parsed text.
	Offset int
	// Text is the content of a string, or the spelling of another scalar.
	Text    string
	Items   []*Value
	Members []Member
	index   map[string]int // positions in Members, only for large objects
}

// maxUnindexed is the number of members up to which an object is searched linearly.
const maxUnindexed = 16

// Member is one entry of an object.
type Member struct {
	Key   string
	Value *Value
}

func (v *Value) find(key string) int {
	if v.index == nil {
		return slices.IndexFunc(v.Members, func(m Member) bool { return m.Key == key })
	}
	if i, ok := v.index[key]; ok {
		return i
	}
	return -1
}

// Get returns a member, or nil if v is not an object with that key.
func (v *Value) Get(key string) *Value {
	if v != nil {
		if i := v.find(key); i >= 0 {
			return v.Members[i].Value
		}
	}
	return nil
}

// Set replaces or appends a member.
func (v *Value) Set(key string, member *Value) {
	if i := v.find(key); i >= 0 {
		v.Members[i].Value = member
		return
	}
	v.Members = append(v.Members, Member{key, member})
	if v.index == nil && len(v.Members) > maxUnindexed {
		v.index = map[string]int{}
	}
	for i := len(v.index); v.index != nil && i < len(v.Members); i++ {
		v.index[v.Members[i].Key] = i
	}
}

// Is reports whether v is present and has the given kind.
func (v *Value) Is(kind Kind) bool { return v != nil && v.Kind == kind }

// Describe returns a short form of v for an error message.
func (v *Value) Describe() string {
	switch v.Kind {
	case Array:
		return "an array"
	case Object:
		return "an object"
	case String:
		return Quote(v.Text)
	}
	return Clip(v.Text)
}

// Clip shortens a user's text for an error message.
func Clip(s string) string {
	const limit = 200
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit], "") + "..."
}

// Quote shortens and quotes a user's text for an error message.
func Quote(s string) string { return strconv.Quote(Clip(s)) }

// MaxDigits limits the digits and the exponent of a number that is used in exact arithmetic.
const MaxDigits = 1000

// CheckNumber returns an error if a JSON number is beyond [MaxDigits].
func CheckNumber(number string) error {
	digits, exponent := number, 0
	if i := strings.IndexAny(number, "eE"); i >= 0 {
		digits = number[:i]
		exponent, _ = strconv.Atoi(number[i+1:]) // Overflow gives the nearest int.
	}
	digits = strings.TrimPrefix(strings.TrimPrefix(digits, "-"), "0")
	if len(digits)-strings.Count(digits, ".") > MaxDigits || exponent > MaxDigits || exponent < -MaxDigits {
		return fmt.Errorf("the number %s exceeds the limit of %d for digits and exponents", Clip(number), MaxDigits)
	}
	return nil
}

// Rat returns the exact value of a JSON number.
func Rat(number string) (*big.Rat, error) {
	if err := CheckNumber(number); err != nil {
		return nil, err
	}
	r, ok := new(big.Rat).SetString(number)
	if !ok {
		return nil, fmt.Errorf("%s is not a number", Quote(number))
	}
	return r, nil
}
