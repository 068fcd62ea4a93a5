package stepname

import (
	"bytes"
	"encoding/binary"
)

const (
	// firstHead is enough to recognize a client's first message, and no such message is shorter.
	firstHead = 32

	mysqlHeader         = 4 // a length of three bytes, and a sequence number
	mysqlCloseStatement = 0x19
	// The capabilities in a client's login. TLS, zlib and zstd each hide the later packets.
	mysqlProtocol41 = 1 << 9
	mysqlOpaque     = 1<<11 | 1<<5 | 1<<26
)

// OneWay follows the bytes that a client sends, to find MySQL's COM_STMT_CLOSE, which has neither a
// response nor an effect that a test could wait for. It does not change the names of steps. Its zero
// value is ready for use.
//
// COM_STMT_SEND_LONG_DATA does not count, because it is a part of the execution that follows it. Nor
// does an unacknowledged write of MongoDB, because the server needs time to store it.
type OneWay struct {
	stream   Stream
	inHead   bool // the kind of the current message is not known yet
	isOneWay bool // of the current message
	hasOther bool // the current call of Feed has bytes of another kind of message
}

// Feed takes the client's next bytes. mayRespond reports whether the server may respond to a message
// that they are known to belong to, and isComplete whether they end with a whole message.
func (o *OneWay) Feed(data []byte) (mayRespond, isComplete bool) {
	s := &o.stream
	if !s.begun {
		s.begun = true
		s.read(firstHead, o.detect)
	}
	o.hasOther = s.skip > 0 && !o.isOneWay
	_, isKnown := s.Feed(data)
	return o.hasOther || !isKnown, s.skip == 0 && len(s.piece) == 0 && !o.inHead
}

func (o *OneWay) detect(head []byte) {
	const mysqlFiller = 13 // the offset of a login's reserved bytes
	isLogin := head[3] == 1 && len(bytes.Trim(head[mysqlFiller:], "\x00")) == 0
	capabilities := binary.LittleEndian.Uint32(head[mysqlHeader:])
	if !isLogin || capabilities&(mysqlProtocol41|mysqlOpaque) != mysqlProtocol41 {
		o.stream.giveUp()
		return
	}
	o.stream.read(mysqlHeader, o.mysqlPacket)
	o.skipRest(mysqlHeader+mysqlLength(head)-firstHead, false)
}

func mysqlLength(head []byte) int64 { return int64(binary.LittleEndian.Uint32(head) & 0xffffff) }

func (o *OneWay) mysqlPacket(head []byte) {
	const closeLength = 5 // the command and the statement's ID
	if beginsCommand := head[3] == 0; !beginsCommand || mysqlLength(head) != closeLength {
		o.skipRest(mysqlLength(head), false)
		return
	}
	o.inHead = true
	o.stream.read(closeLength, func(body []byte) {
		o.stream.read(mysqlHeader, o.mysqlPacket)
		o.skipRest(0, body[0] == mysqlCloseStatement)
	})
}

// skipRest notes the kind of the current message, and skips its remaining bytes.
func (o *OneWay) skipRest(size int64, isOneWay bool) {
	o.stream.skip, o.inHead, o.isOneWay = size, false, isOneWay
	o.hasOther = o.hasOther || !isOneWay
	if size < 0 {
		o.stream.giveUp()
	}
}
