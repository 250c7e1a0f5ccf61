package api

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Lifetimes and limits of tokens.
const (
	LinkLifetime        = 24 * time.Hour
	SessionLifetime     = 30 * 24 * time.Hour
	OIDCSessionLifetime = 12 * time.Hour // short, so that the provider soon decides again
	// TokensMax bounds a user's tokens of each kind, since each login reads them. A further session ends the oldest one.
	TokensMax = 200
	// TokensPerHourMax bounds the tokens of all kinds that a user gets in an hour, since each stays in the log.
	TokensPerHourMax = 1000
)

var tokenPattern = regexp.MustCompile(`^belfry_([a-z0-9][a-z0-9_-]{0,62})_[A-Z2-7]{26,64}$`)

// NewToken makes a token of a text from crypto/rand.Text. It names its user, so that a caller needs nothing else.
func NewToken(user, random string) string { return "belfry_" + user + "_" + random }

// scopedMark begins the secret of a scoped token, so that a client can tell its subjects from the token alone.
const scopedMark = "SCOPED"

// NewScopedToken is NewToken for a token with functions or a project.
func NewScopedToken(user, random string) string { return NewToken(user, scopedMark+random) }

// SubjectSuffix returns what follows the user in the subjects of a token: ~ID for one of NewScopedToken, and else "".
func SubjectSuffix(token string) string {
	const randomLength = 26 // of crypto/rand.Text, which may also begin with the mark

	random, isMarked := strings.CutPrefix(token, NewToken(UserOfToken(token), scopedMark))
	if !isMarked || len(random) < randomLength {
		return ""
	}
	return tokenSeparator + idOfToken(token)
}

func idOfToken(token string) string { return eventlog.TokenCreated{Hash: HashToken(token)}.ID() }

// UserOfToken returns the user whom a token names, or "" if the text is no token.
func UserOfToken(token string) string {
	if parts := tokenPattern.FindStringSubmatch(token); parts != nil {
		return parts[1]
	}
	return ""
}

// HashToken returns what the log stores of a token. Tokens are random, so a fast hash is enough.
func HashToken(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// InboxPrefix begins the reply subjects of a caller who logs in to NATS with a token.
func InboxPrefix(user string) string { return "_INBOX_" + user }

// TokenInboxPrefix is the part of InboxPrefix that belongs to one token: _INBOX_USER.ID. It works with every token. A narrowed token
// can read no other part, since that has the responses to the user's other tokens.
func TokenInboxPrefix(token string) string {
	return InboxPrefix(UserOfToken(token)) + "." + idOfToken(token)
}

// LocalInboxPrefix is that of the callers in the process of a node with authentication on. Ids of users have no capitals.
const LocalInboxPrefix = "_INBOX_LOCAL"

// LinkCreate is the request of user.link.
type LinkCreate struct {
	ID string `json:"id,omitzero"` // the id of the user; defaults to the caller
}

// TokenList is the request of user.token_list.
type TokenList struct {
	ID     string `json:"id,omitzero"` // the id of the user; defaults to the caller
	Strong bool   `json:"strong,omitzero"`
}

// RoleList is the request of user.roles.
type RoleList struct {
	Strong bool `json:"strong,omitzero"`
}

// TokenCreate is the request of user.token_create.
type TokenCreate struct {
	ID   string `json:"id,omitzero"`   // the id of the user; defaults to the caller
	Name string `json:"name,omitzero"` // a label that tells the tokens of a user apart
	// Expires is a duration such as 90d, or a time. Defaults to never.
	Expires string `json:"expires,omitzero"`
	// Only narrows the token to these operations, such as item.create. Defaults to all that the user's role allows.
	Only *[]string `json:"only,omitzero"`
	// Functions limits the token to the items and runs of these functions. Each is a name, or a pattern such as shop.*.
	// Defaults to all functions.
	Functions *[]string `json:"functions,omitzero"`
	// Project limits the token to the items and runs of this project. Together with functions, both limits apply.
	Project string `json:"project,omitzero"`
	// Also adds operations to a token with functions or a project: run.signal, those of schedules, or all of them as trigger.*.
	Also *[]string `json:"also,omitzero"`
}

// IsScoped says whether the request limits its token to functions or to a project.
func (in TokenCreate) IsScoped() bool { return in.Functions != nil || in.Project != "" }

// TokenInfo describes a token, a session or a link.
type TokenInfo struct {
	ID          string             `json:"id"`                 // the id of the token
	Kind        eventlog.TokenKind `json:"kind"`               // whether it is a token, a session or a login link
	Name        string             `json:"name,omitzero"`      // its label
	CreatedDate eventlog.Time      `json:"created_date"`       // when it was created
	CreatedBy   string             `json:"created_by"`         // the id of the user who created it
	Expires     eventlog.Time      `json:"expires,omitzero"`   // when it expires; absent for never
	Only        *[]string          `json:"only,omitzero"`      // the operations of a narrowed token
	Functions   *[]string          `json:"functions,omitzero"` // the functions to whose work the token is limited
	Project     string             `json:"project,omitzero"`   // the project to whose work the token is limited
}

// NewTokenInfo is the response to user.token_create. No other response has the token.
type NewTokenInfo struct {
	Token string `json:"token"` // the token itself
	TokenInfo
	// SubjectPrefix begins the NATS subjects of its requests, which continue with a dot and the operation.
	SubjectPrefix string `json:"subject_prefix,omitzero"`
	// InboxPrefix is the inbox prefix that its NATS client must use.
	InboxPrefix string `json:"inbox_prefix,omitzero"`
	// Note warns of operations that the token cannot call, such as those that the user's role does not allow.
	Note string `json:"note,omitzero"`
}

// Tokens is the response to user.token_list. The newest comes first.
type Tokens struct {
	Tokens []TokenInfo `json:"tokens"` // the tokens, the newest first
}

// TokenDelete is the request of user.token_delete, which responds with Deleted.
type TokenDelete struct {
	ID    string `json:"id,omitzero"`    // the id of the user; defaults to the caller
	Token string `json:"token,omitzero"` // the id of the token, or the token itself
	// All deletes all tokens, links and sessions of the user at once, in place of Token.
	All bool `json:"all,omitzero"`
}

// Link is the response to user.link.
type Link struct {
	URL     string        `json:"url"`     // the login link, which works once
	Expires eventlog.Time `json:"expires"` // when it expires
}

// SetRole is the request of user.set_role, and its response.
type SetRole struct {
	ID   string        `json:"id"`   // the id of the user
	Role eventlog.Role `json:"role"` // the new role
	// Note is a warning in the response.
	Note string `json:"note,omitzero"`
}

// Roles is the response to user.roles.
type Roles struct {
	Roles map[string]string `json:"roles"` // by the id of the user: a role, or "superuser"
}
