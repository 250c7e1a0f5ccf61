package page_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// importsCode prints more than Belfry keeps, and fails. The first attempt prints one line.
const importsCode = `import valstorm

def execute(current_user, **kwargs):
    if valstorm.run.attempt == 1:
        print("no connection")
        raise valstorm.Retry(after=0)
    for n in range(60_000):
        print("row", n, "of the customers")
    print("\033[31mrow 60000 has no name\033[0m")
    raise ValueError("the import has failed")
`

// A user reads the beginning and the end of a long output, searches it, copies and downloads it, and looks at the first
// attempt.
func TestReadALongOutput(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Import"), Code: new(importsCode), Retry: &api.RetryInput{MaxAttempts: new(2)}}))(t)
	run := must(c.RunFunction(patient(t), api.Call{ID: "Import", Wait: longest}))(t)
	dir := t.TempDir() // before the browser starts, which writes there until it ends
	u := visit(t, p, "/runs/"+run.ID)
	u.sees("row 0 of the customers", "that Belfry did not keep", "row 60000 has no name")
	u.screenshot("long output")

	u.fill("Search the output", "ROW 59999 ")
	u.sees("1 line")
	u.fill("Search the output", "ROW 59999 of the moon")
	u.sees("No line has it; ", "were not kept")
	u.fill("Search the output", "row 100")
	u.sees("111 lines") // 100, 1000 to 1009, and 10000 to 10099
	u.press("Enter")
	u.sees("1 of 111 lines", "row 105 of the customers")
	u.click("Previous match")
	u.sees("111 of 111 lines", "row 10099 of the customers")
	u.screenshot("found")

	u.send(emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	for _, name := range []string{"clipboard-read", "clipboard-write"} {
		u.send(browser.SetPermission, browser.SetPermissionParams{Permission: &browser.PermissionDescriptor{Name: name}, Setting: browser.PermissionSettingGranted})
	}
	u.click("Copy")
	u.hears("lines copied")
	copied := u.get(chromedp.Evaluate[string]("navigator.clipboard.readText()", chromedp.EvalAwaitPromise))
	if lines := strings.Split(copied, "\n"); lines[0] != "row 0 of the customers" || lines[len(lines)-2] != "row 60000 has no name" {
		t.Errorf("the copy begins with %q and ends with %q, want the first and the last line without colours", lines[0], lines[len(lines)-2])
	}

	u.downloadTo(dir)
	u.click("Download")
	file := filepath.Join(dir, "Import-"+run.ID+"-attempt-2.txt")
	wait.Until(t, "the output is downloaded", func() bool {
		text, err := os.ReadFile(file)
		return err == nil && strings.Contains(string(text), "  stdout  row 0 of the customers\n") && strings.HasSuffix(string(text), "  stdout  row 60000 has no name\n")
	})

	u.choose("Attempt", "Attempt 1")
	u.sees("no connection", "raise valstorm.Retry(after=0)")
	if u.shows("text", "row 0 of the customers") {
		t.Error("the page shows the output of the second attempt, although the first one is chosen")
	}
	u.screenshot("first attempt")
}

// A progress bar grows on the page. Text that a run prints does not control the page.
func TestAProgressBarGrowsOnThePage(t *testing.T) {
	p, c := startNode(t)
	code := `import os, sys, time

def execute(current_user, file, **kwargs):
    print("\033[1;32mready\033[0m <b>now</b>")
    for n in (20, 40, 100):
        print(f"\r{n} %", end="", file=sys.stderr, flush=True)
        while n < 100 and not os.path.exists(f"{file}{n}"):
            time.sleep(0.01)
`
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Bar"), Code: &code}))(t)
	file := filepath.Join(t.TempDir(), "step")
	run := must(c.RunFunction(patient(t), api.Call{ID: "Bar", Data: []byte(`{"file": "` + file + `"}`)}))(t)
	u := visit(t, p, "/runs/"+run.ID)
	for _, step := range []string{"20", "40"} {
		u.sees("ready <b>now</b>", step+" %")
		u.screenshot("at " + step)
		if err := os.WriteFile(file+step, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	u.sees("Completed", "100 %")
	for _, step := range []string{"20 %", "40 %"} {
		if u.shows("text", step) {
			t.Errorf("the page still shows %s", step)
		}
	}
}
