package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
	"github.com/belfryhq/belfry/testing/wheels"
)

// withUV is a function with a line below [tool.uv].
func withUV(line string, dependencies ...string) string {
	return strings.Replace(wheels.Block(dependencies...), "# [tool", "# [tool.uv]\n# "+line+"\n# [tool", 1) + greetVersion
}

// repoWithIndex is a project with the function job, and a node that installs from an index.
func repoWithIndex(t *testing.T, index string) *repo {
	t.Helper()
	p := start(cluster.New(t, "--package-index", index, "--package-cache", wheels.Cache(t)))
	return newRepo(t, p, map[string]string{"belfry.toml": `project = "shop"`, "job.py": wheels.Block("greet") + greetVersion})
}

func TestALockIsStoredOnlyIfItsPoolInstallsIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := greetIndex(t)
	p := nodeWithoutExecutor(t)
	start(p.Executor("a", "--package-index", t.TempDir(), "--package-cache", wheels.Cache(t)))
	start(p.Executor("b", "--package-index", index.Dir, "--package-cache", wheels.Cache(t)))
	start(p.Executor("c", "--pool", "bare", "--package-index", t.TempDir(), "--package-cache", wheels.Cache(t)))
	c := p.Client("admin")

	f := storeCode(t, c, "job", wheels.Block("greet")+greetVersion)
	if !strings.Contains(f.Note, "executor a ") {
		t.Errorf("got the note %q, want one about executor a", f.Note)
	}

	broken := "greet==1 --hash=sha256:" + strings.Repeat("0", 64)
	_, pins, _ := strings.Cut(f.Lock, "#   greet\n")
	for what, in := range map[string]api.FunctionInput{
		"a given lock":           {Lock: &broken},
		"a dry run":              {Lock: &broken, Options: api.Options{DryRun: true}},
		"a move":                 {Pool: new("bare")},
		"a move with an edit":    {Pool: new("bare"), Code: new(f.Code + "# more")},
		"a lock against markers": {Lock: &pins, Code: new(wheels.Block("greet<2; os_name == 'posix'") + greetVersion)},
	} {
		in.ID = f.ID
		if _, err := c.Functions().Update(wait.Context(t), in); !api.Is(err, api.PackagesUnavailable) {
			t.Errorf("%s: got %v, want %s", what, err, api.PackagesUnavailable)
		}
	}

	if now, err := c.Functions().Get(wait.Context(t), f.ID); err != nil || now.Revision != f.Revision {
		t.Errorf("got revision %d (%v), want %d", now.Revision, err, f.Revision)
	}
}

func TestASlowInstallationReportsProgressAndStoresNothingMeanwhile(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := greetIndex(t)
	cache := wheels.Cache(t)
	c := start(cluster.New(t, "--package-index", index.URL, "--package-cache", cache)).Client("admin")
	code := wheels.Block("greet") + greetVersion
	locked, err := c.LockFunction(wait.Context(t), api.LockInput{Code: code})
	if err != nil {
		t.Fatal(err)
	}
	wheels.EmptyCache(t, cache)

	_, release := index.Hold(".whl")
	var told string
	var meanwhile error
	ctx := client.WithProgress(wait.Context(t), func(message string) {
		told = message
		_, meanwhile = c.Functions().Get(wait.Context(t), "job")
		release()
	})
	_, err = c.Functions().Create(ctx, api.FunctionInput{Name: new("job"), Code: &code, Lock: &locked.Lock})

	if err != nil || !strings.Contains(told, "installing the packages of job") || !api.Is(meanwhile, api.NotFound) {
		t.Errorf("got %v, the progress %q, and meanwhile %v", err, told, meanwhile)
	}
}

