package config

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// alterBroker changes the dynamic configs of one broker, or the cluster-wide defaults if the
// resource name is empty.
func (c *Cluster) alterBroker(node int32, r *Alteration, validateOnly, incremental bool) *Error {
	current := c.dynamicDefault
	if r.Name != "" {
		id, err := strconv.ParseInt(r.Name, 10, 32)
		if err != nil {
			return &Error{invalidRequest, "Node id must be an integer, but it is: " + r.Name}
		}
		if int32(id) != node {
			return &Error{invalidRequest, fmt.Sprintf("Unexpected broker id, expected %d, but received %s", node, r.Name)}
		}
		current = c.dynamic[node]
	}
	var configs map[string]string
	var err *Error
	if incremental {
		configs, err = c.applyBrokerOps(current, r)
	} else {
		configs = replacement(r)
	}
	if err == nil {
		err = c.checkDynamic(node, configs, current, r.Name != "")
	}
	if err == nil && c.elr {
		err = checkMinInsync(r, configs, incremental)
	}
	if err != nil || validateOnly {
		return err
	}
	if r.Name != "" {
		c.dynamic[node] = configs
	} else {
		c.dynamicDefault, c.onlyDefaults = configs, false
		if slices.ContainsFunc(r.Settings, func(s AlterSetting) bool { return s.Name == "min.insync.replicas" }) {
			c.minInsyncAltered = true
		}
	}
	c.invalidate()
	return nil
}

// applyBrokerOps applies the operations in r to a copy of the current configs, and returns it. For
// a list that is not set at this level, APPEND and SUBTRACT start from the default.
func (c *Cluster) applyBrokerOps(current map[string]string, r *Alteration) (map[string]string, *Error) {
	configs := maps.Clone(current)
	if configs == nil {
		configs = map[string]string{}
	}
	for _, s := range r.Settings {
		switch s.Op {
		case Set:
			configs[s.Name] = *s.Value
		case Delete:
			delete(configs, s.Name)
		case Append, Subtract:
			d := c.catalog.dynamicDef(s.Name)
			if d == nil {
				return nil, &Error{invalidConfig, "Unknown config name: " + s.Name}
			}
			if d.typ != List {
				return nil, &Error{invalidConfig, fmt.Sprintf("Config value %s is not allowed for config key: %s", strings.ToLower(s.Op.String()), s.Name)}
			}
			if d.required {
				// Kafka starts from the default, and there is none.
				return nil, &Error{wire.UnknownServerError, ""}
			}
			list, ok := configs[s.Name]
			if !ok && c.defaultOf(d) != nil {
				list = *c.defaultOf(d)
			}
			configs[s.Name] = changeList(list, *s.Value, s.Op)
		default:
			return nil, &Error{invalidRequest, "Unknown operations type " + s.Op.String()}
		}
		if len(configs[s.Name]) > maxValueSize {
			return nil, valueTooLongError()
		}
	}
	return configs, nil
}

// checkDynamic validates the complete set of dynamic configs for one broker or, if oneBroker is
// false, for the cluster. Like Kafka, it accepts unknown names, because a plugin might use them.
func (c *Cluster) checkDynamic(node int32, configs, stored map[string]string, oneBroker bool) *Error {
	names := sorted.Keys(changed(configs, stored))
	reject := func(text string, bad func(name string, d *def) bool) *Error {
		var rejected []string
		for _, name := range names {
			if bad(name, c.catalog.brokers().byName[name]) {
				rejected = append(rejected, name)
			}
		}
		if rejected == nil {
			return nil
		}
		return &Error{invalidRequest, text + ": [" + strings.Join(rejected, ", ") + "]"}
	}
	if err := reject("Cannot update these configs dynamically", func(_ string, d *def) bool {
		return d != nil && d.mode == readOnly
	}); err != nil {
		return err
	}
	if err := reject("These security configs can be dynamically updated only per-listener using the listener prefix", func(name string, d *def) bool {
		return d != nil && d.mode == perBroker && strings.HasPrefix(name, "ssl.") && !slices.Contains(sslEngineConfigs, name)
	}); err != nil {
		return err
	}
	for _, name := range names {
		if d := c.catalog.dynamicDef(name); d != nil {
			if _, err := d.parse(configs[name]); err != nil {
				return &Error{invalidRequest, err.Error()}
			}
			if err := rejectUnsupportedClass(d, name, configs[name]); err != nil {
				return &Error{invalidRequest, err.Error()}
			}
		}
	}
	if !oneBroker {
		if err := reject("Cannot update these configs at default cluster level, broker id must be specified", func(name string, d *def) bool {
			return d != nil && d.mode == perBroker || strings.HasPrefix(name, "listener.name.")
		}); err != nil {
			return err
		}
	}
	before := c.Broker(node)
	after := before.with(configs)
	names = slices.DeleteFunc(sorted.Keys(configs), c.catalog.Ignores)
	for _, check := range []func(*Values) error{
		checkBroker,
		ifAny(names, checkLocalRetention, "log.local.retention.ms", "log.local.retention.bytes", "log.retention.ms", "log.retention.bytes"),
		ifAny(names, checkReporters, "metric.reporters"),
		ifAny(names, checkCordoned, "cordoned.log.dirs"),
		ifAny(names, checkListenerProtocols, "listener.security.protocol.map"),
		ifAny(names, rejectListeners, "listeners"),
	} {
		if err := check(after); err != nil {
			return &Error{invalidRequest, err.Error()}
		}
	}
	return checkThreads(before, after, names)
}

