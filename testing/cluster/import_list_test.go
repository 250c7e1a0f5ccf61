package cluster_test

import (
	"bytes"
	"encoding/json/v2"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// office imports a sheet of appointments. Its function writes each address to the file journal.
type office struct {
	*repo
	t *testing.T
	c *client.Client
}

func newOffice(t *testing.T) office {
	t.Helper()
	setting.Long(t)
	t.Parallel()

	r := newRepo(t, start(cluster.New(t)), map[string]string{"journal": ""})
	o := office{r, t, r.p.Client(api.Admin)}

	create(t, o.c, "remind", fmt.Sprintf("def execute(current_user, email, **kwargs):\n    with open(%q, 'a') as f:\n        print(email, file=f)\n", filepath.Join(r.dir, "journal")))
	return o
}

const appointmentsHead = "ID,Email,Due,Status\n"

// command saves the rows, and returns the command that imports them.
func (o office) command(rows ...string) string {
	o.write("sheet.csv", appointmentsHead+strings.Join(rows, "\n"))
	return "item create-many " + filepath.Join(o.dir, "sheet.csv") + " --function remind --time-zone UTC"
}

// queued returns the queued items by their address and day, such as "ann 01".
func (o office) queued() map[string]api.Item {
	o.t.Helper()
	page := must[api.Page[api.Item]](o.t)(o.c.Items().List(o.t.Context(), api.ItemList{
		List: api.List{Limit: new(api.PageMax)}, ItemFilter: api.ItemFilter{Status: api.Queued},
	}))

	items := map[string]api.Item{}
	for _, item := range page.Records {
		var data struct {
			Email string `json:"email"`
		}
		if err := json.Unmarshal(item.Data, &data); err != nil {
			o.t.Fatal(err)
		}

		name := data.Email + item.RunDateTime.Std().UTC().Format(" 02")
		for items[name].ID != "" {
			name += " again"
		}
		items[name] = item
	}
	return items
}

func (o office) hasQueued(want ...string) {
	o.t.Helper()
	if got := slices.Sorted(maps.Keys(o.queued())); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		o.t.Fatalf("queued are %q, want %q", got, want)
	}
}

func (o office) runNow(name string) {
	o.t.Helper()
	id := o.queued()[name].ID

	must[api.Item](o.t)(o.c.StartItem(o.t.Context(), api.ItemStart{ID: id}))
	must[api.Item](o.t)(o.c.WaitItem(o.t.Context(), id))
}

func (o office) cancel(name string) {
	o.t.Helper()
	must[api.Item](o.t)(o.c.CancelItem(o.t.Context(), api.Cancel{ID: o.queued()[name].ID}))
}

// importAsWebUI imports the saved sheet as the list visits.
func (o office) importAsWebUI(restoresCanceled bool) {
	o.t.Helper()
	request := api.JSON(map[string]any{
		"file": []byte(o.read("sheet.csv")), "function": "remind", "name": "remind", "list": "Visits", "identity": []string{"ID"},
		"skip": []map[string]string{{"column": "Status", "value": "paid"}}, "new_rows": "additions",
		"cancel_missing": true, "restore_canceled": restoresCanceled,
	})

	response, err := http.Post("http://"+o.p.HTTP+"/api/import", "application/json", bytes.NewReader(request))
	if err != nil {
		o.t.Fatal(err)
	}
	defer response.Body.Close()

	if body := must[[]byte](o.t)(io.ReadAll(response.Body)); !bytes.HasSuffix(body, []byte(`"ended":true}`+"\n")) {
		o.t.Fatalf("the import responds with %s", body)
	}
}

const (
	ann = "1,ann,2099-03-01 09:00,open"
	bob = "2,bob,2099-03-02 09:00,open"
	cy  = "3,cy,2099-03-03 09:00,open"

	asList = " --list visits --identify ID"
)

