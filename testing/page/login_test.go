package page_test

import (
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// closedNode is a node that wants a login, with a token of admin.
type closedNode struct {
	*cluster.Process
	t     *testing.T
	token string
}

func startClosed(t *testing.T) closedNode {
	t.Helper()
	setting.Long(t)
	t.Parallel()
	return startWithToken(t, cluster.New(t, "--login"))
}

func startWithToken(t *testing.T, p *cluster.Process) closedNode {
	t.Helper()
	p.Start()
	token, stderr, status := p.Belfry("user", "token", "create", api.Admin, "--name", "test", "--data", p.Dir)
	if status != 0 {
		t.Fatal(stderr)
	}
	return closedNode{p, t, strings.TrimSpace(token)}
}

// answer holds the fields of answers that the tests read.
type answer struct {
	ID, Run, Token, URL string
	Revision            uint64
	Waiting             *struct{}
	Stream              struct {
		LastSeq uint64 `json:"last_seq"`
	}
}

// ask sends a request as admin.
func (n closedNode) ask(verb, body string) (got answer) {
	n.t.Helper()
	request := must(http.NewRequestWithContext(patient(n.t), http.MethodPost, "http://"+n.HTTP+"/api/"+strings.Replace(verb, ".", "/", 1), strings.NewReader(body)))(n.t)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Authorization", "Bearer "+n.token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		n.t.Fatal(err)
	}
	defer response.Body.Close()
	text := must(io.ReadAll(response.Body))(n.t)
	if err := json.Unmarshal(text, &got); err != nil || response.StatusCode >= http.StatusBadRequest {
		n.t.Fatalf("%s: status %d, %v: %s", verb, response.StatusCode, err, text)
	}
	return got
}

// addUser creates a user with a role, and returns a token.
func (n closedNode) addUser(id, role string) string {
	n.t.Helper()
	n.ask("user.create", `{"id": "`+id+`"}`)
	n.ask("user.set_role", `{"id": "`+id+`", "role": "`+role+`"}`)
	return n.ask("user.token_create", `{"id": "`+id+`", "name": "test"}`).Token
}

func (u *user) logIn(name, token string) {
	u.t.Helper()
	u.fill("Name", name)
	u.fill("Token", token)
	u.press("Enter")
	u.until("the login is gone", `!document.querySelector(".door")`)
}

func (u *user) logOut() {
	u.t.Helper()
	u.click("Log out")
	u.until("the page shows only the login", `document.querySelector("main .door")`)
}

// secret returns the token or link that a dialog shows, and closes the dialog.
func (u *user) secret() (text string) {
	u.t.Helper()
	u.sees("You see it only now")
	u.evaluate(`document.querySelector(".secret").textContent`, &text)
	u.screenshots("secret")
	u.click("Done")
	return text
}

// screenshots takes a picture on a phone and on a wide screen.
func (u *user) screenshots(name string) {
	u.t.Helper()
	if os.Getenv("PAGE_SHOTS") == "" {
		return
	}
	u.phone()
	u.screenshot(name + " 390")
	u.resize(1400, 900, false)
	u.screenshot(name + " 1400")
}

// serveSite serves one page on another port of 127.0.0.1. Browsers take it for another site under the name localhost.
func serveSite(t *testing.T, html string) (otherPort, otherSite string) {
	t.Helper()
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<!doctype html>"+html) }))
	t.Cleanup(site.Close)
	return site.URL, strings.Replace(site.URL, "127.0.0.1", "localhost", 1)
}

