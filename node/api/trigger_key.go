package api

import (
	"crypto/sha256"
	"encoding/base32"

	"github.com/belfryhq/belfry/eventlog"
)

// TriggerID returns the id of the schedule with a key. Give it wherever a request takes the id of a schedule.
func TriggerID(key string) string {
	const hashBytes = 20 // 32 characters. Stored schedules are found by this id, so never change it.

	sum := sha256.Sum256([]byte(key))
	return eventlog.PrefixTrigger + "K" + base32.StdEncoding.EncodeToString(sum[:hashBytes])
}

// triggerPause is the request to pause or to resume a schedule.
type triggerPause struct {
	Pause
	Key string `json:"key,omitzero"` // in place of ID
}

// triggerDelete is the request to delete a schedule.
type triggerDelete struct {
	Delete
	Key    string   `json:"key,omitzero"`     // in place of ID
	DryRun bool     `json:"dry_run,omitzero"` // checks the request, and stores nothing
	Assume []string `json:"assume,omitzero"`  // ids of functions, automations and calendars that a dry run treats as existing
}
