package wire

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

const (
	// OutboxTextMax bounds each string of an OutboxProblem, in bytes.
	OutboxTextMax = 1000
	// outboxProblemsMax is also the most outboxes that an application can declare.
	outboxProblemsMax = 32
	// outboxRowsMax bounds the rows in one request.
	outboxRowsMax = 1000
)

// OutboxRow is a job that an application has committed to its database.
type OutboxRow struct {
	ID   string `json:"id"`   // of its item
	Item string `json:"item"` // the body of item.create; a string, so that malformed JSON concerns only its row

	// ReplacedBy is the id of a later row that has replaced this one while the leader refused it.
	ReplacedBy string `json:"replaced_by,omitzero"`
}

// OutboxProblem says why rows stay in an outbox.
type OutboxProblem struct {
	Outbox  string    `json:"outbox"`           // the name of its database
	Refused int       `json:"refused,omitzero"` // how many rows the leader has refused; 0 if the relay fails
	Error   string    `json:"error"`            // of the oldest such row, or of the relay
	Since   time.Time `json:"since"`
}

func checkOutboxProblems(problems []OutboxProblem) error {
	isInvalid := func(p OutboxProblem) bool {
		return max(len(p.Outbox), len(p.Error)) > OutboxTextMax || strings.ContainsFunc(p.Outbox+p.Error, unicode.IsControl)
	}

	if len(problems) > outboxProblemsMax || slices.ContainsFunc(problems, isInvalid) {
		return fmt.Errorf("it describes more than %d outboxes, or one with control characters or more than %d bytes", outboxProblemsMax, OutboxTextMax)
	}
	return nil
}
