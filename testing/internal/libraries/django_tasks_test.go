package libraries_test

import (
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
)

// moreBackends follows the settings of the guide, whose backend it renames to outbox.
const moreBackends = `
TASKS["outbox"] = TASKS["default"]
TASKS["default"] = {**TASKS["outbox"], "OPTIONS": {}}
TASKS["immediate"] = {"BACKEND": "django.tasks.backends.immediate.ImmediateBackend"}

from valstorm.client import Client
TASKS["refused"] = {**TASKS["default"], "OPTIONS": {"client": Client(user="unknown")}}
`

// moreTables follows the guide's belfry.toml.
const moreTables = `
[[task]]
name = "shop.jobs.fail"
pool = "mail"

[[trigger]]
name = "unzoned"
function = "shop.jobs.count_orders"
cron_schedule = "0 9 29 2 *"

[[trigger]]
name = "zoned"
function = "shop.jobs.count_orders"
cron_schedule = "CRON_TZ=Europe/Berlin 0 9 29 2 *"
`

// The guide sets up the project in testdata/django_tasks. The cases there then share its node.
func TestTheBackendOfDjangoTasks(t *testing.T) {
	begin(t)
	db := startPostgres(t)
	db.database("shop")

	u := newUser(t)
	u.env = append(u.env, "PGHOST="+db.host, "PGPORT="+db.port, "PGUSER=shop")
	must(t, os.CopyFS(u.dir, os.DirFS("testdata/django_tasks")))

	// 1. Put the guide's fragments into their files.
	g := &guide{user: u}
	settings := read(t, u.path("shop/settings.py"))
	for _, block := range examples.Blocks(section(t, "django.md", "Django's task framework")) {
		switch {
		case strings.HasPrefix(block.Text, "TASKS"):
			settings += block.Text
		case strings.Contains(block.Text, "class Migration"):
			u.save("shop/migrations/__init__.py", "")
			u.save("shop/migrations/0001_outbox.py", block.Text)
		default:
			g.blocks = append(g.blocks, block)
		}
	}
	u.save("shop/settings.py", settings+moreBackends)

	// 2. Follow the guide.
	u.types(g.next("pip install"))
	u.types("python manage.py migrate")
	up := startInTerminal(u, g.next("belfry up")+" --slots 1 --log-output")
	up.sees("ready nats=")
	u.types(g.next("belfry apply"))
	up.sees("To: ann@example.com")

	// 3. With Django's variable, the application may also be a module that imports models.
	g.saveFiles()
	u.save("belfry.toml", read(t, u.path("belfry.toml"))+moreTables)
	applied := u.types("DJANGO_SETTINGS_MODULE=shop.settings belfry apply . --app shop.jobs")

	for text, want := range map[string]bool{
		"its time zone is Asia/Tokyo":    true,
		"its time zone is Europe/Berlin": true,
		"its time zone is UTC":           false,
		"no executor serves":             false,
	} {
		if strings.Contains(applied, text) != want {
			t.Errorf("apply prints %q: %t, want %t:\n%s", text, !want, want, applied)
		}
	}

	// 4. Before any case breaks a connection: the first worker must have its own.
	if shared := u.types("belfry function run shop.jobs.shares_connection --wait"); !strings.Contains(shared, "false") {
		t.Errorf("a worker uses the connection that the import has opened: %s", shared)
	}

	u.types(`python -c 'import shop.wsgi, unittest; unittest.main("cases")'`)
}
