package stepname

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func words(values ...uint32) (data []byte) {
	for _, v := range values {
		data = binary.LittleEndian.AppendUint32(data, v)
	}
	return data
}

func mysqlLogin(capabilities uint32) []byte {
	return append(words(1<<24|40, capabilities), make([]byte, 36)...)
}

func mongoRequest(opcode, flags uint32) []byte {
	return append(words(50, 7, 0, opcode, flags), make([]byte, 30)...)
}

func TestOneWayFindsCommandsWithoutAResponse(t *testing.T) {
	const closing = "\x05\x00\x00\x00\x19\x01\x00\x00\x00"
	mysql, mongo := mysqlLogin(0x200), mongoRequest(2004, 0)
	for name, c := range map[string]struct {
		first, next []byte
		want        bool
	}{
		"close":            {mysql, []byte(closing + closing), true},
		"part of a close":  {mysql, []byte(closing + closing[:4]), false},
		"ping, then close": {mysql, []byte("\x01\x00\x00\x00\x0e" + closing), false},
		"reset":            {mysql, []byte("\x05\x00\x00\x00\x1a\x01\x00\x00\x00"), false},
		"inside a query":   {slices.Concat(mysql, []byte("\x0a\x00\x00\x00\x03")), []byte(closing), false},
		"part of a file":   {mysql, []byte("\x05\x00\x00\x02\x19\x01\x00\x00\x00"), false},
		"TLS":              {mysqlLogin(0xa00), []byte(closing), false},
		"compression":      {mysqlLogin(0x220), []byte(closing), false},
		"another protocol": {make([]byte, 32), []byte(closing), false},
		"moreToCome":       {mongo, mongoRequest(2013, 2), false},
	} {
		for size := 1; size <= 50; size++ {
			var o OneWay
			isOneWay := func(data []byte) (result bool) {
				needsResponse := false
				for chunk := range slices.Chunk(data, size) {
					mayRespond, isComplete := o.Feed(chunk)
					needsResponse = needsResponse || mayRespond
					result = isComplete && !needsResponse
				}
				return result
			}
			require.False(t, isOneWay(c.first), name)
			require.Equal(t, c.want, isOneWay(c.next), "%s in chunks of %d", name, size)
		}
	}
}
