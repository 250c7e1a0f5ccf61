package cluster_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

const emptyBlock = "# /// script\n# [tool.belfry]\n# ///\n"

// application is a project with a src layout and defaults. Two of its functions lie within the package.
func application(t *testing.T) *repo {
	t.Helper()
	t.Parallel()
	const job = emptyBlock + "import shop\ndef execute(current_user, **kwargs):\n    return shop.NAME\n"
	r := newRepo(t, start(cluster.New(t, "--env-file", tempFile(t, "env", "DATABASE_URL=x"))), map[string]string{
		"belfry.toml": "project = 'shop'\nsource_root = 'src'\nexclude = ['*.mo']\n" +
			"[defaults]\ninclude = ['shop']\ntimeout = '2m'\nenv = ['DATABASE_URL']\nretry = { max_attempts = 4 }\n" +
			"isolation = 'shared'\nslots = 8\nkeep_worker = true\nkill_after = '5s'\ncpu_limit = '1m'\nfile_size_limit = '1GiB'\n",
		"src/shop/__init__.py": "NAME = 'the shop'", "src/shop/de.mo": "\xde\x12\x04\x95",
		"src/shop/jobs/a.py": job, "src/shop/jobs/b.py": job, "outside.py": job, "own.py": inBlock("timeout = '9s'", "include = []"),
	})
	r.run(0, "apply .", "4 created")
	return r
}

func TestDefaultsReachEachFunctionWithoutItsOwnKey(t *testing.T) {
	setting.Long(t)
	r := application(t)
	r.run(0, "function run a --wait", "the shop")
	r.run(0, "function rehearse "+filepath.Join(r.dir, "outside.py")+" --env-file "+tempFile(t, "env", "DATABASE_URL=x"), "the shop")

	r.edit("belfry.toml", "2m", "soon")
	r.refuses("apply .", "belfry.toml:6: invalid", "1 fault")

	r.edit("belfry.toml", "soon", "3m")
	r.run(0, "apply . --dry-run", "3 to update")
	r.run(0, "apply .", "3 updated")
	r.has("function", "b", "timeout", `"3m"`)
	r.has("function", "own", "timeout", `"9s"`)
	r.has("function", "own", "keep_worker", "true")

	r.write("src/shop/font.ttf", "\x00\x01\x00\x00\xff\xf0")
	r.refuses("apply .", `exclude = ["*.ttf"]`)

	r.write("src/shop/font.ttf", strings.Repeat("x", 430<<10))
	r.write("outside.py", inBlock("")+strings.Repeat("#", 20<<10))
	r.refuses("apply .", "belfry.toml:5: too_large", "wheel", "--python")
}

func TestExportWritesOnlyWhatDiffersFromTheDefaults(t *testing.T) {
	setting.Long(t)
	r := application(t)
	before := r.read("src/shop/jobs/a.py")
	c := r.p.Client("admin")
	storeCode(t, c, "plain", returnsOne)
	storeCode(t, c, "blocked", emptyBlock+returnsOne)
	r.run(0, "function update own --timeout 2m --keep-worker=false --kill-after 0s")
	if _, err := c.Ask(t.Context(), "function", "update", map[string]any{"id": "outside", "timeout": nil, "env": nil}); err != nil {
		t.Fatal(err)
	}

	r.run(0, "export . --all")

	if r.read("src/shop/jobs/a.py") != before || strings.Contains(r.read("own.py"), "timeout") || strings.Contains(r.read("outside.py"), "retry") {
		t.Errorf("export has written defaults:\n%s%s", r.read("own.py"), r.read("outside.py"))
	}
	r.run(0, "apply .", "2 adopted")
	r.run(0, "apply . --overwrite", "6 unchanged")
	r.has("function", "outside", "timeout", r.field("function", "plain", "timeout"))
	r.has("function", "outside", "env", "[]")
	if own := r.read("own.py"); !strings.Contains(own, "keep_worker = false") || !strings.Contains(own, `kill_after = "0s"`) {
		t.Errorf("export has not overridden the defaults:\n%s", own)
	}
}

func TestANewExportKeepsFunctionsWithinTheirPackage(t *testing.T) {
	setting.Long(t)
	r := application(t)
	fresh := newRepo(t, r.p, nil)

	fresh.run(0, "export .", "shop/jobs/a.py", "shop/jobs/b.py")

	fresh.run(0, "apply .")
	fresh.has("function", "b", "timeout", `"2m"`)
	fresh.run(0, "function run b --wait", "the shop")
}

func TestDefaultDependenciesHaveOneLock(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	flags := []string{"--package-index", greetIndex(t).URL, "--package-cache", wheels.Cache(t)}
	r := newRepo(t, start(cluster.New(t, flags...)), map[string]string{
		"belfry.toml": "project = 'shop'\n[defaults]\ndependencies = ['greet<2']\n",
		"a.py":        emptyBlock + greetVersion, "own.py": wheels.Block("greet") + greetVersion,
		"none.py": "# /// script\n# dependencies = []\n# [tool.belfry]\n# ///\n" + returnsOne,
	})
	c := r.p.Client("admin")
	r.refuses("apply .", "belfry.toml:3", "run belfry lock")

	r.run(0, "lock .", "belfry.lock", "own.lock")
	r.run(0, "apply .", "3 created")
	callFunction(t, c, "a", `"1"`)
	callFunction(t, c, "own", `"2"`)
	r.run(0, "function rehearse "+filepath.Join(r.dir, "a.py")+" "+strings.Join(flags, " "), `"1"`)

	fresh := newRepo(t, r.p, nil)
	fresh.run(0, "export .")
	fresh.run(0, "apply .", "3 unchanged")

	r.edit("belfry.toml", "greet<2", "greet>1")
	r.refuses("apply .", "run belfry lock")
	r.run(0, "lock .")
	r.run(0, "apply .", "1 updated")
	callFunction(t, c, "a", `"2"`)

	r.write("belfry.toml", "project = 'shop'")
	r.run(0, "lock .", "removed")
	r.run(0, "apply .", "1 updated", "does not find greet")
}

func TestGitAndBelfryKeepTheirFilesFromEachOther(t *testing.T) {
	setting.Long(t)
	if _, err := exec.LookPath("git"); err != nil {
		cluster.Missing(t, err)
	}
	r := application(t)
	r.write(".gitignore", "local_*\n.env\n*.mo\n")
	r.write(".env", "A=1")
	r.write("src/shop/local_settings.py", "")
	if err := os.Symlink("../../.env", filepath.Join(r.dir, "src/shop/linked")); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("git", "init", r.dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	r.run(1, "apply . --dry-run", "src/shop/linked: invalid: git ignores", "src/shop/local_settings.py: invalid: git ignores")
	r.run(1, "apply .", "2 faults: nothing was stored")

	git := exec.Command("sh", "-c", `git init -q --bare "$0" && git --git-dir "$0" --work-tree . add --dry-run .`, t.TempDir())
	git.Dir = r.p.Dir
	if taken, err := git.CombinedOutput(); err != nil || len(taken) > 0 {
		t.Errorf("git takes files of the data directory, which need a pattern in node/storage/datadir/git.go: %s %v", taken, err)
	}
}
