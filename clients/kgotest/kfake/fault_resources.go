package kfake

import (
	"reflect"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// This file implements Fault.Resource, for which fakekafka's rules have no selector. The selected
// entries are taken out of the request, and their errors are put into the response. It uses
// reflection, because kmsg has the same field names in every API.

// resourceLists names the fields that hold an API's resources.
type resourceLists struct {
	request  []string
	response string // empty if the request can only fail as a whole
}

func listsOf(key kmsg.Key) resourceLists {
	switch key {
	case kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs:
		return resourceLists{[]string{"Resources"}, "Resources"}
	case kmsg.CreateACLs:
		return resourceLists{[]string{"Creations"}, "Results"}
	case kmsg.DeleteACLs:
		return resourceLists{[]string{"Filters"}, "Results"}
	case kmsg.AlterClientQuotas:
		return resourceLists{[]string{"Entries"}, "Entries"}
	case kmsg.DescribeUserSCRAMCredentials:
		return resourceLists{[]string{"Users"}, "Results"}
	case kmsg.AlterUserSCRAMCredentials:
		return resourceLists{[]string{"Deletions", "Upsertions"}, "Results"}
	case kmsg.LeaveGroup:
		return resourceLists{[]string{"Members"}, "Members"}
	case kmsg.UpdateFeatures:
		return resourceLists{request: []string{"FeatureUpdates"}}
	case kmsg.AlterReplicaLogDirs:
		return resourceLists{request: []string{"Dirs"}}
	}
	return resourceLists{}
}

// entries returns the resources that a request names, in order.
func (l resourceLists) entries(req kmsg.Request) (entries []reflect.Value) {
	for _, name := range l.request {
		for _, entry := range field(req, name).Seq2() {
			entries = append(entries, entry)
		}
	}
	return entries
}

func field(message any, name string) reflect.Value {
	return reflect.ValueOf(message).Elem().FieldByName(name)
}

// isResource reports whether an entry of a request or response is the fault's Resource.
func (f *activeFault) isResource(entry reflect.Value) bool {
	if entity := entry.FieldByName("Entity"); entity.IsValid() {
		for _, part := range entity.Seq2() {
			if f.isResource(part) {
				return true
			}
		}
	}
	return slices.ContainsFunc([]string{"ResourceName", "Name", "User", "MemberID", "Feature", "Dir"}, func(name string) bool {
		text := reflect.Indirect(entry.FieldByName(name))
		return text.Kind() == reflect.String && text.String() == f.Resource
	})
}

// resourceTreatment is the treatment of a fault with a Resource. It returns false for a request that
// names the resource and is treated as a whole.
func (f *activeFault) resourceTreatment(req kmsg.Request) (t treatment, decided bool) {
	key := kmsg.Key(req.Key())
	if f.TopicID != [16]byte{} || (f.topic != "" || len(f.Partitions) > 0) && key != kmsg.AlterReplicaLogDirs {
		return ignore, true
	}
	if leave, ok := req.(*kmsg.LeaveGroupRequest); f.Group != "" && (!ok || leave.Group != f.Group) {
		return ignore, true
	}
	switch req := req.(type) {
	case *kmsg.LeaveGroupRequest:
		if req.Version < 3 {
			return ignore, req.MemberID != f.Resource
		}
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		if len(req.Users) == 0 {
			return editListing, true
		}
	case *kmsg.DescribeLogDirsRequest, *kmsg.DescribeClientQuotasRequest:
		return editListing, true
	}
	lists := listsOf(key)
	if !slices.ContainsFunc(lists.entries(req), f.isResource) {
		return ignore, true
	}
	return withhold, lists.response != "" && !f.Observe
}

// editListing fails the resource in a response that lists all resources of a kind.
func (f *activeFault) editListing(call *fakekafka.Call) {
	fails := func(entry any) bool { return f.isResource(reflect.ValueOf(entry)) && f.hit(call) && !f.Observe }
	code := int16(f.code)
	switch resp := call.Response.(type) {
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		for i, r := range resp.Results {
			if r.ErrorCode == 0 && fails(r) {
				resp.Results[i].ErrorCode, resp.Results[i].CredentialInfos = code, nil
			}
		}
	case *kmsg.DescribeLogDirsResponse:
		for i, dir := range resp.Dirs {
			if dir.ErrorCode == 0 && fails(dir) {
				resp.Dirs[i] = kmsg.NewDescribeLogDirsResponseDir()
				resp.Dirs[i].Dir, resp.Dirs[i].ErrorCode = dir.Dir, code
			}
		}
	case *kmsg.DescribeClientQuotasResponse: // an entry has no error code
		before := len(resp.Entries)
		resp.Entries = slices.DeleteFunc(resp.Entries, func(e kmsg.DescribeClientQuotasResponseEntry) bool { return fails(e) })
		if len(resp.Entries) < before {
			resp.ErrorCode = code
		}
	}
}

// withheld holds what faults have yet to put into responses.
type withheld struct {
	mu      sync.Mutex
	pending map[uint64][]pendingErrors // by Call.ID, in the order of the faults
}

type pendingErrors struct {
	fault *activeFault
	addTo func(kmsg.Response)
}

func (w *withheld) add(call *fakekafka.Call, errors pendingErrors) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.pending == nil {
		w.pending = map[uint64][]pendingErrors{}
	}
	w.pending[call.ID] = append(w.pending[call.ID], errors)
}

