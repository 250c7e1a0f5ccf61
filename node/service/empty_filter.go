package service

import (
	"context"
	"encoding/json/v2"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// refusing makes a verb refuse a filter without a value, as from a variable that is not set. After decoding,
// such a filter looks like none, and the verb would change more than its caller meant.
func refusing(widens func(fields map[string]any, field string) bool, do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		var fields map[string]any
		_ = json.Unmarshal(r.body.JSON, &fields) // the verb reports a malformed request

		for _, field := range slices.Sorted(maps.Keys(fields)) {
			if widens(fields, field) {
				return nil, api.Errorf(api.Invalid, field, "%.50s is empty: give a value, or leave the field out; nothing was changed", field)
			}
		}
		return do(ctx, r)
	}
}

// emptyBulkFilter lists the options of bulk changes, so that a new filter is safe by default.
func emptyBulkFilter(fields map[string]any, field string) bool {
	options := []string{"reason", "set", "dry_run", "keep_steps", "restart", "repeat", "run_as", "skip_doubtful", "strong", "limit", "cursor", "data"}
	return !slices.Contains(options, field) && isEmpty(fields[field])
}

func emptyBackfillEnd(fields map[string]any, field string) bool {
	return field == "to" && isEmpty(fields[field])
}

func emptyOwnerOfAllTokens(fields map[string]any, field string) bool {
	return field == "id" && fields["all"] == true && isEmpty(fields[field])
}

// nullGroup lets "" pass, which is the group of the runs without a value.
func nullGroup(fields map[string]any, field string) bool {
	return field == "group" && fields[field] == nil
}

// isEmpty is false for a list without elements: "ids": [] selects nothing, and Go clients rely on that.
func isEmpty(value any) bool {
	switch value := value.(type) {
	case nil:
		return true
	case string:
		return strings.TrimSpace(value) == ""
	case []any:
		return slices.ContainsFunc(value, isEmpty)
	case map[string]any:
		return len(value) == 0
	}
	return false
}
