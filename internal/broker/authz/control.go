package authz

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/security/acl"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// errDisabled is returned by the calls that need an authorizer.
var errDisabled = errors.New("the cluster has no authorizer; start it with the option ACLs or SuperUsers")

// Create adds ACLs on behalf of the test. If one is invalid, nothing changes.
func (a *Authorizer) Create(acls []acl.ACL) error {
	return a.change(func() error { return a.Policy.Add(acls...) })
}

// Delete removes ACLs on behalf of the test. If one does not exist, nothing changes.
func (a *Authorizer) Delete(acls []acl.ACL) error {
	return a.change(func() error {
		acls = slices.Clone(acls)
		for i := range acls {
			if a.Policy.Has(acls[i]) { // the admin API stores ACLs without normalizing them
				continue
			}
			if acls[i], _ = acl.Normalize(acls[i]); !a.Policy.Has(acls[i]) {
				return fmt.Errorf("the ACL %q does not exist", acls[i])
			}
		}
		a.Policy.Remove(acls...)
		return nil
	})
}

func (a *Authorizer) change(fn func() error) (err error) {
	if a == nil {
		return errDisabled
	}
	if !a.Loop.Do(func() { err = fn() }) {
		return eventloop.ErrClosed
	}
	return err
}

// List returns all ACLs.
func (a *Authorizer) List() acl.List {
	if a == nil {
		return nil
	}
	return a.Policy.Export()
}

// Required returns the minimal ACLs for the requests that a principal has sent.
func (a *Authorizer) Required(principal string) (acl.List, error) {
	if a == nil {
		return nil, fmt.Errorf("only an authorizer records access; start the cluster with SuperUsers(%q)", principal)
	}
	required, err := a.Usage.Required(principal)
	if err == nil && len(required) == 0 {
		others, more := display.First(a.Usage.Principals())
		a.Log.Warn("no request of this principal has needed an ACL", "principal", principal, "active", strings.Join(others, ", ")+more)
	}
	return required, err
}
