package standin

import (
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// WithDefaults returns spec with a vendor's defaults for all that it does not set.
func WithDefaults(spec clusterspec.Spec, vendor dockerimage.Vendor) clusterspec.Spec {
	d := vendor.Defaults()
	base := clusterspec.Spec{ImmediateAutoCreate: d.ImmediateAutoCreate, Settings: map[string]clusterspec.Setting{}}
	for name, value := range d.Testcontainers.Settings {
		base.Settings[name] = clusterspec.Setting{Value: value}
	}
	if spec.Settings["log.dir"].Value == "" { // log.dirs would override it
		base.Settings["log.dirs"] = clusterspec.Setting{Value: d.LogDir}
	}
	if d.Testcontainers.ColdStart {
		base.Extra = append(base.Extra, core.Set(func(o *core.Options) { o.Broker.ColdStart = true }))
	}
	return base.Merge(spec)
}
