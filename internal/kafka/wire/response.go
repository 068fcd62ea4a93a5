package wire

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// AppendResponse appends the frame of a response: size, header and body. It takes the key and
// version from resp. If resp cannot be encoded, it returns dst unchanged and an error.
func AppendResponse(dst []byte, correlationID int32, resp kmsg.Response) ([]byte, error) {
	start := len(dst)
	out := append(dst, 0, 0, 0, 0)
	out = appendResponseHeader(out, correlationID, Key(resp.Key()), resp.GetVersion())
	out = resp.AppendTo(out)
	size := len(out) - start - 4
	if out == nil || int64(size) > math.MaxInt32 { // kmsg returns nil if a field is too long
		return dst, cmp.Or(CheckEncodable(resp), errors.New("it exceeds the protocol's limit of 2 GiB"))
	}
	binary.BigEndian.PutUint32(out[start:], uint32(size))
	return out, nil
}

// appendResponseHeader appends header v0, or v1 for flexible versions. ApiVersions always uses v0,
// so that a client can read the response to a version that the broker does not know.
func appendResponseHeader(dst []byte, correlationID int32, k Key, version int16) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(correlationID))
	if Flexible(k, version) && k != ApiVersions {
		dst = append(dst, 0)
	}
	return dst
}

// NoAcks reports whether a request is a Produce with acks=0, which has no response.
func NoAcks(req kmsg.Request) bool {
	p, ok := req.(*kmsg.ProduceRequest)
	return ok && p.Acks == 0
}
