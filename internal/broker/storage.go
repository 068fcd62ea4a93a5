package broker

import (
	"cmp"
	"errors"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/persist"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// openStorage opens the data directory, if there is one.
func (c *Cluster) openStorage() (err error) {
	if o := c.options.Storage; o.Path != "" {
		c.storage, err = persist.Open(c.Env, o)
	} else if o.Fsync {
		err = errors.New("fsync needs a data directory")
	}
	return err
}

// populate restores the stored state and plans the initial topics that are missing.
func (c *Cluster) populate() (err error) {
	specs := c.options.Topics
	if c.storage != nil {
		deps := persist.Deps{Meta: c.Meta, Security: c.Security, Quotas: c.Quotas, Groups: c.Groups, Txns: c.Txns}
		if c.Authorizer != nil {
			deps.ACLs = &c.Authorizer.Policy.Store
		}
		if err := c.storage.Restore(deps, c.options.ClusterID); err != nil {
			return err
		}
		c.Shares.StorageErr = c.storage.Err
		if err := c.Shares.Restore(); err != nil {
			return err
		}
		c.RestoredTopics, specs = slices.Clone(c.Meta.Load().TopicNames()), c.storage.MissingTopics(specs)
	}
	c.initialTopics, err = c.Meta.PlanSpecs(specs)
	if rejected, ok := errors.AsType[*protocol.APIError](err); ok && rejected.Code == wire.PolicyViolation {
		return err // the topic is valid, but does not fit in memory
	}
	return textfmt.Malformed(err)
}

// durable adds the storage stage to a handler. Without a data directory it adds nothing.
func (c *Cluster) durable(h transport.Handler) transport.Handler {
	if c.storage == nil {
		return h
	}
	return transport.Chain([]transport.Stage{c.storage.Acknowledge}, h)
}

// SetGroupConfig sets a group config and stores it in the data directory, if there is one.
func (c *Cluster) SetGroupConfig(group, name, value string) error {
	err := cmp.Or(eventloop.Call(c.Loop, func() error { return c.Meta.SetGroupConfig(group, name, value) }))
	if err != nil || c.storage == nil {
		return err
	}
	return datadir.Unstored(c.storage.CommitSettings())
}
