package itemcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/web/reconcile"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// file is a file of items.
type file struct {
	*sheet.File
	in   sheet.Import
	path string
	unit string // "line", or "item" if the rows are numbered as in a JSON array
}

func (f file) place(row sheet.Row) string { return fmt.Sprintf("%s %d", f.unit, row.Line) }

// readFile reads a file of items. Their ids depend on the user who sends them.
func (o *createManyOptions) readFile(ctx context.Context, s *cmdkit.Session, path, user string) (file, error) {
	in, err := o.sheet.choices()
	if err != nil {
		return file{}, err
	}

	in.Zone = o.due.zone
	in.Overdue = o.due.overdue
	in.TextCells = o.textCells
	in.Check = !in.Exact || o.dryRun || o.list.name != "" || o.list.choices != reconcile.Choices{}
	in.User = user
	in.Salt = s.Conn.Options.RequestID

	if err := o.list.addTo(&in); err != nil {
		return file{}, err
	}
	if err := o.load(s, path, &in); err != nil {
		return file{}, err
	}

	var connectErr error
	items, err := in.Read(ctx, s.Term.Now(), func() (c *client.Client, _ error) {
		c, connectErr = s.Conn.Client(ctx)
		return c, connectErr
	})

	switch field := api.FieldOf(err); {
	case connectErr != nil:
		return file{}, connectErr
	case field == "file":
		return file{}, input.Usagef("%s: %s", path, api.AsError(err).Message)
	case flagOf(field) != "":
		return file{}, input.Usagef("%s: %s", flagOf(field), render.Printable(api.AsError(err).Message))
	case api.Is(err, api.Forbidden):
		return file{}, fmt.Errorf("nothing was stored, because the types of the parameters cannot be read: %w; to pass all cells as strings, add --text-cells", err)
	case err != nil:
		return file{}, fmt.Errorf("nothing was stored, because the types of the parameters cannot be read: %w", err)
	case items.Skipped > 0:
	case len(items.Rows) == 0 && len(items.Sheets) > 1:
		return file{}, input.Usagef("%s: the sheet has no items: choose one of %s with --sheet", path, render.Printable(strings.Join(items.Sheets, ", ")))
	case len(items.Rows) == 0:
		return file{}, input.Usagef("%s: it has no items", path)
	}
	return file{items, in, path, in.Unit}, nil
}

// load gives an import its sheet, or the items of JSON.
func (o *createManyOptions) load(s *cmdkit.Session, path string, in *sheet.Import) error {
	content, err := s.Files.ReadBytes(path, input.BatchBytesMax, fmt.Sprintf("create-many reads less than %d MB at once, so split it", int64(input.BatchBytesMax/1e6)))
	if err != nil {
		return input.Usagef("%v", err)
	}

	in.Unit = "line"
	in.File = content
	if sheet.IsWorkbook(content) {
		return nil
	}

	in.File, err = decode(path, content, o.sheet.encoding)
	if err != nil || !input.IsJSON(in.File) {
		return err
	}

	if o.sheet.needsSheet() || o.list.needsSheet() {
		return input.Usagef("%s is JSON, whose items have all their fields: leave out the flags for the columns of a sheet", path)
	}

	rows, inLines, err := input.ReadJSONRows(in.File, "items")
	if err != nil {
		return input.Usagef("%s: %v", path, err)
	}

	in.Items = make([]sheet.Row, len(rows))
	for n, row := range rows {
		in.Items[n] = sheet.Row{Line: row.At, Item: row.Item}
	}

	if !inLines {
		in.Unit = "item"
	}
	return nil
}

