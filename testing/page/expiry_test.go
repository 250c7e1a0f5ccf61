package page_test

import (
	"crypto/rand"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// invite gives a user a login link, and returns its secret.
func (p *past) invite(user string) string {
	p.t.Helper()
	secret := api.NewToken(user, rand.Text())
	link := eventlog.TokenCreated{Hash: api.HashToken(secret), Kind: eventlog.TokenLink, Expires: eventlog.TimeOf(p.now.Std().Add(api.LinkLifetime))}

	p.do(command.CreateToken{By: p.by(api.Admin), ID: user, Token: link}, nil)
	return secret
}

// setSession replaces the session in the browser's cookie.
func (u *user) setSession(token string) {
	u.t.Helper()
	cookies := must(chromedp.Call(u.ctx, network.GetCookies, network.GetCookiesParams{}))(u.t).Cookies
	if len(cookies) != 1 {
		u.t.Fatalf("got %d cookies, want that of the session", len(cookies))
	}

	u.send(network.SetCookie, network.SetCookieParams{Name: cookies[0].Name, Value: token, Domain: cookies[0].Domain, Path: "/"})
}

// Ada has no token. Her invitation and her session are from 2024, so both have expired.
func TestAPersonContinuesAfterALinkAndASessionHaveExpired(t *testing.T) {
	var oldLink string
	oldSession := api.NewToken("ada", rand.Text())
	n := startWithPast(t, func(p *past) {
		p.do(command.NewCreate(p.by(api.Admin), eventlog.EntityUser, []byte(`{"id": "ada"}`), ""))
		login := command.NewSession{Hash: api.HashToken(oldSession), Proof: api.HashToken(p.invite("ada"))}
		p.do(command.BeginSession{By: p.by("ada"), Session: login}, nil)
		oldLink = p.invite("ada")
	})

	u := visit(t, n.Process, "/login#"+oldLink)
	u.click("Log in as ada")
	u.sees("is older than 24 hours", "Ask a superuser for a new one")

	useNewLink := func() {
		u.run(chromedp.Navigate(n.ask("user.link", `{"id": "ada"}`).URL))
		u.click("Log in as ada")
		u.sees("This browser stays logged in")
	}
	useNewLink()

	// The session has expired when Ada sends a form.
	u.click("Webhooks")
	u.click("New webhook")
	u.fill("Name", "Half typed")
	u.fill("Subject", "shop")
	u.setSession(oldSession)
	u.click("Create")
	u.sees("Your session has ended", "open a login link in another tab")
	u.until("the form says why it was not sent", `document.querySelector("main .error")?.textContent === "your session had ended: try again"`)

	// Even in the same tab, a new link leads back to the form and its text.
	useNewLink()
	u.sees("this is what you typed before")
	u.click("Create")
	u.sees("Half typed", "Give this URL to the vendor")
}
