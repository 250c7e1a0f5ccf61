package service

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/intake"
	"github.com/belfryhq/belfry/projection"
)

// entrance says how an operation brings data.
type entrance struct {
	encrypt intake.Encrypt
	// list is the field with the requests of a batch, or "".
	list string
	// edits is the entity whose stored data the request replaces, or "".
	edits eventlog.Entity
}

// entranceOf returns false for an operation that brings no data.
func entranceOf(operation string) (entrance, bool) {
	e, found := map[string]entrance{
		"item.create":        {encrypt: (*intake.Intake).Item},
		"item.create_many":   {encrypt: (*intake.Intake).Item, list: "items"},
		"item.replace_many":  {encrypt: (*intake.Intake).Item, list: "items"},
		"item.update":        {encrypt: (*intake.Intake).Item, edits: eventlog.EntityItem},
		"trigger.create":     {encrypt: (*intake.Intake).Trigger},
		"trigger.update":     {encrypt: (*intake.Intake).Trigger, edits: eventlog.EntityTrigger},
		"trigger.run":        {encrypt: (*intake.Intake).Trigger, edits: eventlog.EntityTrigger},
		"function.run":       {encrypt: (*intake.Intake).Run},
		"function.run_draft": {encrypt: (*intake.Intake).Run},
		"automation.run":     {encrypt: (*intake.Intake).Run},
		"run.retry":          {encrypt: (*intake.Intake).Run, edits: eventlog.EntityRun},
		"run.signal":         {encrypt: (*intake.Intake).Signal},
		"message.send":       {encrypt: (*intake.Intake).Message},
		"message.send_many":  {encrypt: (*intake.Intake).Message, list: "messages"},
		"rule.create":        {encrypt: (*intake.Intake).Rule},
		"rule.update":        {encrypt: (*intake.Intake).Rule, edits: eventlog.EntityRule},
		"rule.test":          {encrypt: (*intake.Intake).RuleTest},
		"automation.create":  {encrypt: (*intake.Intake).Automation},
		"automation.update":  {encrypt: (*intake.Intake).Automation, edits: eventlog.EntityAutomation},
	}[operation]
	return e, found
}

// encrypting gives a handler a copy of the request whose data is encrypted. So neither its commands nor its errors can have a
// secret. The original stays as the caller sent it, since a follower forwards that.
func (ch *changer) encrypting(operation string, do verb) verb {
	e, bringsData := entranceOf(operation)
	if !bringsData {
		return do
	}

	return func(ctx context.Context, r *request) (any, error) {
		in := ch.scheduler.Intake(r.secrets)
		if in == nil {
			return do(ctx, r)
		}

		own, err := ch.encrypt(ctx, in, e, r)
		if err == nil {
			return do(ctx, own)
		}
		if api.OutcomeOf(err) != api.Rejected {
			return nil, err
		}

		if past, _ := ch.past(ctx, r); len(past) > 0 && e.list == "" { // a duplicate stores nothing, and gets its first response
			return do(ctx, r)
		}
		return nil, err
	}
}

// encrypt returns the same request if it has nothing to encrypt.
func (ch *changer) encrypt(ctx context.Context, in *intake.Intake, e entrance, r *request) (*request, error) {
	stored, err := ch.storedData(ctx, r, e.edits)
	if err != nil || !stored.IsEncrypted() && !in.Concerns(r.body.JSON) {
		return r, err
	}

	// A follower may be behind, and have another key.
	if err := ch.scheduler.CheckLeader(); err != nil {
		return nil, err
	}

	own := *r
	var body jsontext.Value
	if e.list == "" {
		body, err = e.encrypt(in, r.body.JSON, stored)
	} else {
		body, own.refusals, err = in.Each(r.body.JSON, e.list, e.encrypt)
	}

	// A refusal tells of secrets, so the caller must have the role.
	if err != nil || len(own.refusals) > 0 {
		err = cmp.Or(ch.reader.Check(r.caller()), err)
	}
	if err != nil {
		return nil, err
	}

	if !bytes.Equal(body, r.body.JSON) {
		own.body = command.ReadBody(body)
	}
	own.hideDigest(in)
	return &own, nil
}

// storedData returns what a request edits. It is zero for an unknown record, which the handler reports.
func (ch *changer) storedData(ctx context.Context, r *request, entity eventlog.Entity) (stored intake.Stored, err error) {
	if r.verb == "trigger.create" {
		return ch.savedData(r)
	}
	if entity == "" {
		return ch.copiedData(ctx, r)
	}

	id, _ := r.body.Text("id")
	if entity != eventlog.EntityRun {
		err = ch.scheduler.Look(func(st *projection.State) { stored = storedIn(st, entity, id) })
		return stored, err
	}

	var job projection.Job
	if r.body.Has("data") {
		job, err = ch.reader.JobOfRun(ctx, r.caller(), id)
	}
	if api.Is(err, api.NotFound) {
		err = nil
	}

	stored = storedOfJob(&job)
	stored.Key, _ = r.body.Text("key") // it has selected the run
	return stored, err
}

