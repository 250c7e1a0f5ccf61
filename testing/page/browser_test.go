package page_test

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto"
	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

//go:embed user.js
var userScript string

// zone is the time zone of the user.
const zone = "Europe/Berlin"

// browserTimeout is how long Chromium may take to start. A loaded machine can need more than a minute.
const browserTimeout = 5 * time.Minute

// user drives a browser. Its methods wait until the page shows the control or text that they need.
type user struct {
	t   *testing.T
	ctx context.Context //nolint:containedctx // ends with the test
}

// visit opens a page of the node in a new browser. It skips the test if there is no Chromium.
func visit(t *testing.T, p *cluster.Process, path string) *user {
	t.Helper()
	program := ""
	// The headless shell starts three times as fast. Started by Debian's script in PATH, it would outlive the test.
	for _, name := range []string{"/usr/lib/chromium/chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"} {
		if found, err := exec.LookPath(name); err == nil {
			program = found
			break
		}
	}
	if program == "" {
		cluster.Missing(t, errors.New("Chromium is not installed"))
	}
	allocator, _ := chromedp.NewExecAllocator(t.Context(), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.WindowSize(1280, 900), chromedp.StartTimeout(browserTimeout),
		chromedp.Flag("disable-smooth-scrolling", true),
		chromedp.Flag("allow-pre-commit-input", true), // else Chromium drops clicks and keys until it has drawn the page
	)...)

	ctx, cancel := chromedp.NewContext(allocator, chromedp.WithErrorf(func(string, ...any) {})) // they name events that chromedp does not know
	t.Cleanup(cancel)

	u := &user{t, ctx}
	u.listen(func(event any) {
		if thrown, ok := event.(*runtime.EventExceptionThrown); ok {
			t.Errorf("the page's script failed: %v", &chromedp.ExceptionError{ExceptionDetails: thrown.ExceptionDetails})
		}
	})

	u.setZone(zone)
	u.send(page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: userScript})
	u.run(chromedp.Navigate("http://" + p.HTTP + path))
	return u
}

// listen calls handle with each later event of the tab, in order. Commands wait for handle, so it must send none.
func (u *user) listen(handle func(event any)) {
	u.t.Helper()
	if err := chromedp.Listen(u.ctx, handle); err != nil {
		u.t.Fatal(err)
	}
}

func (u *user) run(actions ...chromedp.Action[chromedp.Void]) {
	u.t.Helper()
	if err := chromedp.Do(u.ctx, actions...); err != nil {
		u.t.Fatal(err)
	}
}

// get runs an action, and returns its value.
func (u *user) get[T any](action chromedp.Action[T]) T {
	u.t.Helper()
	value, err := chromedp.Run(u.ctx, action)
	if err != nil {
		u.t.Fatal(err)
	}
	return value
}

// send sends a command of the DevTools protocol to the tab.
func (u *user) send[P, R any](command cdp.Command[P, R], params P) {
	u.t.Helper()
	if _, err := chromedp.Call(u.ctx, command, params); err != nil {
		u.t.Fatal(err)
	}
}

// try is get, but returns false if the browser loads another page meanwhile.
func (u *user) try[T any](action chromedp.Action[T]) (T, bool) {
	u.t.Helper()
	value, err := chromedp.Run(u.ctx, action)
	if _, loading := errors.AsType[*cdproto.Error](err); loading {
		return value, false
	}
	if err != nil {
		u.t.Fatal(err)
	}
	return value, true
}

// evaluate runs a script in the page, and stores what it returns in result. Unless result is nil, undefined fails the test.
func (u *user) evaluate(script string, result any) {
	u.t.Helper()

	var value []byte
	wait.Until(u.t, "the page has loaded, so that it can run "+script, func() (loaded bool) {
		value, loaded = u.try(chromedp.Evaluate[[]byte](script))
		return loaded
	})
	if result == nil {
		return
	}

	if err := json.Unmarshal(value, result); err != nil {
		u.t.Fatalf("%s returns %q: %v", script, value, err)
	}
}

// call returns a script that calls a function of user.js.
func call(function string, arguments ...string) string {
	list, _ := json.Marshal(arguments) // texts always have JSON
	return fmt.Sprintf("user.%s(...%s)", function, list)
}

// until waits until the value of an expression counts as true. It is undefined as long as the page lacks an element.
func (u *user) until(condition, script string) {
	u.t.Helper()
	wait.Until(u.t, condition, func() (holds bool) {
		u.evaluate("!!("+script+")", &holds) // evaluate fails if a value is undefined
		return holds
	})
}

// element is what user.js found: its centre in pixels, and what it is.
type element struct {
	X, Y     float64
	Disabled bool
	Tag      string
}

// find waits until the page shows an enabled element of a kind ("control", "field" or "text") with these words.
func (u *user) find(kind, words string) element {
	u.t.Helper()
	return u.findTo("locate", kind, words)
}

