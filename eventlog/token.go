package eventlog

// Role says what a user may do, unless they are a superuser. It is no field of the user's record, since those belong to the
// functions.
type Role string

// The roles. A user who never got one is an editor.
const (
	RoleNone   Role = "none"
	RoleViewer Role = "viewer"
	RoleSender Role = "sender"
	RoleEditor Role = "editor"

	RoleAuditor    Role = "auditor"
	RoleOperator   Role = "operator"
	RoleMaintainer Role = "maintainer"
)

// RoleSet gives a user a role.
type RoleSet struct {
	Role Role `json:"role"`
}

// TokenKind says what a token is for.
type TokenKind string

// The kinds of tokens.
const (
	TokenPlain   TokenKind = "token"   // for programs, and for the login form
	TokenSession TokenKind = "session" // in a browser's cookie
	TokenLink    TokenKind = "link"    // gives a session, once
)

// TokenCreated gives a user a token. The log never holds the token itself.
type TokenCreated struct {
	Hash    string    `json:"hash"` // SHA-256, in hex
	Kind    TokenKind `json:"kind"`
	Name    string    `json:"name,omitzero"`
	Expires Time      `json:"expires,omitzero"` // 0 for never
	// From is the id of the token with which a session began. The session ends with it.
	From string `json:"from,omitzero"`
	// Identity is the linked identity with which a session began. The session ends with that link.
	Identity string `json:"identity,omitzero"`
}

// tokenIDLength is how many digits of its hash name a token among those of its user.
const tokenIDLength = 12

// ID names the token in lists and events.
func (t TokenCreated) ID() string { return t.Hash[:min(len(t.Hash), tokenIDLength)] }

// ValidAt says whether the token has not expired at a time.
func (t TokenCreated) ValidAt(now Time) bool { return t.Expires == 0 || now < t.Expires }

// TokenNarrowed limits a token to some operations. It follows the TokenCreated in the same commit. It is a type of its own,
// since an earlier release would ignore a field and give the token all rights.
type TokenNarrowed struct {
	Token string   `json:"token"` // its id
	Only  []string `json:"only"`  // such as item.create
}

// TokenScoped limits a narrowed token to the work of some functions, of a project, or of both at once. It follows the
// TokenNarrowed in the same commit, and is a type of its own for the same reason.
type TokenScoped struct {
	Token    string   `json:"token"`             // its id
	Patterns []string `json:"patterns,omitzero"` // names of functions, or patterns such as shop.*
	Project  string   `json:"project,omitzero"`  // the project to whose work the token is limited
	// Also repeats the operations of the token that are not about items and runs alone, such as trigger.list.
	Also []string `json:"also,omitzero"`
}

// TokenDeleted ends a token, and the sessions that began with it.
type TokenDeleted struct {
	Token string `json:"token,omitzero"` // its id
	All   bool   `json:"all,omitzero"`   // all tokens, links and sessions of the user, in place of Token
	// Sessions stands for all sessions of the user, in place of Token. Only the commit of an IdentityLinked has it, so each
	// member that reads the event knows the field.
	Sessions bool `json:"sessions,omitzero"`
}

func (*RoleSet) verb() string       { return "role_set" }
func (*TokenCreated) verb() string  { return "token_created" }
func (*TokenDeleted) verb() string  { return "token_deleted" }
func (*TokenNarrowed) verb() string { return "token_narrowed" }
func (*TokenScoped) verb() string   { return "token_scoped" }
