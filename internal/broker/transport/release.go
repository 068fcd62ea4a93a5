package transport

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// CheckRelease is the stage that rejects requests that are too new for the configured release.
func (ns *Servers) CheckRelease(r *Request, next Handler) (protocol.Response, error) {
	switch {
	case ns.release.Has(r.Key, r.Version):
		return next(r)
	case r.Key == wire.ApiVersions:
		return ns.apiVersionsUnsupported(), nil
	case ns.release.ExceedsCap(r.Key, r.Version):
		r.Conn().Diagnose(fmt.Sprintf("sent %s v%d, which fakekafka.MaxVersion rules out; lower the Kafka version that the client assumes, or raise the limit", r.Key, r.Version))
		return nil, NoResponse("the request is too new for MaxVersion")
	}
	r.Conn().Diagnose(fmt.Sprintf("sent %s v%d, which Kafka %s does not have; lower the Kafka version that the client assumes, or raise fakekafka.Version (flag -kafka-version)", r.Key, r.Version, ns.release))
	return nil, NoResponse("the request is too new for Kafka %s", ns.release)
}

func (ns *Servers) apiVersionsUnsupported() protocol.Response {
	resp := protocol.ApiVersionsUnsupported().(*kmsg.ApiVersionsResponse)
	_, resp.ApiKeys[0].MaxVersion, _ = ns.release.Advertised(wire.ApiVersions)
	return resp
}