// sslEngineConfigs are the TLS configs that can be changed dynamically without a listener prefix.
var sslEngineConfigs = []string{
	"ssl.cipher.suites", "ssl.enabled.protocols", "ssl.endpoint.identification.algorithm", "ssl.keymanager.algorithm",
	"ssl.protocol", "ssl.provider", "ssl.secure.random.implementation", "ssl.trustmanager.algorithm",
}

// ifAny returns the given check if any of its configs is listed in names, and otherwise a check
// that always passes.
func ifAny(names []string, check func(*Values) error, configs ...string) func(*Values) error {
	if slices.ContainsFunc(configs, func(s string) bool { return slices.Contains(names, s) }) {
		return check
	}
	return func(*Values) error { return nil }
}

// checkLocalRetention checks that local retention does not exceed total retention. A local value of
// -2 means "same as the total", and -1 means unlimited.
func checkLocalRetention(v *Values) error {
	for _, unit := range []string{"ms", "bytes"} {
		local := v.Int64("log.local.retention." + unit)
		total := v.Int64("log.retention.bytes")
		if unit == "ms" {
			name := "log.retention.hours"
			for _, n := range []string{"log.retention.minutes", "log.retention.ms"} {
				if v.IsSet(n) {
					name = n
				}
			}
			if total = -1; v.Int64(name) >= 0 {
				total = v.Duration(name).Milliseconds()
			}
		}
		switch {
		case total < 0 || local == -2:
		case local == -1:
			return validationError(fmt.Sprintf("log.local.retention.%s must not be -1 because log.retention.%s is %d", unit, unit, total))
		case local > total:
			return validationError(fmt.Sprintf("log.local.retention.%s is %d and must not be larger than log.retention.%s, which is %d", unit, local, unit, total))
		}
	}
	return nil
}

// checkReporters rejects a dynamic metrics reporter other than Kafka's JmxReporter. At startup any
// reporter is accepted, because the config has no effect.
func checkReporters(v *Values) error {
	const own = "org.apache.kafka.common.metrics.JmxReporter"
	for _, class := range v.List("metric.reporters") {
		if class != own {
			return validationError(fmt.Sprintf("metric.reporters: cannot load class %s; only %s is available", class, own))
		}
	}
	return nil
}

// checkCordoned checks that each cordoned directory (one that accepts no new replicas) is a log
// directory of the broker. "*" means all of them.
func checkCordoned(v *Values) error {
	logDirs := v.List("log.dirs")
	if len(logDirs) == 0 {
		logDirs = v.List("log.dir")
	}
	for _, dir := range v.List("cordoned.log.dirs") {
		if dir != "*" && !slices.Contains(logDirs, dir) {
			return validationError(fmt.Sprintf("cordoned.log.dirs contains %s, which is not one of the broker's log directories (%s)", dir, strings.Join(logDirs, ", ")))
		}
	}
	return nil
}

// rejectListeners rejects any dynamic change of listeners. Kafka does the same on a combined broker
// and controller, which is how our brokers appear to clients, because the list includes the
// controller's listener.
func rejectListeners(*Values) error {
	return validationError("listeners cannot be changed while the broker is running")
}

// checkListenerProtocols checks that listener.security.protocol.map has the form
// "NAME:PROTOCOL,NAME:PROTOCOL" and covers every listener of the broker.
func checkListenerProtocols(v *Values) error {
	const name = "listener.security.protocol.map"
	mapped := map[string]bool{}
	for _, entry := range splitList(v.String(name)) {
		listener, protocol, ok := strings.Cut(entry, ":")
		if !ok || !slices.Contains([]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, strings.ToUpper(strings.TrimSpace(protocol))) {
			return validationError(fmt.Sprintf("%s: %s is not of the form listener:protocol, where the protocol is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL", name, entry))
		}
		mapped[strings.TrimSpace(listener)] = true
	}
	for _, l := range v.List("listeners") {
		if listener, _, ok := strings.Cut(l, "://"); ok && !mapped[listener] {
			return validationError(fmt.Sprintf("%s has no protocol for the listener %s", name, listener))
		}
	}
	return nil
}

