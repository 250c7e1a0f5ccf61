package api

// AuditVerify asks a node to check the whole log. With the ID of an earlier answer, it asks how far
// that check is. Wait is a duration: the answer comes when the check has ended, or when the wait is
// over. With a Seal from audit.seal, it also checks that the log up to that seal is unchanged.
type AuditVerify struct {
	ID     string `json:"id,omitzero"`   // the id of an earlier response, to get the progress of that verification
	Seal   string `json:"seal,omitzero"` // from audit.seal: also checks that the log up to there is unchanged
	Wait   string `json:"wait,omitzero"`
	Strong bool   `json:"strong,omitzero"`
}

// AuditSeal asks for the seal of the log.
type AuditSeal struct {
	Strong bool `json:"strong,omitzero"`
}

// Seal is the running hash of all stored commits, as SEQ:HASH.
type Seal struct {
	Seal string `json:"seal"`
}

// States of a verification.
const (
	VerifyRunning = "running"
	VerifyClean   = "clean"
	VerifyBroken  = "broken" // the log, or the state of the node, breaks a rule
)

// ViolationsMax is how many violations an answer has at most. It has the first ones.
const ViolationsMax = 100

// AuditVerdict is the answer. While the check runs, it has only the counts.
type AuditVerdict struct {
	ID     string `json:"id"`
	Status string `json:"status"`
	// The check goes from FirstSeq to LastSeq, the end of the log at the time of the request.
	// Checked is the sequence that it has reached.
	Checked  uint64 `json:"checked"`
	FirstSeq uint64 `json:"first_seq"`
	LastSeq  uint64 `json:"last_seq"`
	Commits  int    `json:"commits"`
	Events   int    `json:"events"`
	// Items, Runs (of triggers and calls) and Triggers are counted by status.
	Items    map[string]int `json:"items,omitzero"`
	Runs     map[string]int `json:"runs,omitzero"`
	Triggers map[string]int `json:"triggers,omitzero"`
	// Seal is that of the request. A log that differs from it has a violation of H1.
	Seal string `json:"seal,omitzero"`
	// Properties are the codes of the properties that were checked.
	Properties []string `json:"properties,omitzero"`
	// The node's state has as many parts as Sections says. Compared is how many of them were
	// compared with a fold of the log.
	Compared       int         `json:"compared"`
	Sections       int         `json:"sections"`
	Violations     []Violation `json:"violations"`
	ViolationCount int         `json:"violation_count"`
	Around         *Around     `json:"around,omitzero"` // of the first one
	// Notes say what was not judged, and why.
	Notes  []string `json:"notes,omitzero"`
	TookMS int64    `json:"took_ms"`
}

// Violation is a broken rule. Seq is the commit that breaks it, or 0 if it is not a single one.
type Violation struct {
	Property string `json:"property"`
	Seq      uint64 `json:"seq"`
	Subject  string `json:"subject,omitzero"` // the id of the record, if it concerns a single one
	Text     string `json:"text"`
}

// Around lists events near a violation, one in a line: those of its entity, of its partition,
// and of leaders.
type Around struct {
	Before []string `json:"before,omitzero"`
	At     []string `json:"at,omitzero"`
	After  []string `json:"after,omitzero"`
}
