package usercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

type deleteOptions struct {
	request api.UserDelete
	yes     bool
}

func deleteUser(n crud.Entity[api.User]) cmdkit.Command {
	var opts deleteOptions
	cmd := n.Command("delete", "delete one user, and hand their work over to another",
		bind.String(&opts.request.HandOverTo, "hand-over-to", "the id of the `USER` who gets the schedules, rules, webhooks, items, runs and approvals"),
		bind.Bool(&opts.request.DryRun, "dry-run", "only show what depends on the user"),
		bind.Yes(&opts.yes),
		bind.IfRevision(&opts.request.IfRevision),
	)
	cmd.Notes = "If a hand-over is interrupted, run the command again. It also works for a deleted user whom approvals still name."
	cmd.ChangesMany = true
	cmd.Run = opts.run
	return cmd
}

func (o *deleteOptions) run(ctx context.Context, s *cmdkit.Session) (err error) {
	in := o.request
	in.ID, err = s.Conn.ID(ctx, "user", s.Arg())
	if err != nil {
		return err
	}

	asks := in.HandOverTo != "" && !in.DryRun && !o.yes && s.Term.IsTerminal(s.Term.In)
	if asks {
		if err := confirmHandOver(ctx, s, in); err != nil {
			return err
		}
	}

	response, err := deleteToEnd(ctx, s, in)
	switch {
	case err != nil:
		return err
	case s.JSON:
		return s.Term.PrintJSON(api.JSON(response))
	case in.DryRun:
		return s.Term.Print(describeWork(in, response.Work), "this was a dry run: nothing was changed\n")
	case asks:
		return s.Term.Print("deleted ", in.ID, "\n")
	}
	return s.Term.Print(describeWork(in, response.Work), "deleted ", in.ID, "\n")
}

func confirmHandOver(ctx context.Context, s *cmdkit.Session, in api.UserDelete) error {
	in.DryRun = true
	preview, err := askToDelete(ctx, s, in)
	if err != nil {
		return err
	}

	_, _ = fmt.Fprint(s.Term.Errs, describeWork(in, preview.Work)) // it belongs to the question
	if !s.Term.Confirm(ctx, "hand this over to "+in.HandOverTo+", and delete "+in.ID+"?") {
		return errors.New("nothing was changed")
	}
	return nil
}

// deleteToEnd repeats the request, since each one hands over only as much as fits its time. It returns the work of the first.
func deleteToEnd(ctx context.Context, s *cmdkit.Session, in api.UserDelete) (api.UserDeleted, error) {
	defer s.Term.EndProgress()

	response, err := askToDelete(ctx, s, in)
	if err != nil || in.DryRun || in.HandOverTo == "" {
		return response, err
	}

	for latest := response; !latest.Deleted; {
		left := cmp.Or(latest.Work, new(api.UserWork))
		s.Term.Progress("handing over %d items, runs and approvals", left.Items+left.Runs+left.Approvals)

		latest, err = askToDelete(ctx, s, in)
		if err != nil {
			return response, fmt.Errorf("%s is locked out, and the hand-over continues when you run the command again: %w", in.ID, err)
		}
	}

	response.Deleted = true
	return response, nil
}

func askToDelete(ctx context.Context, s *cmdkit.Session, in api.UserDelete) (api.UserDeleted, error) {
	raw, err := s.Conn.Ask(ctx, "user", "delete", in)
	if err != nil {
		return api.UserDeleted{}, err
	}
	return render.Decode[api.UserDeleted](raw)
}

// describeWork returns paragraphs that each end with an empty line. It returns "" for nil.
func describeWork(in api.UserDelete, w *api.UserWork) string {
	if w == nil {
		return ""
	}

	owner := "work of " + in.ID
	if in.HandOverTo != "" {
		owner = "from " + in.ID + " to " + in.HandOverTo
	}
	counts := []string{
		render.Count(w.Triggers, "schedule"), render.Count(w.Rules, "rule"), render.Count(w.Hooks, "webhook"),
		render.Count(w.Items, "item"), render.Count(w.Runs, "unfinished run"), render.Count(w.Approvals, "approval"),
	}

	text := owner + ": " + strings.Join(counts, ", ") + "\n"
	if w.SharedApprovals > 0 {
		text += "left to the other approvers: " + render.Count(w.SharedApprovals, "approval") + "\n"
	}
	text += "\n"

	title := "records"
	if len(w.Records) < w.Triggers+w.Rules+w.Hooks {
		title = fmt.Sprintf("the first %d records", len(w.Records))
	}
	text += paragraph(title, w.Records, func(r api.UserRecord) []string { return []string{string(r.Entity), r.Name, r.ID, r.File} })
	text += paragraph("tokens of "+in.ID+", which stop working", w.Tokens, func(t api.TokenInfo) []string { return []string{t.ID, t.Name} })
	text += paragraph("made by "+in.ID+" for others, and valid until you revoke them", w.TokensForOthers, func(t api.UserToken) []string {
		return []string{string(t.Kind), t.Name, "belfry user token delete " + t.User + " " + t.ID}
	})
	return text + paragraph("to check", w.Warnings, func(warning string) []string { return []string{warning} })
}

// paragraph returns an indented table under a title, or "" for an empty list.
func paragraph[E any](title string, list []E, cells func(E) []string) string {
	if len(list) == 0 {
		return ""
	}

	rows := make([][]string, len(list))
	for n, element := range list {
		rows[n] = []string{""}
		for _, cell := range cells(element) {
			rows[n] = append(rows[n], render.Printable(cell))
		}
	}
	return title + ":\n" + render.Align(rows) + "\n"
}
