package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// keepAll is the value of a flag that removes its limit.
const keepAll = "all"

// History is belfry history.
func History() cmdkit.Command {
	group := cmdkit.Group("history", "show and set the retention of history, or erase history", cmdkit.Command{
		Name: "show", Usage: "show where history begins, its size and retention, and when the disk will be full",
		Example: "belfry history show", Run: showHistory,
	}, setCommand(), eraseCommand())
	group.Run = showHistory
	return group
}

type setOptions struct {
	request api.HistorySet
	yes     bool
}

func setCommand() cmdkit.Command {
	var opts setOptions
	return cmdkit.Command{
		Name: "set", Usage: "set the retention of history by age or by size; Belfry prunes the history beyond it",
		Notes: `By default, Belfry keeps everything. A flag that you leave out keeps its current value.
Pruning deletes finished runs and old events. Functions, schedules, rules, users, and unfinished items and runs stay.
Belfry prunes only at retention boundaries, which it records each day. History from before the first one is pruned in one piece.
In recovery mode, pruning waits for belfry cluster resume.`,
		Example: "belfry history set --keep 90d --keep-bytes 50GiB --dry-run\nbelfry history set --keep 90d\nbelfry history set --keep all --keep-bytes all",
		Flags: bind.Flags{
			bind.Parsed(&opts.request.Keep, "keep", "delete what is older than this `DURATION`, at least 1h; all removes the limit",
				limitParser(eventlog.ParseDuration)),
			bind.Parsed(&opts.request.KeepBytes, "keep-bytes", "delete the oldest history beyond this `SIZE` before compression, at least 1MiB; all removes the limit",
				limitParser(eventlog.ParseSize)),
			bind.Bool(&opts.request.DryRun, "dry-run", "only show what would be deleted, and when"),
			bind.Bool(&opts.yes, "yes", "do not ask for confirmation").Alias("y"),
		},
		Run: opts.run,
	}
}

func showHistory(ctx context.Context, s *cmdkit.Session) error {
	status, err := askStatus(ctx, s)
	switch {
	case err != nil:
		return err
	case status.History.FirstSeq == 0:
		return fmt.Errorf("node %s does not report its history: it is starting; see belfry cluster status", status.Node)
	case s.JSON:
		return s.Term.PrintAsJSON(status.History)
	}
	return s.Term.Print(render.Align(historyRows(status.History, s.Term.Now())))
}

func askStatus(ctx context.Context, s *cmdkit.Session) (api.ClusterStatus, error) {
	raw, err := s.Conn.Ask(ctx, "cluster", "status", struct{}{})
	if err != nil {
		return api.ClusterStatus{}, err
	}
	return render.Decode[api.ClusterStatus](raw)
}

// historyRows are the rows of cluster status about history. A node that is starting sends none.
func historyRows(h api.HistoryStatus, now time.Time) [][]string {
	if h.FirstSeq == 0 {
		return nil
	}
	begins := render.Time(h.Since) + ", never pruned"
	if h.LimitedBy != "" { // with its fraction, since audit at refuses an earlier time
		begins = fmt.Sprintf("%s, at sequence %d, pruned by %s", h.Since, h.FirstSeq, strings.ReplaceAll(h.LimitedBy, "_", "-"))
	}
	rows := [][]string{
		{"history", "begins", begins},
		{"", "size", render.Bytes(h.Bytes) + " before compression"},
		{"", "data directory", render.Bytes(h.DiskBytes)},
		{"", "keeps", limitsInWords(h.HistoryLimits)},
	}
	if h.FileBytes != 0 {
		rows = append(rows, []string{"", "files of runs", render.Bytes(h.FileBytes) + " of at most " + render.Bytes(h.FileBytesMax)})
	}
	if h.DiskFull != 0 {
		remedy := "set a retention"
		if h.HistoryLimits != (eventlog.HistoryLimits{}) {
			remedy = "shorten the retention"
		}

		rows = append(rows, []string{"", "disk full", fmt.Sprintf("in %s at last week's growth, on %s: %s with belfry history set",
			render.Span(max(0, h.DiskFull.Std().Sub(now))), h.DiskFull.Std().Format(time.DateOnly), remedy)})
	}
	if h.Erasure != nil {
		rows = append(rows, []string{"", "last erasure", erasureInWords(h.Erasure, now)})
	}
	return rows
}

func limitsInWords(l eventlog.HistoryLimits) string {
	switch size := render.Bytes(int64(l.KeepBytes)); {
	case l.Keep != 0 && l.KeepBytes != 0:
		return l.Keep.InDays() + ", and at most " + size
	case l.Keep != 0:
		return l.Keep.InDays()
	case l.KeepBytes != 0:
		return "at most " + size
	}
	return "everything"
}

// limitParser returns the parser of --keep or --keep-bytes.
func limitParser[T comparable](parse func(string) (T, error)) func(bind.Value) (*T, error) {
	return func(v bind.Value) (*T, error) {
		var none T
		if strings.EqualFold(v.Text, keepAll) {
			return &none, nil
		}

		limit, err := parse(v.Text)
		if err == nil && limit == none { // the API would take it for no limit
			err = errors.New("0 is too small")
		}
		if err != nil {
			return nil, input.Usagef("--%s: %v; %s removes the limit", v.Name, err, keepAll)
		}
		return &limit, nil
	}
}

