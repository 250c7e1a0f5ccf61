package service

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"reflect"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// readsOf has, for each record with which a change may respond, the operations that show all of it.
var readsOf = map[reflect.Type][]string{
	reflect.TypeFor[api.Item]():            {"item.get", "item.list"},
	reflect.TypeFor[api.Run]():             {"run.get"}, // a list has no steps and no output
	reflect.TypeFor[api.Function]():        {"function.get", "function.list"},
	reflect.TypeFor[api.Automation]():      {"automation.get", "automation.list"},
	reflect.TypeFor[api.Trigger]():         {"trigger.get", "trigger.list"},
	reflect.TypeFor[api.Rule]():            {"rule.get", "rule.list"},
	reflect.TypeFor[api.Hook]():            {"hook.get", "hook.list"},
	reflect.TypeFor[api.Limit]():           {"limit.get", "limit.list"},
	reflect.TypeFor[api.Calendar]():        {"calendar.get", "calendar.list"},
	reflect.TypeFor[api.User]():            {"user.get", "user.list"},
	reflect.TypeFor[api.ResolvedFailure](): {"run.get", "run.failures"},
	reflect.TypeFor[api.LedgerRow]():       {"trigger.ledger"},
}

// receipts are the responses that have only ids, names, counts, times, and what follows from the request itself.
var receipts = []reflect.Type{
	reflect.TypeFor[api.Deleted](), reflect.TypeFor[api.Backfilled](), reflect.TypeFor[api.Uploaded](),
	reflect.TypeFor[api.UpdatedMany](), reflect.TypeFor[api.CanceledMany](), reflect.TypeFor[api.RetriedMany](), reflect.TypeFor[api.ChangedTriggers](),
	reflect.TypeFor[api.Sent](), reflect.TypeFor[api.SentMany](), // a duplicate must have the data of its original
	reflect.TypeFor[api.Secret](), reflect.TypeFor[api.RekeyProgress](), reflect.TypeFor[api.StoredVariable](),
	reflect.TypeFor[api.UserDeleted](), reflect.TypeFor[api.SetRole](), reflect.TypeFor[api.IdentityChange](),
	reflect.TypeFor[api.HistoryLimits](), reflect.TypeFor[api.HistoryErasing](),
	reflect.TypeFor[api.Removal](), reflect.TypeFor[api.Transferred](), reflect.TypeFor[api.Drains](),
	reflect.TypeFor[api.Resumed](), reflect.TypeFor[api.Reloaded](), reflect.TypeFor[api.RecordBackup](),
}

// visibleToToken keeps a narrowed token from reading by writing. The response to a change has the payloads of a record only
// if the token may read such records, or if they come from its own user.
//
// The node that has received the request applies this last. So it covers duplicates, waits and an earlier release's leader.
func (ch *changer) visibleToToken(ctx context.Context, r *request, answer any, err error) (any, error) {
	if r.token.Only == nil {
		return answer, err
	}

	readLatest := func(view func(*projection.State)) error { return ch.scheduler.Read(ctx, view) }
	v := tokenView{changer: ch, r: r, readLatest: readLatest}
	operation := r.operation()
	switch {
	case err != nil && !v.may("run.get"):
		return nil, withoutStep(err)
	case err != nil, operation.Has(api.TraitRead), slices.Contains(receipts, operation.Response):
		return answer, err
	}

	whole, err := encode(answer) // a forwarded response is JSON already
	if err != nil {
		return nil, encodeError(err)
	}

	switch operation.Response {
	case reflect.TypeFor[api.ItemResults]():
		return v.items(whole)
	case reflect.TypeFor[api.Deployed]():
		return v.deployed(whole)
	default:
		return v.record(whole, operation.Response)
	}
}

// tokenView shows the records of a response to the narrowed token of its request.
type tokenView struct {
	changer *changer
	r       *request
	// readLatest views the state once it has all that the leader has stored, within the request's deadline.
	readLatest func(view func(*projection.State)) error
}

func (v tokenView) may(operation string) bool { return slices.Contains(*v.r.token.Only, operation) }

// record refuses a type that it does not know.
func (v tokenView) record(whole jsontext.Value, of reflect.Type) (jsontext.Value, error) {
	typed := reflect.New(of).Interface()
	if readsOf[of] == nil || json.Unmarshal(whole, typed) != nil {
		return nil, errNotShown(of)
	}

	if err := v.checkFunction(typed); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(readsOf[of], v.may) || v.isOwn(typed) {
		return whole, nil
	}

	if run, ok := typed.(*api.Run); ok && v.r.verb == "trigger.run" { // the run is new, and only its data is another user's
		run.Data = nil
		run.Hidden = slices.Compact(slices.Sorted(slices.Values(append(run.Hidden, "data"))))
		return encode(run)
	}

	shown, err := access.WithoutContents(typed, v.changer.reader.NameInPlaceOfKey)
	if err != nil {
		return nil, err
	}

	if hook, ok := shown.(*api.Hook); ok { // this request has made the URL, and no read shows it
		hook.URL = typed.(*api.Hook).URL
		hook.Hidden = slices.DeleteFunc(hook.Hidden, func(field string) bool { return field == "url" })
	}
	return encode(shown)
}

