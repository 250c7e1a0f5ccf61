package service

import (
	"cmp"
	"context"
	"reflect"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// byRole makes a verb refuse a caller whose role is too low, before it does anything else. It also hides the contents
// of the answer from roles that may not see them.
func (rd *reader) byRole(name string, do verb) verb {
	least, _ := access.LeastRole(name)
	hides := least > access.None && !least.SeesContents() // the verbs of None are about the caller's own tokens
	return func(ctx context.Context, r *request) (any, error) {
		if err := rd.authorize(ctx, r); err != nil {
			return nil, err
		}
		answer, err := do(ctx, r)
		if !hides || rd.roleOf(r).SeesContents() { // only now is the role at least as new as the answer
			return answer, err
		}
		if api.Is(err, api.IllegalTransition) && api.FieldOf(err) == "step" { // the message may name the right step
			err = api.Errorf(api.IllegalTransition, "step", "the run does not wait in this step now: look at it again")
		}
		if err != nil {
			return nil, err
		}
		return rd.withoutContents(name, answer)
	}
}

// authorize fails if the caller may not ask for the verb. It waits for the log only before a refusal, since another node
// may just have created the user or raised the role. Reads and decisions check again, in the current state.
func (rd *reader) authorize(ctx context.Context, r *request) error {
	refusal := rd.checkCaller(r)
	if refusal == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	switch err := rd.catchUp(ctx, r); {
	case err == nil:
		return nil
	case r.verb == "cluster.status": // it works without the log and without a leader
		return refusal
	default: // this node may be cut off, so the leader has the last word
		return cmp.Or(rd.scheduler.CheckLeader(), err)
	}
}

// roleOf returns the caller's role, as far as this node knows.
func (rd *reader) roleOf(r *request) (role access.Role) {
	_ = rd.scheduler.Look(func(st *projection.State) { role = access.RoleOf(st.UserByRef(r.user, true)) }) // None after a defect
	return role
}

// seesContents reports whether the caller's current role may see contents, and so search by them.
func (rd *reader) seesContents(ctx context.Context, r *request) (bool, error) {
	err := rd.catchUp(ctx, r)
	return rd.roleOf(r).SeesContents(), err
}

// errKeyHidden is the error for a search by key. Its result would tell which keys exist.
func errKeyHidden() error {
	return api.Errorf(api.Forbidden, "key", "keys are hidden from your role: use an id or a name, or ask a superuser for the role editor")
}

// withoutContents hides the contents of an answer. Lists and message.send_many have written their JSON already.
func (rd *reader) withoutContents(name string, answer any) (_ any, err error) {
	if whole, ok := answer.(jsontext.Value); ok && name == "message.send_many" {
		return rd.jsonWithoutContents(whole, api.SentMany{})
	}
	list, ok := answer.(api.Page[jsontext.Value])
	if !ok {
		return access.WithoutContents(answer, rd.nameInPlaceOfKey)
	}
	entity, _ := split(name)
	sample := api.KindOf(eventlog.Entity(entity)).Record
	for n, whole := range list.Records {
		if list.Records[n], err = rd.jsonWithoutContents(whole, sample); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// jsonWithoutContents hides the contents of JSON that has the type of sample.
func (rd *reader) jsonWithoutContents(whole jsontext.Value, sample any) (jsontext.Value, error) {
	typed := reflect.New(reflect.TypeOf(sample)).Interface()
	if json.Unmarshal(whole, typed) != nil { // the error may quote contents
		return nil, api.Errorf(api.Internal, "", "Belfry cannot hide the contents of a %T: ask as an editor, and report this defect", sample)
	}
	shown, err := access.WithoutContents(typed, rd.nameInPlaceOfKey)
	if err != nil {
		return nil, err
	}
	return encode(shown)
}

// nameInPlaceOfKey implements access.Names. It gives the name of the function or the automation.
func (rd *reader) nameInPlaceOfKey(id string) (name string, replaced bool) {
	err := rd.scheduler.Look(func(st *projection.State) {
		if job := st.JobOf(id); job != nil && job.NamedByKey {
			function, automation := record.Target(st, job.Target)
			name, replaced = function.Name+automation.Name, true
		}
	})
	return name, replaced || err != nil
}
