package page_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/wait"
)

// emailCode is the example of the user's guide.
const emailCode = `from valstorm.models import User

def execute(current_user: User, **kwargs):
    # 'kwargs' contains any data you pass when scheduling
    target_email = kwargs.get('target_email')
    print(f"Hello {current_user.name}, sending email to {target_email}")
    return {"status": "success"}
`

// reportAPICode fetches its data from an API with a key. It reads the key at import, as most SDKs do.
const reportAPICode = `import os, urllib.request

KEY = os.environ["REPORT_KEY"]

def execute(current_user, **kwargs):
    print("calling with", KEY)
    request = urllib.request.Request("%s/" + kwargs.get("report_type"), headers={"Authorization": KEY})
    return urllib.request.urlopen(request).read().decode()
`

// reportAPI is a vendor's API that accepts one key.
type reportAPI struct {
	url     string
	key     atomic.Value
	served  sync.Map      // paths
	release chan struct{} // lets the report "slow" end
}

func startReportAPI(t *testing.T) *reportAPI {
	vendor := &reportAPI{release: make(chan struct{})}
	vendor.key.Store(firstKey)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != vendor.key.Load() {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		if strings.HasSuffix(r.URL.Path, "/slow") {
			select {
			case <-vendor.release:
			case <-t.Context().Done():
			}
		}

		vendor.served.Store(r.URL.Path, true)
		fmt.Fprint(w, "figures of ", r.URL.Path)
	}))
	t.Cleanup(server.Close)

	vendor.url = server.URL
	return vendor
}

func (v *reportAPI) serves(t *testing.T, path string) {
	t.Helper()
	wait.Until(t, "the API has served "+path, func() bool { _, served := v.served.Load(path); return served })
}

// An editor does all that the user's guide describes in the browser alone, with a key that is rotated on the way.
func TestTheUsersGuideNeedsNoTerminal(t *testing.T) {
	n := startClosed(t)
	vendor := startReportAPI(t)
	u := visit(t, n.Process, "/")
	u.logIn("ann", n.addUser("ann", "editor"))

	guideFunctions(u, vendor)
	guideSchedules(u, vendor)
	guideItemsAndRotation(u, vendor)
	guideLead(u)

	u.click("Audit log")
	u.choose("Kind", "Secrets")
	u.sees("REPORT_KEY", "got a new value")
	u.screenshot("audit")
	u.checkHidden(n.Process, firstKey, secondKey)
}

// beginNew opens the form for a new record, and names it.
func (u *user) beginNew(page, button, name string) {
	u.t.Helper()
	u.click(page)
	u.click(button)
	u.find("control", "Create") // the list has a field "Name", too
	u.fill("Name", name)
}

// A function must define execute, which gets the user and the data.
func guideFunctions(u *user, vendor *reportAPI) {
	u.beginNew("Functions", "New function", "Send Email")
	u.fill("Code", "def main():\n    pass\n")
	u.click("Create")
	u.until("the error asks for execute", `document.querySelector(".error")?.textContent.includes("execute")`)
	u.fill("Code", emailCode)
	u.click("Create")
	u.sees("What uses it")
	u.fill("Data", `{"target_email": "bo@example.com"}`)
	u.click("Run Ctrl")
	u.sees("Hello ann, sending email to bo@example.com", "Completed")

	u.beginNew("Functions", "New function", "Send Email")
	u.click("Create")
	u.hasErrorAt(".field:has([name=name])", "Send Email")
	u.fillTime("name", "")
	u.click("Create")
	u.hasErrorAt(".field:has([name=name])", "“Name” is missing")
	u.fill("Name", "Generate Report Script")
	u.fill("Code", fmt.Sprintf(reportAPICode, vendor.url+"/v1"))
	u.click("Create")
	u.click("Settings")
	u.click("Add a secret")
	u.fill("Name", "REPORT_KEY")
	u.fill("Value", firstKey)
	u.click("Store the secret")
	u.hears("The settings are saved")
}

