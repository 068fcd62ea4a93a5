package server

import (
	"fmt"
	"io"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// noteRequired adds the ACLs that the principals have needed, so that they outlive a reset.
func (s *Server) noteRequired() {
	k := s.cluster
	if s.needed == nil {
		s.needed = map[string]fakekafka.ACLList{}
	} else if k.Requests(fakekafka.AnyAPI).Count() == 0 {
		return // RequiredACLs would warn that the principals have needed nothing
	}
	for _, principal := range s.RequiredACLs {
		known := map[fakekafka.ACL]bool{}
		for _, a := range s.needed[principal] {
			known[a] = true
		}
		fresh := slices.DeleteFunc(k.RequiredACLs(principal), func(a fakekafka.ACL) bool { return known[a] })
		s.needed[principal] = append(s.needed[principal], fresh...)
	}
}

// PrintRequiredACLs prints the kafka-acls commands that -required-acls asks for.
func (s *Server) PrintRequiredACLs(w io.Writer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteRequired()
	for _, principal := range s.RequiredACLs {
		fmt.Fprintf(w, "\n# ACLs that %q needed\n%s", principal, s.needed[principal].Commands("HOST:PORT"))
	}
}
