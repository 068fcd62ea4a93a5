package acl

// Subject is the origin of a request.
type Subject struct {
	Principal string
	Host      string // an IP address in Java's notation
}

// Action is an operation on one named resource.
type Action struct {
	Operation Operation
	Type      ResourceType
	Name      string
}

// Grant returns the narrowest ACL that allows the action to a principal on any host.
func (a Action) Grant(principal string) ACL {
	r := Resource{Type: a.Type, Name: a.Name}
	switch a.Name {
	case Wildcard: // as a literal it would match every resource
		r.Prefixed = true
	case "": // no ACL can have this name
		r.Name = Wildcard
	}
	return ACL{Principal: principal, Host: Wildcard, Operation: a.Operation, Resource: r}
}

// Policy decides as Kafka's standard authorizer does. Its configs must not change after first use.
type Policy struct {
	Store
	SuperUsers   map[string]bool // super.users
	AllowIfNoACL bool            // allow.everyone.if.no.acl.found
}

func (a *ACL) appliesTo(s Subject) bool {
	return (a.Principal == s.Principal || a.Principal == everyone) && (a.Host == s.Host || a.Host == Wildcard)
}

// names reports whether the ACL is about op itself, without implied operations.
func (a *ACL) names(op Operation) bool { return a.Operation == op || a.Operation == All }

// Decide reports whether an action is allowed. If a deny ACL forbids it, Decide returns that ACL.
func (p *Policy) Decide(s Subject, action Action) (allowed bool, deniedBy *ACL) {
	if p.SuperUsers[s.Principal] {
		return true, nil
	}
	found := false
	p.visit(action.Type, action.Name, func(a *ACL) {
		found = true
		switch {
		case !a.appliesTo(s):
		case !a.Deny:
			allowed = allowed || a.Operation.implies(action.Operation)
		case a.names(action.Operation):
			deniedBy = a
		}
	})
	return deniedBy == nil && (allowed || !found && p.AllowIfNoACL), deniedBy
}

// Allows reports whether an action is allowed.
func (p *Policy) Allows(s Subject, action Action) bool {
	allowed, _ := p.Decide(s, action)
	return allowed
}

// AllowsAny reports whether op is allowed on some resource of a type, existing or not.
func (p *Policy) AllowsAny(s Subject, op Operation, t ResourceType) bool {
	// No topic name contains this character, so only a prefix or the wildcard can match it.
	const anySuffix = "\x00"
	allowed := p.Allows(s, Action{op, t, anySuffix})
	p.byResource.Range(func(key, _ any) bool {
		r := key.(Resource)
		if r.Prefixed {
			r.Name += anySuffix
		}
		allowed = allowed || r.Type == t && p.Allows(s, Action{op, t, r.Name})
		return !allowed
	})
	return allowed
}
