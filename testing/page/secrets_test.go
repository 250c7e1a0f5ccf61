package page_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

// Made-up keys, in two parts so that scanners of repositories do not report them.
const (
	firstKey  = "sk_test_" + "7hQ2mXv9LpR4tZc8WbN3kYd6"
	secondKey = "sk_test_" + "Jf5sW1nGe8UaK3xPq0DzT6vB"
)

// setSecret gives a value to the dialog that a button opens.
func (u *user) setSecret(button, value string) {
	u.t.Helper()
	u.click(button)
	u.fill("Value", value)
	u.click("Store the secret")
	u.hears("is stored")
}

// checkHidden fails if a value is in the page, the browser's storage, an event or the node's log.
func (u *user) checkHidden(p *cluster.Process, values ...string) {
	u.t.Helper()
	var browser string
	u.evaluate(`JSON.stringify([document.body.innerHTML, location.href, sessionStorage, localStorage])`, &browser)
	var events string
	u.evaluate(`(request => {
		request.open("POST", "/api/audit/events", false)
		request.setRequestHeader("Content-Type", "application/json")
		request.send('{"limit": 1000}')
		return request.responseText
	})(new XMLHttpRequest())`, &events)
	if !strings.Contains(events, "belfry.secret.created") {
		u.t.Errorf("the events have no secret: %.200s", events)
	}

	for place, text := range map[string]string{"the browser": browser, "an event": events, "the node's log": p.Stderr()} {
		for _, value := range values {
			if strings.Contains(text, value) {
				u.t.Errorf("%s has %s", place, value)
			}
		}
	}
}

// A user pastes keys where names belong, and into code. The page offers to store them as secrets.
func TestAPastedKeyBecomesASecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secrets.env")
	if err := os.WriteFile(file, []byte("IN_FILE=of the server\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p, c := startNode(t, "--secrets-file", file)
	code := "import hashlib, os\ndef execute(current_user, **kwargs):\n    return hashlib.sha256('{API_KEY}|{PASSWORD}|{PEM}'.format(**os.environ).encode()).hexdigest()\n"
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("charge"), Code: &code}))(t)

	u := visit(t, p, "/functions/"+f.ID)
	u.click("Settings")
	u.fill("Secrets and variables", "IN_FILE "+firstKey+` PASSWORD = "two, words" PEM`)
	u.click("Save the settings")
	u.sees("This looks like a key")
	u.fill("Name", "API_KEY")
	u.screenshot("offer")
	u.click("Store the secret")
	u.until("the next offer has its name", `document.querySelector("dialog [name=name]")?.value === "PASSWORD"`)
	u.click("Store the secret")
	u.hears("The settings are saved")
	u.sees("PEM has no value in pool default", "From a file on the server")
	u.screenshot("settings")

	u.fill("Code of charge", code+"KEY = '"+secondKey+"'\n")
	u.click("Save the code")
	u.sees("looks like an API key")
	u.click("Discard")

	u.click("Secrets")
	u.click("New secret")
	u.fill("Name", "API_KEY")
	u.fill("Value", "of the page")
	u.click("Store the secret")
	u.sees("A secret API_KEY exists")
	u.fill("Name", "IN_FILE")
	u.click("Store the secret")
	u.hears("IN_FILE is stored")
	u.sees("its value wins", "an editor can read any secret through code")
	u.screenshot("list")

	const pem = "-----BEGIN X-----\nabc\n-----END X-----\n"
	u.setSecret("Set PEM", pem)
	run := must(c.RunFunction(patient(t), api.Call{ID: f.ID, Wait: longest}))(t)
	if want := fmt.Sprintf(`"%x"`, sha256.Sum256([]byte(firstKey+"|two, words|"+pem))); string(run.Result) != want {
		t.Errorf("the function has other values than the user gave: %s, %v", run.Result, run.Error)
	}

	u.click("Delete API_KEY")
	u.sees("It is used by charge")
	u.click("Delete it anyway")
	u.sees("charge: API_KEY has no value")
	u.phone()
	u.screenshot("phone")
	u.desktop()

	u.click("Audit log")
	u.choose("Kind", "Secrets")
	u.sees("PASSWORD")
	u.screenshot("audit")
	u.checkHidden(p, firstKey, secondKey, "two, words")
}

func TestAHookGetsItsSecretOnItsPage(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/hooks?new=1")
	u.fill("Name", "Repository")
	u.choose("Vendor", "GitHub")
	u.run(chromedp.Reload())
	u.sees("this is what you typed before")
	u.screenshot("form")
	u.click("Create")
	u.setSecret("Set GITHUB_SIGNING_SECRET", firstKey+" \n")
	u.sees("Give this URL to the vendor", "Repository", "A stored secret")
	u.screenshot("hook")

	url := regexp.MustCompile(`http://\S+/hooks/hok_\w+`).FindString(u.text())
	deliver := func(key string, want int) {
		t.Helper()
		mac := hmac.New(sha256.New, []byte(key))
		mac.Write([]byte("{}"))
		request := must(http.NewRequestWithContext(patient(t), http.MethodPost, url, strings.NewReader("{}")))(t)
		request.Header = http.Header{"X-Hub-Signature-256": {fmt.Sprintf("sha256=%x", mac.Sum(nil))}, "X-Github-Event": {"ping"}, "X-Github-Delivery": {"1"}}

		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("a delivery gets %s, want %d", response.Status, want)
		}
	}
	deliver(firstKey, http.StatusOK)

	u.setSecret("Replace GITHUB_SIGNING_SECRET", secondKey)
	deliver(firstKey, http.StatusUnauthorized)
	deliver(secondKey, http.StatusOK)
	u.checkHidden(p, firstKey, secondKey)

	u.click("Webhooks")
	u.click("New webhook")
	u.fill("Name", "Second repository")
	u.choose("Vendor", "GitHub")
	u.click("Create")
	u.seesError("secret", "The webhook “Repository” uses the secret GITHUB_SIGNING_SECRET")
}
