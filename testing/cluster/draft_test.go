package cluster_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
	"github.com/belfryhq/belfry/testing/wheels"
)

// markingCode returns its own mark, and those that other code has left in its process.
func markingCode(mark string) string {
	return fmt.Sprintf(`import sys, valstorm
def execute(current_user, waits=False, **kwargs):
    if waits:
        valstorm.wait_for("go", timeout="1h")
    sys.marks = getattr(sys, "marks", set()) | {%q}
    return "ran " + "+".join(sorted(sys.marks))
`, mark)
}

func TestADraftRunsBesideTheSavedVersion(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t))
	r := newRepo(t, p, map[string]string{
		"a.py": markingCode("a"), "b.py": markingCode("b"), "broken.py": "def execute(:",
		"fails.py": "def execute(current_user, **kwargs):\n    print('so far')\n    import nosuchmodule\n",
	})
	draft := func(file string) string { return "function run-draft job --file " + filepath.Join(r.dir, file) }

	c := p.Client(api.Admin)
	storeCode(t, c, "job", markingCode("saved"))
	r.run(0, "function update job --isolation shared")

	r.run(0, "function run job --wait", `"ran saved"`)
	r.run(0, draft("a.py"), `"ran a"`)
	r.run(0, draft("b.py"), `"ran b"`)
	r.run(0, "item create --name i --function job --in 0s --wait", `"ran saved"`)
	r.run(1, draft("broken.py"), "line 1")
	r.run(1, draft("fails.py"), "so far", "<function job draft>", "dependency block")

	r.write("secret.py", "import os\ndef execute(current_user, **kwargs):\n    return 'has %d' % len(os.environ['API_KEY'])\n")
	_, err := c.Ask(wait.Context(t), "secret", "set", map[string]string{"name": "API_KEY", "value": "0123456789"})
	if err != nil {
		t.Fatal(err)
	}
	r.run(0, "function update job --env API_KEY")
	r.run(0, draft("secret.py"), "has 10")

	waiting, err := c.RunDraft(wait.Context(t), api.DraftRun{ID: "job", Code: markingCode("waiting"), Data: []byte(`{"waits":true}`)})
	if err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the draft waits", func() bool { return strings.Contains(r.run(0, "run list --waiting"), waiting.ID) })

	if out := r.run(0, "function update job --file "+filepath.Join(r.dir, "a.py")); strings.Contains(out, "waiting") {
		t.Errorf("the draft counts as a run of the old version: %s", out)
	}
	p.Kill()
	p.Start()

	r.run(0, "run signal "+waiting.ID+" go")
	r.run(0, "run logs --follow "+waiting.ID)
	r.run(0, "run get "+waiting.ID, "ran waiting")
	r.run(0, "audit verify")
}

func TestADraftHasItsOwnPackages(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const code = "import greet, helper\ndef execute(current_user, **kwargs):\n    return helper.WORD\n"

	r := repoWithIndex(t, greetIndex(t).Dir)
	c := r.p.Client(api.Admin)
	_, err := c.Functions().Create(wait.Context(t), api.FunctionInput{Name: new("job"), Code: new(code), Files: &map[string]string{"helper.py": "WORD = 'helped'"}})
	if err != nil {
		t.Fatal(err)
	}

	r.write("job.py", wheels.Block("greet")+code)
	r.run(0, "function run-draft job --file "+filepath.Join(r.dir, "job.py"), "helped")
	r.run(1, "function run job --wait", "No module named 'greet'")
}

func TestADraftGetsWhatApplyWouldStore(t *testing.T) {
	r := shop(t)
	draft := "function run-draft bill --file " + filepath.Join(r.dir, "bill.py")
	r.run(0, "variable set OLD old")
	r.run(0, "variable set NEW new")

	r.manifest("[defaults]", "include = ['lib.py']", "env = ['OLD']")
	r.write("lib.py", "V = 1")
	r.write("bill.py", withBody("import lib, os", "return '%s %s %s' % (lib.V, os.getenv('OLD'), os.getenv('NEW'))"))
	r.run(0, "apply .")

	r.write("lib.py", "V = 2")
	r.edit("belfry.toml", "OLD", "NEW")
	r.run(0, draft, "2 None new")

	r.manifest("[defaults]", "include = ['lib.py']", "pool = 'other'")
	r.run(0, draft, "2 None None", "saved pool")

	r.manifest()
	r.run(1, draft, "No module named 'lib'")
	r.run(0, "function run bill --wait", "1 old None")
}

func TestADraftRunsBesideAFaultyProjectFile(t *testing.T) {
	r := shop(t)
	draft := "function run-draft bill --file " + filepath.Join(r.dir, "bill.py")
	r.manifest("[defaults]", "include = ['lib.py']")
	r.write("lib.py", "V = 1")
	r.write("bill.py", withBody("import lib", "return 'lib %s' % lib.V"))
	r.run(0, "apply .")

	r.write("lib.py", "V = (")
	r.run(0, draft, "lib 1", "uses the saved files", "lib.py")

	r.write("lib.py", "V = 2")
	r.manifest("[defaults]", "include = ['lib.py']", "timeout = '9999h'")
	r.run(0, draft, "lib 2", "uses the saved settings", "9999h")

	r.manifest("[defaults")
	r.run(0, draft, "lib 1", "uses the saved files", "belfry.toml")
}
