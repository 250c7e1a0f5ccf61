package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// DeployChangesMax bounds the changes of one deploy, which the leader decides in one turn.
const DeployChangesMax = 1000

// Deploy is the request of project.deploy. Its changes are stored in one commit, all or none. Their order does not matter.
type Deploy struct {
	Changes []DeployChange `json:"changes"` // at most DeployChangesMax, one for each record
	// Allow names the hazards that the caller accepts.
	Allow []Hazard `json:"allow,omitzero"`
	// DryRun stores nothing. Its response has an error for each change that would be refused.
	DryRun bool `json:"dry_run,omitzero"`
	// Assume tells a dry run about records that will be stored before the deploy.
	Assume []Assumed `json:"assume,omitzero"`
}

// DeployChange changes one record. It has one of Create, Update and Prune, which all need an id.
type DeployChange struct {
	Kind eventlog.Entity `json:"kind"` // the kind of the record, such as trigger
	// Create and Update are the requests of those operations. Functions have neither: store them before the deploy.
	Create Fields `json:"create,omitzero"`
	Update Fields `json:"update,omitzero"`
	// Prune deletes the record, unless unfinished work or another record needs it.
	Prune *Delete `json:"prune,omitzero"`
	// Pause follows the update of a schedule with a pause that has no end.
	Pause bool `json:"pause,omitzero"`
}

// Assumed is a function, an automation or a calendar with the name that it will have. A schedule or a rule is assumed to be gone.
type Assumed struct {
	Kind eventlog.Entity `json:"kind"`          // the kind of the record
	ID   string          `json:"id"`            // the id of the record
	Name string          `json:"name,omitzero"` // the name that it will have

	DropsOnFailure bool `json:"drops_on_failure,omitzero"` // true for a function that will no longer have its present on_failure
}

// Deployed is the response of project.deploy.
type Deployed struct {
	Results []DeployResult `json:"results"`          // one for each change
	Impacts []Impact       `json:"impacts,omitzero"` // what the deploy does to live work
}

// DeployResult is the outcome of one change.
type DeployResult struct {
	// Record is the record after a create or an update.
	Record jsontext.Value `json:"record,omitzero"`
	// Stays says why a record cannot be pruned yet.
	Stays string `json:"stays,omitzero"`
	Error *Error `json:"error,omitzero"` // why the change would be refused; only in a dry run
}

// Impact is what a deploy does to live work.
type Impact struct {
	ID      string `json:"id"`              // the id of the record whose change causes it
	Message string `json:"message"`         // the effect, for people
	Hazard  Hazard `json:"hazard,omitzero"` // set if the deploy needs this value in its field allow
	Caller  string `json:"caller,omitzero"` // the id of the function whose stored code names the pruned record
}

// Hazard is a kind of impact that a deploy has only if its caller allows it.
type Hazard string

// The hazards.
const (
	ReleasePaused Hazard = "release_paused" // runs leave the pause of a limit
	BreakWaiting  Hazard = "break_waiting"  // a waiting run would fail, or be lost
)
