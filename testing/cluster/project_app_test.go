package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

const describedApp = `{"description": {"warnings": ["worker_pool: it has no effect"], "tasks": [
{"name": "shop.old", "rate": "1/1s"},
{"name": "shop.mail", "signature": "to", "settings": {"pool": "Mail", "timeout": "1m"}, "rate": "10/1m"},
{"name": "celery.chunks", "builtin": true}
], "schedules": [{"name": "yearly", "cron_schedule": "0 3 29 2 +WED", "function": "shop.mail", "data": {"to": "Ann"}}]}}`

// describingPython returns a --python that gives the project's described.json as its result. testing/internal/libraries imports
// real applications.
func describingPython(t *testing.T) string {
	t.Helper()
	program, err := filepath.Abs("testdata/describe.sh")
	if err != nil {
		t.Fatal(err)
	}
	return " --python " + strings.ReplaceAll(program, " ", "␣")
}

func TestTheTasksOfAnApplicationAreRecordsOfItsProject(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	apply := "apply ." + describingPython(t)
	r := newRepo(t, start(cluster.New(t)), map[string]string{
		"described.json": describedApp, "report.py": inBlock(), "shop/tasks.py": returnsOne,
		"belfry.toml": `project = "shop"
app = "shop.celery"
[defaults]
isolation = "fresh"
[[rule]]
name = "welcome"
subject = "user.created"
function = "shop.mail"
[[task]]
name = "shop.mail"
timeout = "2m"
`,
	})

	r.run(0, apply+" --dry-run", "8 to create", "warning: worker_pool")
	r.run(0, apply, "8 created", `"shop.old" (app:shop.celery)`)
	r.run(0, apply, "shop: 8 unchanged")
	r.has("function", "shop.mail", "timeout", `"2m"`)
	r.has("function", "shop.mail", "pool", `"Mail"`)
	r.has("limit", "shop.mail", "rate", `"10/1m"`)

	r.edit("described.json", `"signature": "to"`, `"signature": "to, cc"`)
	r.run(0, apply, "(belfry.toml): task\n", "task: signature (to) -> (to, cc)", "1 updated", `needs "cc"`)

	for _, step := range []func(*repo, string){
		showsChangedCode, refusesWrongTasks, exportsTheSettingsOfTasks, sharesOnlyBuiltinTasks, retainsARemovedTask, replacesARateLimit, replacesStoredCode,
	} {
		step(r, apply)
	}
}

func showsChangedCode(r *repo, apply string) {
	r.edit("described.json", `"signature"`, `"hash": "h1", "types_hash": "t1", "signature"`)
	r.run(0, apply, "task: hash recorded")

	r.edit("described.json", "h1", "h2")
	r.run(0, apply+" --dry-run", "task: code changed\n")
	r.run(0, apply, "task: code changed")

	r.edit("described.json", "t1", "t2")
	r.run(0, apply, "task: parameter types changed")
	r.run(0, apply, "shop: 8 unchanged")

	r.run(0, "function get shop.mail", "h2")
	r.run(0, "function versions shop.mail", "code changed")
	r.run(0, "trigger ledger yearly", "task: code changed")
}

func refusesWrongTasks(r *repo, apply string) {
	manifest := r.read("belfry.toml")
	for added, want := range map[string]string{
		"sandbox = 'none'":                 `belfry.toml:12: invalid: there is no key "sandbox" for tasks`,
		"memory_limit = '1B'":              "belfry.toml:12: invalid:",
		"[[task]]\nname = 'mail'":          `belfry.toml:13: not_found: shop.celery has no task "mail"`,
		"[[task]]\nname = 'shop.mail'":     "has two tables",
		"[[task]]\nname = 'celery.chunks'": "all applications share",
	} {
		r.write("belfry.toml", manifest+added)
		r.refuses(apply, want)
	}

	r.write("belfry.toml", `project = "shop"`)
	r.refuses(apply, `write app = "shop.celery"`)
	r.write("belfry.toml", manifest)

	r.run(1, "apply . --app shop/celery.py", "is not a module")
	r.run(1, "apply . --python no-such-python", "name the application's Python with --python")
	r.run(1, "apply . --python false", "ended without a result")
}