// decode converts a file to UTF-8. The flag --encoding overrides a coding line.
func decode(path string, content []byte, encoding string) (text []byte, err error) {
	switch from := input.Encoding(encoding); {
	case encoding == "":
		text, err = input.Decode(path, content)
	case from == nil:
		return nil, input.Usagef("--encoding: %.60q is unknown: use a name such as windows-1252, windows-1250 or shift_jis", encoding)
	default:
		text, err = input.DecodeAs(path, content, from)
	}

	switch {
	case err == nil:
		return text, nil
	case encoding != "":
		return nil, input.Usagef("--encoding %s: %v", encoding, err)
	case errors.Is(err, input.ErrNotUTF8) && !input.IsJSON(content):
		return nil, input.Usagef("%v, or add --encoding windows-1252", err)
	}
	return nil, input.Usagef("%v", err)
}

// review prints what the user should know about a file. It fails if nothing may be stored.
func (o *createManyOptions) review(s *cmdkit.Session, f file) error {
	if len(f.Sheets) > 1 && o.sheet.in.Sheet == "" {
		s.Term.Note("read the sheet %q: to read %s, add --sheet", f.Sheets[0], render.Printable(strings.Join(f.Sheets[1:], " or ")))
	}

	if o.sheet.mapsColumns() {
		if err := o.reviewColumns(s, f); err != nil {
			return err
		}
	}

	if err := o.list.checkIdentity(f); err != nil {
		return err
	}

	for _, note := range f.Notes {
		s.Term.Note("%s", render.Printable(note))
	}

	if n := slices.IndexFunc(f.Rows, func(row sheet.Row) bool { return row.HasWrongType }); n >= 0 && o.strictTypes {
		reason, _ := withFlag(f.Rows[n].Refusal)
		return input.Usagef("nothing was stored: %s: %s", f.place(f.Rows[n]), render.Printable(reason.Message))
	}

	if o.sheet.mapsColumns() || f.in.List != "" { // people keep past rows in their sheets, so the import refuses each of these alone
		return nil
	}

	for _, row := range f.Rows {
		if err := o.due.check(s, row.Field(dueField), row.ShownDue(o.sheet.in.Offset)); err != nil {
			return input.Usagef("%s: %s, %q: %v", f.path, f.place(row), row.Field("name"), err)
		}
	}
	return nil
}

// reviewColumns says what each column sets, since Belfry has proposed some.
func (o *createManyOptions) reviewColumns(s *cmdkit.Session, f file) error {
	var used, unused []string
	for n, column := range f.Columns {
		name := fmt.Sprintf("%q", column.Head)
		if column.Head == "" {
			name = fmt.Sprint(n + 1)
		}

		switch {
		case column.Field == dueField:
			used = append(used, name+"=due")
		case column.Field != "":
			used = append(used, name+"="+render.Printable(column.Field))
		case !column.InValue && !column.Selects && column.Example != "":
			unused = append(unused, name)
		}
	}

	if len(used) > 0 {
		s.Term.Note("columns: %s", strings.Join(used, ", "))
	}
	if len(unused) > 0 {
		s.Term.Note("left out: %s", strings.Join(unused, ", "))
	}

	switch {
	case slices.Contains(f.Unset, dueField):
		return input.Usagef("no column has the due time: add --column COLUMN=due, and a second one if the time of day has its own column; to skip a title, add --header-line")
	case len(f.Unset) > 0:
		name := strings.TrimPrefix(f.Unset[0], "data.")
		return input.Usagef("no column has the argument %s, so each run would fail: add --column COLUMN=data.%[1]s, or --set data.%[1]s=VALUE", name)
	case len(f.Unknown) > 0:
		return input.Usagef("the task has no parameter %q, so each run would fail: leave it out, or choose another with --column", f.Unknown[0])
	}
	return nil
}

// firstQuestion repeats a refusal that a flag would answer, for the end of a long table; else it is "".
func (f file) firstQuestion(plan *reconcile.Plan) string {
	for _, row := range plan.Rows {
		if row.Refusal == nil {
			continue
		}

		if reason, isQuestion := withFlag(row.Refusal); isQuestion {
			return fmt.Sprintf(" (%s: %s)", f.place(row.Row), render.Printable(reason.Message))
		}
	}
	return ""
}
