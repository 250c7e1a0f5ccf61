package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// User is who calls Belfry, and as whom functions run.
type User struct {
	Meta
	Email            string   `json:"email"`
	FirstName        string   `json:"first_name"`
	LastName         string   `json:"last_name"`
	OrganizationID   string   `json:"organization_id"`
	OrganizationName string   `json:"organization_name"`
	Permissions      []string `json:"permissions"`
	IsSuperuser      bool     `json:"is_superuser"`
	// Further fields reach the code as attributes of current_user too. For a role that may not see them, Further has
	// only "hidden", which is like the Hidden of other records.
	Further map[string]jsontext.Value `json:",embed"`
}

// UserInput creates or updates a user. A user may have fields of any name.
type UserInput struct {
	ID         string  `json:"id,omitzero"` // lower-case letters, digits, _ and -
	IfRevision *uint64 `json:"if_revision,omitzero"`
	Name       *string `json:"name,omitzero"` // unique; default: the id
	// AccessRole is the role, which is stored in the same commit. A new user without one is an editor.
	AccessRole *eventlog.Role `json:"access_role,omitzero"`
	// Restore says that the new user is the deleted user with this id, and answers the approvals that name it.
	Restore bool `json:"restore,omitzero"`
	// Fields are all other fields: email, first_name, … and any that the caller adds.
	Fields map[string]jsontext.Value `json:",embed"`
}

func userKind() Kind {
	return Kind{
		Entity: eventlog.EntityUser, About: "the users who send requests, and as whom functions run",
		Record: User{}, Input: User{},
		Create: `{"id":"x"}`, CreateHelp: "create a user; functions get it as current_user",
		Columns: []Column{
			{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"EMAIL", []string{"email"}}, {"ORGANIZATION", []string{"organization_name"}},
			{"SUPERUSER", []string{"is_superuser"}}, {"PERMISSIONS", []string{"permissions"}},
		},
		Fields: []Field{
			{Name: "id", Means: "the id: lower-case letters, digits, `_` and `-`"},
			{Name: "name", Means: "a name that no other user has; default: the id", Help: "the user's `NAME`"},
			{Name: "email", Means: "the e-mail address; code reads it as `current_user.email`", Help: "`ADDRESS`"},
			{Name: "first_name", Means: "code reads it as `current_user.first_name`", Help: "`NAME`"},
			{Name: "last_name", Means: "code reads it as `current_user.last_name`", Help: "`NAME`"},
			{Name: "organization_id", Means: "code reads it as `current_user.organization_id`", Help: "`ID`"},
			{Name: "organization_name", Means: "code reads it as `current_user.organization_name`", Help: "`NAME`"},
			{Name: "permissions", Means: "strings for your code to read; Belfry itself does not use them", Help: "`LIST` with commas between: reports,mail"},
			{Name: "is_superuser", Means: "`true` if the user may do everything", Flag: "superuser", Help: "may do everything; --superuser=false takes that right away"},
		},
		Examples: []string{
			`belfry user create --id ann --role viewer --email ann@example.com --first-name Ann --field 'plan="pro"'`,
			"belfry user get ann",
			"belfry user list",
			"belfry user count --name ann",
			"belfry user update ann --permissions reports,mail",
			"belfry user delete ann",
			"belfry user delete ann --hand-over-to bob --dry-run",
		},
	}
}
