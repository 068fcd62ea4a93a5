package main

import (
	"flag"
	"fmt"
	"io"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// aclFlags are the flags that enable the authorizer.
type aclFlags struct{ acls, superUsers, required list }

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

// printRequired prints the kafka-acls commands that -required-acls asks for.
func (f *aclFlags) printRequired(w io.Writer, k *fakekafka.Cluster) {
	for _, principal := range f.required {
		fmt.Fprintf(w, "\n# ACLs that %q needed\n%s", principal, k.RequiredACLs(principal).Commands("HOST:PORT"))
	}
}
