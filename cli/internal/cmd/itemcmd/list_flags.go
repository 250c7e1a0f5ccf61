package itemcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/web/reconcile"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// listOptions say how a sheet relates to its earlier imports.
type listOptions struct {
	name     string
	identity []string
	skips    []string
	choices  reconcile.Choices
}

func (o *listOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.name, "list", "the `NAME` of the list that the sheet is; a later import under this name corrects its items").NotEmpty(),
		bind.Strings(&o.identity, "identify", "a `COLUMN` whose cell identifies a row of the list; repeatable").NoFilter(),
		bind.Strings(&o.skips, "skip", "`COLUMN=VALUE`: leave out the rows with this value, such as Status=paid; repeatable").NoFilter(),
		bind.Bool(&o.choices.CancelMissing, "cancel-missing", "cancel the queued items of rows that have left the sheet, or are skipped"),
		bind.Bool(&o.choices.RestoreCanceled, "restore-canceled", "give the rows whose items were canceled new ones"),
		bind.String(&o.choices.RunAgain, "run-again", "`WHICH` rows run again: moved, which have a new due time, or changed (default: none)").NoFilter(),
		bind.String(&o.choices.NewRows, "new-rows", "`WHAT` new rows are if they resemble stored items: additions or corrections").NoFilter(),
	}
}

func (o *listOptions) needsSheet() bool { return o.name != "" || len(o.identity)+len(o.skips) > 0 }

func (o *listOptions) addTo(in *sheet.Import) error {
	if err := o.choices.Check(); err != nil {
		return input.Usagef("%s: %s", flagOf(api.FieldOf(err)), api.AsError(err).Message)
	}

	switch {
	case o.name == "" && len(o.identity) > 0:
		return input.Usagef("--identify needs the name of the list: add --list NAME, and use it in each import of this sheet")
	case o.name != "" && in.Salt != "":
		return input.Usagef("--request-id stores a file once more, and a list has each row once: choose another --list instead")
	}

	if len(o.identity) > 0 { // otherwise checkIdentity proposes a column
		in.List = o.name
		in.Identity = o.identity
	}

	for _, text := range o.skips {
		column, value, hasValue := strings.Cut(text, "=")
		if !hasValue {
			return input.Usagef("--skip: %.60q has no =: write it like Status=paid, or Status= for empty cells", text)
		}
		in.Skip = append(in.Skip, sheet.Skip{Column: column, Value: value})
	}
	return nil
}

// checkIdentity leaves the choice to the user, since a later version of the sheet may have other unique columns.
func (o *listOptions) checkIdentity(f file) error {
	switch {
	case o.name == "" || len(o.identity) > 0:
		return nil
	case f.UniqueColumn == "":
		return input.Usagef("--list needs the columns that identify a row, and no single one is unique: add --identify COLUMN for each")
	}
	return input.Usagef("--list needs a column that identifies a row: add %s, whose values are unique", identifyFlag(f))
}

func identifyFlag(f file) string {
	if f.UniqueColumn == "" {
		return "--identify COLUMN"
	}
	return "--identify " + render.ShellWord(render.Printable(f.UniqueColumn))
}

// ask keeps an import from doubling rows unasked. A script continues, since it may add rows each day, unless its list takes
// over the items of an earlier import.
func (o *listOptions) ask(ctx context.Context, s *cmdkit.Session, f file, q *reconcile.Question, isDryRun bool) error {
	if q == nil || o.choices.NewRows != "" {
		return nil
	}

	doubt := fmt.Sprintf("%d of the rows are stored already, and %d are new", q.Known, q.New)
	if q.Similar > 0 {
		doubt = fmt.Sprintf("%d of the new rows resemble stored items that the file does not have (%s %d: %s)", q.Similar, f.unit, q.Line, describeChanges(q.Changes))
	}

	const answers = "add --new-rows corrections to replace those items, or --new-rows additions to keep them"

	switch {
	case isDryRun:
		s.Term.Note("%s: %s", doubt, answers)
	case o.name != "" && q.IsOfEarlierImport:
		return input.Usagef("nothing was stored, because %s: %s", doubt, answers)
	case q.Similar > 0 && s.Term.IsTerminal(s.Term.In):
		s.Term.Note("%s", doubt)
		if !s.Term.Confirm(ctx, "add the new rows, and keep those items?") {
			return errors.New("nothing was stored: to replace those items, add --new-rows corrections")
		}
	default:
		s.Term.Note("%s: they are added, and if they are corrections, their earlier items still run", doubt)
		s.Term.Note("to correct rows in later imports, add %s; --new-rows additions turns this note off", correctingFlags(f))
	}
	return nil
}

func correctingFlags(f file) string {
	if f.in.Items != nil || f.in.List != "" { // JSON has no columns
		return "--new-rows corrections"
	}
	return "--list NAME " + identifyFlag(f)
}

func describeChanges(changes []reconcile.Change) string {
	if len(changes) == 0 {
		return "the same, of another list or user"
	}

	var texts []string
	for _, c := range changes {
		field := strings.TrimPrefix(c.Field, "data.")
		if c.Field == dueField {
			field = "due"
		}
		texts = append(texts, fmt.Sprintf("%s %s → %s", field, shortValue(c.From), shortValue(c.To)))
	}
	return render.Printable(strings.Join(texts, ", "))
}

func shortValue(value string) string {
	if value == "" {
		return "none"
	}
	return api.Cut(strings.Replace(value, ".000Z", "Z", 1), 60)
}
