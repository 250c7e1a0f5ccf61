package projection

import (
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Token is a token of a user.
type Token struct {
	eventlog.TokenCreated
	Created   eventlog.Time `json:"created"`
	CreatedBy string        `json:"created_by"`
	// Only has the operations of a narrowed token. It is nil for other tokens.
	Only *[]string `json:"only,omitzero" cbor:"only,omitempty"`
	// Functions has the names and patterns of the functions whose work it may touch, or is nil. Invariant: with it, Only is set.
	Functions *[]string `json:"functions,omitzero" cbor:"functions,omitempty"`
	// Project is the project whose work it may touch, or "". Invariant: with it, Only is set.
	Project string `json:"project,omitzero" cbor:"project,omitempty"`
}

// IsScoped says whether the token is only for some functions, or for a project.
func (t Token) IsScoped() bool { return t.Functions != nil || t.Project != "" }

// SetScope limits the token as an event says.
func (t *Token) SetScope(scoped *eventlog.TokenScoped) {
	t.Project = scoped.Project
	if scoped.Patterns != nil || scoped.Project == "" {
		t.Functions = &scoped.Patterns
	}
}

// Token finds a token that is valid at a time by its hash. The user may be nil. The time of the comparison tells nothing
// about the token, as the caller cannot choose a hash.
func (u *User) Token(hash string, now eventlog.Time) (Token, bool) {
	if u == nil {
		return Token{}, false
	}
	for _, t := range u.Tokens {
		if t.Hash == hash {
			return t, t.ValidAt(now)
		}
	}
	return Token{}, false
}

// TokenCount counts the tokens that a user has got in the hour of the last one.
type TokenCount struct {
	Hour  int64 `json:"hour"` // since 1970
	Count int   `json:"count"`
}

func hourOf(t eventlog.Time) int64 { return int64(t) / time.Hour.Milliseconds() }

// TokensInHourOf counts the tokens of all kinds that the user has got in the present hour.
func (u *User) TokensInHourOf(now eventlog.Time) int {
	if u.Made.Hour != hourOf(now) {
		return 0
	}
	return u.Made.Count
}

// addToken also forgets the tokens that have expired, so that the list stays short.
func (u *User) addToken(e *eventlog.Event, created *eventlog.TokenCreated) {
	u.dropTokens(func(t Token) bool { return !t.ValidAt(e.Time) })
	u.Tokens = append(u.Tokens, Token{TokenCreated: *created, Created: e.Time, CreatedBy: e.Actor})
	u.Made = TokenCount{hourOf(e.Time), u.TokensInHourOf(e.Time) + 1}
}

// changeToken changes a copy of the list, as readers keep the user.
func (u *User) changeToken(id string, change func(*Token)) {
	u.Tokens = slices.Clone(u.Tokens)
	for n, t := range u.Tokens {
		if t.ID() == id {
			change(&u.Tokens[n])
		}
	}
}

// dropTokens changes a copy of the list, as readers keep the user.
func (u *User) dropTokens(drop func(Token) bool) {
	u.Tokens = slices.DeleteFunc(slices.Clone(u.Tokens), drop)
}
