package brokertest

import (
	"bytes"
	"encoding/binary"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Frame joins the parts and adds a size prefix.
func Frame(parts ...[]byte) []byte {
	body := bytes.Join(parts, nil)
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)
}

// Header returns a request header without a tag section, with the client ID "x".
func Header(key wire.Key, version int16) []byte {
	h := binary.BigEndian.AppendUint16(nil, uint16(key))
	h = binary.BigEndian.AppendUint16(h, uint16(version))
	h = binary.BigEndian.AppendUint32(h, 1)
	return append(h, 0, 1, 'x')
}