func TestNothingInABlockIsDroppedSilently(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := repoWithIndex(t, greetIndex(t).Dir)
	r.run(0, "lock .")

	for n, line := range []string{`sources.greet = {path = "../greet"}`, `index = [{name = "ours", url = "file:///srv/ours"}]`} {
		r.write("job.py", withUV(line, "greet"))
		r.run(0, "apply . --dry-run", "is not supported", "--package-index")
		r.run(0, fmt.Sprintf("function create --name other%d --file %s/job.py", n, r.dir), "is not supported")
	}

	r.write("job.py", withUV(`override-dependencies = ["greet @ ./greet"]`, "greet"))
	r.run(0, "function create --name overridden --file "+r.dir+"/job.py", "to choose packages: tool.uv.override-dependencies")

	r.write("job.py", withUV(`constraint-dependencies = ["greet<2"]`+"\n# no-binary = true", "greet"))
	r.run(0, "apply .", "another [tool.uv]")
	r.run(0, "lock .")
	r.run(0, "apply .", "has not used these keys of the block to choose packages: tool.uv.no-binary")
	r.run(0, "function run job --wait", `"1"`)

	r.write("job.py", withUV(`constraint-dependencies = ["greet>1"]`, "greet"))
	r.run(0, "function update job --file "+r.dir+"/job.py", "job.lock was not used")
	r.run(0, "function run job --wait", `"2"`)

	for block, want := range map[string]string{
		"requires-python = '>=3.98'\n# [tool.belfry]": "requires Python >=3.98, but",
		"requires-python = '>=3.98.0rc1'":             "requires Python >=3.98.0rc1, but",
		"requires-python = '^3.98'":                   "requires-python cannot be",
		"requires_python = '>=3.98'\n# [tool.belfry]": "packages: requires_python",
	} {
		r.write("plain.py", "# /// script\n# "+block+"\n# ///\n"+withoutImports)
		r.run(0, "function update job --file "+r.dir+"/plain.py", want)
	}
}

// uv add --script writes the index into the block.
func TestABlockMayNameTheIndexOfTheExecutors(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := greetIndex(t)
	r := repoWithIndex(t, index.URL)
	named := `index = [{name = "ours", url = "` + index.URL + `/", default = true}]`

	for line, warning := range map[string]string{
		named: "",
		named + "\n# sources.greet = {index = 'ours'}":                                                           "",
		"no-index = false\n# index-url = '" + index.URL + "'":                                                    "",
		named + "\n# sources.greet = {index = 'theirs'}":                                                         "tool.uv.sources is not supported",
		named + "\n# sources.greet = {path = 'greet'}":                                                           "tool.uv.sources is not supported",
		named + "\n# extra-index-url = ['" + strings.Replace(index.URL, "//", "//ada:secret@", 1) + "/private']": "names the index " + index.URL + "/private,",
	} {
		r.write("job.py", withUV(line, "greet"))
		out := r.run(0, "apply . --dry-run", warning)
		if strings.Contains(out, "--package-index") != (warning != "") {
			t.Errorf("%s: got %s, want the warning %q", line, out, warning)
		}
	}
}

func TestApplyPrintsTheWarningsOfAProject(t *testing.T) {
	t.Parallel()
	r := newRepo(t, nodeWithoutExecutor(t), map[string]string{
		"belfry.toml": "project = 'shop'\n[[calendar]]\nname = 'Head\u00a0office'\nclosed = ['sun']\n",
	})

	for _, command := range []string{"apply . --dry-run", "apply ."} {
		r.run(0, command, "warning: belfry.toml:3: ", "no-break space")
	}
}

