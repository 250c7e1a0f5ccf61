package service

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"reflect"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/query"
)

// byRole makes a verb refuse a caller whose role is too low, before it does anything else. It also hides the contents
// of the answer from roles that may not see them.
func (ch *changer) byRole(name string, do verb) verb {
	least, _ := access.LeastRole(name)
	hides := least > access.None && !least.SeesContents() // the verbs of None are about the caller's own tokens
	return func(ctx context.Context, r *request) (any, error) {
		if err := ch.authorize(ctx, r); err != nil {
			return nil, err
		}
		answer, err := do(ctx, r)
		if !hides || ch.reader.RoleOf(r.user).SeesContents() { // only now is the role at least as new as the answer
			return answer, err
		}
		if err != nil {
			return nil, withoutStep(err)
		}
		return withoutContents(ch.reader, name, answer)
	}
}

// withoutStep hides the name of the right step in the error for a wrong one.
func withoutStep(err error) error {
	if api.Is(err, api.IllegalTransition) && api.FieldOf(err) == "step" {
		return api.Errorf(api.IllegalTransition, "step", "the run does not wait in this step now: look at it again")
	}
	return err
}

// authorize fails if the caller may not ask for the verb. It waits for the log only before a refusal, since another node
// may just have created the user or raised the role. Reads and decisions check again, in the current state.
func (ch *changer) authorize(ctx context.Context, r *request) error {
	refusal := ch.reader.Check(r.caller())
	if refusal == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	switch err := ch.reader.CatchUp(ctx, r.caller()); {
	case err == nil:
		return nil
	case r.operation().Has(api.TraitLeaderless):
		return refusal
	default: // this node may be cut off, so the leader has the last word
		return cmp.Or(ch.scheduler.CheckLeader(), err)
	}
}

// withoutContents hides the contents of an answer. Lists and message.send_many have written their JSON already.
func withoutContents(rd *query.Reader, name string, answer any) (_ any, err error) {
	response := api.OperationOf(name).Response
	if whole, ok := answer.(jsontext.Value); ok {
		return jsonWithoutContents(rd, whole, response)
	}

	list, ok := answer.(api.Page[jsontext.Value])
	if !ok {
		return access.WithoutContents(answer, rd.NameInPlaceOfKey)
	}

	records, _ := response.FieldByName("Records")
	for n, whole := range list.Records {
		list.Records[n], err = jsonWithoutContents(rd, whole, records.Type.Elem())
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}

// jsonWithoutContents hides the contents of JSON that has a type.
func jsonWithoutContents(rd *query.Reader, whole jsontext.Value, of reflect.Type) (jsontext.Value, error) {
	typed := reflect.New(of).Interface()
	if json.Unmarshal(whole, typed) != nil { // the error may quote contents
		return nil, api.Errorf(api.Internal, "", "Belfry cannot hide the payloads of a %v: ask as an editor, and report this defect", of)
	}
	shown, err := access.WithoutContents(typed, rd.NameInPlaceOfKey)
	if err != nil {
		return nil, err
	}
	return encode(shown)
}

// may reports whether the role and the token of a request would allow another verb.
func (ch *changer) may(r *request, verb string) bool {
	return ch.reader.RoleOf(r.user).May(verb) && access.CheckToken(r.token, verb) == nil
}
