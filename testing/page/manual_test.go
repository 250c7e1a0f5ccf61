package page_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/manual"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	manualDir = "../../node/manual/"
	sourceDir = "../../node/web/ui/src/"
)

// submatches returns the first group of each match of a pattern in a text, and fails the test if there is none.
func submatches(t *testing.T, pattern, text string) (found []string) {
	t.Helper()

	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	if len(found) == 0 {
		t.Fatalf("the pattern %s finds nothing", pattern)
	}

	return found
}

// declared returns the strings of a declaration in the web UI's source. The declaration ends at the next blank line.
func declared(t *testing.T, file, beginning string) []string {
	t.Helper()

	source := string(must(os.ReadFile(sourceDir + file))(t))
	_, rest, _ := strings.Cut(source, beginning)
	declaration, _, _ := strings.Cut(rest, "\n\n")

	return submatches(t, `"([^"]+)"`, declaration)
}

// The compiler accepts only a ManualPage for a form. So it is enough to check that type, and that no other file makes a link.
func TestLinksToTheManualResolve(t *testing.T) {
	for _, link := range declared(t, "manual.tsx", "export type ManualPage =") {
		page, anchor, _ := strings.Cut(link, "#")
		if _, err := os.Stat(manualDir + page + ".md"); err != nil {
			t.Errorf("%s: %v", link, err)
		}
		if _, err := manual.Read(page + ".md#" + anchor); err != nil {
			t.Errorf("%s: %v", link, err)
		}
	}

	files := slices.Concat(must(filepath.Glob(sourceDir+"*.ts*"))(t), must(filepath.Glob(sourceDir+"pages/*"))(t))
	address := regexp.MustCompile("[\"`]/docs")
	for _, file := range files {
		if filepath.Base(file) != "manual.tsx" && address.Match(must(os.ReadFile(file))(t)) {
			t.Errorf("%s has an unchecked link to the manual: use a component of manual.tsx", file)
		}
	}
}

func TestTheWebUILinksEachOwnRunError(t *testing.T) {
	linked := declared(t, "pages/run-error.tsx", "const ownTypes =")
	explained := submatches(t, `(?m)^## (\w+)$`, must(manual.Read("reference/run-errors.md"))(t))

	slices.Sort(linked)
	slices.Sort(explained)
	if !slices.Equal(linked, explained) {
		t.Errorf("run-error.tsx has the types\n%v\nbut run-errors.md has\n%v", linked, explained)
	}

	for _, errorType := range linked {
		if _, err := manual.Read("reference/run-errors.md#" + strings.ToLower(errorType)); err != nil {
			t.Error(err)
		}
	}
}

// inNewTab waits until the browser has another tab with a path in its address. It lets the user read there, and closes the tab.
func (u *user) inNewTab(path string, read func(tab *user)) {
	u.t.Helper()

	var opened target.ID
	wait.Until(u.t, "a new tab shows "+path, func() bool {
		for _, tab := range must(chromedp.Targets(u.ctx))(u.t) {
			if strings.Contains(tab.URL, path) {
				opened = tab.TargetID
			}
		}

		return opened != ""
	})

	ctx, closeTab := chromedp.NewContext(u.ctx, chromedp.WithTargetID(opened))
	defer closeTab()

	tab := &user{u.t, ctx}
	tab.until("the tab has loaded", `location.pathname.startsWith("/docs") && document.readyState === "complete"`)
	tab.evaluate(userScript, nil)
	read(tab)
}