func TestTheLockOfUVDecidesTheVersions(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, wheels.Wheel{Name: "greet", Version: "1"})
	r := repoWithIndex(t, index.Dir)
	lockWithUV := func(url string) {
		t.Helper()
		uv := exec.Command("uv", "lock", "--script", "job.py", "--upgrade", "--no-config", "--no-python-downloads", "--default-index", url)
		uv.Dir = r.dir
		uv.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
		if out, err := uv.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	lockWithUV(index.URL)
	r.run(0, "apply . --dry-run", "warning: job.py.lock", "run belfry lock")
	index.Add(wheels.Wheel{Name: "greet", Version: "2"})

	r.run(0, "apply .", "warning: job.py.lock", "run belfry lock")
	r.run(0, "function rehearse "+r.dir+"/job.py --package-index "+index.Dir+" --package-cache "+wheels.Cache(t), `returns "1"`)
	r.run(1, "function create --name other --file "+r.dir+"/job.py --lock "+r.dir+"/job.py.lock", "uv export")
	r.run(0, "function create --name other --file "+r.dir+"/job.py", "job.py.lock was not used")
	r.run(0, "lock . --upgrade", "keeps the versions")
	r.run(0, "apply .")
	r.run(0, "function run job --wait", `"1"`)

	lockWithUV(wheels.New(t, wheels.Wheel{Name: "greet", Version: "2", Files: map[string]string{"private.py": ""}}).URL)
	r.run(0, "apply .", "has greet 1 in place of 2")
	r.run(0, "lock .", "has other wheels of greet 2")

	r.write("job.py.lock", "version = 99")
	r.run(0, "apply .", "Belfry ignores this file")

	// uv writes blocks without [tool.belfry].
	r.manifest("[[function]]", `name = "plain"`, `file = "plain.py"`)
	r.write("plain.py", "# /// script\n# dependencies = [\"greet\"]\n# ///\n"+greetVersion)
	r.write("plain.py.lock", "version = 1\n[[package]]\nname = 'greet'\nversion = '1'\nsource = {registry = 'index'}\n")
	r.run(0, "lock .")
	r.run(0, "apply .")
	r.run(0, "function run plain --wait", `"1"`)
}

func TestApplyResolvesEqualDependenciesOnce(t *testing.T) {
	t.Parallel()
	setting.Long(t)
	index := greetIndex(t)
	r := repoWithIndex(t, index.URL)
	r.run(0, "apply . --dry-run") // fills the caches

	index.Requests.Store(0)
	r.run(0, "apply . --dry-run")
	forOne := index.Requests.Swap(0)
	for n := range 30 {
		r.write(fmt.Sprintf("job%d.py", n), wheels.Block("greet")+greetVersion)
	}
	r.run(0, "apply .", "31 created")

	if got := index.Requests.Load(); got >= 2*forOne {
		t.Errorf("got %d requests to the index, and one function takes %d", got, forOne)
	}
}

func TestTheRemedyForAnUnfitLockFinishesAWaitingRun(t *testing.T) {
	t.Parallel()
	setting.Long(t)
	p := nodeWithoutExecutor(t)
	before := start(p.Executor("a", "--package-index", greetIndex(t).Dir, "--package-cache", wheels.Cache(t)))
	c := p.Client("admin")
	storeCode(t, c, "job", wheels.Block("greet")+`import greet, valstorm
def execute(current_user, **kwargs):
    first = valstorm.step("first", lambda: hasattr(greet, "REBUILT"))
    valstorm.sleep("1h")
    return [first, greet.REBUILT]
`)
	run := callFunction(t, c, "job", "")
	r := newRepo(t, p, nil)
	wait.Until(t, "the run sleeps", func() bool { return strings.Contains(r.run(0, "run list --waiting -o json"), run.ID) })

	// As with another Python, this executor needs a wheel whose hash is not in the lock.
	if err := before.Stop(); err != nil {
		t.Fatal(err)
	}
	rebuilt := wheels.New(t, wheels.Wheel{Name: "greet", Version: "2", Files: map[string]string{"greet/__init__.py": "REBUILT = True"}})
	start(p.Executor("b", "--package-index", rebuilt.Dir, "--package-cache", wheels.Cache(t)))
	r.run(0, "run skip "+run.ID)

	var view api.FailuresView
	wait.Until(t, "the run needs attention", func() bool {
		answer, err := c.Ask(wait.Context(t), "run", "failures", map[string]string{"overdue_after": "1s"})
		return err == nil && json.Unmarshal(answer, &view) == nil && len(view.Attention) == 1 && view.Attention[0].Detail != ""
	})
	remedy := strings.ReplaceAll(view.Attention[0].Remedy, " ''", "=") + " --wait-timeout 1m --wait"
	var out string
	for command := range strings.SplitSeq(remedy, " && ") {
		out = r.run(0, strings.TrimPrefix(command, "belfry "))
	}

	if !strings.Contains(strings.Join(strings.Fields(out), ""), "[false,true]") {
		t.Errorf("%s gives %s, want the old step and the new package", remedy, out)
	}
}
