package acl

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

var (
	// operationNames starts at All. The spelling is that of kafka-acls.
	operationNames = []string{
		"All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "DescribeConfigs",
		"AlterConfigs", "IdempotentWrite", "CreateTokens", "DescribeTokens", "TwoPhaseCommit",
	}
	// typeNames starts at Topic. Each name is also the flag of kafka-acls.
	typeNames = []string{"topic", "group", "cluster", "transactional-id", "delegation-token", "user-principal"}
)

// String returns the operation's name, such as "Read".
func (op Operation) String() string {
	if op < All || op > TwoPhaseCommit {
		return fmt.Sprintf("Operation(%d)", op)
	}
	return operationNames[op-All]
}

// String returns the type's name, such as "topic".
func (t ResourceType) String() string {
	if t < Topic || t > User {
		return fmt.Sprintf("ResourceType(%d)", t)
	}
	return typeNames[t-Topic]
}

// String returns text such as "topic orders", "group-prefix billing-" or "cluster".
func (r Resource) String() string {
	text := r.Type.String()
	if r.Prefixed {
		text += "-prefix"
	}
	if r.Type == Cluster {
		return text
	}
	return text + " " + word(r.Name)
}

// String returns the ACL in the syntax of the -acl flag: "allow User:alice Read topic orders".
func (a ACL) String() string {
	text := fmt.Sprintf("%s %s %s %s", a.permission(), word(a.Principal), a.Operation, a.Resource)
	if a.Host != Wildcard {
		text += " from " + word(a.Host)
	}
	return text
}

func (a ACL) permission() string {
	if a.Deny {
		return "deny"
	}
	return "allow"
}

// word quotes s unless it is one printable word.
func word(s string) string {
	if quoted := strconv.Quote(s); s == "" || strings.Contains(s, " ") || len(quoted) != len(s)+2 {
		return quoted
	}
	return s
}

var errSyntax = errors.New(`want "allow|deny PRINCIPAL OPERATION[,...] TYPE[-prefix] NAME [from IP]", such as "allow alice read,write topic orders"`)

// Parse reads the syntax of ACL.String. It returns one ACL for each comma-separated operation.
func Parse(text string) (List, error) {
	w, err := words(text)
	if err != nil {
		return nil, err
	}
	if len(w) < 4 || !strings.EqualFold(w[0], "allow") && !strings.EqualFold(w[0], "deny") {
		return nil, errSyntax
	}
	a := ACL{Principal: w[1], Deny: strings.EqualFold(w[0], "deny")}
	kind, prefixed := strings.CutSuffix(strings.ToLower(w[3]), "-prefix")
	t, err := lookup("resource type", typeNames, kind)
	if err != nil {
		return nil, err
	}
	a.Resource = Resource{Topic + ResourceType(t), ClusterName, prefixed}
	rest := w[4:]
	if a.Resource.Type != Cluster {
		if len(rest) == 0 {
			return nil, errSyntax
		}
		a.Resource.Name, rest = rest[0], rest[1:]
	}
	if len(rest) == 2 && strings.EqualFold(rest[0], "from") {
		a.Host = rest[1]
	} else if len(rest) > 0 {
		return nil, errSyntax
	}
	var acls List
	for name := range strings.SplitSeq(w[2], ",") {
		op, err := lookup("operation", operationNames, name)
		if err != nil {
			return nil, err
		}
		a.Operation = All + Operation(op)
		if a, err = Normalize(a); err != nil {
			return nil, err
		}
		acls = append(acls, a)
	}
	return acls, nil
}

var separators = strings.NewReplacer("-", "", "_", "")

// lookup finds a name, ignoring case, hyphens and underscores.
func lookup(what string, names []string, name string) (int, error) {
	i := slices.IndexFunc(names, func(n string) bool {
		return strings.EqualFold(separators.Replace(n), separators.Replace(name))
	})
	if i < 0 {
		return 0, fmt.Errorf("unknown %s %q; choose from %s", what, name, strings.Join(names, ", "))
	}
	return i, nil
}

// words splits text at white space. A word in double quotes is a Go string literal.
func words(text string) (all []string, _ error) {
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		w, end := text, len(text)
		if text[0] == '"' {
			quoted, err := strconv.QuotedPrefix(text)
			if err != nil {
				return nil, errors.New("a quoted name is not closed or has an invalid escape")
			}
			w, _ = strconv.Unquote(quoted)
			end = len(quoted)
		} else if i := strings.IndexFunc(text, unicode.IsSpace); i >= 0 {
			w, end = text[:i], i
		}
		all, text = append(all, w), text[end:]
	}
	return all, nil
}

// Normalize completes an ACL that a user has written. Unlike the admin API, it also rejects two
// common mistakes that can never match: a host name, and a topic pattern such as "orders*".
func Normalize(a ACL) (ACL, error) {
	a.Principal, a.Host = Principal(a.Principal), cmp.Or(a.Host, Wildcard)
	if a.Host != Wildcard {
		if _, err := netip.ParseAddr(a.Host); err != nil {
			return a, fmt.Errorf("the host %q is neither an IP address nor *", a.Host)
		}
		a.Host = Host(a.Host)
	}
	if r := a.Resource; r.Type == Topic && strings.Contains(r.Name, Wildcard) && (r.Name != Wildcard || r.Prefixed) {
		return a, errors.New("* is a wildcard only as the whole name; use a prefix without it")
	}
	return a, Validate(a)
}

// Host returns an IP address as Kafka compares it: Java writes all eight groups of an IPv6 address.
func Host(address string) string {
	if !strings.Contains(address, ":") {
		return address
	}
	ip, err := netip.ParseAddr(strings.Trim(address, "[]"))
	if err != nil {
		return address
	}
	if ip.Is4In6() {
		return ip.Unmap().String()
	}
	groups := strings.Split(ip.WithZone("").StringExpanded(), ":")
	for i, g := range groups {
		groups[i] = cmp.Or(strings.TrimLeft(g, "0"), "0")
	}
	return strings.Join(groups, ":")
}
