package cluster_test

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

func TestTheManualsProjectRuns(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	files := map[string]string{}
	for _, block := range examples.Blocks(examples.Page(t, "projects.md")) {
		if block.File != "" {
			files[block.File] = block.Text
		}
	}

	r := newRepo(t, start(cluster.New(t)), files)
	r.run(0, "apply . --dry-run", "6 to create", `timeout: "1m30s"`)
	if stored := r.all(); stored != "" {
		t.Fatalf("a dry run has stored %s", stored)
	}
	r.run(0, "apply .", "6 created")
	r.run(0, "trigger run Weekly␣Report --wait", "Dear Ann")
	before := r.all()
	if r.run(0, "apply .", "shop: 6 unchanged"); r.all() != before {
		t.Error("an apply without changes has stored something")
	}
	r.edit("shop/texts.py", "Dear", "Hello")
	r.run(0, "apply . --dry-run", "-    return \"Dear \" + to\n", "+    return \"Hello \" + to\n")
	r.run(0, "apply .", "1 updated")
	r.run(0, "trigger run Weekly␣Report --wait", "Hello Ann")
	r.edit("shop/texts.py", `" + to`, `" +`)
	r.refuses("apply .", "shop/texts.py:2: invalid_code")
}

func TestApplyTellsChangesOfTheFileFromThoseByHand(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.edit("report.py", "# timeout = \"90s\"\n", "")
	r.run(0, "apply .", "timeout")
	r.has("function", "report", "timeout", `"5m"`)

	r.run(0, "limit update mail --concurrency 5")
	r.edit("belfry.toml", "concurrency", "rate = \"1/1s\"\nconcurrency")
	for range 2 {
		r.run(0, "apply .", "kept: concurrency")
		r.has("limit", "mail", "concurrency", "5")
		r.has("limit", "mail", "rate", `"1/1s"`)
		r.has("limit", "mail", "changed_by_hand", `["concurrency"]`)
	}

	r.edit("belfry.toml", "concurrency = 2", "concurrency = 3")
	r.edit("report.py", "return 1", "return 2")
	r.refuses("apply .", "belfry.toml:7: conflict: concurrency")
	r.run(0, "apply . --overwrite")
	r.has("limit", "mail", "concurrency", "3")
	r.has("limit", "mail", "changed_by_hand", "null")

	r.run(0, "limit update mail --rate 2/1m")
	r.edit("belfry.toml", "1/1s", "2/60s")
	r.run(0, "apply .")
	r.has("limit", "mail", "changed_by_hand", "null")
}

func TestAPauseOutlastsEachApply(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.run(0, "trigger pause nightly --reason moving")
	for n, flags := range []string{"", " --overwrite", " --overwrite"} {
		r.edit("report.py", fmt.Sprintf(`"0 %d`, 3+n), fmt.Sprintf(`"0 %d`, 4+n))
		r.run(0, "apply ."+flags, `paused with the reason "moving", and stays paused`)
		r.has("trigger", "nightly", "active", "false")
		r.has("trigger", "nightly", "cron_schedule", fmt.Sprintf(`"0 %d 1 1 *"`, 4+n))
	}
	r.run(0, "trigger resume nightly")
	r.edit("report.py", "# cron", "# active = false\n# cron")
	r.run(0, "apply .")
	r.has("trigger", "nightly", "active", "false")
	r.edit("report.py", "# active = false\n", "")
	r.run(0, "apply .")
	r.has("trigger", "nightly", "active", "true")
}

func TestApplyRenamesAndPrunes(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	id := r.field("trigger", "nightly", "id")
	r.run(0, "trigger pause nightly")
	r.edit("report.py", `"nightly"`, `"yearly"`)
	r.refuses("apply .", `"nightly" is gone`, "--prune")
	r.edit("report.py", "# cron", "# was = \"nightly\"\n# cron")
	r.run(0, "apply .")
	r.has("trigger", "yearly", "id", id)
	r.has("trigger", "yearly", "active", "false")

	r.edit("report.py", "# was = \"nightly\"\n", "# cron_schedule = \"@yearly\"\n# [[tool.belfry.trigger]]\n# name = \"nightly\"\n")
	if r.run(0, "apply .", "1 created"); r.field("trigger", "nightly", "id") == id {
		t.Error("a new trigger with a former name has taken the old id")
	}

	r.run(0, "item create --name later --in 1h --function report")
	r.run(0, "rule create --name foreign --subject a.b --function report")
	if err := os.Remove(filepath.Join(r.dir, "report.py")); err != nil {
		t.Fatal(err)
	}
	r.refuses("apply . --prune", `belfry.toml:5: not_found: the files have no function "report"`)
	r.write("belfry.toml", `project = "shop"`)
	r.run(0, "apply . --prune", "unfinished items", "2 deleted, 2 retained")
	r.run(0, "item cancel later")
	r.run(0, "apply . --prune", `the rule "foreign"`, "2 retained")
	r.run(0, "rule delete foreign")
	if r.run(0, "apply .", "2 deleted"); r.all() != "" {
		t.Errorf("left: %s", r.all())
	}
}

