package cluster_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// campaignOfTheManual returns the first block of a page in a language, with a timeout of seconds in place of days.
func campaignOfTheManual(t *testing.T, page, language string) string {
	t.Helper()
	block := examples.InLanguage(examples.Page(t, page), language)[0]
	if !strings.Contains(block, `"3d"`) {
		t.Fatalf("the manual's campaign has no timeout of 3d:\n%s", block)
	}
	return strings.Replace(block, `"3d"`, fmt.Sprintf(`"%ds"`, setting.Number(t, "CAMPAIGN_SECONDS", 10)), 1)
}

// The campaign of the manual greets each customer once. It reminds each one once who has not replied, and no other.
func TestACampaignForManyCustomers(t *testing.T) {
	customers := setting.Number(t, "CAMPAIGN_CUSTOMERS", 0)
	if customers == 0 {
		t.Skip("make campaign runs this test")
	}
	// send is a line of Python that appends a mail to a file.
	send := func(file string) string {
		return fmt.Sprintf(`with open(%q, "a") as f: f.write(f"{text}/{email}\n")`, file)
	}
	t.Run("as Python", func(t *testing.T) {
		p, mails := start(cluster.New(t)), filepath.Join(t.TempDir(), "mails")
		create(t, p.Client(api.Admin), "campaign", strings.Replace(campaignOfTheManual(t, "steps.md", "python"), `print(f"{text} to {email}")`, send(mails), 1))
		runCampaign(t, p, api.ItemInput{Function: &api.RefInput{IDOrName: "campaign"}}, customers, mails)
	})
	t.Run("as an automation", func(t *testing.T) {
		p, mails := start(cluster.New(t)), filepath.Join(t.TempDir(), "mails")
		create(t, p.Client(api.Admin), "mail", "def execute(current_user, email, text, **kwargs):\n    "+send(mails)+"\n")
		mustRun(t, p, "automation", "create", "--name", "drip", "--steps", "@"+tempFile(t, "campaign.json", campaignOfTheManual(t, "automations.md", "json")))
		runCampaign(t, p, api.ItemInput{Automation: &api.RefInput{IDOrName: "drip"}}, customers, mails)
	})
}

// runCampaign schedules an item for each customer. A third reply: half of these at once, and half when their run waits.
func runCampaign(t *testing.T, p *cluster.Process, item api.ItemInput, customers int, mails string) {
	t.Helper()
	c, begin := p.Client(api.Admin), time.Now()
	inParallel(t, customers, func(n int) error {
		in := item
		in.Name, in.Key, in.After, in.Data = new("campaign"), new(fmt.Sprint("campaign/", n)), new("0s"), fmt.Appendf(nil, `{"email":"%d@example.com"}`, n)
		created, err := c.Items().Create(t.Context(), in)
		if err == nil && n%6 == 3 {
			err = waitForTheWait(t, c, created.ID)
		}
		if err == nil && n%3 == 0 {
			_, err = c.SignalRun(t.Context(), api.Signal{Key: *in.Key, Name: "replied"})
		}
		return err
	})
	started := time.Since(begin)
	waitForItemsToEnd(t, c, customers)
	took, sent, reminders := time.Since(begin), cluster.Journal(t, mails), 0
	for n := range customers {
		hello, reminder := sent[fmt.Sprintf("hello/%d@example.com", n)], sent[fmt.Sprintf("reminder/%d@example.com", n)]
		if want := min(n%3, 1); hello != 1 || reminder != want {
			t.Fatalf("customer %d got %d greetings and %d reminders, want 1 and %d", n, hello, reminder, want)
		}
		reminders += reminder
	}
	v := cluster.Judge(t, p.Conn())
	t.Logf("%d customers, started and answered in %v, done in %v: %d replied, %d reminders; items %v, %d events; the judge: %v",
		customers, started.Round(time.Millisecond), took.Round(time.Millisecond), (customers+2)/3, reminders, v.Counts(), v.Events, v.Outcome())
}

// waitForTheWait returns when the run of an item waits for its signal.
func waitForTheWait(t *testing.T, c *client.Client, item string) error {
	const pause = 20 * time.Millisecond
	for ctx := wait.Context(t); ; sleep(ctx, pause) {
		run, err := c.GetRun(ctx, "run_"+strings.TrimPrefix(item, "sci_"))
		if err != nil && !api.Is(err, api.NotFound) || run.Waiting != nil && len(run.Waiting.Signals) > 0 {
			return err
		}
	}
}
