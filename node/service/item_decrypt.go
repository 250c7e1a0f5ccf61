package service

import (
	"context"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func (h *items) get(ctx context.Context, r *request, in api.ItemGet) (any, error) {
	found, err := h.records.get(ctx, r, in.Get)

	item, isItem := found.(*api.Item)
	if err != nil || !isItem || !in.Decrypt || len(item.Masked) == 0 {
		return found, err
	}
	return item, h.decrypt(r, item)
}

// decrypt gives the true data and result of a task to its caller: the user who has created the item. A row of an outbox names
// no sender, so a token for the task's function stands for the user of such rows.
func (h *items) decrypt(r *request, item *api.Item) error {
	var job projection.Job
	isTask := false
	outboxUser := ""

	err := h.scheduler.Look(func(state *projection.State) {
		if found := state.Job(item.ID); found != nil {
			job = found.Copy()
			f := state.FunctionOf(found)
			isTask = f != nil && f.IsTask()

			if isTask {
				outboxUser = command.OutboxUser(state, f)
			}
		}
	})

	mayBeOfOutbox := item.CreatedBy == outboxUser
	isCaller := item.CreatedBy == r.user || mayBeOfOutbox && r.token.IsScoped() // get has checked its functions

	switch {
	case err != nil:
		return err
	case !isTask:
		return api.Errorf(api.Forbidden, "decrypt", "%s contains a secret, which Belfry decrypts only for the handle of a task: use valstorm.call", item.ID)
	case !isCaller && mayBeOfOutbox && item.Rule.ID == "":
		return api.Errorf(api.Forbidden, "decrypt", "%s contains a secret, which only its sender may read: use a token of the user %s, or one with --functions", item.ID, item.CreatedBy)
	case !isCaller || item.Rule.ID != "":
		return api.Errorf(api.Forbidden, "decrypt", "%s contains a secret, which only its creator may read: use a token of the user %s", item.ID, item.CreatedBy)
	case !h.changer.may(r, "item.create"): // a read-only token, or a user who is only the user of another's code
		return api.Errorf(api.Forbidden, "decrypt", "%s contains a secret, which only a sender may read: use a token that may also call item.create", item.ID)
	}

	var masks eventlog.Masks
	if item.Result != nil && job.Live.Run != nil { // the run may have ended since the record was read
		masks = job.Live.Run.Masks
	}

	var data, result jsontext.Value
	data, _, err = secretkey.DecryptData(item.Data, h.scheduler.SecretsKey())
	if err == nil {
		result, _, err = secretkey.Unmask(item.Result, masks, h.scheduler.SecretsKey())
	}
	if err != nil {
		return api.Errorf(api.IllegalTransition, "decrypt", "this node cannot decrypt a secret in %s, because %v: give each node the same secrets.key", item.ID, err)
	}

	item.Data = data
	item.Result = result
	item.Masked = nil
	return nil
}
