package api

import "github.com/belfryhq/belfry/eventlog"

// UserDelete is the request of user.delete.
type UserDelete struct {
	Delete
	// HandOverTo is the id of the user who gets the schedules, rules, webhooks, unfinished items and runs, and waiting approvals. With it,
	// the user may already be deleted: the request then hands over what still names them.
	HandOverTo string `json:"hand_over_to,omitzero"`
	DryRun     bool   `json:"dry_run,omitzero"` // checks the request, returns the user's work, and stores nothing
}

// UserDeleted is the response of user.delete.
type UserDeleted struct {
	ID string `json:"id"` // the id of the user
	// Deleted is false in a dry run, and if the time was over before the end of a hand-over. Send the request again to continue.
	Deleted bool `json:"deleted"`
	// Work is what the user had when this request began. Only a hand-over and a dry run return it.
	Work *UserWork `json:"work,omitzero"`
}

// UserWorkListMax bounds the lists of a UserWork, so that the response fits one message.
const UserWorkListMax = 200

// UserWork is what depends on a user. Each list has at most 200 entries.
type UserWork struct {
	Triggers int `json:"triggers"` // how many schedules run as the user, active or paused
	Rules    int `json:"rules"`    // how many rules run as the user
	Hooks    int `json:"hooks"`    // how many webhooks send as the user
	Items    int `json:"items"`    // how many items run as the user and have not begun
	Runs     int `json:"runs"`     // how many runs of the user are queued, running or waiting

	Approvals         int `json:"approvals"`          // waits that go to the successor
	SharedApprovals   int `json:"shared_approvals"`   // waits that stay with their other approvers
	StrandedApprovals int `json:"stranded_approvals"` // waits that are left without an approver, and then need attention

	Records         []UserRecord `json:"records"`           // the webhooks, rules and schedules
	Tokens          []TokenInfo  `json:"tokens"`            // the user's own tokens, which stop working
	TokensForOthers []UserToken  `json:"tokens_for_others"` // tokens and links that the user made for other users; they stay valid
	Warnings        []string     `json:"warnings"`          // what a person must check, one line each
}

// UserRecord is a webhook, a rule or a schedule of a user.
type UserRecord struct {
	Entity eventlog.Entity `json:"entity"`        // the kind of the record
	ID     string          `json:"id"`            // the id of the record
	Name   string          `json:"name"`          // the name of the record
	File   string          `json:"file,omitzero"` // the file of the project that owns it
}

// UserToken is a token with the user that it logs in as.
type UserToken struct {
	User string `json:"user"` // the id of the user that it logs in as
	TokenInfo
}
