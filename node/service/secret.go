package service

import (
	"context"
	"crypto/subtle"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// secretUsersBytesMax bounds the users of all secrets in secret.list, so that the response fits a message.
const secretUsersBytesMax = 256 << 10

// storedSecrets carries out the operations of secrets.
type storedSecrets struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
	keys      *memberKeys
}

func (h *storedSecrets) verbs() map[string]verb {
	return map[string]verb{"set": h.set, "list": decoded(h.reader, h.list), "delete": decoded(h.reader, h.delete), "rekey": decoded(h.reader, h.rekey)}
}

func (h *storedSecrets) set(ctx context.Context, r *request) (any, error) {
	in, err := command.Decode[api.SecretSet](r.body.JSON)
	if err != nil { // it may quote a part of the value
		return nil, api.Errorf(api.Invalid, "", "the request is not a JSON object in UTF-8 with only the strings name and value: correct it")
	}
	if err := command.CheckSecret(in); err != nil {
		return nil, err
	}
	if err := h.scheduler.CheckLeader(); err != nil {
		return nil, err
	}

	past, err := h.changer.past(ctx, r) // before the members' keys can refuse what is stored already
	if err != nil {
		return nil, err
	}
	if len(past) > 0 {
		return h.duplicate(ctx, r, in, past[0])
	}

	key, err := h.keys.agreed(ctx)
	if err != nil {
		return nil, err
	}

	var secret api.Secret
	view := func(st *projection.State) {
		if stored := st.Secret(in.Name); stored != nil {
			secret = describeSecret(&stored.Meta, stored.Spec.KeyID, st.SecretUsers()[in.Name], api.SecretUsersMax)
		}
	}

	answer, past, err := h.changer.do(ctx, r, view, command.SetSecret{By: h.changer.by(r), Name: in.Name, Value: key.Encrypt(in.Name, in.Value)})
	switch {
	case err != nil:
		return nil, err
	case len(past) > 0:
		return h.duplicate(ctx, r, in, past[0])
	}
	return secret, answer.Results[0].Err
}

// duplicate answers a request whose id is known. It compares the request with the event, since the digest leaves out the body.
func (h *storedSecrets) duplicate(ctx context.Context, r *request, in api.SecretSet, past pastEvent) (any, error) {
	*r.stored = true

	first, isSecret := projection.RecordFromLog([]eventlog.Event{past.event}, []uint64{past.seq}).(*projection.Secret)
	if !isSecret || first.ID != eventlog.PrefixSecret+in.Name {
		return nil, idReused(past)
	}

	value, err := h.scheduler.SecretsKey().Decrypt(in.Name, first.Spec)
	if err != nil {
		return nil, api.Errorf(api.Conflict, api.HeaderRequestID, "this request id has set a value that cannot be compared, because %v: use a new id", err)
	}
	if subtle.ConstantTimeCompare([]byte(value), []byte(in.Value)) == 0 {
		return nil, idReused(past)
	}

	then, err := h.reader.RecordAfter(ctx, past.event, past.seq)
	if err != nil {
		return nil, err
	}

	var users projection.SecretUsers
	err = h.scheduler.Read(ctx, func(st *projection.State) { users = st.SecretUsers()[in.Name] })
	return describeSecret(then.Header(), first.Spec.KeyID, users, api.SecretUsersMax), err
}

func (h *storedSecrets) list(ctx context.Context, r *request, _ api.ReadInput) (any, error) {
	var all []*projection.Secret
	var users map[string]projection.SecretUsers
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) {
		all = st.Secrets()
		users = st.SecretUsers()
	})
	if err != nil {
		return nil, err
	}

	keys, _ := h.scheduler.SecretsKey().Peek() // without keys, all are unreadable
	ids := secretkey.IDs(keys)

	answer := api.Secrets{Secrets: []api.Secret{}}
	if len(ids) > 0 {
		answer.KeyID = ids[0]
	}

	usersMax := api.SecretUsersMax
	usersBytes := 0
	for _, stored := range all {
		secret := describeSecret(&stored.Meta, stored.Spec.KeyID, users[stored.Name], usersMax)
		secret.Unreadable = !slices.Contains(ids, stored.Spec.KeyID)
		answer.Secrets = append(answer.Secrets, secret)

		usersBytes += len(api.JSON(slices.Concat(secret.Functions, secret.Hooks)))
		if usersBytes > secretUsersBytesMax {
			usersMax = 0
		}
	}

	if slices.ContainsFunc(answer.Secrets, func(secret api.Secret) bool { return secret.Unreadable }) {
		if err := h.scheduler.CheckLeader(); err != nil { // only its key counts for runs
			return nil, err
		}
	}
	return answer, nil
}

func (h *storedSecrets) delete(ctx context.Context, r *request, in api.SecretDelete) (any, error) {
	return h.changer.deleteEnvValue(ctx, r, in.Name, command.DeleteSecret{By: h.changer.by(r), Request: in})
}

func describeSecret(m *eventlog.Meta, keyID string, users projection.SecretUsers, usersMax int) api.Secret {
	return api.Secret{
		Name: m.Name, CreatedDate: m.CreatedDate, CreatedBy: m.CreatedBy, ModifiedDate: m.ModifiedDate, ModifiedBy: m.ModifiedBy,
		KeyID:     keyID,
		Functions: users.Functions[:min(len(users.Functions), usersMax)],
		Hooks:     users.Hooks[:min(len(users.Hooks), usersMax)],
		MoreUsers: max(len(users.Functions)-usersMax, 0) + max(len(users.Hooks)-usersMax, 0),
	}
}
