package api

// AuditVerify asks a node to check the whole log. With the ID of an earlier response, it asks how far
// that check is. Wait is a duration: the response comes when the check has ended, or when the wait is
// over. With a Seal from audit.seal, it also checks that the log up to that seal is unchanged.
type AuditVerify struct {
	ID     string `json:"id,omitzero"`   // the id of a verification from an earlier response, to get its progress
	Seal   string `json:"seal,omitzero"` // a log checksum from audit.seal: also checks that the log up to there is unchanged
	Wait   string `json:"wait,omitzero"`
	Strong bool   `json:"strong,omitzero"`
}

// AuditSeal asks for the seal of the log.
type AuditSeal struct {
	Strong bool `json:"strong,omitzero"`
}

// Seal has the log checksum: a running hash of all stored commits.
type Seal struct {
	Seal string `json:"seal"` // the log checksum, as SEQ:HASH
}

// States of a verification.
const (
	VerifyRunning = "running"
	VerifyClean   = "clean"
	VerifyBroken  = "broken" // the log, or the state of the node, breaks a rule
)

// ViolationsMax is how many violations a response has at most. It has the first ones.
const ViolationsMax = 100

// AuditVerdict is the result of the log verifier. While the check runs, it has only the counts.
type AuditVerdict struct {
	ID     string `json:"id"`     // the id of this verification
	Status string `json:"status"` // whether the verification is running, or what it has found
	// The check goes from FirstSeq to LastSeq, the end of the log at the time of the request.
	// Checked is the sequence that it has reached.
	Checked  uint64 `json:"checked"`
	FirstSeq uint64 `json:"first_seq"`
	LastSeq  uint64 `json:"last_seq"`
	Commits  int    `json:"commits"` // how many commits were checked
	Events   int    `json:"events"`  // how many events were checked
	// Items, Runs (of schedules and calls) and Triggers are counted by status.
	Items    map[string]int `json:"items,omitzero"`
	Runs     map[string]int `json:"runs,omitzero"`
	Triggers map[string]int `json:"triggers,omitzero"`
	// Seal is the log checksum of the request. A log that differs from it has a violation of H1.
	Seal string `json:"seal,omitzero"`
	// Properties are the codes of the properties that were checked.
	Properties []string `json:"properties,omitzero"`
	// The node's state has as many parts as Sections says. Compared is how many of them were
	// compared with a replay of the log.
	Compared       int         `json:"compared"`
	Sections       int         `json:"sections"`
	Violations     []Violation `json:"violations"`      // the first ViolationsMax violations
	ViolationCount int         `json:"violation_count"` // how many violations there are in all
	Around         *Around     `json:"around,omitzero"` // the events near the first violation
	// Notes are sentences that say what was not verified, and why.
	Notes  []string `json:"notes,omitzero"`
	TookMS int64    `json:"took_ms"` // how long it took, in milliseconds
}

// Violation is a part of the log that breaks a guarantee.
type Violation struct {
	Property string `json:"property"`         // the code of the property that is violated
	Seq      uint64 `json:"seq"`              // the commit that violates it; 0 if it is not a single one
	Subject  string `json:"subject,omitzero"` // the id of the record, if it concerns a single one
	Text     string `json:"text"`             // what is wrong, for people
}

// Around lists events near a violation, one in a line: those of its entity, of its partition,
// and of leaders.
type Around struct {
	Before []string `json:"before,omitzero"` // the events before it
	At     []string `json:"at,omitzero"`     // the events of its commit
	After  []string `json:"after,omitzero"`  // the events after it
}
