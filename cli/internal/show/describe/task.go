package describe

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// TaskChanges says how two versions of a task differ. It is "" unless both are tasks.
func TaskChanges(old, next eventlog.Task) string {
	var changes []string
	switch {
	case old.Name == "" || next.Name == "":
		return ""
	case old.Hash == next.Hash:
	case old.Hash == "":
		changes = append(changes, "hash recorded")
	case next.Hash == "":
		changes = append(changes, "hash removed")
	default:
		changes = append(changes, "code changed")
	}

	hasTypes := old.TypesHash != "" && next.TypesHash != ""
	if hasTypes && old.TypesHash != next.TypesHash && old.Signature == next.Signature {
		changes = append(changes, "parameter types changed")
	}

	for _, field := range []struct{ name, from, to string }{
		{"signature", "(" + old.Signature + ")", "(" + next.Signature + ")"},
		{"async", strconv.FormatBool(old.Async), strconv.FormatBool(next.Async)},
		{"name", old.Name, next.Name},
		{"module", old.Module, next.Module},
		{"app", old.App, next.App},
		{"on_abort", old.OnAbort, next.OnAbort},
	} {
		if field.from != field.to {
			changes = append(changes, fmt.Sprintf("%s %s -> %s", field.name, cmp.Or(field.from, "none"), cmp.Or(field.to, "none")))
		}
	}

	if len(changes) == 0 && old.CodePool != next.CodePool { // it usually changes with the pool or the first hash
		return fmt.Sprintf("code_pool %s -> %s", cmp.Or(old.CodePool, "none"), cmp.Or(next.CodePool, "none"))
	}
	return strings.Join(changes, "; ")
}

// TaskFieldChanges is TaskChanges for two values of a record's field. It is "" for other fields than task.
func TaskFieldChanges(field string, from, to jsontext.Value) string {
	var old, next eventlog.Task
	if field != "task" || json.Unmarshal(from, &old) != nil || json.Unmarshal(to, &next) != nil {
		return ""
	}
	return TaskChanges(old, next)
}