func TestApplyAdoptsOnlyWhatIsEqualAndFree(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	other := newRepo(t, r.p, map[string]string{"belfry.toml": `project = "other"`, "report.py": inBlock(`timeout = "2m"`)})
	other.refuses("apply . --overwrite", "belongs to report.py of the project shop")
	r.run(0, "function update report --disown")
	other.refuses("apply .", "without a project, and differs in timeout")
	other.edit("report.py", "2m", "90s")
	other.run(0, "apply .", "1 adopted")
	other.write("belfry.toml", "project = \"third\"\nwas = \"other\"")
	other.run(0, "apply .")
	other.run(0, "function get report", "from report.py of the project third")
}

func TestApplyFindsEachFaultBeforeItWrites(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.write("a.py", inBlock("")+"def (\n")
	r.write("b.py", inBlock("[[tool.belfry.trigger]]", `cron_schedule = "0 25 * * *"`, "[[tool.belfry.rule]]", `subject = "a.b"`, `running_user = "ghost"`))
	r.write("c.py", inBlock(`memory_limit = "1KiB"`))
	r.write("good.py", inBlock(""))
	r.edit("belfry.toml", "[[limit]]", "[[automation]]\nname = \"x\"\n[[automation.steps]]\nname = \"1\"\nfunction = \"good\"\nwhen = \"1 +\"\n[[limit]]")
	r.refuses("apply .", "a.py:7: invalid_code", "b.py:4: invalid_cron", "b.py:7: not_found", "c.py:3: invalid", "belfry.toml:8: invalid", "5 faults")
}

func TestApplyChangesRecordsThatDependOnEachOther(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.write("other.py", inBlock(""))
	manifest := func(a, b, first, second string) {
		r.write("belfry.toml", fmt.Sprintf(`project = "shop"
limit = [{name = "mail", functions = [%s]}, {name = "a", functions = [%s]}]
automation = [{name = "x", steps = [{name = "1", %s}]}, {name = "y", steps = [{name = "1", %s}]}]`, a, b, first, second))
	}
	const toFunction, toX, toY = `function = "report"`, `automation = "x"`, `automation = "y"`
	r.write("third.py", inBlock(""))
	manifest(`"third"`, `"report", "other"`, toY, toFunction)
	r.run(0, "apply .")
	manifest(`"third", "other"`, `"report"`, toFunction, toX)
	r.run(0, "apply .", "4 updated")
	manifest(`"third", "other"`, `"report", "third"`, toY, toX)
	r.refuses("apply .", `"third" is in the limit`, "leads back")
	manifest(`"report"`, `"third"`, toFunction, toX)
	r.run(0, "apply .", "2 updated")
}

// manyJobs makes functions with a trigger each.
func manyJobs(n int) map[string]string {
	files := map[string]string{"belfry.toml": `project = "many"`}
	for i := range n {
		files[fmt.Sprintf("jobs/job%d.py", i)] = inBlock("[[tool.belfry.trigger]]", `cron_schedule = "0 3 1 1 *"`)
	}
	return files
}

// hooked calls a function before each write.
type hooked struct {
	project.Belfry
	before func() error
}

func (h hooked) Ask(ctx context.Context, entity, verb string, request any) (jsontext.Value, error) {
	fields, isRecord := request.(api.Fields)
	deploy, isDeploy := request.(api.Deploy)
	if isRecord && fields["dry_run"] == nil || isDeploy && !deploy.DryRun {
		if err := h.before(); err != nil {
			return nil, err
		}
	}
	return h.Belfry.Ask(ctx, entity, verb, request)
}

func (r *repo) applyWith(beforeWrite func() error) error {
	p, err := project.Open(r.dir, func(_ string, b []byte) ([]byte, error) { return b, nil })
	if err == nil {
		_, err = p.Apply(r.t.Context(), hooked{r.p.Client("admin"), beforeWrite}, project.Options{})
	}
	return err
}

func TestTwoAppliesAtOnceMakeNothingTwice(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const jobs = 5
	r := newRepo(t, start(cluster.New(t)), manyJobs(jobs))
	for _, round := range []struct {
		change   func()
		triggers int
	}{
		{func() {}, jobs},
		{func() { r.edit("jobs/job0.py", "0 3", "0 4") }, jobs},
		{func() { // no unique name of a new function keeps the two apart
			r.write("belfry.toml", "project = 'many'\n[[trigger]]\nname = 'more'\nfunction = 'job0'\ncron_schedule = '@yearly'")
		}, jobs + 1},
	} {
		round.change()
		var planned, ended sync.WaitGroup
		planned.Add(2)
		for range 2 {
			ready := sync.OnceFunc(planned.Done)
			ended.Go(func() {
				defer ready()
				if err := r.applyWith(func() error { ready(); planned.Wait(); return nil }); err != nil {
					t.Error(err)
				}
			})
		}
		ended.Wait()
		if n := len(r.list("trigger")); n != round.triggers {
			t.Fatalf("%d triggers, want %d", n, round.triggers)
		}
		r.run(0, "apply .", fmt.Sprintf("many: %d unchanged", jobs+round.triggers))
	}
}

