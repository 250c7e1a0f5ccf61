package command

import (
	"cmp"
	"encoding/json/v2"
	"io/fs"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// checkApplied bounds the owner that a request brings, for records of any kind.
func checkApplied(entity eventlog.Entity, request Body) error {
	var a *eventlog.Applied
	if !request.Has("applied") || json.Unmarshal(request.fields["applied"], &a) != nil || a == nil {
		return nil // reading the request has refused what is malformed
	}
	const hashBytesMax, pathLengthMax = 64, 1000
	settable := api.Settable(entity)
	for _, hashes := range []map[string]string{a.Sent, a.Stored} {
		for _, name := range slices.Sorted(maps.Keys(hashes)) {
			if !slices.Contains(settable, name) || len(hashes[name]) > hashBytesMax {
				return api.Errorf(api.Invalid, "applied", "applied has no hash of a field under %s: use the same version of belfry as the server", show(name))
			}
		}
	}
	for n, name := range a.Was {
		if err := cmp.Or(checkRange("applied.was", n+1, 1, api.FormerNamesMax), checkText("applied.was", name, 1, api.NameLengthMax)); err != nil {
			return err
		}
	}
	return cmp.Or(checkText("applied.project", a.Project, 1, api.NameLengthMax), checkText("applied.file", a.File, 1, pathLengthMax),
		must(fs.ValidPath(a.File), api.Invalid, "applied.file", "%s is not a path within a project: write it like jobs/report.py", show(a.File)))
}
