package family

import (
	"encoding/json/v2"

	"github.com/belfryhq/belfry/projection"
)

// discardBytesMax keeps the results of ordinary tasks from being decoded.
const discardBytesMax = 64

// discardOf returns revoked or expired if a run has completed without starting its Celery task, and else "". Such a run has
// the result that _discard in valstorm/celery/_tracer.py gives it.
func discardOf(job *projection.Job, task string) string {
	run := job.Live.Run
	if task == "" || job.Status != projection.Completed || run == nil || len(run.Result) > discardBytesMax {
		return ""
	}

	var result struct {
		State  string `json:"state"`
		Reason string `json:"reason"`
	}

	err := json.Unmarshal(run.Result, &result, json.RejectUnknownMembers(true))
	if err != nil || result.State != "REVOKED" || result.Reason != "revoked" && result.Reason != "expired" {
		return ""
	}
	return result.Reason
}