// leavesNothingFor reports whether earlier faults have failed all the resources that f selects. A
// resource stays in the request if its error lets it take effect.
func (w *withheld) leavesNothingFor(f *activeFault, call *fakekafka.Call) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	earlier := w.pending[call.ID]
	isLeft := func(entry reflect.Value) bool {
		hasFailed := slices.ContainsFunc(earlier, func(e pendingErrors) bool { return e.fault.isResource(entry) })
		return !hasFailed && (f.Resource == "" || f.isResource(entry))
	}
	return len(earlier) > 0 && !slices.ContainsFunc(listsOf(kmsg.Key(call.API)).entries(call.Request), isLeft)
}

// restore adds the errors of all faults to a response. It starts with the last fault, whose
// positions refer to the shortest request.
func (w *withheld) restore(call *fakekafka.Call) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, errors := range slices.Backward(w.pending[call.ID]) {
		errors.addTo(call.Response)
	}
	delete(w.pending, call.ID)
}

// addWithholdRules adds the rules that fail the resource in the requests that when accepts. A request
// that sees the rule that edits it must also see the one that restores the response, so the rules are
// returned in the opposite order, for removal.
func (f *activeFault) addWithholdRules(when func(*fakekafka.Call) bool) []*fakekafka.FaultRule {
	c := f.h.c
	rule := func() *fakekafka.FaultRule { return f.on(fakekafka.AnyAPI).When(when) }
	restore := rule().Rewrite(c.withheld.restore)
	respond := rule().Handle(f.failOnlyResource)
	edit := rule().Edit(func(call *fakekafka.Call) {
		c.withheld.add(call, pendingErrors{f, f.withholdResource(call.Request)})
	})
	return []*fakekafka.FaultRule{edit, respond, restore}
}

// failOnlyResource responds to a request that names no other resource. The broker must not get it,
// because an empty request can mean all resources.
func (f *activeFault) failOnlyResource(call *fakekafka.Call) (kmsg.Response, bool) {
	key := kmsg.Key(call.API)
	isOther := func(entry reflect.Value) bool { return !f.isResource(entry) }
	if takesEffect(key, f.code) || slices.ContainsFunc(listsOf(key).entries(call.Request), isOther) {
		return nil, false
	}
	resp := call.Request.ResponseKind()
	f.withholdResource(call.Request)(resp)
	return resp, true
}

// withholdResource removes the resource from a request, unless the error lets it take effect. The
// returned function puts the resource's errors into the response.
func (f *activeFault) withholdResource(req kmsg.Request) func(kmsg.Response) {
	key := kmsg.Key(req.Key())
	lists, handled := listsOf(key), takesEffect(key, f.code)
	entries := lists.entries(req)
	if !handled {
		for _, name := range lists.request {
			field(req, name).Set(f.withoutResource(field(req, name)))
		}
	}
	return func(resp kmsg.Response) {
		list := field(resp, lists.response)
		var results []reflect.Value
		for _, result := range f.withoutResource(list).Seq2() {
			results = append(results, result)
		}
		for i, entry := range entries {
			if !f.isResource(entry) {
				continue
			}
			at, failed := min(i, len(results)), f.failedResult(list.Type().Elem(), entry)
			if handled && at < len(results) && (key == kmsg.CreateACLs || key == kmsg.DeleteACLs) {
				// These results have no name, so withoutResource has kept this one.
				results[at].FieldByName("ErrorCode").SetInt(int64(f.code))
			} else {
				results = slices.Insert(results, at, failed)
			}
			if key == kmsg.AlterUserSCRAMCredentials || key == kmsg.DescribeUserSCRAMCredentials {
				break // a user has one result
			}
		}
		list.Set(reflect.Append(reflect.Zero(list.Type()), results...))
	}
}

// withoutResource returns a copy of a list with only the other resources.
func (f *activeFault) withoutResource(list reflect.Value) reflect.Value {
	rest := reflect.MakeSlice(list.Type(), 0, list.Len())
	for _, entry := range list.Seq2() {
		if !f.isResource(entry) {
			rest = reflect.Append(rest, entry)
		}
	}
	return rest
}

// failedResult returns the response entry that fails an entry of the request.
func (f *activeFault) failedResult(kind reflect.Type, entry reflect.Value) reflect.Value {
	result := reflect.New(kind).Elem()
	result.FieldByName("ErrorCode").SetInt(int64(f.code))
	for _, name := range []string{"ResourceType", "ResourceName", "MemberID", "InstanceID"} {
		if to := result.FieldByName(name); to.IsValid() {
			to.Set(entry.FieldByName(name))
		}
	}
	if user := result.FieldByName("User"); user.IsValid() {
		user.SetString(f.Resource)
	}
	if entity := result.FieldByName("Entity"); entity.IsValid() {
		for _, part := range entry.FieldByName("Entity").Seq2() {
			entity.Set(reflect.Append(entity, part.Convert(entity.Type().Elem())))
		}
	}
	return result
}