func TestAnInvitedPersonLogsInAndOut(t *testing.T) {
	n := startClosed(t)
	u := visit(t, n.Process, "/users")
	u.fill("Name", api.Admin)
	u.fill("Token", api.NewToken(api.Admin, rand.Text()))
	u.press("Enter")
	u.until("a wrong token gets an error", `document.querySelector(".door .error")`)
	u.screenshots("login")
	u.logIn(api.Admin, n.token)
	u.sees("An editor can act as anybody through code")
	u.click("Invite…")
	u.fill("Name", "ada")
	u.fill("Role", "editor")
	u.screenshots("invite")
	u.click("Create the link")
	link := u.secret()
	u.screenshots("users")
	u.logOut()

	// Opening the link, as a preview does, leaves it unused. It leads to the page that asked for the login.
	u.run(chromedp.Navigate("http://" + n.HTTP + "/runs?status=Failed"))
	u.sees("Log in to Belfry")
	for range 2 {
		u.run(chromedp.Navigate("about:blank"), chromedp.Navigate(link))
		u.sees("Log in as ada")
		u.until("the secret has left the address", `location.href.endsWith("/login")`)
	}
	u.screenshots("link")
	u.click("Log in as ada")
	u.sees("make a token and keep it in your password manager")
	u.until("the page shows the failed runs", `location.href.endsWith("/runs?status=Failed")`)
	u.screenshots("next time")
	u.click("Go to my tokens")
	u.click("New token…")
	u.click("Create the token")
	token := u.secret()
	u.screenshots("tokens")

	// The session ends while a form is open.
	u.click("New token…")
	u.fill("What it is for", "half typed")
	u.evaluate(`void fetch("/api/session", {method: "DELETE"})`, nil)
	u.sees("Your session has ended")
	u.screenshots("ended")
	u.logIn("ada", token)
	u.until("the form has kept its text", `document.querySelector("dialog[open] [name=name]")?.value === "half typed"`)
	u.click("Cancel")
	n.ask("user.token_create", `{"id": "ada", "name": "made elsewhere"}`)
	u.sees("made elsewhere") // the page is live again

	u.run(chromedp.Navigate("http://" + n.HTTP + "/audit?id=ada"))
	u.sees("used a login link", "logged out")

	u.logOut()
	u.run(chromedp.Navigate(link))
	u.click("Log in as ada")
	u.sees("This link was used already", "Ask a superuser for a new one")
}

func TestASuperuserManagesUsersThatExist(t *testing.T) {
	n := startClosed(t)
	n.ask("user.create", `{"id": "bob"}`)
	n.ask("user.create", `{"id": "vic", "is_superuser": true, "email": "vic@example.com"}`)
	u := visit(t, n.Process, "/users")
	u.logIn(api.Admin, n.token)
	u.click("Invite…")
	u.fill("Name", "bob")
	u.click("Create the link")
	u.sees("bob exists: choose another name")

	// A new person does not get the id of a deleted user, which approvals may name.
	n.ask("user.delete", `{"id": "bob"}`)
	u.click("Create the link")
	u.sees("Is this the same person?")

	// If the link fails, the form says that the user exists, and continues with that user.
	u.evaluate(`void (window.fetch = (fetch => (url, init) => {
		if (!url.endsWith("/user/link")) return fetch(url, init)

		window.fetch = fetch
		return Promise.resolve(new Response("", {status: 502}))
	})(fetch))`, nil)
	u.click("Create the link")
	u.sees("The user bob-2 is created, but the rest has failed")
	u.click("Create the link")
	u.sees("Login link for bob-2")
	u.secret()
	u.sees("bob-2 viewer")

	u.click("vic")
	u.sees("vic@example.com", "role superuser")
	u.click("Change the role…")
	u.fill("Role", "viewer")
	u.click("Change the role")
	u.sees("role viewer")

	// The last superuser cannot step down, and the refusal stores nothing.
	before := n.ask("user.get", `{"id": "admin"}`).Revision
	u.click("Users")
	u.click("admin")
	u.click("Change the role…")
	u.fill("Role", "viewer")
	u.click("Change the role")
	u.until("the dialog has an error", `document.querySelector("dialog .error")`)
	if after := n.ask("user.get", `{"id": "admin"}`).Revision; after != before {
		t.Errorf("got the revision %d of admin, want %d", after, before)
	}
	u.click("Cancel")

	// The dialog names a webhook for exactly the roles that would stop it.
	creator := closedNode{n.Process, t, n.addUser("cy", "editor")}
	creator.ask("hook.create", `{"name": "Shop orders", "subject": "shop"}`)
	u.click("Users")
	u.click("cy")
	u.click("Change the role…")
	for _, role := range append(access.Assignable(), access.Superuser) {
		u.fill("Role", role.String())
		if named := u.shows("text", "Shop orders"); named == role.May("message.send") {
			t.Errorf("the dialog names the webhook for the role %s: %t", role, named)
		}
	}

	u.fill("Role", "operator")
	u.click("Let these webhooks refuse deliveries")
	u.click("Change the role")
	u.hears("cy has the role operator")
}