// checkThreads checks that one change at most doubles or halves the size of a thread pool.
func checkThreads(before, after *Values, names []string) *Error {
	for _, name := range names {
		switch name {
		case "num.io.threads", "num.network.threads", "num.replica.fetchers", "num.recovery.threads.per.data.dir", "background.threads",
			"remote.log.reader.threads", "remote.log.manager.copier.thread.pool.size", "remote.log.manager.expiration.thread.pool.size",
			"remote.log.manager.follower.thread.pool.size":
		default:
			continue
		}
		oldSize, newSize := before.Int(name), after.Int(name)
		reason := ""
		switch {
		case newSize > 2*oldSize:
			reason = fmt.Sprintf("value should not be greater than double the current value %d", oldSize)
		case newSize < oldSize/2:
			reason = fmt.Sprintf("value should be at least half the current value %d", oldSize)
		default:
			continue
		}
		return &Error{invalidRequest, invalid("Invalid dynamic configuration",
			fmt.Sprintf("org.apache.kafka.common.config.ConfigException: Dynamic thread count update validation failed for %s=%d, %s", name, newSize, reason), "").Error()}
	}
	return nil
}

// checkMinInsync keeps min.insync.replicas a cluster-wide config, as eligible leader replicas
// (KIP-966) require. It cannot be set for one broker or removed from the cluster.
func checkMinInsync(r *Alteration, configs map[string]string, incremental bool) *Error {
	const name = "min.insync.replicas"
	touched := slices.ContainsFunc(r.Settings, func(s AlterSetting) bool { return s.Name == name })
	if r.Name != "" {
		if touched {
			return &Error{invalidConfig, "Broker-level min.insync.replicas cannot be altered while ELR is enabled."}
		}
		return nil
	}
	if _, ok := configs[name]; !ok && (touched || !incremental) {
		return &Error{invalidConfig, "Cluster-level min.insync.replicas cannot be removed while ELR is enabled."}
	}
	return nil
}

// checkBroker checks the constraints between broker configs. It runs at startup and for each
// dynamic change.
func checkBroker(v *Values) error {
	if !slices.ContainsFunc(v.set, func(s parsedConfig) bool { return constrainedConfigs()[s.name] }) {
		return nil // Kafka's defaults satisfy the constraints
	}
	return checkConstraints(v)
}

// constrainedConfigs is the set of configs that checkConstraints reads.
var constrainedConfigs = sync.OnceValue(func() map[string]bool {
	names := map[string]bool{
		"log.roll.ms": true, "log.roll.jitter.ms": true, "log.retention.ms": true, "log.retention.minutes": true, "log.retention.hours": true,
		"log.cleaner.threads": true, "log.cleaner.dedupe.buffer.size": true, "max.connections.per.ip": true, "max.connections.per.ip.overrides": true,
		"group.coordinator.rebalance.protocols": true, "offsets.topic.compression.codec": true, "share.coordinator.state.topic.compression.codec": true,
		"group.share.assignors": true, "group.streams.num.standby.replicas": true, "group.streams.max.standby.replicas": true,
		"group.streams.num.warmup.replicas": true, "group.streams.max.warmup.replicas": true, "group.streams.rack.aware.assignment.tags": true,
		"group.streams.task.offset.interval.ms": true, "group.streams.min.task.offset.interval.ms": true,
	}
	for _, kind := range groupKinds {
		names["group."+kind+".heartbeat.interval.ms"] = true
		names["group."+kind+".session.timeout.ms"] = true
		for _, l := range groupLimits()[kind] {
			names[l.min], names[l.name], names[l.max] = true, true, true
		}
	}
	return names
})

