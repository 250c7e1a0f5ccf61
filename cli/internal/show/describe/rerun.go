package describe

import "github.com/belfryhq/belfry/node/api"

// Rerun returns the status and the id of a rerun, or "" for nil.
func Rerun(rerun *api.Rerun) string {
	if rerun == nil {
		return ""
	}
	return string(rerun.Status) + " " + rerun.Run
}
