package main

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// A Scenario is one golden file.
type Scenario struct {
	Name    string                     `json:"name"`
	About   string                     `json:"about,omitempty"`
	Release string                     `json:"release,omitempty"` // such as "4.4.0"; "" for the default release
	Needs   map[string]string          `json:"needs,omitempty"`
	Topics  []Topic                    `json:"topics,omitempty"`
	Formats map[string]string          `json:"formats,omitempty"`
	Blobs   map[string]json.RawMessage `json:"blobs,omitempty"`
	Steps   []*Step                    `json:"steps"`

	// LooseMessages records error messages as "$msg", which matches any string.
	LooseMessages bool `json:"loose_messages,omitempty"`

	id   string // such as "admin/api-versions"
	file string
	raw  []byte // the file's contents
}

// skippedWait matches the configs of waits that a shortcut shortens. Most recordings set them to 0.
var skippedWait = regexp.MustCompile(`^group\.(consumer\.assignment\.interval|initial\.rebalance\.delay)\.ms$`)

// cluster returns the racks of the brokers that the scenario needs, or nil for one broker, and
// their configs. At default timings it omits each skippedWait of 0, which would disable a shortcut.
func (sc *Scenario) cluster(defaultTimings bool) (racks []string, config map[string]string) {
	config = map[string]string{ // as in apache-kafka/start.sh
		"group.initial.rebalance.delay.ms":     "0",
		"offsets.topic.num.partitions":         "4",
		"transaction.state.log.num.partitions": "4",
	}
	for name, value := range sc.Needs {
		config[name], _, _ = strings.Cut(value, " (") // a remark may follow the value
	}
	if config["brokers"] == "2" {
		racks = []string{"r1", "r2"}
	}
	for name, value := range config {
		if name == "brokers" || value == "" || defaultTimings && value == "0" && skippedWait.MatchString(name) {
			delete(config, name)
		}
	}
	return racks, config
}

// periodic reports whether the scenario needs periodic retention or compaction. On a real clock, a
// pass can fall between any two steps and change the responses.
func (sc *Scenario) periodic() bool {
	return sc.Needs["log.retention.check.interval.ms"] != "" || sc.Needs["log.cleaner.backoff.ms"] != ""
}

// A Topic is created before the first step.
type Topic struct {
	Name       string            `json:"name"`
	Partitions int32             `json:"partitions"`
	Configs    map[string]string `json:"configs,omitempty"`
}

// A Step sends a request, awaits an earlier asynchronous one, checks that such a request has no
// response yet, drops a connection, or only waits.
type Step struct {
	Note      string            `json:"note,omitempty"`
	DelayMs   int               `json:"delay_ms,omitempty"`
	Client    string            `json:"client,omitempty"`
	API       string            `json:"api,omitempty"`
	Version   *int16            `json:"version,omitempty"`
	Request   json.RawMessage   `json:"request,omitempty"`
	Async     string            `json:"async,omitempty"`
	Await     string            `json:"await,omitempty"`
	Pending   string            `json:"pending,omitempty"`
	ForMs     int               `json:"for_ms,omitempty"`
	Drop      string            `json:"drop,omitempty"`
	Until     json.RawMessage   `json:"until,omitempty"`
	EveryMs   int               `json:"every_ms,omitempty"`
	TimeoutMs int               `json:"timeout_ms,omitempty"`
	ElapsedMs []int             `json:"elapsed_ms,omitempty"`
	Bind      map[string]string `json:"bind,omitempty"`
	Any       []string          `json:"any,omitempty"`
	OnlyMine  bool              `json:"only_mine,omitempty"`
	Ordered   bool              `json:"ordered,omitempty"`
	Closed    bool              `json:"closed,omitempty"`
	Times     int               `json:"times,omitempty"`
	Expect    json.RawMessage   `json:"expect,omitempty"`
}

func (s *Step) order() tree.Order {
	if s.Ordered {
		return tree.AsSent
	}
	return tree.AsSets
}

// what names the step in messages.
func (s *Step) what() string {
	what := s.API
	if what == "" {
		what = s.Await + s.Pending + s.Drop
	}
	if s.Note != "" {
		what += " (" + s.Note + ")"
	}
	return what
}