func exportsTheSettingsOfTasks(r *repo, apply string) {
	r.run(0, "function update shop.mail --pool default")
	r.run(0, "function update shop.old --timeout 10m")
	r.run(0, "trigger update yearly --priority 1")
	r.run(0, apply, "kept: pool", "kept: timeout", "kept: priority")

	r.run(0, "export .", "1 file written", "change it in shop.celery")
	r.run(0, apply+" --overwrite")

	fresh := newRepo(r.t, r.p, map[string]string{"described.json": r.read("described.json")})
	fresh.run(0, "export .", "wrote belfry.toml", "wrote report.py", "2 files written")
	fresh.run(0, apply+" --overwrite")
	r.has("function", "shop.mail", "pool", `"default"`)
	r.has("function", "shop.mail", "timeout", `"2m"`)
	r.has("function", "shop.old", "timeout", `"10m"`)

	r.edit("belfry.toml", "[[task]]\nname = \"shop.old\"\ntimeout = \"10m\"\n", "")
	r.run(0, apply)
	r.has("function", "shop.old", "timeout", `"0s"`)
}

func sharesOnlyBuiltinTasks(r *repo, apply string) {
	blog := newRepo(r.t, r.p, map[string]string{"described.json": describedApp, "ignored.py": inBlock()})
	blog.refuses(apply+" --app blog.celery", "of the project shop")

	blog.write("described.json", strings.ReplaceAll(describedApp, "shop.", "blog."))
	blog.run(0, apply+" --app blog.celery", "project blog: 5 created, 1 unchanged")
	r.run(0, apply+" --prune", "shop: 8 unchanged")

	if files, err := os.ReadDir(blog.dir); err != nil || len(files) != 2 {
		r.t.Errorf("apply has written files: %v, %v", files, err)
	}
}

func retainsARemovedTask(r *repo, apply string) {
	r.run(0, "item create --id sci_0123456789abcdef --name queued --function shop.old --in 1h")
	r.edit("described.json", "shop.old", "shop.new")
	r.refuses(apply, "is gone from the application")
	r.run(0, apply+" --prune", `retained function "shop.old"`, `retained limit "shop.old"`)
	r.has("item", "queued", "status", `"Queued"`)

	r.run(0, "item cancel sci_0123456789abcdef")
	r.run(0, apply+" --prune", "2 deleted")

	r.run(0, "item create --name moved --function shop.new --in 1h")
	r.edit("described.json", "shop.new", "shop.newer")
	r.write("belfry.toml", r.read("belfry.toml")+"[[task]]\nname = 'shop.newer'\nwas = 'shop.new'\n")
	r.run(0, apply, "2 updated")
	r.run(0, "item list --function shop.newer", "moved")
}

func replacesStoredCode(r *repo, apply string) {
	r.edit("described.json", `"tasks": [`, `"tasks": [{"name": "report"},`)
	r.refuses(apply, `has "report" too`)

	r.write("report.py", returnsOne)
	r.run(0, apply, `updated function "report" (app:shop.celery)`)
	r.has("function", "report", "timeout", `"0s"`)

	r.edit("described.json", `{"name": "report"},`, "")
	r.write("report.py", inBlock())
	r.run(0, apply, `updated function "report" (report.py)`)
	r.run(0, "function run report --wait")
}

func replacesARateLimit(r *repo, apply string) {
	r.write("belfry.toml", r.read("belfry.toml")+"[[limit]]\nname = 'smtp'\nfunctions = ['shop.mail', 'report']\nconcurrency = 1\n")
	r.refuses(apply+" --prune", `add rate = "10/1m"`)

	r.write("belfry.toml", r.read("belfry.toml")+"rate = '10/1m'\n")
	r.run(0, apply+" --prune", `deleted limit "shop.mail"`, `created limit "smtp"`)
}
