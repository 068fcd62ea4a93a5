package admin

import (
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves UpdateFeatures (KIP-584). v1 adds upgrade types and validate_only, and v2 drops
// the results per feature. A new level changes the ApiVersions response, and so the behaviour of
// clients. Level 0 disables a feature's APIs.

const (
	FeatureUpgrade         = 1
	FeatureSafeDowngrade   = 2
	FeatureUnsafeDowngrade = 3
)

func (h *Handler) updateFeatures(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.UpdateFeaturesRequest)
	return eventloop.Call(h.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.UpdateFeaturesResponse)
		levels := map[string]int16{}
		if old := concurrent.Load(&h.Meta.Features); old != nil {
			maps.Copy(levels, *old)
		}
		for _, u := range req.FeatureUpdates {
			kind := u.UpgradeType
			if r.Version == 0 {
				kind = FeatureUpgrade // AllowDowngrade is ignored
			}
			err := h.checkFeature(u.Feature, u.MaxVersionLevel, kind)
			if err != nil && h.Release.Before(4, 0) { // each feature succeeds or fails by itself
				o := kmsg.NewUpdateFeaturesResponseResult()
				o.Feature, o.ErrorCode, o.ErrorMessage = u.Feature, int16(err.Code), &err.Text
				resp.Results = append(resp.Results, o)
				continue
			}
			if err != nil {
				return protocol.ErrorWithText(req, err.Code, "The update failed for all features since the following feature had an error: "+err.Text)
			}
			levels[u.Feature] = u.MaxVersionLevel
			o := kmsg.NewUpdateFeaturesResponseResult()
			o.Feature, o.ErrorMessage = u.Feature, kmsg.StringPtr("NONE")
			resp.Results = append(resp.Results, o)
		}
		if !req.ValidateOnly {
			h.Meta.SetFeatures(levels)
			h.Meta.TopicConfigsChanged(h.Meta.Load().TopicNames()) // the ELR affects min.insync.replicas
		}
		return resp
	})
}

// checkFeature returns an error if a feature cannot be set to a level. It runs on the loop.
func (h *Handler) checkFeature(name string, level int16, kind int8) *protocol.APIError {
	f, ok := h.Meta.Feature(name)
	now := h.Meta.Finalized(name)
	switch {
	case kind < FeatureUpgrade || kind > FeatureUnsafeDowngrade:
		return protocol.Reject(wire.InvalidUpdateVersion, "Invalid update version %d for feature %s. The controller does not support the given upgrade type.", level, name)
	case !ok:
		return protocol.Reject(wire.InvalidUpdateVersion, "Invalid update version %d for feature %s. Local controller %d does not support this feature.", level, name, h.Meta.Controller(h.Meta.Load()))
	case level < f.Min || level > f.Max:
		return protocol.Reject(wire.InvalidUpdateVersion, "Invalid update version %d for feature %s. Local controller %d only supports versions %d-%d", level, name, h.Meta.Controller(h.Meta.Load()), f.Min, f.Max)
	case level < now && kind == FeatureUpgrade:
		return protocol.Reject(wire.InvalidUpdateVersion, "Invalid update version %d for feature %s. Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.", level, name)
	case level > now && kind != FeatureUpgrade:
		return protocol.Reject(wire.InvalidUpdateVersion, "Invalid update version %d for feature %s. Can't downgrade to a newer version.", level, name)
	case level != now && name == "metadata.version":
		return protocol.Reject(wire.InvalidUpdateVersion, "Unsupported metadata.version downgrade from %d to %d. There is no metadata log here whose format could change.", now, level)
	case level < now && name == "kraft.version":
		return protocol.Reject(wire.InvalidUpdateVersion, "Invalid update version %d for feature %s. Can't downgrade the version of this feature.", level, name)
	}
	return nil
}