func (o *setOptions) run(ctx context.Context, s *cmdkit.Session) error {
	in := o.request
	if in.Keep == nil && in.KeepBytes == nil {
		return input.Usagef("set needs a limit: give --keep 90d, --keep-bytes 50GiB, or both")
	}

	if !in.DryRun && !o.yes {
		if err := confirmLimits(ctx, s, in); err != nil {
			return err
		}
	}

	return cmdkit.AskAndPrint(ctx, s, "history", "set", in, func(l api.HistoryLimits) error {
		return s.Term.Print(strings.Join(previewLines(l, in.DryRun), "\n"), "\n")
	})
}

// confirmLimits asks first if new limits delete history at once, or much more of it than they say.
func confirmLimits(ctx context.Context, s *cmdkit.Session, in api.HistorySet) error {
	in.DryRun = true
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}
	preview, err := c.SetHistory(ctx, in) // --request-id belongs to the change, which may be a repetition
	if err != nil || preview.Unchanged || preview.NextCut == nil {
		return err
	}

	if !needsConfirmation(preview, s.Term.IsTerminal(s.Term.In)) {
		return nil
	}
	return confirmLoss(ctx, s.Term, previewLines(preview, true), "delete this history?")
}

// needsConfirmation asks less of a script. The manual lets it set the first --keep without --yes.
func needsConfirmation(preview api.HistoryLimits, interactive bool) bool {
	cut := preview.NextCut
	if interactive {
		return cut.Soon || cut.Excess > 0
	}

	tooLarge := preview.KeepBytes != 0 && preview.Bytes > int64(preview.KeepBytes)
	return cut.Soon && (tooLarge || !preview.Unlimited)
}

// confirmLoss needs a yes. Unlike other changes, a script does not get it for free: only a backup brings history back.
func confirmLoss(ctx context.Context, term *terminal.Terminal, warnings []string, question string) error {
	for _, line := range warnings {
		term.Note("%s", line)
	}
	if !term.IsTerminal(term.In) {
		return input.Usagef("this deletes history and cannot be undone: add --yes to continue; nothing was changed")
	}
	if !term.Confirm(ctx, question) {
		return errors.New("nothing was changed")
	}
	return nil
}

// previewLines say what limits remove, and when.
func previewLines(l api.HistoryLimits, dry bool) []string {
	keeps := "Belfry keeps "
	if dry {
		keeps = "Belfry would keep "
	}
	lines := []string{fmt.Sprintf("%s%s; it has %s of history, since %s", keeps, limitsInWords(l.HistoryLimits), render.Bytes(l.Bytes), render.Time(l.Since))}
	cut := l.NextCut
	if cut == nil && l.HistoryLimits != (eventlog.HistoryLimits{}) {
		return append(lines, "nothing is deleted now; the time of the next pruning is known once Belfry has recorded its next retention boundary")
	}
	if cut == nil {
		return append(lines, "nothing is deleted now")
	}
	what := fmt.Sprintf("the history before %s, about %s", render.Time(cut.Before), render.Bytes(cut.Bytes))
	if cut.All {
		what = "ALL history from before now, about " + render.Bytes(cut.Bytes)
	}
	beyond := "when history exceeds " + render.Bytes(int64(l.KeepBytes))
	switch {
	case cut.Soon && l.Held:
		lines = append(lines, "Belfry is in recovery mode, so nothing is deleted now; after belfry cluster resume, pruning deletes "+what)
	case cut.Soon:
		lines = append(lines, "within ten minutes, pruning deletes "+what)
	case l.KeepBytes == 0:
		lines = append(lines, fmt.Sprintf("nothing is freed until %s: then pruning deletes %s", render.Time(cut.At), what))
	case l.Keep == 0:
		lines = append(lines, fmt.Sprintf("nothing is deleted now; %s, pruning deletes %s", beyond, what))
	default:
		lines = append(lines, fmt.Sprintf("nothing is deleted now; at %s, or earlier %s, pruning deletes %s", render.Time(cut.At), beyond, what))
	}
	switch {
	case cut.All && cut.Soon:
		lines = append(lines, "all of it is deleted, because Belfry prunes only at retention boundaries, and records the next one now; history before an earlier boundary may be deleted immediately")
	case cut.All:
		lines = append(lines, "it is deleted in one piece, because Belfry prunes only at retention boundaries, and records the next one now")
	case cut.Soon:
		lines = append(lines, fmt.Sprintf("the history since then stays, about %s", render.Bytes(l.Bytes-cut.Bytes)))
	}

	if cut.Excess > 0 {
		lines = append(lines, fmt.Sprintf("warning: %s of the deleted history would fit into the limit, but no retention boundary divides it; "+
			"to save it first, run belfry backup FILE", render.Bytes(cut.Excess)))
	}
	return lines
}
