package libraries_test

import (
	"encoding/json/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/testing/wait"
)

// typesAndSees runs commands that must succeed, and print each of the texts.
func (a *celeryApp) typesAndSees(commands string, texts ...string) {
	a.t.Helper()
	printed := a.types(commands)
	for _, text := range texts {
		if !strings.Contains(printed, text) {
			a.t.Fatalf("%s does not print %q:\n%s", commands, text, printed)
		}
	}
}

func TestCelerysSettingsAreTranslatedOrListed(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		newCeleryApp(t, python, "testdata/celery_describe").types("python3 -m unittest test_describe")
	})
}

func TestACrontabIsDueWhenCelerySaysSo(t *testing.T) {
	begin(t)
	a := newCeleryApp(t, interpreter(t), "testdata/celery_describe")

	var cases []struct {
		Crontab, Expression string
		Times               []time.Time
	}
	must(t, json.Unmarshal([]byte(a.types("python3 crontabs.py")), &cases))

	for _, c := range cases {
		schedule, wrong := cron.Parse(c.Expression)
		if wrong != nil {
			t.Fatalf("%s as %q: %v", c.Crontab, c.Expression, wrong)
		}

		for n, want := range c.Times[1:] {
			if got := schedule.Next(time.Time{}, c.Times[n]); !got.Equal(want) {
				t.Errorf("%s as %q: after %v comes %v, want %v", c.Crontab, c.Expression, c.Times[n], got, want)
			}
		}
	}
}

func TestApplyDeploysACeleryApplication(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a := newCeleryApp(t, python, "testdata/celery_apply")
		must(t, os.Remove(a.path("belfry.toml")))

		a.save("broken.py", "import shop\nraise SystemExit('SECRET_KEY is missing')")
		a.typesAndSees("! belfry apply --app broken", "SECRET_KEY is missing", "--python", "broken.py\", line 2, in <module>\n")
		if files, _ := filepath.Glob(a.path("*")); len(files) != 2 {
			t.Errorf("apply has written files: %v", files)
		}

		a.env = append(a.env, "SENTRY_FOLDER="+sentryFolder(t))
		a.start("--slots", "1", "--pool", "default,other")
		a.typesAndSees("PYTHONPATH= WITH_THREAD=1 belfry apply --app shop", `created limit "shop.note"`)
		if again := a.types("belfry apply --app shop 2>&1 | grep -v \"warning: beat_schedule\\['\\(sent\\|late\\)']: .* sender\""); strings.ContainsAny(again, ",\n") {
			t.Errorf("a second apply changes something, or warns of more than the senders:\n%s", again)
		}

		for entry, want := range map[string]string{"direct": "1 celery\n", "sent": "1.50 other\n"} {
			a.types("belfry trigger run --wait " + entry)
			if journal, _ := os.ReadFile(a.path(entry)); string(journal) != want {
				t.Errorf("the task of the entry %s has written %q, want %q", entry, journal, want)
			}
		}

		a.checkFailingEntries()
		a.checkWaitForSuccessors()
		a.typesAndSees("cat check-ins", "direct in_progress\ndirect ok", "sent in_progress\nsent ok", "queued in_progress\nqueued error")

		// A rolling deploy: the old release still runs.
		a.typesAndSees("TASK=shop.new belfry apply --app shop --prune", `created function "shop.new"`, "an executor still has this task")
		a.typesAndSees("belfry function run shop.old --wait", "done")

		a.checkPoolOfProjectFile()
	})
}

// checkFailingEntries runs one entry whose schedule has a pool, and one that needs a sender.
func (a *celeryApp) checkFailingEntries() {
	a.t.Helper()
	a.typesAndSees("! belfry trigger run --wait late", "has handed its work on", "OSError: the bank is down in other, None")
	a.typesAndSees("belfry trigger get late", "Failed")
	a.typesAndSees("! belfry function get belfry.beat.shop.queued", "there is no function")

	printed := a.types("! belfry trigger run --wait queued")
	_, taskID, _ := strings.Cut(printed, "OSError: the bank is down in other, 600: ")
	if len(taskID) < 36 {
		a.t.Fatalf("the entry with a queue ends with %s", printed)
	}
	a.typesAndSees("belfry run get "+taskID[:36], "queued", "other")
}