func TestAListFollowsItsSheet(t *testing.T) {
	o := newOffice(t)

	o.run(2, o.command(ann, bob, cy)+" --list visits", "add --identify ID")
	o.run(0, o.command(ann, bob, cy)+asList, "stored 3 items")

	moved := o.command("1,ann,2099-03-11 09:00,open", "2,bo,2099-03-02 09:00,open", cy) + asList
	o.run(0, moved+" --dry-run", "due 2099-03-01T09:00:00Z → 2099-03-11T09:00:00Z", `email "bob" → "bo"`, "2 changed, 1 stored before")
	o.run(0, moved, "stored 0 items, 2 changed, 1 stored before")
	o.hasQueued("ann 11", "bo 02", "cy 03")

	o.run(0, o.command(ann, bob, cy)+asList, "2 changed")
	o.hasQueued("ann 01", "bob 02", "cy 03")

	// Neither the function's name nor its parameters are part of the identity.
	o.write("new.py", "def execute(current_user, email, **kwargs):\n    print(kwargs.get('id'))\n")
	o.run(0, "function update remind --name notify --file "+filepath.Join(o.dir, "new.py"))
	o.run(0, strings.Replace(o.command(ann, bob, cy), "remind", "notify", 1)+asList, "stored 0 items, 3 changed")
	o.run(0, "function update notify --name remind")

	o.runNow("ann 01")
	o.run(0, o.command(ann, bob, cy)+asList+" --run-again moved", "stored 0 items, 2 stored before, 1 already run") // it has run early
	o.cancel("bob 02")
	edited := o.command("1,anne,2099-03-01 09:00,open", bob, "3,cy,2099-03-03 09:00,Paid") + asList + " --skip Status=paid"
	o.run(0, edited, "1 already run, 1 canceled before, 1 skipped", "--run-again", "--restore-canceled", "--cancel-missing")
	o.hasQueued("cy 03")

	o.run(0, edited+" --run-again changed --restore-canceled --cancel-missing", "1 restored, 1 to run again, 1 missing and canceled")
	o.hasQueued("anne 01", "bob 02")

	// A refused row keeps its item, and one without an identity may be any row.
	o.run(1, o.command("1,anne,soon,open", bob, "2,eve,2099-03-05 09:00,open")+asList+" --cancel-missing", `line 4 has ID "2" too`, "3 refused")
	o.run(1, o.command(bob, ",anne,2099-03-01 09:00,open")+asList+" --cancel-missing", "refused line 3")
	o.hasQueued("anne 01", "bob 02")

	// Another list may have the same IDs, but the same reminder raises a question.
	o.run(0, o.command("1,dan,2099-03-07 09:00,open")+" --list calls --identify ID", "stored 1 item")
	o.run(2, o.command(bob)+" --list vists --identify ID", "nothing was stored", "--new-rows")
	o.hasQueued("anne 01", "bob 02", "dan 07")

	o.run(0, "item cancel-many --list Visits", "canceled 2 items")
	o.hasQueued("dan 07")
}

func TestRowsWithoutAnIdentityAreNotDoubledInSilence(t *testing.T) {
	o := newOffice(t)
	o.run(0, o.command(ann, bob, cy), "stored 3 items")

	corrected := o.command(ann, "2,bo,2099-03-02 09:00,open", "3,cy,2099-03-13 09:00,open")
	o.run(0, corrected+" --new-rows corrections", "stored 0 items, 2 changed, 1 stored before")
	o.hasQueued("ann 01", "bo 02", "cy 13")

	o.run(0, o.command(ann, bob, cy)+" --new-rows corrections", "2 changed")
	o.run(0, o.command(ann, bob, cy), "stored 0 items, 3 stored before")

	o.run(0, "function update remind --name notify")
	o.run(0, strings.Replace(o.command(ann, bob, cy), "remind", "notify", 1), "stored 0 items, 3 stored before")
	o.run(0, "function update notify --name remind")

	// A key that comes later finds the items too, and then identifies its row.
	o.run(0, o.command(ann, bob, cy)+" --key visit/{{ID}}", "stored 0 items, 3 changed")
	o.run(0, o.command(ann, bob, "3,cy,2099-03-23 09:00,open")+" --key visit/{{ID}}", "stored 0 items, 1 changed")
	o.hasQueued("ann 01", "bob 02", "cy 23")
	o.run(0, o.command(ann, bob, cy)+" --key visit/{{ID}}", "stored 0 items, 1 changed")

	o.run(0, "item cancel-many --status queued")
	o.run(0, o.command(ann, bob, cy), "3 canceled before")
	o.run(0, o.command(ann, bob, cy)+" --restore-canceled", "3 restored")
	o.run(0, o.command(ann, bob, cy)+" --restore-canceled", "stored 0 items, 3 stored before")

	// A script may add rows, and is told what to do if they were corrections.
	o.run(0, o.command(ann, bob, cy, "4,dan,2099-03-04 09:00,open"), "stored 1 item", "--list NAME --identify ID")
	o.hasQueued("ann 01", "bob 02", "cy 03", "dan 04")
}