func TestFormsErrorsAndSearchLeadToTheManual(t *testing.T) {
	const failsCode = `import time

class Timeout(Exception):
    pass

def execute(current_user, problem, **kwargs):
    if problem == "slow":
        time.sleep(3600)
    raise Timeout("the vendor is slow") if problem == "vendor" else ValueError(problem)
`

	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("webhooks of the shop"), Code: new(failsCode)}))(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("slow"), Code: new(failsCode), Timeout: new("1s")}))(t)
	u := visit(t, p, "/schedules?new=1")

	// The form keeps its text, and Tab reaches its buttons before the link.
	u.fill("Name", "Half a thought")
	u.until("the link is the form's last control", `[...document.querySelectorAll("main form :is(a, button, input, select)")].at(-1).textContent === "Help"`)
	u.click("Help")
	u.inNewTab("/docs/schedules", func(tab *user) { tab.sees("Cron schedules") })
	u.until("the form has its text", `document.querySelector("[name=name]").value === "Half a thought"`)

	open := func(function, problem, shown string) {
		run := must(c.RunFunction(patient(t), api.Call{ID: function, Data: []byte(`{"problem": "` + problem + `"}`), Wait: longest}))(t)
		u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + run.ID))
		u.sees(shown)
	}

	open("slow", "slow", "Timeout: ")
	u.click("How to fix Timeout")
	u.inNewTab("/docs/reference/run-errors", func(tab *user) {
		tab.until("the entry is the target", `document.querySelector(":target")?.textContent.includes("Timeout")`)
	})

	for problem, shown := range map[string]string{"typo": "ValueError: typo", "vendor": "Timeout: the vendor is slow"} {
		open("webhooks of the shop", problem, shown)
		if u.shows("control", "How to fix") {
			t.Errorf("%s is an exception of the code, but has a link to the manual", shown)
		}
	}

	u.click("Rerun…")
	u.click("Help")
	u.inNewTab("/docs/failures", func(tab *user) { tab.sees("rerun") })
	u.click("Cancel")

	u.press("Ctrl k")
	u.write("webhooks")
	u.until("the manual follows the records", `/^Page Function( Manual)+$/.test([...document.querySelectorAll("#found small")].map(kind => kind.textContent).join(" "))`)
	u.screenshot("search")
	u.click("Manual")
	u.inNewTab("/docs/webhooks", func(tab *user) { tab.sees("Webhooks") })
}

func TestCodeInTheManualScrollsByKeyAndIsCopied(t *testing.T) {
	const commands = "belfry trigger preview '0 9 * * MON#1' --from 2027-01-01 --count 2"

	p, _ := startNode(t)
	u := visit(t, p, "/docs/cron-syntax")
	u.phone()
	u.find("control", "Copy")

	u.evaluate(`document.querySelector(".code button").focus()`, nil)
	u.press("Tab", kb.ArrowRight)
	u.until("the second block has scrolled", `document.activeElement.matches("pre[tabindex]") && document.activeElement.scrollLeft > 0`)

	u.evaluate(`navigator.clipboard.writeText = async text => { window.copied = text }`, nil)
	u.press("Tab", "Enter")
	u.until("the command is copied without its prompt and output", fmt.Sprintf("window.copied === %q", commands))

	// Over plain HTTP, a page from another machine has no navigator.clipboard.
	u.evaluate(`delete Navigator.prototype.clipboard; addEventListener("copy", event => { window.selected = event.target.value })`, nil)
	u.press("Enter")
	u.until("the command is copied as a selection", fmt.Sprintf("window.selected === %q", commands))

	u.run(chromedp.Navigate("http://" + p.HTTP + "/docs/concepts"))
	u.until("the diagram is shown", `document.querySelector("main img").naturalWidth`)
	u.screenshots("diagram")

	u.run(chromedp.Navigate("http://" + p.HTTP + "/docs/recipes"))
	u.screenshots("code")

	u.send(emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	u.run(chromedp.Reload())
	u.until("without scripts, code has colours and no button", `document.querySelector("pre .keyword") && !document.querySelector(".code button")`)
}

func TestTheManualNeedsNoLogin(t *testing.T) {
	n := startClosed(t)
	u := visit(t, n.Process, "/")

	u.sees("Log in to Belfry")
	u.screenshot("login")
	u.click("Manual")
	u.inNewTab("/docs/", func(tab *user) {
		tab.evaluate(`document.querySelector("input[name=q]").focus()`, nil)
		tab.write("daylight saving time")
		tab.press("Enter")
		tab.until("a hit leads to the schedules", `location.search.includes("daylight") && document.querySelector("main a[href^='/docs/schedules']")`)
	})
}