func errNotShown(of reflect.Type) error {
	return api.Errorf(api.Internal, "", "the request was carried out, but Belfry cannot show a %v to a narrowed token: report this defect", of)
}

// checkFunction matters for a duplicate request, which is not decided again. Another token may have sent the original.
func (v tokenView) checkFunction(typed any) error {
	scope := access.ScopeOf(v.r.user, v.r.token)
	if !scope.IsLimited() {
		return nil
	}

	var refusal error
	check := func(st *projection.State) { refusal = checkShown(st, scope, typed) }

	err := v.changer.scheduler.Look(check)
	if err == nil && refusal != nil { // this node may not know yet what the leader has allowed
		err = v.readLatest(check)
	}
	if err != nil {
		return api.Errorf(api.Timeout, "", "the request was carried out, but its result cannot be read yet: repeat the request with the same id")
	}
	return refusal
}

// checkShown refuses a record of a response that is outside a scope.
func checkShown(st *projection.State, scope access.Scope, typed any) error {
	check := func(function, automation eventlog.Ref, aliases []string) error {
		if automation.ID != "" {
			return scope.CheckTarget(st, automation.ID)
		}

		isAllowed := func(name string) bool { return command.CheckSender(st, scope, name) == nil }
		if slices.ContainsFunc(aliases, isAllowed) {
			return nil
		}
		return command.CheckSender(st, scope, function.Name)
	}

	switch r := typed.(type) {
	case *api.Item:
		return check(r.Function, r.Automation, r.TaskAliases)
	case *api.Run:
		return check(r.Function, r.Automation, r.TaskAliases)
	case *api.Trigger:
		t := projection.Trigger{TriggerSpec: r.TriggerSpec}
		t.RunningUser = eventlog.UserID(r.RunningUser.ID)
		return scope.CheckSchedule(st, &t)
	case *api.LedgerRow: // each request reads it again, within its scope
		return nil
	}
	return scope.ErrOtherWork()
}

// isOwn reports whether the payloads of a record come from the caller's user.
func (v tokenView) isOwn(typed any) bool {
	switch r := typed.(type) {
	case *api.Item:
		if r.Rule.ID != "" {
			return v.isAuthorOf(r.Rule.ID)
		}
	case *api.Run:
		switch {
		case r.RetryOf != "":
			return r.CreatedBy == v.r.user && v.isAuthorOf(r.RetryOf)
		case r.Source.Kind == string(eventlog.EntityTrigger):
			return v.isAuthorOf(r.Source.ID)
		case r.Rule.ID != "" || r.CalledBy != nil:
			return v.isAuthorOf(r.ID)
		}
	case *api.ResolvedFailure:
		return v.isAuthorOf(r.Run)
	case *api.LedgerRow:
		return r.Settlement != nil && r.Settlement.By == v.r.user || v.isAuthorOf(r.Run)
	}
	return typed.(record.Record).Header().CreatedBy == v.r.user
}

// isAuthorOf follows reruns and calls back to the item, the run, the schedule or the rule that has given them their data.
// It is false if that record is gone.
func (v tokenView) isAuthorOf(id string) (is bool) {
	_ = v.changer.scheduler.Look(func(st *projection.State) { is = isAuthor(st, v.r.user, id) }) // false after a defect
	return is
}

func isAuthor(st *projection.State, user, id string) bool {
	for job := st.JobOf(id); job != nil; job = st.JobOf(id) {
		id = cmp.Or(job.RetryOf, job.Caller, job.Trigger, job.Rule)
		isCreator := job.Live.CreatedBy == user
		if id == "" || job.RetryOf != "" && !isCreator { // a rerun may have other data
			return isCreator
		}
	}

	if trigger := st.Trigger(id); trigger != nil {
		return trigger.CreatedBy == user
	}

	rule := st.Rule(id)
	return rule != nil && rule.CreatedBy == user
}

func (v tokenView) items(whole jsontext.Value) (any, error) {
	var many manyAnswer
	if json.Unmarshal(whole, &many) != nil {
		return nil, errNotShown(v.r.operation().Response)
	}

	for n, result := range many.Results {
		var meta api.Meta
		if json.Unmarshal(result, &meta) == nil && meta.Name == "" { // an error, or only an id and a status
			continue
		}

		shown, err := v.record(result, reflect.TypeFor[api.Item]())
		if err != nil {
			shown = api.JSON(api.ErrorBody{Error: api.AsError(err)})
		}
		many.Results[n] = shown
	}
	return many.join(), nil
}

func (v tokenView) deployed(whole jsontext.Value) (any, error) {
	in, err := command.Decode[api.Deploy](v.r.body.JSON)

	var out api.Deployed
	if err != nil || json.Unmarshal(whole, &out) != nil {
		return nil, errNotShown(v.r.operation().Response)
	}

	for n, result := range out.Results {
		if len(result.Record) == 0 {
			continue
		}

		of := api.OperationOf(string(in.Changes[n].Kind) + ".get").Response
		out.Results[n].Record, err = v.record(result.Record, of)
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}
