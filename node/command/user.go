package command

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// userDraft is a user that is about to be stored. Users may have fields of any name.
type userDraft struct {
	header
	Fields eventlog.UserFields `json:",embed"`
}

func (u *userDraft) copy() draft { return &userDraft{u.header, maps.Clone(u.Fields)} }

func (u *userDraft) load(r projection.Record) { u.Fields = r.(*projection.User).Fields }

func (u *userDraft) normalize(string) {}

func (u *userDraft) created() eventlog.Payload {
	return &eventlog.UserCreated{Name: u.Name, Fields: u.Fields}
}

func (u *userDraft) superuser() bool { return string(u.Fields[projection.FieldSuperuser]) == "true" }

// fill sets the fields that a request has. null removes a field.
func (u *userDraft) fill(request jsontext.Value) error {
	in := userDraft{header: header{Name: u.Name}}
	if err := decode(request, &in, json.RejectUnknownMembers(false)); err != nil {
		return err
	}
	fields, err := userFields(in.Fields)
	if err != nil {
		return err
	}
	if u.Fields == nil {
		u.Fields = eventlog.UserFields{}
	}
	for name, value := range fields {
		if u.Fields[name] = value; value.Kind() == jsontext.KindNull {
			delete(u.Fields, name)
		}
	}
	u.header = in.header
	return nil
}

func (u *userDraft) check(_ By, old draft) []error {
	if old != nil {
		return nil
	}
	u.Name = cmp.Or(u.Name, u.ID)
	return []error{
		must(api.ValidUserID(u.ID) && u.ID != eventlog.System, api.Invalid, "id", "%s cannot be a user's id: use lower-case letters, digits, _ and -, at most 63, other than %q", show(u.ID), eventlog.System),
		checkName(u.Name),
	}
}

func (u *userDraft) resolve(runner, *projection.State, draft) error { return nil }

// changes is the event that turns one user into another; nil if they are equal.
func (u *userDraft) changes(next *userDraft) eventlog.Payload {
	to := eventlog.UserUpdated{}
	if next.Name != u.Name {
		to.Name = &next.Name
	}
	fields := eventlog.UserFields{}
	for name, value := range next.Fields {
		if !bytes.Equal(value, u.Fields[name]) {
			fields[name] = value
		}
	}
	for name := range u.Fields {
		if next.Fields[name] == nil {
			fields[name] = jsontext.Value("null")
		}
	}
	if len(fields) > 0 {
		to.Fields = fields
	}
	if to.Name == nil && to.Fields == nil {
		return nil
	}
	return &to
}

// userFieldKind is the kind of value that a field takes; "" for any.
func userFieldKind(name string) string {
	switch name {
	case "email", "first_name", "last_name", "organization_id", "organization_name":
		return "a string"
	case "permissions":
		return "a list of strings"
	case projection.FieldSuperuser:
		return "true or false"
	case "created_date", "modified_date", "created_by", "modified_by", "revision", "seq":
		return "read-only"
	}
	return ""
}

func userFields(in map[string]jsontext.Value) (eventlog.UserFields, error) {
	fields, size := eventlog.UserFields{}, 0
	for _, name := range slices.Sorted(maps.Keys(in)) { // so that the same request always gets the same error
		if err := checkText("field name", name, 1, api.NameLengthMax); err != nil {
			return nil, err
		}
		value, err := eventlog.NormalizeJSON(in[name])
		if err != nil {
			return nil, api.Errorf(api.Invalid, name, "%s is not JSON: %v", name, err)
		}
		if err := checkUserField(name, value); err != nil {
			return nil, err
		}
		fields[name] = value
		size += len(name) + len(value)
	}
	if size > api.UserBytesMax {
		return nil, api.Errorf(api.TooLarge, "", "the user's fields have %d bytes, more than %d: they travel with each run, keep them small", size, api.UserBytesMax)
	}
	return fields, nil
}

func checkUserField(name string, value jsontext.Value) error {
	if depth(value) > api.DepthMax {
		return api.Errorf(api.Invalid, name, "%s is nested more than %d deep: flatten it", show(name), api.DepthMax)
	}
	kind, ok := userFieldKind(name), true
	if value.Kind() == jsontext.KindNull && kind != "read-only" {
		return nil
	}
	switch kind {
	case "a string":
		ok = value.Kind() == jsontext.KindString
	case "true or false":
		ok = value.Kind() == jsontext.KindTrue || value.Kind() == jsontext.KindFalse
	case "a list of strings":
		var list []string
		ok = json.Unmarshal(value, &list) == nil && value.Kind() == jsontext.KindBeginArray
	case "read-only":
		return api.Errorf(api.Invalid, name, "%s is set by Belfry: leave it out", name)
	}
	if !ok {
		return api.Errorf(api.Invalid, name, "%s must be %s", name, kind)
	}
	return nil
}

func isLastSuperuser(state *projection.State, u *projection.User) bool {
	return u.Superuser() && u.Successor == "" && state.Superusers() == 1
}

// userInUse prevents the deletion of the last superuser, and of a user as whom open jobs, rules or active
// triggers run, or hooks send.
func userInUse(state *projection.State, u *projection.User) error {
	if isLastSuperuser(state, u) {
		return api.Errorf(api.Forbidden, "", "%s is the last superuser: make another one first", u.ID)
	}
	if n := state.OpenJobsOf(u.ID); n > 0 {
		return api.Errorf(api.InUse, "", "%d unfinished items or runs run as %s: hand the user's work over to a successor, or cancel them first", n, u.ID)
	}
	if t := activeTrigger(state, func(t *projection.Trigger) bool { return t.Runner() == u.ID }); t != nil {
		return api.Errorf(api.InUse, "", "the active schedule %s (%s) runs as %s: hand the user's work over to a successor, or pause or delete it first", show(t.Name), t.ID, u.ID)
	}
	for _, r := range state.Rules() {
		if r.Runner() == u.ID {
			return api.Errorf(api.InUse, "", "the rule %s runs as %s: hand the user's work over to a successor, or delete it first", show(r.Name), u.ID)
		}
	}
	return hookOfSender(state, u.ID)
}
