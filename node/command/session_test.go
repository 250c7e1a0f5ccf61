package command_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// logins is a state with the user ada, and a clock.
type logins struct {
	state *projection.State
	now   time.Time
}

func newLogins() *logins {
	l := &logins{state: projection.NewState(), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	l.state.Evolve(&eventlog.Event{Entity: eventlog.EntityUser, Subject: "ada", Revision: 1, Time: 1, Data: &eventlog.UserCreated{Name: "ada"}}, projection.At{Seq: 1})
	return l
}

func (l *logins) by() command.By { return command.By{User: "ada", Now: eventlog.TimeOf(l.now)} }

func (l *logins) do(c command.Command) error {
	events, err := command.Decide(l.state, c)
	for n := range events {
		l.state.Evolve(&events[n], projection.At{Seq: 2})
	}
	return err
}

func (l *logins) give(secret string, kind eventlog.TokenKind, lifetime time.Duration) error {
	token := eventlog.TokenCreated{Hash: api.HashToken(secret), Kind: kind, Expires: eventlog.TimeOf(l.now.Add(lifetime))}
	return l.do(command.CreateToken{By: l.by(), ID: "ada", Token: token})
}

func (l *logins) logIn(session, proof string) error {
	return l.do(command.BeginSession{By: l.by(), Session: command.NewSession{Hash: api.HashToken(session), Proof: api.HashToken(proof)}})
}

func (l *logins) valid(secret string) bool {
	_, valid := l.state.UserByRef("ada", true).Token(api.HashToken(secret), eventlog.TimeOf(l.now))
	return valid
}

func TestALinkLastsADay(t *testing.T) {
	l := newLogins()
	_, _ = l.give("early", eventlog.TokenLink, api.LinkLifetime), l.give("late", eventlog.TokenLink, api.LinkLifetime)
	l.now = l.now.Add(24*time.Hour - time.Millisecond)
	for range 2 { // a node repeats a request whose answer was lost
		if err := l.logIn("first", "early"); err != nil {
			t.Errorf("just before the end of the day: %v", err)
		}
	}
	l.now = l.now.Add(time.Millisecond)
	if err := l.logIn("second", "late"); !api.Is(err, api.Unauthorized) || l.valid("second") {
		t.Errorf("after 24 hours: got %v, want unauthorized", err)
	}
}

func TestASessionLastsThirtyDaysAndNoLongerThanItsToken(t *testing.T) {
	for lifetime, want := range map[time.Duration]time.Duration{time.Hour: time.Hour, 1000 * time.Hour: 720 * time.Hour} {
		l := newLogins()
		_, _ = l.give("token", eventlog.TokenPlain, lifetime), l.logIn("session", "token")
		l.now = l.now.Add(want - time.Millisecond)
		before := l.valid("session")
		if l.now = l.now.Add(time.Millisecond); !before || l.valid("session") {
			t.Errorf("the session of a token for %s does not end after %s", lifetime, want)
		}
	}
}

func TestTheTokensOfAUserAreBounded(t *testing.T) {
	l := newLogins()
	for n := range api.TokensMax {
		_, _ = l.give(fmt.Sprint("token", n), eventlog.TokenPlain, time.Hour), l.logIn(fmt.Sprint("session", n), "token0")
	}
	if err := l.give("more", eventlog.TokenPlain, time.Hour); !api.Is(err, api.TooLarge) {
		t.Errorf("a further token: got %v, want too_large", err)
	}
	if err := l.logIn("more", "token0"); err != nil || l.valid("session0") || !l.valid("session1") {
		t.Errorf("a further session: got %v, want it in place of the oldest", err)
	}
	l.now = l.now.Add(time.Hour)
	if err := l.give("later", eventlog.TokenPlain, time.Hour); err != nil || len(l.state.UserByRef("ada", true).Tokens) != 1 {
		t.Errorf("after all have expired: got %v, want them forgotten", err)
	}
}

func TestTheExpiryOfATokenIsChecked(t *testing.T) {
	for expires, valid := range map[string]bool{"": true, "90d": true, "2027-02-01 12:00": true, "0s": false, "-1h": false, "2026-01-01T00:00:00Z": false, "soon": false} {
		if _, err := command.NewCreateToken(newLogins().by(), api.TokenCreate{Expires: expires}, "hash", true); valid && err != nil || !valid && !api.Is(err, api.InvalidTime) {
			t.Errorf("%q: got %v", expires, err)
		}
	}
}

func TestAllTokensOfAUserAreDeletedAtOnce(t *testing.T) {
	l := newLogins()
	_, _, _ = l.give("token", eventlog.TokenPlain, time.Hour), l.give("link", eventlog.TokenLink, time.Hour), l.give("other", eventlog.TokenPlain, time.Hour)
	if err := l.do(command.DeleteToken{By: l.by(), ID: "ada"}); !api.Is(err, api.Invalid) || !l.valid("token") {
		t.Errorf("without a token and without all: got %v, want invalid", err)
	}
	if err := l.do(command.DeleteToken{By: l.by(), ID: "ada", Tokens: eventlog.TokenDeleted{All: true}}); err != nil || l.valid("token") || l.valid("link") || l.valid("other") {
		t.Errorf("got %v, want all of them deleted", err)
	}
}

func TestAUserCannotFillTheLogWithTokens(t *testing.T) {
	l := newLogins()
	_ = l.give("token", eventlog.TokenPlain, 2*time.Hour)
	for n := 1; n < api.TokensPerHourMax; n++ {
		if err := l.give(fmt.Sprint(n), eventlog.TokenPlain, time.Millisecond); err != nil {
			t.Fatal(err)
		}
		l.now = l.now.Add(time.Millisecond)
	}
	if token, session := l.give("more", eventlog.TokenPlain, time.Hour), l.logIn("more", "token"); !api.Is(token, api.TooLarge) || !api.Is(session, api.TooLarge) {
		t.Errorf("got %v and %v, want too_large", token, session)
	}
	if l.now = l.now.Add(time.Hour); l.logIn("later", "token") != nil {
		t.Error("the next hour allows no session")
	}
}