func TestAListTakesOverTheRowsOfTheLastRelease(t *testing.T) {
	o := newOffice(t)
	dan := "4,dan,2099-03-04 09:00,open"

	earlier := exec.Command(cluster.LastRelease(t), strings.Fields(o.command(ann, bob, cy, dan))...)
	earlier.Env = append(os.Environ(), "BELFRY_NATS="+o.p.URL)
	if out, err := earlier.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	o.runNow("ann 01")

	corrected := o.command(ann, bob, "3,cy,2099-03-13 09:00,open") + asList
	o.run(2, corrected, "nothing was stored", "line 4: due 2099-03-03T09:00:00Z → 2099-03-13T09:00:00Z")
	o.run(0, corrected+" --new-rows corrections --cancel-missing", "stored 0 items, 1 changed, 1 missing and canceled, 1 stored before, 1 already run")
	o.hasQueued("bob 02", "cy 13")

	o.run(0, o.command(ann, "2,bo,2099-03-22 09:00,open", cy)+asList, "stored 0 items, 2 changed, 1 already run")
	o.hasQueued("bo 22", "cy 03")
}

func TestAListRepeatsNothingThatCameBeforeIt(t *testing.T) {
	o := newOffice(t)
	due := time.Now().UTC().Format("2006-01-02 15:04")

	o.run(0, o.command("1,ann,"+due+",open", bob, cy))
	wait.Until(t, "the first row has run", func() bool { return o.read("journal") != "" })
	o.cancel("bob 02")

	// A script without a list doubles a corrected row, and the list then finds the double.
	moved := "3,cy,2099-03-13 09:00,open"
	o.run(0, o.command("1,ann,"+due+",open", bob, moved), "their earlier items still run")
	o.run(0, o.command("1,ann,"+due+",open", bob, moved)+asList, "add --cancel-missing")
	o.run(0, o.command("1,ann,"+due+",open", bob, moved)+asList+" --cancel-missing", "1 missing and canceled")

	corrected := o.command("1,anne,"+due+",open", "2,bob,2099-03-12 09:00,open", moved) + asList
	for range 2 {
		o.run(2, corrected, "2 of the new rows resemble")
		o.run(0, corrected+" --new-rows corrections", "stored 0 items, 1 stored before, 1 already run, 1 canceled before")
	}

	// A corrected identity looks like a new row too.
	o.run(0, o.command("4,cy,2099-03-14 09:00,open")+asList+" --dry-run", "1 of the new rows resemble")
	o.run(0, o.command("4,cy,2099-03-14 09:00,open")+asList+" --new-rows corrections", "1 changed")
	o.hasQueued("cy 14")

	// Another person gets the time of a canceled row, and one whose row is left out books again.
	o.run(0, o.command("4,cy,2099-03-14 09:00,paid", "5,cy,2099-03-15 09:00,open", "6,dan,2099-03-02 09:00,open")+asList+
		" --skip Status=paid --new-rows corrections", "stored 2 items")
}

func TestAReplacementLosesNothing(t *testing.T) {
	o := newOffice(t)
	const keyed = asList + " --key to/{{Email}}"

	o.run(0, o.command(ann, bob)+keyed)
	o.run(0, "item update "+o.queued()["ann 01"].ID+" --priority 5 --retry 4 --start-within 1h")

	o.run(0, "run signal --key to/ann confirmed")

	o.run(1, o.command("1,ann,2099-03-11 09:00,open", "2,ann,2099-03-02 09:00,open")+keyed, "1 changed, 1 refused")
	o.run(1, o.command("1,ann,2099-03-11 09:00,open", bob)+keyed+" --set running_user=nosuch", "2 refused")
	o.run(1, o.command("1,bob,2099-03-22 09:00,open")+" --list other --identify ID --key to/{{Email}} --new-rows additions", "1 refused")
	o.hasQueued("ann 11", "bob 02")

	if item := o.queued()["ann 11"]; item.Priority != 5 || item.Retry == nil || item.Retry.MaxAttempts != 4 || item.StartWithin == 0 {
		t.Errorf("the new item has lost the settings of the old one: %s", api.JSON(item))
	}

	o.run(0, "audit events --id "+o.queued()["ann 11"].ID, "signaled")
	o.run(0, "audit verify")

	// An item may start between the comparison and its replacement.
	started := o.queued()["bob 02"].ID
	o.runNow("bob 02")
	o.run(0, `api item.replace_many {"items":[{"name":"x","function":"remind","after":"1d"}],"replaces":["`+started+`"]}`, "illegal_transition")
	o.hasQueued("ann 11")
}

