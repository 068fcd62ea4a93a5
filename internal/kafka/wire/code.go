package wire

import (
	_ "embed"
	"encoding/json"
	"strconv"
	"sync"
)

// Code is a Kafka error code in a response. [None] means success.
type Code int16

//go:embed error-codes.json
var codesJSON []byte

type codeInfo struct {
	Name      string
	Retriable bool
}

// codeTable returns the list that was recorded from Apache Kafka. It has no gaps and starts at -1.
var codeTable = sync.OnceValue(func() (table []codeInfo) {
	if err := json.Unmarshal(codesJSON, &table); err != nil {
		panic("wire: error-codes.json: " + err.Error())
	}
	return table
})

func (c Code) info() codeInfo {
	if table, i := codeTable(), int(c)+1; i >= 0 && i < len(table) {
		return table[i]
	}
	return codeInfo{Name: "UNKNOWN_CODE_" + strconv.Itoa(int(c))}
}

// String returns Kafka's name for the code, such as NOT_LEADER_OR_FOLLOWER.
func (c Code) String() string { return c.info().Name }

// Retriable reports whether Kafka's clients may retry a request that failed with c.
func (c Code) Retriable() bool { return c.info().Retriable }

// Codes returns all error codes of Kafka 4.3.1, in ascending order from -1.
func Codes() []Code {
	all := make([]Code, len(codeTable()))
	for i := range all {
		all[i] = Code(i - 1)
	}
	return all
}
