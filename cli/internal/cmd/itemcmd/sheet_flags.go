package itemcmd

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// sheetOptions say how to read a sheet.
type sheetOptions struct {
	in         sheet.Import // has the flags that need no conversion
	columns    []string
	values     []string
	name, key  string
	again      string
	headerLine *int
	encoding   string
}

func (o *sheetOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.in.Function, "function", "the `FUNCTION` that the rows run; columns named like its parameters set them").NoFilter(),
		bind.String(&o.in.Automation, "automation", "the `AUTOMATION` that the rows run, in place of a function").NoFilter(),
		bind.Strings(&o.columns, "column", "`COLUMN=FIELD`: what a column sets, such as Date=due or E-Mail=data.to; repeatable").NoFilter(),
		bind.Strings(&o.values, "set", "`FIELD=VALUE` for all rows, in which {{ COLUMN }} stands for a cell; repeatable").NoFilter(),
		bind.String(&o.name, "name", "the `NAME` of the items, as with --set (default: a column Name, else that of the function)").NoFilter(),
		bind.String(&o.key, "key", "the `PATTERN` of their idempotency keys, such as 'visit/{{ ID }}'").NoFilter(),
		bind.String(&o.again, "again", "what happens if a key is taken: the `POLICY` replace, follow, keep or refuse (default: replace with flags for columns, else refuse)").NoFilter(),
		bind.String(&o.in.Offset, "offset", "move each due time by an `OFFSET`, such as '2h before' or '1 day before at 18:00'").NoFilter(),
		bind.String(&o.in.DateOrder, "date-order", "the `ORDER` of dates such as 1/5/2099: dmy or mdy (default: as other dates of the column show)").NoFilter(),
		bind.String(&o.in.DecimalMark, "decimal-mark", "the `MARK` in numbers such as 1.200: point or comma (default: as other numbers of the column show)").NoFilter(),
		bind.String(&o.in.TimeOfDay, "time-of-day", "the `TIME` for dates without one, such as 09:00 (default: refuse them)").NoFilter(),
		bind.String(&o.in.Sheet, "sheet", "the `NAME` of the sheet in a workbook (default: the first)").NoFilter(),
		bind.OptionalInt(&o.headerLine, "header-line", "the `LINE` with the names of the columns, or 0 if there is none").DefaultText("1"),
		bind.String(&o.encoding, "encoding", "the `ENCODING` of CSV, such as windows-1252 (default: UTF-8 or UTF-16)").NoFilter(),
	}
}

// mapsColumns reports whether the sheet may have any columns. Otherwise its header names the fields of items.
func (o *sheetOptions) mapsColumns() bool {
	return o.in.Function+o.in.Automation+o.name+o.key != "" || len(o.columns)+len(o.values) > 0 || o.headerLine != nil && *o.headerLine == 0
}

func (o *sheetOptions) needsSheet() bool {
	return o.mapsColumns() || o.headerLine != nil || o.in.Sheet+o.in.DecimalMark != ""
}

func (o *sheetOptions) choices() (sheet.Import, error) {
	in := o.in
	in.Exact = !o.mapsColumns()
	in.DecimalMark = cmp.Or(map[string]string{".": "point", ",": "comma"}[in.DecimalMark], in.DecimalMark)

	if in.Function != "" && in.Automation != "" {
		return in, input.Usagef("an item runs --function or --automation: leave one out")
	}

	if o.headerLine != nil {
		if *o.headerLine < 0 {
			return in, input.Usagef("--header-line: %d is no line: count from 1, or give 0 for a sheet without a header", *o.headerLine)
		}

		in.HeaderLine = *o.headerLine
		in.NoHeader = *o.headerLine == 0
	}

	if in.Exact {
		in.Values = map[string]string{"again": o.again}
		return in, nil
	}

	in.Name = cmp.Or(in.Function, in.Automation, sheet.DefaultName) // as in the web UI, so that both give a row the same id

	var err error
	in.ColumnsByName, err = o.columnsByName()
	if err != nil {
		return in, err
	}

	in.Values, err = o.valuesByField()
	return in, err
}

func (o *sheetOptions) columnsByName() (map[string]string, error) {
	columns := map[string]string{}
	for _, text := range o.columns {
		at := strings.LastIndex(text, "=")
		if at < 0 {
			return nil, input.Usagef("--column: %.60q has no =: write it like Date=due, or E-Mail=data.to", text)
		}

		name := text[:at]
		if _, twice := columns[name]; twice {
			return nil, input.Usagef("--column: %.60q is named twice: for a second field, add --set 'FIELD={{ %.60[1]s }}'", name)
		}
		columns[name] = fieldOf(text[at+1:])
	}
	return columns, nil
}

func (o *sheetOptions) valuesByField() (map[string]string, error) {
	values := map[string]string{"name": o.name, "key": o.key, "again": o.again}
	for _, text := range o.values {
		written, value, hasValue := strings.Cut(text, "=")
		if !hasValue {
			return nil, input.Usagef("--set: %.60q has no =: write it like data.language=en", text)
		}

		field := fieldOf(written)
		if values[field] != "" {
			return nil, input.Usagef("--set: %.60s has two values: leave one out", field)
		}
		values[field] = value
	}
	return values, nil
}

// dueField is the name in the API of what the flags call due.
const dueField = "run_date_time"

func fieldOf(written string) string {
	written = strings.TrimSpace(written)
	if written == "due" {
		return dueField
	}
	return written
}

// withFlag adds the flag that answers a question about a row, and reports whether there is one.
func withFlag(refusal *api.Error) (*api.Error, bool) {
	flag := map[string]string{
		"date_order":   "--date-order dmy or mdy",
		"decimal_mark": "--decimal-mark point or comma",
		"time_of_day":  "--time-of-day 09:00; two columns need --column DATE=due --column TIME=due",
		"overdue":      "--overdue",
	}[refusal.Field]

	if flag == "" {
		return refusal, false
	}
	return &api.Error{Code: refusal.Code, Message: refusal.Message + " with " + flag}, true
}

// flagOf returns the flag for a field of an import; "" if there is none.
func flagOf(field string) string {
	switch field {
	case "columns":
		return "--column"
	case "values":
		return "--set or --key"
	case "identity":
		return "--identify"
	case "list", "skip", "new_rows", "run_again", "sheet", "header_line", "time_zone", "date_order", "decimal_mark", "time_of_day", "offset":
		return "--" + strings.ReplaceAll(field, "_", "-")
	}
	return ""
}
