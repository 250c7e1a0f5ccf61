package service

import (
	"context"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/projection"
)

// storedVariables carries out the operations of plain variables.
type storedVariables struct {
	reader  *query.Reader
	changer *changer
}

func (h *storedVariables) verbs() map[string]verb {
	return map[string]verb{"set": decoded(h.reader, h.set), "list": decoded(h.reader, h.list), "delete": decoded(h.reader, h.delete)}
}

func (h *storedVariables) set(ctx context.Context, r *request, in api.VariableSet) (any, error) {
	var given struct {
		Value *string `json:"value"`
	}
	_ = json.Unmarshal(r.body.JSON, &given) // it was decoded before
	if given.Value == nil {
		return nil, api.Errorf(api.Invalid, "value", `value is missing: give a string, or "" for an empty value`)
	}

	variable := api.StoredVariable{Name: in.Name, Value: in.Value}
	if keyshape.Line(in.Value) > 0 {
		variable.Note = "the value seems to contain an API key, and the audit log keeps it: make a new key, and store that as a secret"
	}

	view := func(st *projection.State) {
		if stored := st.Variable(in.Name); stored != nil {
			setDates(&variable, &stored.Meta)
		}
		setUse(&variable, st, st.SecretUsers(), api.SecretUsersMax)
	}

	answer, past, err := h.changer.do(ctx, r, view, command.SetVariable{By: h.changer.by(r), Request: in})
	if err != nil {
		return nil, err
	}
	if len(past) == 0 {
		return variable, answer.Results[0].Err
	}
	return h.duplicate(ctx, r, variable, past[0])
}

// duplicate completes the response to a request whose id is known.
func (h *storedVariables) duplicate(ctx context.Context, r *request, variable api.StoredVariable, past pastEvent) (any, error) {
	if past.event.Subject != eventlog.PrefixVariable+variable.Name { // the events of secret.set have no digest of the body
		return nil, idReused(past)
	}

	then, err := h.reader.RecordAfter(ctx, past.event, past.seq)
	if err != nil {
		return nil, err
	}
	if then == nil {
		return nil, idReused(past)
	}
	setDates(&variable, then.Header())

	err = h.reader.Read(ctx, r.caller(), func(st *projection.State) { setUse(&variable, st, st.SecretUsers(), api.SecretUsersMax) })
	return variable, err
}

func (h *storedVariables) list(ctx context.Context, r *request, _ api.ReadInput) (any, error) {
	var answer api.StoredVariables
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) { answer = listVariables(st) })
	return answer, err
}

func (h *storedVariables) delete(ctx context.Context, r *request, in api.VariableDelete) (any, error) {
	return h.changer.deleteEnvValue(ctx, r, in.Name, command.DeleteVariable{By: h.changer.by(r), Request: in})
}

func listVariables(st *projection.State) api.StoredVariables {
	all := []api.StoredVariable{}
	users := st.SecretUsers()
	usersMax := api.SecretUsersMax
	usersBytes := 0

	for _, stored := range st.Variables() {
		variable := api.StoredVariable{Name: stored.Name, Value: stored.Spec.Value}
		setDates(&variable, &stored.Meta)
		setUse(&variable, st, users, usersMax)
		all = append(all, variable)

		usersBytes += len(api.JSON(variable.Functions))
		if usersBytes > secretUsersBytesMax {
			usersMax = 0
		}
	}
	return api.StoredVariables{Variables: all}
}

func setDates(v *api.StoredVariable, m *eventlog.Meta) {
	v.CreatedDate = m.CreatedDate
	v.CreatedBy = m.CreatedBy
	v.ModifiedDate = m.ModifiedDate
	v.ModifiedBy = m.ModifiedBy
}

func setUse(v *api.StoredVariable, st *projection.State, users map[string]projection.SecretUsers, usersMax int) {
	functions := users[v.Name].Functions

	v.Overridden = st.Secret(v.Name) != nil
	v.Functions = functions[:min(len(functions), usersMax)]
	v.MoreUsers = len(functions) - len(v.Functions)
}
