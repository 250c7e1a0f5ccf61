package itemcmd

import (
	"context"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// formOptions are the flags of create and update that together say when an item is due.
type formOptions struct {
	form *crud.Form
	at   *string
	due  dueOptions
}

func bindForm(form *crud.Form) {
	opts := formOptions{form: form}
	form.Complete = opts.addTime

	form.Bind("key") // only a create sets it
	form.Bind("run_date_time",
		bind.OptionalString(&opts.at, "at", "when to run: a `TIME` such as 2099-12-24T18:00:00Z, in the item's time zone unless it has an offset"),
		opts.due.zoneFlag("--at", "the item's, or UTC on a machine in UTC"),
		form.Into("after", bind.StringFlag("in", "when to run, from now: a `DURATION` such as 90s, 1h30m or 3d"), parseDelay),
		opts.due.overdueFlag(),
	)
}

// parseDelay leaves the time to Belfry, so that a repeated command is the same request.
func parseDelay(v bind.Value) (any, error) {
	d, err := v.Duration()
	return eventlog.Duration(d).String(), err
}

func (o *formOptions) addTime(s *cmdkit.Session) error {
	if o.due.zoneGiven {
		o.form.Fields["time_zone"] = o.due.zone
	}

	switch {
	case o.at == nil && o.due.zoneGiven && !o.form.HasAny("after"):
		return errZoneWithoutTime
	case o.at == nil:
		return nil
	case o.form.HasAny("after"):
		return input.Usagef("--at and --in are both given: keep one")
	}

	at, err := o.due.inUTC(s, *o.at)
	if err != nil {
		return err
	}
	if err := o.due.check(s, at, at); err != nil {
		return input.Usagef("--at: %v", err)
	}

	o.form.Fields["run_date_time"] = at
	return nil
}

func createItem(n crud.Entity[api.Item]) cmdkit.Command {
	var wait runwait.Options
	flags := n.Form.CreateFlags(
		// An empty key would let a repetition create a second item.
		n.Form.Into("key", bind.StringFlag("key", "an idempotency `KEY`, such as lead/42/follow-up: only one unfinished item or run can have it").NotEmpty(), crud.Text),
		n.Form.Into("again", bind.StringFlag("again", crud.AgainHelp("refuse, keep, replace, or follow, which waits for a running one")), crud.Text),
	)

	return cmdkit.Command{
		Name: "create", Usage: n.Kind.CreateHelp, Example: n.Example("create"),
		Flags: append(flags, wait.Flags()...),
		Run:   func(ctx context.Context, s *cmdkit.Session) error { return create(ctx, s, n, wait) },
	}
}

func create(ctx context.Context, s *cmdkit.Session, n crud.Entity[api.Item], wait runwait.Options) error {
	if err := n.Form.Complete(s); err != nil {
		return err
	}
	if err := n.Form.NeedsTarget(ctx, s); err != nil {
		return err
	}

	at, _ := n.Form.Fields["run_date_time"].(string) // with --time-zone, it has an offset by now
	if isAmbiguous(s, at) {
		return errZoneMissing("--at")
	}

	raw, err := s.Conn.Ask(ctx, "item", "create", n.Form.Fields)
	if err != nil {
		return err
	}

	noteEnded(s.Term, raw)
	return n.PrintOrAwait(ctx, s, raw, wait)
}

// noteEnded says that an item which a create answers with has run before, because its --id was used already.
func noteEnded(term *terminal.Terminal, raw jsontext.Value) {
	item, err := render.Decode[api.Item](raw)
	if err == nil && (item.Status == api.Completed || item.Status == api.Failed) {
		term.Note("%s was created before and has already run: to run it again, choose another --id", item.ID)
	}
}
