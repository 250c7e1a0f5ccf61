package page_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// picture writes the top of the page to the folder PAGE_SHOTS, if that is set, for node/manual/pictures.
func (u *user) picture(name string, height int64) {
	u.t.Helper()

	dir := os.Getenv("PAGE_SHOTS")
	if dir == "" {
		return
	}

	u.resize(1280, height, false)
	defer u.desktop()

	u.until("the message in the corner is gone", `!document.querySelector(".said").textContent`)
	u.evaluate("scrollTo(0, 0)", nil)

	png := u.get(chromedp.CaptureScreenshot())
	if err := os.WriteFile(filepath.Join(dir, name+".png"), png, 0o600); err != nil {
		u.t.Error(err)
	}
}

// A reader follows the steps of node/manual/web-ui.md. With PAGE_SHOTS, the test also takes the pictures of those steps.
func TestTheQuickstartOfTheWebUI(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/")

	guide := string(must(os.ReadFile(manualDir + "web-ui.md"))(t))
	_, rest, _ := strings.Cut(guide, "```python\n")
	code, _, _ := strings.Cut(rest, "```")

	u.beginNew("Functions", "New function", "Send report")
	u.fill("Code", code)
	u.click("Create")
	u.sees("What uses it")
	u.fill("email", "ann@example.com")
	u.click("Run Ctrl")
	u.sees("Completed", "Sending the report to ann@example.com")
	u.picture("function", 660)

	u.click("Schedule it")
	u.sees("Next 5 runs")
	u.fill("Name", "Weekday report")
	u.fill("When, as cron", "0 9 * * 1-5")
	u.fill("email", "ann@example.com")
	u.sees("At 09:00 Berlin time", "Monday", "Show UTC")
	u.picture("schedule", 900)
	u.click("Create")
	u.hears("Weekday report is scheduled")

	u.beginNew("Scheduled items", "New item", "Report for Bob")
	u.choose("What runs", "Send report")
	u.fillTime("run_date_time", time.Now().AddDate(0, 0, 1).Format("2006-01-02T15:04"))
	u.fill("email", "bob")
	u.click("Create")
	u.sees("Queued", "What happened")
	u.click("Run now…")
	u.click("Run now")
	u.sees("bob is not an e-mail address")

	u.click("Timeline")
	u.find("control", "Resolve: Report for Bob")
	u.click("Report for Bob")
	u.find("control", "Copy link")
	u.sees("Traceback", "changed due: ")
	u.until("the user is not credited with what the start has set", `!/status: |run: none|started date/.test(document.body.innerText)`)
	u.picture("failure", 630)

	u.click("Rerun…")
	u.fill("email", "bob@example.com")
	u.click("Rerun")
	u.sees("Sending the report to bob@example.com", "Completed")
	u.click("Timeline")
	u.sees("Nothing needs attention.")
}
