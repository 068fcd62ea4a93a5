package main

import (
	"flag"
	"fmt"
	"io"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// aclFlags are the flags that enable the authorizer.
type aclFlags struct {
	acls, superUsers, required list

	needed map[string]fakekafka.ACLList // by principal, in all clusters since the start; see noteRequired
}

func (f *aclFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.acls, "acl", "enforce ACLs and create this `ACL`, such as 'allow alice read,write topic orders'; repeatable")
	fs.Var(&f.superUsers, "super-user", "enforce ACLs and allow this `principal` everything; repeatable")
	fs.Var(&f.required, "required-acls", "like -super-user, and on exit print the ACLs that this `principal` needed; repeatable")
}

func (f *aclFlags) options() (opts []fakekafka.Option, _ error) {
	for _, text := range f.acls {
		acls, err := fakekafka.ParseACL(text)
		if err != nil {
			return nil, fmt.Errorf("-acl %q: %w", text, err)
		}
		opts = append(opts, fakekafka.ACLs(acls...))
	}
	for _, principal := range slices.Concat(f.superUsers, f.required) {
		opts = append(opts, fakekafka.SuperUsers(principal))
	}
	return opts, nil
}

// noteRequired adds the ACLs that the principals needed in k, so that they outlive a reset.
func (f *aclFlags) noteRequired(k *fakekafka.Cluster) {
	if f.needed == nil {
		f.needed = map[string]fakekafka.ACLList{}
	} else if k.Requests(fakekafka.AnyAPI).Count() == 0 {
		return // RequiredACLs would warn that the principals have needed nothing
	}
	for _, principal := range f.required {
		known := map[fakekafka.ACL]bool{}
		for _, a := range f.needed[principal] {
			known[a] = true
		}
		fresh := slices.DeleteFunc(k.RequiredACLs(principal), func(a fakekafka.ACL) bool { return known[a] })
		f.needed[principal] = append(f.needed[principal], fresh...)
	}
}

// printRequired prints the kafka-acls commands that -required-acls asks for.
func (f *aclFlags) printRequired(w io.Writer, k *fakekafka.Cluster) {
	f.noteRequired(k)
	for _, principal := range f.required {
		fmt.Fprintf(w, "\n# ACLs that %q needed\n%s", principal, f.needed[principal].Commands("HOST:PORT"))
	}
}