// checkWaitForSuccessors runs a task whose successor fails unless a file exists.
func (a *celeryApp) checkWaitForSuccessors() {
	a.t.Helper()
	const call = `shop.hand_on --data '{"file":"open"}' --wait`

	a.save("open", "")
	printed := a.types("belfry function run " + call + " 2>&1")
	run := regexp.MustCompile(`run (run_\w+) has handed`).FindStringSubmatch(printed)
	if run == nil || !strings.Contains(printed, `"done"`) {
		a.t.Fatalf("function run does not end with the result of the successor:\n%s", printed)
	}

	must(a.t, os.Remove(a.path("open")))
	for _, command := range []string{"function run " + call, "item create --name x --in 0s --function " + call, "run retry --repeat --wait " + run[1]} {
		a.typesAndSees("! belfry "+command, "FileNotFoundError")
	}
}

// checkPoolOfProjectFile needs an executor of the pools default and other.
func (a *celeryApp) checkPoolOfProjectFile() {
	a.t.Helper()
	const send = `from valstorm.client import Client
calls = shop.renamed.delay(), shop.app.send_task("shop.old"), shop.renamed.apply_async(queue="own")
print(*(Client().item.get(call.id).get("pool", "-") for call in calls))`

	a.types("belfry function update shop.old --pool unserved")
	if got := a.python(send); !strings.HasSuffix(got, "- - own") {
		a.t.Errorf("after a manual change, the items have the pools %q, want that of their function", got)
	}

	// 0.6.0 has stored the table's pool in this way.
	a.python(`from valstorm.client import Client
task = Client().function.get(name="shop.old")["task"]
Client().function.update(id="shop.old", task={**task, "code_pool": None})`)

	for _, step := range []struct{ pool, printed, pools string }{
		{"unserved", `the calls of shop.old stay in the pool "default"`, "default default own"},
		{"other", `updated function "shop.old"`, "- - own"},
	} {
		a.save("belfry.toml", "project = 'shop'\napp = 'shop'\n[[task]]\nname = 'shop.old'\npool = '"+step.pool+"'\n")
		a.typesAndSees("belfry apply . --prune", step.printed)

		if got := a.python(send); !strings.HasSuffix(got, step.pools) {
			a.t.Errorf("with the pool %s, the items have the pools %q, want %q", step.pool, got, step.pools)
		}
	}
}

func TestEitherBeatOrBelfryFiresAnEntry(t *testing.T) {
	begin(t)
	a := newCeleryApp(t, debiansCelery(t), "testdata/celery_beat")
	a.python("shop.fill_database()")
	a.startNode()

	sent := func(task string) int { return strings.Count(a.types("belfry item list --function "+task), "Queued") }
	beat := func(flags string) (stop func()) {
		cmd := a.server("python3 -m celery --quiet -A shop beat " + flags)
		must(t, cmd.Start())

		stop = sync.OnceFunc(func() {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		})
		t.Cleanup(stop)
		return stop
	}

	// Only beat's command line names the scheduler.
	a.typesAndSees("! belfry apply .", "django_celery_beat:", "belfry_schedules")
	a.env = append(a.env, "FIRED_BY=belfry")
	a.typesAndSees("belfry apply .", `created trigger "often"`)
	a.typesAndSees("belfry trigger get yearly", "Asia/Tokyo")

	stop := beat("-S django")
	wait.Until(t, "beat has sent the entry of the database three times", func() bool { return sent("shop.of_database") >= 3 })
	stop()
	if n := sent("shop.of_settings"); n != 0 {
		t.Errorf("beat has sent an entry that Belfry fires %d times", n)
	}

	// The settings name it.
	a.env = append(a.env, "SCHEDULER=django", "FIRED_BY=beat")
	a.typesAndSees("belfry apply . --prune", `deleted trigger "often"`)

	beat("")
	wait.Until(t, "beat has sent the entry of the settings", func() bool { return sent("shop.of_settings") > 0 })
}
