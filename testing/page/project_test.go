package page_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/testing/cluster"
)

// applyFiles writes files into a project and applies it.
func applyFiles(t *testing.T, p *cluster.Process, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, errs, status := p.Belfry("apply", dir); status != 0 {
		t.Fatalf("apply ends with %d: %s%s", status, out, errs)
	}
}

const (
	reportFile = `# /// script
# [tool.belfry]
# include = ["texts.py"]
#
# [[tool.belfry.trigger]]
# name = "Weekly"
# cron_schedule = "0 12 * * 5"
# ends_at = "2100-01-01T00:00:30Z"
# ///
import texts


def execute(current_user, **kwargs):
    return texts.TITLE
`
	shopFile = `project = "shop"
[[calendar]]
name = "Bank"
closed = ["sun"]
[[limit]]
name = "Mail"
functions = ["report"]
rate = "5/1m"
[[rule]]
name = "Leads"
subject = "crm.lead.created"
function = "report"
[[automation]]
name = "Welcome"
steps = [{name = "first", function = "report"}]
`
)

// A person changes one field of each record that a file owns. Only that field differs from the file afterwards.
func TestRecordsNameTheirFileAndWhatWasChangedByHand(t *testing.T) {
	p, _ := startNode(t)
	dir := t.TempDir()
	applyFiles(t, p, dir, map[string]string{"belfry.toml": shopFile, "report.py": reportFile, "texts.py": "TITLE = 'one'\n"})
	u := visit(t, p, "/")
	for _, c := range [][3]string{
		{"calendars", "Bank", "belfry.toml"}, {"limits", "Mail", "belfry.toml"}, {"rules", "Leads", "belfry.toml"},
		{"automations", "Welcome", "belfry.toml"}, {"schedules", "Weekly", "report.py"},
	} {
		u.run(chromedp.Navigate("http://" + p.HTTP + "/" + c[0]))
		u.click(c[1])
		u.sees("From " + c[2] + " of the project shop.")
		u.press("e")
		u.sees("A change here stays until the file changes that field too, and belfry export brings it into git.")
		u.fill("Name", c[1]+" 2")
		u.click("Save")
		u.sees("Changed manually: name.")
	}
	applyFiles(t, p, dir, map[string]string{"report.py": strings.Replace(reportFile, "0 12", "0 13", 1)})
	u.sees("applied report.py of shop: changed schedule: 0 12 * * 5 → 0 13 * * 5", "applied report.py of shop: created")
	if text := u.text(); strings.Contains(text, "stored") || strings.Contains(text, "applied:") {
		t.Errorf("the history shows hashes:\n%s", text)
	}
	u.screenshots("schedule")
	u.press("e")
	u.until("the form marks only the name", `[...document.querySelectorAll(".by-hand [name]")].map(field => field.name).join() === "name"`)
	u.screenshots("form")
	u.click("Cancel")
	u.click("Copy…")
	u.click("Create")
	u.hears("(copy) is scheduled")
	u.sees("Who changed it")
	if u.shows("text", "of the project") {
		t.Errorf("the copy names a file:\n%s", u.text())
	}
}

// openFile is the text of the editor that shows a file.
const openFile = `document.querySelector(".files .code")?.shadowRoot?.querySelector(".cm-content")?.textContent`

// Versions differ in a helper only. Saving on the page keeps the files, the owner and the line ends of Windows.
func TestVersionsKnowTheirFiles(t *testing.T) {
	p, c := startNode(t)
	dir := t.TempDir()
	applyFiles(t, p, dir, map[string]string{"belfry.toml": `project = "shop"`, "report.py": reportFile, "texts.py": "TITLE = 'one'\n"})
	applyFiles(t, p, dir, map[string]string{"texts.py": "TITLE = 'two'\n"})
	u := visit(t, p, "/functions")
	u.click("report")
	u.click("texts.py")
	u.until("the file shows its text", openFile+`?.includes("'two'")`)
	u.sees("From report.py of the project shop.")
	u.click("Versions")
	u.click("texts.py changed")
	u.until("the file shows both texts", `/'one'.*'two'/s.test(`+openFile+`)`)
	u.screenshots("versions")
	u.click("Version 1")
	u.click("Restore version 1")
	u.sees("Changed manually: files.")

	if _, errs, status := p.Belfry("function", "update", "report", "--file", writeCode(t, strings.ReplaceAll(reportFile, "\n", "\r\n"))); status != 0 {
		t.Fatal(errs)
	}
	u.sees("version 4")
	u.clickOn("field", "Code of report")
	u.press("Ctrl End", "#", "Ctrl s")
	u.hears("Version 5 is saved")
	u.click("Settings")
	u.fill("Timeout", "1m")
	u.click("Save the settings")
	u.hears("The settings are saved")
	u.screenshots("function")
	f := must(c.Functions().Get(patient(t), "report"))(t)
	slices.Sort(f.ChangedByHand)
	if f.Code != strings.ReplaceAll(reportFile, "\n", "\r\n")+"#" || f.Files["texts.py"] != "TITLE = 'one'\n" || !slices.Equal(f.ChangedByHand, []string{"code", "files", "timeout"}) {
		t.Errorf("got the code %q, the files %q and the changes %q", f.Code, f.Files, f.ChangedByHand)
	}
}

func writeCode(t *testing.T, code string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "code.py")
	if err := os.WriteFile(file, []byte(code), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// A person limits the lists to one project, and cancels all its items. Those of another project stay.
func TestTheSwitcherLimitsListsAndBulkChangesToAProject(t *testing.T) {
	p, _ := startNode(t)

	u := visit(t, p, "/items")
	u.sees("Scheduled items")
	u.until("there is no switcher without projects", `!document.querySelector("nav select")`)

	for _, project := range []string{"shop", "crm"} {
		applyFiles(t, p, t.TempDir(), map[string]string{
			"belfry.toml":        `project = "` + project + `"`,
			project + "_mail.py": "# /// script\n# [tool.belfry]\n# ///\ndef execute(current_user, **kwargs): pass\n",
		})
		if out, errs, status := p.Belfry("item", "create", "--name", "letter of "+project, "--function", project+"_mail", "--in", "24h"); status != 0 {
			t.Fatal(out, errs)
		}
	}
	u.sees("letter of shop", "letter of crm")

	u.choose("Project", "shop")
	u.run(chromedp.Reload())
	u.sees("This page shows only the project shop.", "letter of shop")
	u.until("the other project is hidden", `!document.body.innerText.includes("letter of crm")`)
	u.screenshots("light")
	u.setColorScheme("dark")
	u.screenshots("dark")

	u.click("Cancel all that match…")
	u.sees("1 queued item matches: project shop")
	u.click("Cancel 1 item")
	u.hears("1 item")

	u.click("Secrets")
	u.sees("This page is not limited to the project shop.")
	u.click("Show all projects")

	if out, _, _ := p.Belfry("item", "list", "--status", "Queued"); !strings.Contains(out, "letter of crm") || strings.Contains(out, "letter of shop") {
		t.Errorf("the queued items are:\n%s", out)
	}
	u.click("Scheduled items")
	u.sees("letter of crm")
}
