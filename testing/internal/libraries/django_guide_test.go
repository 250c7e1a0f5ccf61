package libraries_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// guide hands out the code blocks of a page of the manual, in their order.
type guide struct {
	user   *user
	blocks []examples.Block
}

// saveFiles saves the files up to the next block of commands.
func (g *guide) saveFiles() {
	for len(g.blocks) > 0 && g.blocks[0].Language != "sh" {
		g.user.save(g.blocks[0].File, g.blocks[0].Text)
		g.blocks = g.blocks[1:]
	}
}

// next saves the files up to the next block of commands, and returns that block. It must contain the text.
func (g *guide) next(text string) string {
	t := g.user.t
	t.Helper()
	g.saveFiles()
	if len(g.blocks) == 0 || !strings.Contains(g.blocks[0].Text, text) {
		t.Fatalf("the guide's next commands do not contain %q", text)
	}

	commands := g.blocks[0].Text
	g.blocks = g.blocks[1:]
	return strings.TrimSpace(commands)
}

// section returns the text of a page from a heading of the second level to the next one.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(examples.Page(t, page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", page, heading)
	}

	text, _, _ := strings.Cut(rest, "\n## ")
	return text
}

// withAddresses replaces the addresses of a guide, which it finds by their patterns.
func withAddresses(t *testing.T, text string, addresses map[string]string) string {
	t.Helper()
	for pattern, ours := range addresses {
		printed := regexp.MustCompile(pattern).FindString(text)
		if printed == "" {
			t.Fatalf("the guide has no address like %s", pattern)
		}
		text = strings.ReplaceAll(text, printed, ours)
	}
	return text
}

// manage runs Django's commands with the variables of the guide.
const manage = "set -a; . ./shop.env; . ./secrets.env\npython src/manage.py "

// The guide works as printed, for the application in testdata. The test changes only the addresses of the servers.
func TestTheDjangoGuide(t *testing.T) {
	begin(t)
	program(t, "curl", "install curl")
	db := startPostgres(t)
	db.query("postgres", "create database shop")
	mocks := startVendors(t)
	site := port.Free(t, 1)[0]

	text := withAddresses(t, section(t, "django.md", "Django in stored functions"), map[string]string{
		`PGHOST=.*`:      "PGHOST=" + db.host,
		`PGPORT=.*`:      "PGPORT=" + db.port,
		`SENTRY_DSN=.*`:  "SENTRY_DSN=" + mocks.variables()["SENTRY_DSN"],
		`127.0.0.1:8000`: site,
	})
	u := newUser(t)
	must(t, os.CopyFS(u.dir, os.DirFS("testdata/django_app")))
	g := &guide{user: u, blocks: examples.Blocks(text)}

	// 1. Deploy.
	u.types(g.next("pip install"))
	up := fmt.Sprintf("%s --nats-addr %s --http-addr %s --raft-addr %s",
		g.next("belfry up"), strings.TrimPrefix(u.node.URL, "nats://"), u.node.HTTP, u.node.Raft)
	serve(t, u.server(up), u.node.HTTP, syscall.SIGTERM)
	wait.Until(t, "the node is ready", func() bool { return u.shell("curl -f $BELFRY_HTTP/readyz").Run() == nil })

	u.types(manage + "makemigrations shop")
	u.types(manage + "migrate")
	apply := g.next("belfry apply")
	u.types(apply)
	serve(t, u.server(manage+"runserver --noreload "+site), site, os.Kill)

	// 2. A view enqueues a job.
	u.save(".last_run.py", lastRun)
	expectRun := func(want ...string) {
		t.Helper()
		got := u.types("python .last_run.py")
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Fatalf("the last run lacks %q:\n%s", part, got)
			}
		}
	}
	order := g.next("curl")
	u.types(order)
	expectRun("Completed in attempt 1", "To: ann@example.com", "Thank you for order 1.")

	// 3. The database restarts under a warm worker.
	db.stop()
	db.start()
	u.types(order)
	expectRun("Completed in attempt 1", "Thank you for order 2.")

	// 4. A failure reaches Sentry.
	u.types(`belfry item create --name "No such order" --function send_receipt --data '{"order_id": 0}' --in 0s --retry 1`)
	expectRun("Failed in attempt 1")
	mocks.expect(t, "Order.DoesNotExist: Order matching query does not exist.")

	// 5. A job that starts during an outage succeeds in a retry.
	db.query("shop", "insert into shop_order (email, receipt_sent) values ('bob@example.com', false)")
	db.stop()
	u.types(`belfry function run send_receipt --data '{"order_id": 3}'`)
	wait.Until(t, "an attempt has failed", func() bool {
		return strings.Contains(u.types("belfry run list --limit 1 -o json"), "OperationalError")
	})
	db.start()
	expectRun("Completed", "Thank you for order 3.")

	// 6. A deploy replaces the template that the warm worker has cached.
	u.save("src/shop/templates/receipt.txt", "Order {{ order.id }} is on its way.\n")
	u.types(apply)
	u.types(order)
	expectRun("Completed in attempt 1", "Order 4 is on its way.")

	u.types("belfry cluster reload")
	u.types(order)
	expectRun("Completed in attempt 1", "Order 5 is on its way.")

	sent := db.query("shop", "select count(*) from shop_order where receipt_sent")
	if sent != "5" {
		t.Errorf("%s of 5 orders have a receipt", sent)
	}

	// 7. The view's test passes.
	g.saveFiles()
	report := u.types(manage + "test shop.tests")
	if !strings.Contains(report, "Ran 1 test") {
		t.Errorf("Django has not run the view's test: %s", report)
	}

	if len(g.blocks) > 0 {
		t.Errorf("the test leaves out %d blocks of the guide", len(g.blocks))
	}
}

// lastRun waits for the newest run, and prints how it ended and its output.
const lastRun = `
import subprocess
from valstorm.client import Client

belfry = Client()
run = belfry.wait(next(belfry.each("run.list")), timeout=120)
print(run["status"], "in attempt", run["attempt"], run.get("error"))
subprocess.run(["belfry", "run", "logs", run["id"]])
`
