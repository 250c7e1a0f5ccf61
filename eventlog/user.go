package eventlog

import "encoding/json/jsontext"

// UserID is a record's reference to a user.
type UserID string

// UserFields are a user's fields besides id and name, by field name. Callers may add any.
type UserFields map[string]jsontext.Value

// UserCreated holds the whole record.
type UserCreated struct {
	Name   string     `json:"name"`
	Fields UserFields `json:"fields"`
}

// UserUpdated holds the fields that changed. null removes a field.
type UserUpdated struct {
	Name   *string    `json:"name,omitzero"`
	Fields UserFields `json:"fields,omitzero"`
}

func (*UserCreated) verb() string { return "created" }
func (*UserUpdated) verb() string { return "updated" }
