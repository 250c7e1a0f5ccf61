package crud

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"strings"

	"github.com/nats-io/nuid"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// This file counts, confirms and repeats a change of all items, runs or schedules that match a filter.

// BulkOptions are the flags that all bulk changes have.
type BulkOptions struct {
	dryRun bool
	yes    bool
}

// Command completes the command of a bulk change of an entity. It adds the options, and refuses empty filters.
func (o *BulkOptions) Command(entity string, cmd cmdkit.Command) cmdkit.Command {
	cmd.ChangesMany = true
	cmd.Flags = append(cmd.Flags, bind.Bool(&o.dryRun, "dry-run", "only count the "+entity+"s"), bind.Yes(&o.yes))
	return cmd
}

// BulkChange is a change of all items or runs that match a filter.
type BulkChange struct {
	Entity, Name string // of the command: item, update-many
	Verb, Done   string // for people: move, moved
	HasFilter    bool
	Filters, All string // how to select some, and each
	Missed       string // why some that matched are not changed
	// Request changes only what a dry run has counted, if that responded with a sequence.
	Request func(dryRun bool, counted uint64) any
}

// bulkResponse is the response to any of the requests.
type bulkResponse struct {
	Matched       int           `json:"matched"`
	Canceled      int           `json:"canceled"`
	Updated       int           `json:"updated"`
	Retried       int           `json:"retried"`
	Changed       int           `json:"changed"`
	Refusal       *api.Error    `json:"refusal"` // of the first schedule that was refused
	Repeated      int           `json:"repeated"`
	Deleted       int           `json:"deleted"`
	Settled       int           `json:"settled"`
	Called        int           `json:"called"`
	Done          int           `json:"done"`
	StepsGone     int           `json:"steps_gone"`
	HistorySince  eventlog.Time `json:"history_since"`
	Left          int           `json:"left"`
	RepeatedBatch string        `json:"repeated_batch"`
	Batch         string        `json:"batch"`
	Seq           uint64        `json:"seq"` // of a dry run
	Doubtful      int           `json:"doubtful"`
	Doubts        *[]api.Doubt  `json:"doubts"`
	Note          string        `json:"note"`
	raw           jsontext.Value
}

func (a bulkResponse) changed() int { return a.Canceled + a.Updated + a.Retried + a.Changed }

// noteLeftOut says which runs a request leaves out.
func noteLeftOut(term *terminal.Terminal, a bulkResponse) {
	if a.Left > 0 {
		term.Note("%s left unfinished: item cancel-many cancels only queued items, belfry run cancel-many cancels runs too", render.Count(a.Left, "run"))
	}
	if a.Done > 0 {
		term.Note("%s left out: completed in the newest code, so --keep-steps leaves nothing to do", render.Count(a.Done, "run"))
	}
	if a.StepsGone > 0 {
		term.Note("%s left out: the steps that --keep-steps needs were pruned from history; with --restart in its place, all steps run again", render.Count(a.StepsGone, "run"))
	}
	if a.Repeated > 0 {
		see := ""
		if a.RepeatedBatch != "" {
			see = ", see belfry run list --batch " + a.RepeatedBatch
		}
		term.Note("%s left out: already rerun or backfilled%s", render.Count(a.Repeated, "run"), see)
		term.Note("a failure stays listed if its rerun was canceled or ran as another user: for a schedule, backfill its time with --missing")
		term.Note("to continue a canceled rerun: belfry run retry-many --status Canceled --keep-steps --ids RUN")
	}
	if a.Settled > 0 {
		term.Note("%s left out, see --status: a later run has completed, the failure was resolved or settled, or it was a test run or was called by a step", render.Count(a.Settled, "run"))
		term.Note("to rerun the failed calls of a step, rerun their caller with --keep-steps")
	}
	if a.Called > 0 {
		term.Note("%s left out: the caller may make the same call again; rerun the caller with --keep-steps, or one call with belfry run retry", render.Count(a.Called, "called run"))
	}
	if a.Deleted > 0 {
		term.Note("%s left out: their function or user was deleted", render.Count(a.Deleted, "run"))
	}

	for line := range strings.Lines(describe.Doubts(a.Doubts) + a.Note) {
		term.Note("%s", cmdkit.WithRerunFlags(line))
	}
	if a.Doubtful > 0 {
		term.Note("%s left out: check the reason of each; to rerun the work all the same, select it with --ids and add --repeat --keep-steps", render.Count(a.Doubtful, "run"))
	}

	term.NoteHistory(a.HistorySince)
}

