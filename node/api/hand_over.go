package api

import "github.com/belfryhq/belfry/eventlog"

// UserDelete is the request of user.delete.
type UserDelete struct {
	Delete
	// HandOverTo is the id of the user who gets the triggers, rules, hooks, open items and runs, and waiting approvals. With it,
	// the user may already be deleted: the request then hands over what still names them.
	HandOverTo string `json:"hand_over_to,omitzero"`
	DryRun     bool   `json:"dry_run,omitzero"` // checks the request, returns the user's work, and stores nothing
}

// UserDeleted is the response of user.delete.
type UserDeleted struct {
	ID string `json:"id"`
	// Deleted is false in a dry run, and if the time was over before the end of a hand-over. Repeat the request to continue it.
	Deleted bool `json:"deleted"`
	// Work is what the user had when this request began. Only a hand-over and a dry run return it.
	Work *UserWork `json:"work,omitzero"`
}

// UserWorkListMax bounds the lists of a UserWork, so that the response fits one message.
const UserWorkListMax = 200

// UserWork is what depends on a user. Each list has at most 200 entries.
type UserWork struct {
	Triggers int `json:"triggers"` // that run as the user, active or paused
	Rules    int `json:"rules"`    // that run as the user
	Hooks    int `json:"hooks"`    // that send as the user
	Items    int `json:"items"`    // that run as the user, and have not begun
	Runs     int `json:"runs"`     // that run as the user, and are queued, running or waiting

	Approvals         int `json:"approvals"`          // waits that go to the successor
	SharedApprovals   int `json:"shared_approvals"`   // waits that stay with their other approvers
	StrandedApprovals int `json:"stranded_approvals"` // waits that are left without an approver, and then need attention

	Records         []UserRecord `json:"records"`           // the hooks, rules and triggers
	Tokens          []TokenInfo  `json:"tokens"`            // the user's own tokens, which stop working
	TokensForOthers []UserToken  `json:"tokens_for_others"` // tokens and links that the user made for other users; they stay valid
	Warnings        []string     `json:"warnings"`          // what a person must check, one line each
}

// UserRecord is a hook, a rule or a trigger of a user.
type UserRecord struct {
	Entity eventlog.Entity `json:"entity"`
	ID     string          `json:"id"`
	Name   string          `json:"name"`
	File   string          `json:"file,omitzero"` // of the project that owns it
}

// UserToken is a token with the user that it logs in as.
type UserToken struct {
	User string `json:"user"`
	TokenInfo
}