// savedData returns the data of the schedule that a create saves again. It is zero if the request names another function or
// automation, which the handler refuses.
func (ch *changer) savedData(r *request) (stored intake.Stored, err error) {
	key, _ := r.body.Text("key")
	if key == "" || !r.body.Has("data") {
		return stored, nil
	}

	var named struct {
		Function   api.RefInput `json:"function"`
		Automation api.RefInput `json:"automation"`
	}
	_ = json.Unmarshal(r.body.JSON, &named) // the handler refuses a wrong reference

	id := api.TriggerID(key)
	err = ch.scheduler.Look(func(st *projection.State) {
		if t := st.Trigger(id); t != nil && command.IsTargetOf(st, t, named.Function, named.Automation) {
			stored = storedIn(st, eventlog.EntityTrigger, id)
		}
	})
	return stored, err
}

// copiedData returns the data of the run that the field data_of names. It gives no more than a rerun with other data would.
func (ch *changer) copiedData(ctx context.Context, r *request) (stored intake.Stored, _ error) {
	run, _ := r.body.Text("data_of")
	if run == "" || !strings.HasSuffix(r.verb, ".run") && r.verb != "function.run_draft" {
		return stored, nil
	}

	job, err := ch.reader.JobOfRun(ctx, r.caller(), run)
	if api.Is(err, api.NotFound) {
		err = api.InField(err, "data_of")
	}
	if err != nil {
		return stored, err
	}

	name, _ := r.body.Text("id")
	isAllowed := false
	err = ch.scheduler.Look(func(st *projection.State) {
		target := st.Record(eventlog.Entity(r.operation().Entity()), name, false)
		caller := st.UserByRef(r.user, true)
		isAllowed = target != nil && target.Header().ID == job.Target && caller != nil && access.RoleOf(caller).SeesContents() && access.ActsFor(caller, job.Runner)
	})
	if err == nil && !isAllowed {
		err = api.Errorf(api.Forbidden, "data_of", "%s is a run of another function or another user, so its masked values cannot be used: write the true values in place of ***", run)
	}

	stored = storedOfJob(&job)
	stored.Key = ""
	return stored, err
}

func storedIn(st *projection.State, entity eventlog.Entity, id string) (stored intake.Stored) {
	if entity == eventlog.EntityItem {
		return storedOfJob(st.Job(id))
	}

	switch r := st.Find(entity, id).(type) {
	case *projection.Trigger:
		stored.Function = r.Function.ID
		stored.Key = r.Key
		stored.Data = r.Data
	case *projection.Rule:
		stored.Function = r.Function.ID
		stored.Data = *cmp.Or(r.Data, new(jsontext.Value))
	case *projection.Automation:
		stored.Steps = map[string]jsontext.Value{}
		for _, step := range r.Spec.Steps {
			stored.Steps[step.Name] = step.Data
		}
	}
	return stored
}

func storedOfJob(job *projection.Job) intake.Stored {
	if job == nil || job.Live == nil {
		return intake.Stored{}
	}
	return intake.Stored{Function: job.Target, Data: job.Live.Data, Key: job.Live.Key}
}

// encryptDeploy encrypts each change of a deploy as the request that it stands for.
func (ch *changer) encryptDeploy(ctx context.Context, r *request, deploy *api.Deploy) error {
	in := ch.scheduler.Intake(nil)
	if in == nil {
		return nil
	}

	for n := range deploy.Changes {
		change := &deploy.Changes[n]

		action := "create"
		fields := &change.Create
		if change.Create == nil {
			action = "update"
			fields = &change.Update
		}

		e, bringsData := entranceOf(string(change.Kind) + "." + action)
		if !bringsData || *fields == nil {
			continue
		}

		single := *r
		single.body = command.ReadBody(api.JSON(*fields))

		encrypted, err := ch.encrypt(ctx, in, e, &single)
		if api.Is(err, api.Invalid) || api.Is(err, api.IllegalTransition) {
			return api.InField(err, fmt.Sprintf("changes.%d.%s", n, api.FieldOf(err)))
		}
		if err != nil {
			return err
		}

		if !bytes.Equal(encrypted.body.JSON, single.body.JSON) {
			*fields, _ = fileset.Fields(encrypted.body.JSON) // it was just written
		}
	}

	r.hideDigest(in)
	return nil
}

// encryptDelivery encrypts what the rules read as delivery, for a number of messages.
func (ch *changer) encryptDelivery(r *request, content jsontext.Value, count int) (command.Delivery, error) {
	in := ch.scheduler.Intake(nil)
	if in == nil {
		return command.NewDelivery(content, count), nil
	}

	content, err := in.Arguments(intake.Target{}, content)
	r.hideDigest(in)
	return command.NewDelivery(content, count), err
}

// encryptDelivered encrypts the messages of a webhook's delivery in place.
func (ch *changer) encryptDelivered(r *request, messages []jsontext.Value) {
	in := ch.scheduler.Intake(nil)
	if in == nil {
		return
	}

	r.refusals = map[int]error{}
	for place, message := range messages {
		if in.Concerns(message) {
			messages[place], r.refusals[place] = in.Delivered(message)
		}
	}
	r.hideDigest(in)
}