// findTo is find with another function of user.js, which is called with the element.
func (u *user) findTo(function, kind, words string) element {
	u.t.Helper()
	var found *element
	for end := time.Now().Add(wait.Timeout); found == nil || found.Disabled; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			u.screenshot("failed")
			u.t.Fatalf("the page shows no enabled %s %q, but:\n%s", kind, words, u.text())
		}
		u.evaluate(call(function, kind, words), &found)
	}
	return *found
}

// shows reports whether the page shows an element at this moment.
func (u *user) shows(kind, words string) bool {
	u.t.Helper()
	var found *element
	u.evaluate(call("locate", kind, words), &found)
	return found != nil
}

func (u *user) text() (text string) {
	u.t.Helper()
	u.evaluate("document.body.innerText", &text)
	return text
}

// click clicks a button, a link or a switch, and returns where.
func (u *user) click(words string) element {
	u.t.Helper()
	return u.clickOn("control", words)
}

func (u *user) clickOn(kind, words string) (at element) {
	u.t.Helper()
	wait.Until(u.t, fmt.Sprintf("the pointer hits the %s %q", kind, words), func() (hit bool) {
		at = u.findTo("aim", kind, words)
		u.try(chromedp.MouseClickXY(at.X, at.Y)) // the click may load the page again
		u.evaluate("user.hasHit()", &hit)
		return hit
	})
	return at
}

// fill replaces the text of a field, or chooses an option of a list.
func (u *user) fill(label, text string) {
	u.t.Helper()
	if label == "Data" {
		u.until("the data is shown as JSON", "user.showJSON()")
	}
	if u.find("field", label).Tag == "SELECT" {
		u.choose(label, text)
		return
	}
	u.clickOn("field", label)
	u.press("Ctrl a")
	u.write(text)
}

// fillTime sets a date and time field by its name. It uses no keys, since they depend on the browser's language.
func (u *user) fillTime(name, at string) {
	u.t.Helper()
	u.until("there is a field "+name, call("set", name, at))
}

// write types into the field that has the focus.
func (u *user) write(text string) {
	u.t.Helper()
	u.send(input.InsertText, input.InsertTextParams{Text: text})
}

// choose selects the option of a list that begins with a text.
func (u *user) choose(label, option string) {
	u.t.Helper()
	u.until(fmt.Sprintf("the list %q has the option %q", label, option), call("choose", label, option))
}

// sees waits until the page shows each text.
func (u *user) sees(texts ...string) {
	u.t.Helper()
	for _, text := range texts {
		u.find("text", text)
	}
}

// hears waits until the page has said a text in its corner, where it stays for some seconds only.
func (u *user) hears(text string) {
	u.t.Helper()
	u.until(fmt.Sprintf("the page says %q", text), call("heard", text))
}

// press presses keys one after the other, such as "j", "Enter" or "Ctrl k".
func (u *user) press(keys ...string) {
	u.t.Helper()
	for _, key := range keys {
		if len(key) == 1 { // one event, so that the page can keep the letter out of a field that it opens
			u.send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyDown, Key: key, Text: key})
			u.send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyUp, Key: key})
			continue
		}
		if key == "Ctrl Enter" { // chromedp would omit the character that a keyboard sends with this key
			u.send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyDown, Key: "Enter", Text: "\r", Modifiers: int64(kb.ModifierCtrl)})
			continue
		}
		plain, control := strings.CutPrefix(key, "Ctrl ")
		if named, ok := map[string]string{"Enter": kb.Enter, "Tab": kb.Tab, "Escape": kb.Escape, "End": kb.End}[plain]; ok {
			plain = named
		}
		var options []chromedp.KeyOption
		if control {
			options = append(options, chromedp.KeyModifiers(kb.ModifierCtrl))
		}
		u.run(chromedp.KeyEvent(plain, options...))
	}
}

// resize sets the size of the window in pixels. A mobile window follows the page's viewport tag, and overlays its scrollbars.
func (u *user) resize(width, height int64, mobile bool) {
	u.t.Helper()
	u.send(emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: width, Height: height, DeviceScaleFactor: 1, Mobile: mobile})
}

// phone and desktop set the size of the window.
func (u *user) phone()   { u.resize(390, 800, false) }
func (u *user) desktop() { u.resize(1280, 900, false) }

// setZone sets the time zone of the browser, such as "Europe/Berlin".
func (u *user) setZone(name string) {
	u.t.Helper()
	u.send(emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: name})
}

// setColorScheme makes the browser prefer "light" or "dark".
func (u *user) setColorScheme(scheme string) {
	u.t.Helper()
	u.send(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
}

// downloadTo makes the browser save its downloads in dir.
func (u *user) downloadTo(dir string) {
	u.t.Helper()
	u.send(browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: dir})
}

// screenshot writes a picture of the page to the folder PAGE_SHOTS, if that is set.
func (u *user) screenshot(name string) {
	u.t.Helper()
	dir := os.Getenv("PAGE_SHOTS")
	if dir == "" {
		return
	}
	png := u.get(chromedp.FullScreenshot(100))
	if err := os.WriteFile(filepath.Join(dir, strings.ReplaceAll(u.t.Name(), "/", "-")+"-"+name+".png"), png, 0o600); err != nil {
		u.t.Error(err)
	}
}
