package wire

import (
	"bytes"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Message returns r as a client of this version would decode it. It copies the records, so use it
// to inspect a response and not to send one.
func (r *FetchResponse) Message(version int16) *kmsg.FetchResponse {
	frame := bytes.Join(new(FetchEncoder).Encode(0, version, r), nil)
	header := 4 + len(appendResponseHeader(nil, 0, Fetch, version))
	m := kmsg.NewPtrFetchResponse()
	m.Version = version
	if err := m.ReadFrom(frame[header:]); err != nil {
		panic(fmt.Sprintf("wire: Fetch v%d, as encoded here, can't be read: %v", version, err))
	}
	return m
}