// Run asks a person first, then changes the items or runs.
func (o *BulkOptions) Run(ctx context.Context, s *cmdkit.Session, b BulkChange) error {
	if !b.HasFilter {
		return input.Usagef("%s needs a filter, such as %s: to %s every %s", b.Name, b.Filters, b.Verb, b.All)
	}

	counted := uint64(0)
	if o.dryRun || s.Term.IsTerminal(s.Term.In) && !o.yes {
		found, err := b.ask(ctx, s.Conn, true, 0)
		if err != nil {
			return err
		}
		if o.dryRun || found.Matched == 0 {
			return printBulk(s, found, b.count(found.Matched)+" can be "+b.Done)
		}

		noteLeftOut(s.Term, found)
		if !s.Term.Confirm(ctx, b.Verb+" "+b.count(found.Matched)+"?") {
			return fmt.Errorf("nothing was %s", b.Done)
		}
		counted = found.Seq
	}

	sum, err := changeAll(ctx, s, b, counted)
	switch {
	case err == nil && sum.Refusal != nil:
		return fmt.Errorf("%d of %s were %s, and Belfry has refused %s", sum.changed(), b.count(sum.Matched), b.Done, sum.Refusal.Message)
	case err != nil && sum.changed() > 0:
		return fmt.Errorf("%d of %s were %s, then: %w", sum.changed(), b.count(sum.Matched), b.Done, err)
	case err != nil:
		return err
	case sum.changed() < sum.Matched:
		return printBulk(s, sum, fmt.Sprintf("%s %d of %s: %s", b.Done, sum.changed(), b.count(sum.Matched), b.Missed))
	}
	return printBulk(s, sum, b.Done+" "+b.count(sum.changed()))
}

// changeAll repeats the request until no item is left, because one request changes only as many items as it
// can before its timeout. All have one id, so no item is changed twice, and each response has the sum.
func changeAll(ctx context.Context, s *cmdkit.Session, b BulkChange, counted uint64) (sum bulkResponse, err error) {
	defer s.Term.EndProgress()
	ctx = client.WithRequestID(ctx, cmp.Or(s.Conn.Options.RequestID, nuid.Next()))
	for {
		response, err := b.ask(ctx, s.Conn, false, counted)
		if err != nil {
			return sum, err
		}

		before := sum.changed()
		sum = response
		if sum.changed() == before || sum.changed() >= sum.Matched {
			return sum, nil
		}
		s.Term.Progress("%s %d of %d", b.Done, sum.changed(), sum.Matched)
	}
}

func (b BulkChange) ask(ctx context.Context, conn *connection.Connection, dryRun bool, counted uint64) (bulkResponse, error) {
	c, err := conn.Client(ctx)
	if err != nil {
		return bulkResponse{}, err
	}
	raw, err := c.Ask(ctx, b.Entity, strings.ReplaceAll(b.Name, "-", "_"), b.Request(dryRun, counted))
	if err != nil {
		return bulkResponse{}, cmdkit.RerunError(err)
	}
	response, err := render.Decode[bulkResponse](raw)
	response.raw = raw
	return response, err
}

func printBulk(s *cmdkit.Session, response bulkResponse, text string) error {
	if s.JSON {
		return s.Term.PrintJSON(response.raw)
	}
	noteLeftOut(s.Term, response)
	if response.Batch != "" && response.changed() > 0 {
		text += ": see belfry run list --batch " + response.Batch
	}
	return s.Term.Print(text, "\n")
}

func (b BulkChange) count(n int) string { return render.Count(n, eventlog.Entity(b.Entity).Noun()) }