// A schedule repeats by its cron line with static data, runs the newest code, and can be paused.
func guideSchedules(u *user, vendor *reportAPI) {
	u.beginNew("Schedules", "New schedule", "Weekly Report")
	u.choose("Time zone", "UTC")
	for _, example := range [][]string{{"0 8 * * 1", "08:00 UTC", "Monday"}, {"*/15 * * * *", "15 minutes"}, {"0 12 * * 5", "12:00 UTC", "Friday"}} {
		u.fill("When", example[0])
		u.sees(example[1:]...)
	}
	u.choose("What runs", "Generate Report Script")
	u.fill("Data", `{"report_type": "summary"}`)
	u.click("Create")
	u.hears("is scheduled")
	u.sees("Who changed it", "Berlin (you)")
	u.screenshot("schedule")

	u.click("Change")
	u.fill("When", "* * * * * *") // the test cannot wait for Friday
	u.click("Save")
	u.hears("Saved")
	vendor.serves(u.t, "/v1/summary")

	u.click("Functions")
	u.find("control", "New function")
	u.click("Generate Report Script")
	u.fill("Code of", fmt.Sprintf(reportAPICode, vendor.url+"/v2"))
	u.click("Save the code")
	u.hears("Version 2 is saved")
	vendor.serves(u.t, "/v2/summary")

	u.click("Schedules")
	u.find("control", "New schedule") // the function's page has runs with the same name
	u.click("Weekly Report")
	u.click("Pause…")
	u.click("Pause")
	u.sees("Paused by ann", "Nothing runs until it is resumed")
}

// An item is Queued, runs, and ends as Completed, Failed or Canceled. Its time is shown in the user's zone and stored in UTC.
func guideItemsAndRotation(u *user, vendor *reportAPI) {
	berlin := must(time.LoadLocation(zone))(u.t)
	due := time.Now().UTC().Truncate(24 * time.Hour).Add(3*24*time.Hour + 12*time.Hour)
	queue := func(kind string) {
		u.beginNew("Scheduled items", "New item", "Report "+kind)
		u.choose("What runs", "Generate Report Script")
		u.fillTime("run_date_time", due.In(berlin).Format("2006-01-02T15:04"))
		u.fill("Data", `{"report_type": "`+kind+`"}`)
		u.click("Create")
		u.sees("Queued", "What happened")
	}

	queue("unwanted")
	u.until("the time is stored in UTC, and shown for Berlin", fmt.Sprintf(`document.querySelector("time[datetime^='%s']")?.textContent.includes(%q)`,
		due.Format("2006-01-02T15:04"), due.In(berlin).Format("15:04")))
	u.click("Cancel…")
	u.click("Cancel the item")
	u.sees("Canceled")

	queue("slow")
	u.click("Run now…")
	u.click("Run now")
	u.sees("Running")
	close(vendor.release)
	u.sees("Completed", "figures of /v2/slow")

	vendor.key.Store(secondKey)
	queue("rotated")
	u.click("Run now…")
	u.click("Run now")
	u.sees("Failed", "HTTP Error 401")

	u.click("Secrets")
	u.setSecret("Replace REPORT_KEY", secondKey)
	u.click("Runs")
	u.click("Report rotated")
	u.click("Rerun")
	u.sees("Data")
	u.press("Ctrl s")
	u.sees("figures of /v2/rotated", "calling with ***")
	u.screenshot("rotated")
}

// A process runs one day after a lead is created: by an item that links an automation, or by a rule that makes such items.
func guideLead(u *user) {
	u.beginNew("Automations", "New automation", "Welcome")
	u.fillTime("step-0-name", "mail")
	u.choose("What runs", "Send Email")
	u.click("Create")
	u.hears("Welcome is saved")

	u.beginNew("Scheduled items", "New item", "Welcome Cy")
	u.choose("What runs", "Welcome")
	u.fillTime("run_date_time", time.Now().AddDate(0, 0, 1).Format("2006-01-02T15:04"))
	u.click("Create")
	u.sees("Queued", "What happened")
	u.click("Run now…")
	u.click("Run now")
	u.sees("Completed", "success")

	u.beginNew("Rules", "New rule", "Follow up")
	u.fill("With the subject", "lead.created")
	u.fill("Run", "Send Email")
	u.fill("After", "1d")
	u.click("Create")
	u.sees("run Send Email after 1 day")
	u.click("Send a message…")
	u.fill("Data", `{"target_email": "lead@example.com"}`)
	u.click("Send")
	u.sees("Follow up made an item")
	u.click("an item")
	u.sees("Queued", "Made by the rule", "lead@example.com")
	u.screenshot("lead")
}