func checkConstraints(v *Values) error {
	require := func(ok bool, text string) error {
		if ok {
			return nil
		}
		return validationError("requirement failed: " + text)
	}
	unlimited := func(name string) bool { return !v.IsSet(name) || v.Int64(name) == -1 || v.Int64(name) >= 1 }
	atLeast := func(name string, n int64) bool { return !v.IsSet(name) || v.Int64(name) >= n }
	for _, err := range []error{
		require(atLeast("log.roll.ms", 1), "log.roll.ms must be greater than or equal to 1"),
		require(atLeast("log.roll.jitter.ms", 0), "log.roll.jitter.ms must be greater than or equal to 0"),
		require(unlimited("log.retention.ms"), "log.retention.ms must be unlimited (-1) or, greater than or equal to 1"),
		require(unlimited("log.retention.minutes"), "log.retention.minutes must be unlimited (-1) or, greater than or equal to 1"),
		require(unlimited("log.retention.hours"), "log.retention.hours must be unlimited (-1) or, greater than or equal to 1"),
		require(v.Int("log.cleaner.threads") == 0 || v.Int64("log.cleaner.dedupe.buffer.size")/v.Int64("log.cleaner.threads") > 1<<20,
			"log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread."),
		require(v.Int("max.connections.per.ip") > 0 || v.String("max.connections.per.ip.overrides") != "",
			"max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set."),
	} {
		if err != nil {
			return err
		}
	}
	if err := checkOverrides(v.String("max.connections.per.ip.overrides")); err != nil {
		return err
	}
	if !slices.Contains(v.List("group.coordinator.rebalance.protocols"), "classic") {
		return validationError("group.coordinator.rebalance.protocols: Disabling the 'classic' protocol is not supported.")
	}
	for _, codec := range []string{"offsets.topic.compression.codec", "share.coordinator.state.topic.compression.codec"} {
		if id := v.Int(codec); id < 0 || id > 4 {
			return validationError(fmt.Sprintf("%s: Unknown compression type id: %d", codec, id))
		}
	}
	for _, kind := range groupKinds {
		if err := checkGroupLimits(v, kind); err != nil {
			return err
		}
	}
	if n := len(v.List("group.share.assignors")); n != 1 {
		return validationError(fmt.Sprintf("group.share.assignors must contain exactly one assignor, but found %d", n))
	}
	if v.Int("group.streams.num.standby.replicas") > v.Int("group.streams.max.standby.replicas") {
		return validationError("group.streams.num.standby.replicas must be less than or equal to group.streams.max.standby.replicas")
	}
	if v.catalog.of().Before(4, 4) {
		return nil
	}
	switch {
	case v.Int("group.streams.task.offset.interval.ms") < v.Int("group.streams.min.task.offset.interval.ms"):
		return validationError("group.streams.task.offset.interval.ms must be greater than or equal to group.streams.min.task.offset.interval.ms")
	case v.Int("group.streams.num.warmup.replicas") > v.Int("group.streams.max.warmup.replicas"):
		return validationError("group.streams.num.warmup.replicas must be less than or equal to group.streams.max.warmup.replicas")
	case hasDuplicates(v.String("group.streams.rack.aware.assignment.tags")):
		return validationError("group.streams.rack.aware.assignment.tags " + duplicateTags)
	}
	return nil
}

// checkOverrides checks that overrides has the form "host:count,host:count".
func checkOverrides(overrides string) error {
	if overrides == "" {
		return nil
	}
	for _, entry := range splitList(overrides) {
		colon := strings.LastIndexByte(entry, ':')
		if colon < 0 {
			return validationError(fmt.Sprintf("Error parsing configuration property 'max.connections.per.ip.overrides': %s is not of the form host:count", entry))
		}
		if _, err := strconv.ParseInt(strings.TrimSpace(entry[colon+1:]), 10, 32); err != nil {
			return validationError(fmt.Sprintf("Error parsing configuration property 'max.connections.per.ip.overrides': %s is not a number", entry[colon+1:]))
		}
	}
	return nil
}

// groupKinds lists the group types that have their own configs, as spelled in config names.
var groupKinds = []string{"consumer", "share", "streams"}

// groupLimits lists, for each group type, the broker configs that have a minimum and a maximum.
var groupLimits = sync.OnceValue(func() map[string][]groupLimit {
	all := map[string][]groupLimit{}
	for _, kind := range groupKinds {
		prefix := "group." + kind + "."
		for _, what := range []string{"heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms",
			"record.lock.duration.ms", "delivery.count.limit", "partition.max.record.locks"} {
			l := groupLimit{prefix + "min." + what, prefix + what, prefix + "max." + what}
			if brokerDefs().byName[l.min] != nil && brokerDefs().byName[l.max] != nil {
				all[kind] = append(all[kind], l)
			}
		}
	}
	return all
})

// groupLimit holds the names of a broker config and of the two configs that bound it.
type groupLimit struct{ min, name, max string }

// checkGroupLimits checks that each config of a group type is between its minimum and maximum, and
// that the heartbeat interval is shorter than the session timeout.
func checkGroupLimits(v *Values, kind string) error {
	prefix := "group." + kind + "."
	for _, l := range groupLimits()[kind] {
		if !v.has(l.min) || !v.has(l.max) {
			continue
		}
		lo, val, hi := v.Int(l.min), v.Int(l.name), v.Int(l.max)
		switch {
		case hi < lo:
			return validationError(l.max + " must be greater than or equal to " + l.min)
		case val < lo:
			return validationError(l.name + " must be greater than or equal to " + l.min)
		case val > hi:
			return validationError(l.name + " must be less than or equal to " + l.max)
		}
	}
	if heartbeat, session := prefix+"heartbeat.interval.ms", prefix+"session.timeout.ms"; v.Int(heartbeat) >= v.Int(session) {
		return validationError(heartbeat + " must be less than " + session)
	}
	return nil
}
