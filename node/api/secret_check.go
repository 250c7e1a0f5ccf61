package api

import "github.com/belfryhq/belfry/eventlog"

// SecretCheck is the request of secret.check. Without ID and Names, it checks the names of all functions and webhooks.
type SecretCheck struct {
	ID     string   `json:"id,omitzero"`    // the id of one function or webhook
	Names  []string `json:"names,omitzero"` // in place of id: the env of a new function in the default pool
	Strong bool     `json:"strong,omitzero"`
}

// Variables is the response of secret.check. Those with a problem come first, and then they are sorted by name.
type Variables struct {
	Variables []Variable `json:"variables"`     // the names that were checked
	More      int        `json:"more,omitzero"` // how many names a long list leaves out
}

// Variable says where a name that functions or webhooks use gets its value.
type Variable struct {
	Name   string `json:"name"`            // the name of the variable, or a pattern that matches nothing
	Stored bool   `json:"stored,omitzero"` // a stored secret has this name, and Belfry can decrypt it
	// Plain says that a stored variable has this name. A stored secret wins over it.
	Plain bool `json:"plain,omitzero"`
	// InFile says that a file of an executor has the name, or for a webhook a file of the leader. That value wins.
	InFile bool `json:"in_file,omitzero"`
	// Problem says why runs or deliveries fail, or that a pattern matches nothing.
	// Affects names the first function or webhook of which that is true.
	Problem string       `json:"problem,omitzero"`
	Affects eventlog.Ref `json:"affects,omitzero"`
}