func TestAnImportComparesValuesAndDelays(t *testing.T) {
	o := newOffice(t)
	create(t, o.c, "bill", "def execute(current_user, amount: float, **kwargs):\n    pass\n")

	importing := func(file, content string) string {
		o.write(file, content)
		return "item create-many " + filepath.Join(o.dir, file)
	}

	const bills = " --function bill --list bills --identify ID"
	o.run(0, importing("a.csv", "ID,after,amount\n1,1h,1.1\n2,1h,12")+bills, "stored 2 items")
	o.run(0, importing("a.csv", "ID,after,amount\n1,1h,1.10\n2,1h,1.2E+01")+bills, "2 stored before")
	o.run(0, importing("a.csv", "ID,after,amount\n1,1h,1.10\n2,30d,12.00")+bills, "1 changed, 1 stored before")

	// A file that asks for a replacement gets a whole one.
	const replaces = `{"name":"n","function":"bill","data":{"amount":1},"key":"k","again":"replace",`
	o.run(0, importing("a.json", replaces+`"after":"1h","priority":9}`), "stored 1 item")
	o.run(0, importing("a.json", replaces+`"after":"1h"}`), "1 changed")
	o.run(0, importing("a.json", replaces+`"after":"2h"}`), "1 changed")
	o.run(0, "item get --key k -o json", `"priority":0`)
}

// appointment is a row of a sheet, and what has become of its reminder.
type appointment struct {
	id, spelling, day  int
	isPaid, isDeleted  bool
	hasRun, isCanceled bool
}

func (a *appointment) email() string { return fmt.Sprintf("p%d.%d", a.id, a.spelling) }
func (a *appointment) name() string  { return fmt.Sprintf("%s %02d", a.email(), a.day) }
func (a *appointment) counts() bool  { return !a.isPaid && !a.isDeleted }

func (a *appointment) edit(random *rand.Rand) {
	switch random.IntN(12) {
	case 0, 1:
		a.spelling = random.IntN(3) // so it often returns to an earlier value
	case 2, 3:
		a.day = 1 + random.IntN(3)
	case 4:
		a.isPaid = !a.isPaid
	case 5:
		a.isDeleted = !a.isDeleted
	}
}

func TestTheQueuedItemsEqualASheetThatIsEditedAtRandom(t *testing.T) {
	o := newOffice(t)
	random := rand.New(rand.NewPCG(1, 2))

	var all []*appointment
	var reminded []string

	for range 20 {
		for range 1 + random.IntN(4) {
			all = append(all, &appointment{id: len(all) + 1, day: 1})
		}
		random.Shuffle(len(all), func(a, b int) { all[a], all[b] = all[b], all[a] })

		rows := []string{"0,paid,2099-03-01 09:00,paid"}
		for _, a := range all {
			a.edit(random)
			if !a.isDeleted {
				rows = append(rows, fmt.Sprintf("%d,%s,2099-03-%02d 09:00,%s", a.id, a.email(), a.day, map[bool]string{true: "paid"}[a.isPaid]))
			}
		}

		command := o.command(rows...) + asList + " --skip Status=paid --cancel-missing --new-rows additions"
		restores := random.IntN(3) == 0

		if random.IntN(2) == 0 {
			o.importAsWebUI(restores)
		} else {
			o.run(0, fmt.Sprintf("%s --restore-canceled=%t", command, restores))
		}

		var queued []*appointment
		var want []string

		for _, a := range all {
			a.isCanceled = a.isCanceled && (!restores || !a.counts())
			if a.counts() && !a.hasRun && !a.isCanceled {
				queued = append(queued, a)
				want = append(want, a.name())
			}
		}
		o.hasQueued(want...)

		for _, a := range queued {
			switch random.IntN(14) {
			case 0:
				o.cancel(a.name())
				a.isCanceled = true
			case 1:
				o.runNow(a.name())
				a.hasRun = true
				reminded = append(reminded, a.email())
			}
		}
	}

	if got := strings.Fields(o.read("journal")); len(got) < 10 || !slices.Equal(got, reminded) {
		t.Errorf("the function has reminded %q, want %q", got, reminded)
	}
}