func TestTheNextApplyFinishesOneThatWasCutOff(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, cut := newRepo(t, start(cluster.New(t)), manyJobs(3)), errors.New("cut off")
	for stored := 1; stored <= 3; stored++ {
		var writes atomic.Int32
		err := r.applyWith(func() error {
			if writes.Add(1) > 1 {
				return cut
			}
			return nil
		})
		if n := strings.Count(r.all(), "\n"); !errors.Is(err, cut) || n != stored {
			t.Fatalf("%v with %d records, want %d", err, n, stored)
		}
	}
	r.run(0, "apply .", "3 created, 3 unchanged")
}

func TestAChangeByHandDuringAnApplyIsKept(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.edit("report.py", "0 3", "0 4")
	pause := sync.OnceFunc(func() { r.p.Belfry("trigger", "pause", "nightly") })
	if err := r.applyWith(func() error { pause(); return nil }); err != nil {
		t.Fatal(err)
	}
	r.has("trigger", "nightly", "active", "false")
	r.has("trigger", "nightly", "cron_schedule", `"0 4 1 1 *"`)
}

func TestAFileEndsAPauseThatHasAnEnd(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.run(0, "trigger pause nightly --until +1h --reason night")
	r.edit("report.py", "# cron", "# active = false\n# cron")
	r.run(0, "apply .")
	r.has("trigger", "nightly", "paused_until", "null")
	r.has("trigger", "nightly", "pause_reason", `"night"`)
}

func TestPruneLosesNothingThatWasDoneByHand(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	id, first := r.field("trigger", "nightly", "id"), r.read("report.py")
	r.run(0, "trigger pause nightly")
	r.edit("report.py", `"nightly"`, `"yearly"`)
	r.refuses("apply . --prune", `add was = "nightly"`)
	r.edit("report.py", "# cron", "# was = \"nightly\"\n# cron")
	r.run(0, "apply .")
	second := r.read("report.py")
	r.write("report.py", strings.NewReplacer("nightly", "yearly", "yearly", "third").Replace(second))
	r.run(0, "apply .")
	for _, rollback := range []string{second, first} {
		r.write("report.py", rollback)
		r.run(0, "apply .", "stays paused")
	}
	r.has("trigger", "nightly", "id", id)
	r.run(0, "limit pause mail")
	r.edit("belfry.toml", `"mail"`, `"post"`)
	r.refuses("apply . --prune", `add was = "mail"`)
	r.edit("belfry.toml", `"post"`, `"mail"`)

	r.write("a.py", inBlock("[[tool.belfry.rule]]", `subject = "a.b"`, `after = "1h"`))
	r.write("b.py", inBlock(""))
	r.run(0, "apply .")
	r.run(0, "message send a.b")
	r.write("a.py", inBlock(""))
	r.run(0, "apply . --prune", `retained rule "a"`, "1 unfinished item")
	r.run(0, "rule delete a --cancel-items")
	r.write("b.py", "")
	r.write("a.py", inBlock(`was = "b"`))
	r.refuses("apply . --prune", `both "a" and "b" exist`)
	r.write("a.py", inBlock(""))
	r.run(0, "apply . --prune", "1 deleted")

	r.run(0, "limit update mail --concurrency 5")
	r.write("belfry.toml", `project = "shop"`)
	r.write("report.py", inBlock(""))
	r.refuses("apply . --prune", "its concurrency was changed manually")
	r.run(0, "apply . --prune --overwrite --release-paused", "2 deleted", "was paused manually")
}

func TestALockGoesWithItsFile(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := repoWithIndex(t, greetIndex(t).Dir)
	r.write("report.py", wheels.Block("greet")+withoutImports)
	r.run(0, "lock .")
	r.edit("report.py", `# dependencies = ["greet"]`+"\n", "")
	r.refuses("apply .", "report.lock: invalid: report.py names no dependencies")
	r.edit("report.py", "# [tool.belfry]", "# dependencies = ['greet']\n# [tool.belfry]")
	r.run(0, "apply .")
	r.run(0, "function get report -o json", "greet==2")
	r.edit("report.py", "# dependencies = ['greet']\n", "")
	r.run(0, "lock .", "removed")
	if r.run(0, "apply ."); strings.Contains(r.run(0, "function get report -o json"), "greet") {
		t.Error("the function still has its lock")
	}
}
