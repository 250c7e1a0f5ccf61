package reconcile

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/rowid"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/web/sheet"
)

const (
	dueField  = "run_date_time"
	dataField = "data." // the name of an argument follows
)

// Change is a field in which a row differs from its item. An argument's values are JSON, and "" means that it is absent.
type Change struct {
	Field string `json:"field"` // of an item, or data.KEY
	From  string `json:"from"`
	To    string `json:"to"`
	// IsHidden says that the stored value is masked, so it may be equal.
	IsHidden bool `json:"hidden,omitzero"`
}

// content is the item of a row. It is zero for a row that is no item, which Belfry refuses.
type content struct {
	ID          string             `json:"id"`
	Name        string             `json:"name"`
	Description string             `json:"description"`
	RunDateTime string             `json:"run_date_time"`
	After       *eventlog.Duration `json:"after"`
	Key         string             `json:"key"`
	Again       eventlog.Again     `json:"again"`
	Function    api.RefInput       `json:"function"`
	Automation  api.RefInput       `json:"automation"`
	RunningUser api.RefInput       `json:"running_user"`
	Data        jsontext.Value     `json:"data"`
	Priority    int                `json:"priority"`
	Retry       jsontext.Value     `json:"retry"`
	StartWithin eventlog.Duration  `json:"start_within"`
	Pool        string             `json:"pool"`
	Timeout     eventlog.Duration  `json:"timeout"`

	due eventlog.Time // 0 for a row with a delay
}

func contentOf(item jsontext.Value) (c content) {
	if json.Unmarshal(item, &c) != nil {
		return content{}
	}

	c.due, _ = command.ParseTime("", c.RunDateTime) // Belfry refuses a wrong one
	return c
}

// when returns the due time, or else the delay.
func (c content) when() string {
	if c.After != nil {
		return c.After.String()
	}
	return c.due.String()
}

func (c content) target() api.RefInput { return cmp.Or(c.Automation, c.Function) }

// hasOwnName is false for the name that an import gives by default, which follows a renamed function.
func (c content) hasOwnName() bool {
	return c.Name != c.target().IDOrName && c.Name != sheet.DefaultName
}

// argumentsOf returns each value in one form, by data.KEY.
func argumentsOf(data jsontext.Value) map[string]string {
	var members map[string]jsontext.Value
	_ = json.Unmarshal(data, &members) // anything else has no arguments

	arguments := make(map[string]string, len(members))
	for key, value := range members {
		arguments[dataField+key] = inOneForm(value)
	}
	return arguments
}

func inOneForm(value jsontext.Value) string {
	switch kind := value.Kind(); {
	case kind == jsontext.KindNumber && bytes.ContainsAny(value, ".eE"):
		// A spreadsheet may write 1.1 as 1.10 or 1.1E+00. Whole numbers keep all their digits.
		if number, err := strconv.ParseFloat(string(value), 64); err == nil {
			return strconv.FormatFloat(number, 'f', -1, 64)
		}
	case kind == jsontext.KindBeginObject, kind == jsontext.KindBeginArray, bytes.ContainsRune(value, '\\'):
		_ = value.Format(jsontext.ReorderRawObjects(true)) // it was just read
	}
	return string(value)
}

// differences compares all arguments, and those other fields that the row or its sheet sets. People may have set the rest
// in Belfry.
func differences(item *api.Item, row content, sheetSets func(field string) bool) (changes []Change) {
	compare := func(field, from, to string) {
		if from != to && (to != "" || sheetSets(field)) {
			changes = append(changes, Change{Field: field, From: from, To: to})
		}
	}

	if row.due != 0 && row.due != item.RunDateTime {
		compare(dueField, item.RunDateTime.String(), row.due.String())
	}

	if delay := eventlog.Duration(item.RunDateTime.Std().Sub(item.CreatedDate.Std())); row.After != nil && !rowid.HadDue(item.ID, row.when()) {
		compare("after", delay.String(), row.when())
	}

	runs := cmp.Or(item.Automation, item.Function)
	if !names(row.target(), runs) && !slices.Contains(item.TaskAliases, row.target().IDOrName) {
		compare("function", runs.Name, row.target().IDOrName)
	}

	changes = append(changes, differentArguments(item, row)...)

	if row.hasOwnName() {
		compare("name", item.Name, row.Name)
	}
	if row.RunningUser.IDOrName != "" && !names(row.RunningUser, item.RunningUser) {
		compare("running_user", item.RunningUser.Name, row.RunningUser.IDOrName)
	}

	compare("key", item.Key, row.Key)
	compare("description", item.Description, row.Description)
	compare("priority", unlessZero(item.Priority, strconv.Itoa), unlessZero(row.Priority, strconv.Itoa))
	compare("retry", unlessZero(item.Retry, retryText), unlessZero(row.retry(), retryText))
	compare("start_within", unlessZero(item.StartWithin, eventlog.Duration.String), unlessZero(row.StartWithin, eventlog.Duration.String))
	compare("timeout", unlessZero(item.Timeout, eventlog.Duration.String), unlessZero(row.Timeout, eventlog.Duration.String))
	compare("pool", item.Pool, row.Pool)
	return changes
}

func differentArguments(item *api.Item, row content) (changes []Change) {
	if bytes.Equal(item.Data, row.Data) { // as in most rows of a sheet that is imported again
		return nil
	}

	from := argumentsOf(item.Data)
	to := argumentsOf(row.Data)

	for field, value := range from {
		if to[field] != value {
			isHidden := to[field] != "" && isMasked(item, value)
			changes = append(changes, Change{Field: field, From: value, To: to[field], IsHidden: isHidden})
		}
	}
	for field, value := range to {
		if from[field] == "" {
			changes = append(changes, Change{Field: field, To: value})
		}
	}

	slices.SortFunc(changes, func(a, b Change) int { return cmp.Compare(a.Field, b.Field) })
	return changes
}

func isMasked(item *api.Item, value string) bool {
	return len(item.Masked) > 0 && strings.Contains(value, encrypted.Masked)
}

// fingerprint is the same for equal due times with equal data.
func fingerprint(due eventlog.Time, data jsontext.Value) string {
	arguments := argumentsOf(data)

	parts := []string{due.String()}
	for _, field := range slices.Sorted(maps.Keys(arguments)) {
		parts = append(parts, field, arguments[field])
	}
	return strings.Join(parts, "\x00")
}

func names(ref api.RefInput, record eventlog.Ref) bool {
	return ref.IDOrName == record.ID || ref.IDOrName == record.Name
}

func (c content) retry() *eventlog.Retry {
	retry := eventlog.DefaultRetry()
	if c.Retry.Kind() != jsontext.KindBeginObject || json.Unmarshal(c.Retry, &retry) != nil {
		return nil
	}
	return &retry
}

func retryText(retry *eventlog.Retry) string { return string(api.JSON(retry)) }

func unlessZero[T comparable](value T, text func(T) string) string {
	var zero T
	if value == zero {
		return ""
	}
	return text(value)
}
