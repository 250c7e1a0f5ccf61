package api

import "github.com/belfryhq/belfry/eventlog"

// Limits of stored variables. Each node keeps all in memory, and variable.list has no pages.
const (
	// VariableBytesMax bounds a value.
	VariableBytesMax = 32 << 10
	// VariablesMax bounds their number.
	VariablesMax = 1000
	// VariablesBytesMax bounds all names and values together, in JSON. So they fit a response, and the message of a run.
	VariablesBytesMax = 256 << 10
)

// VariableSet is the request of variable.set, which responds with StoredVariable.
type VariableSet struct {
	Name  string `json:"name"`  // the name of an environment variable in capitals, such as SHOP_URL
	Value string `json:"value"` // a string without a zero byte, which may be empty; the audit log keeps it in plain text
	// Force stores the variable although a secret has this name. The secret wins until it is deleted.
	Force bool `json:"force,omitzero"`
}

// VariableDelete is the request of variable.delete, which responds with Deleted.
type VariableDelete struct {
	Name string `json:"name"` // the name of the variable
	// Force deletes the variable although functions need it.
	Force bool `json:"force,omitzero"`
}

// StoredVariable is a plain setting for functions. Belfry neither encrypts nor masks it.
type StoredVariable struct {
	Name         string        `json:"name"`          // the name of the variable
	Value        string        `json:"value"`         // its value
	CreatedDate  eventlog.Time `json:"created_date"`  // when it was first set
	CreatedBy    string        `json:"created_by"`    // the id of the user who first set it
	ModifiedDate eventlog.Time `json:"modified_date"` // when it was last changed
	ModifiedBy   string        `json:"modified_by"`   // the id of the user who last changed it
	// Overridden says that a secret has the same name, so functions get the secret's value.
	Overridden bool `json:"overridden,omitzero"`
	// Functions have the name in their env, or a pattern that matches it. A long list is shortened, and MoreUsers counts the rest.
	Functions []eventlog.Ref `json:"functions,omitzero"`
	MoreUsers int            `json:"more_users,omitzero"`
	// Note warns, in the response of variable.set, of a value that looks like an API key.
	Note string `json:"note,omitzero"`
}

// StoredVariables is the response of variable.list, whose request is ReadInput.
type StoredVariables struct {
	Variables []StoredVariable `json:"variables"` // all stored variables, sorted by name
}
