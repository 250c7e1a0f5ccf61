package check

import (
	"encoding/json"
	"slices"
)

// tokenIDLength is how many digits of its hash name a token.
const tokenIDLength = 12

// tokens judges narrowed tokens (U2).
type tokens struct {
	findings *Findings
	narrowed map[userToken][]string // the operations of each
	scoped   map[userToken]tokenScope

	newest    userToken
	newestSeq uint64
}

type userToken struct{ user, id string }

type tokenScope struct {
	Functions []string `json:"functions"`
	Project   string   `json:"project"`
}

func tokenOf(user, hash string) userToken {
	return userToken{user, hash[:min(len(hash), tokenIDLength)]}
}

// event judges an event of a user.
func (t *tokens) event(e *Event) {
	switch e.verb {
	case "token_created":
		if t.narrowed[userToken{e.Subject, e.Data.From}] != nil {
			t.findings.fail("U2", e.place(), "%s gets a session at %d from the narrowed token %s", e.Subject, e.Seq, e.Data.From)
		}

		t.newest = tokenOf(e.Subject, e.Data.Hash)
		t.newestSeq = e.Seq
	case "token_narrowed":
		token := userToken{e.Subject, e.Data.Token}
		if token != t.newest || e.Seq != t.newestSeq {
			t.findings.fail("U2", e.place(), "the token %s of %s is narrowed at %d, outside the commit that creates it", token.id, e.Subject, e.Seq)
		}

		t.narrowed[token] = e.Data.Only
	case "token_scoped":
		token := userToken{e.Subject, e.Data.Token}
		if token != t.newest || e.Seq != t.newestSeq || t.narrowed[token] == nil {
			t.findings.fail("U2", e.place(), "the token %s of %s gets a scope at %d, outside a commit that creates and narrows it", token.id, e.Subject, e.Seq)
		}

		t.scoped[token] = tokenScope{e.Data.Patterns, e.Data.Project}
	}
}

// restated judges that the narrowed tokens of a restated user keep their operations and scopes (H2).
func (t *tokens) restated(e *Event, user string, state []byte) {
	var stated struct {
		Tokens []struct {
			Hash string   `json:"hash"`
			Only []string `json:"only"`
			tokenScope
		} `json:"tokens"`
	}
	_ = json.Unmarshal(state, &stated) // statements reports an unreadable one

	for _, s := range stated.Tokens {
		token := tokenOf(user, s.Hash)
		if known := t.narrowed[token]; known != nil && !slices.Equal(known, s.Only) {
			t.findings.fail("H2", e.place(), "the token %s of %s is restated at %d with the operations %v, and its events say %v", token.id, user, e.Seq, s.Only, known)
		}
		if s.Only != nil {
			t.narrowed[token] = s.Only
		}

		if known, ok := t.scoped[token]; ok && (!slices.Equal(known.Functions, s.Functions) || known.Project != s.Project) {
			t.findings.fail("H2", e.place(), "the token %s of %s is restated at %d with the scope %v, and its events say %v", token.id, user, e.Seq, s.tokenScope, known)
		}
		if s.Functions != nil || s.Project != "" {
			t.scoped[token] = s.tokenScope
		}
	}
}
