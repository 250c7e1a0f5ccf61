package hookcmd

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry hook.
func Command() cmdkit.Command {
	n := crud.Of[api.Hook](eventlog.EntityHook, nil)
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, h api.Hook) {
		if h.URL != "" {
			_ = s.Term.Print("\n", h.URL, "\n") // the row was just printed to the same place
			s.Term.Note("give this URL to the vendor, and keep it secret: Belfry shows it only now")
		}
		cmdkit.NoteWarnings(s, h.Note)
	}

	renew := n.Command("renew", "print a new URL for a webhook, and revoke the old one immediately")
	renew = n.Change(renew, func(_ context.Context, s *cmdkit.Session) (any, error) { return api.HookRenew{ID: s.Arg()}, nil })

	group := n.Group(createHook(n), renew, hookDeliveries(n))
	group.Aliases = []string{"webhook"}
	return group
}

// createHook is hook create, which needs no --subject with --vendor.
func createHook(n crud.Entity[api.Hook]) cmdkit.Command {
	n.Form.Required = []string{"name"}
	return n.Create(func(context.Context, *cmdkit.Session) error {
		if !n.Form.HasAny("subject", "vendor") {
			return input.Usagef("create needs --subject or --vendor: see belfry hook create --help")
		}
		return nil
	})
}

func hookDeliveries(n crud.Entity[api.Hook]) cmdkit.Command {
	columns := []render.Column[api.HookDelivery]{
		{Head: "TIME", Cell: func(d api.HookDelivery) string { return render.Time(d.Time) }},
		{Head: "STATUS", Cell: func(d api.HookDelivery) string { return strconv.Itoa(d.Status) }},
		{Head: "SUBJECT", Cell: func(d api.HookDelivery) string { return d.Subject }},
		{Head: "OUTCOME", Cell: deliveryOutcome},
	}
	return cmdkit.Command{
		Name: "deliveries", Usage: "list the latest deliveries of a webhook, and their outcomes", Argument: n.Argument, Example: n.Example("deliveries"),
		Notes: "The leader keeps them in memory, so a restart or a failover empties the list.",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "hook", "deliveries", api.HookDeliveriesInput{ID: s.Arg()}, func(last api.HookDeliveries) error {
				err := s.Term.Print(render.Table(columns, last.Deliveries, true))
				if len(last.Deliveries) > 0 {
					cmdkit.NoteWarnings(s, last.Deliveries[0].Note)
				}
				return err
			})
		},
	}
}

func deliveryOutcome(d api.HookDelivery) string {
	switch {
	case d.Error != nil:
		return d.Error.Message
	case d.Handshake:
		return "a handshake, which no rule sees"
	case d.Note != "":
		return "a list as one message (see --each): " + deliveryEffects(d)
	case d.Elements > 0:
		return "a batch of " + strconv.Itoa(d.Elements) + ": " + deliveryEffects(d)
	}
	return deliveryEffects(d)
}

func deliveryEffects(d api.HookDelivery) string {
	switch {
	case d.Repeated:
		return "a duplicate, which was ignored"
	case !d.Matched:
		return "no rule has acted"
	}
	var did []string
	for _, e := range d.Effects {
		did = append(did, cmp.Or(d.Names[e.Rule], e.Rule)+": "+string(e.Did)+" "+cmp.Or(e.Error, e.Item, e.Key))
	}
	return strings.Join(did, ", ")
}
