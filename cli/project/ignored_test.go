package project_test

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

// inGit makes a project in the folder app, whose function includes a folder with local.py. Then it runs a script above app.
func inGit(t *testing.T, changes files, script string) string {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		cluster.Missing(t, err)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", "/dev/null")

	all := files{
		"app/belfry.toml": `project = "shop"`, "app/.gitignore": "local.py\n__pycache__\n.env\n", "app/job.py": function(`include = ["shop"]`),
		"app/shop/texts.py": "", "app/shop/local.py": "", "app/shop/__pycache__/texts.pyc": "", "app/.env": "",
	}
	maps.Copy(all, changes)

	shell := exec.Command("sh", "-ec", script)
	shell.Dir = write(t, all)
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return filepath.Join(shell.Dir, "app")
}

type absentBelfry struct{}

func (absentBelfry) Ask(context.Context, string, string, any) (jsontext.Value, error) {
	return nil, errors.New("no Belfry runs")
}

// refusedFiles applies a project to no Belfry, and returns the files of its faults.
func refusedFiles(t *testing.T, dir string) string {
	t.Helper()
	p, err := project.Open(dir, onlyUTF8)
	if err != nil {
		t.Fatal(err)
	}

	_, err = p.Apply(t.Context(), absentBelfry{}, project.Options{})
	faults, _ := errors.AsType[project.Faults](err)

	var names []string
	for _, fault := range faults {
		names = append(names, fault.File)
	}
	return strings.Join(names, " ")
}

func TestApplyRefusesWhatGitIgnores(t *testing.T) {
	const (
		commit = "git -c user.name=a -c user.email=a@example.com commit -qm a"
		local  = "shop/local.py"
	)
	named := function(`include = ["shop", "shop/local.py"]`)

	for name, c := range map[string]struct {
		changes      files
		script, want string
	}{
		"a file of an included folder":   {nil, "git init -q app", local},
		"a project below the top":        {nil, "git init -q", local},
		"no repository":                  {nil, "mkdir .git", ""},
		"include names the file":         {files{"app/job.py": named}, "git init -q", ""},
		"exclude names the file":         {files{"app/belfry.toml": "project = 'shop'\nexclude = ['local.py']"}, "git init -q", ""},
		"git tracks the file":            {nil, "git init -q; git add -f app/shop/local.py", ""},
		"a project in an ignored folder": {files{".gitignore": "app/"}, "git init -q", ""},
		"a project with ignored files":   {files{".gitignore": "app/*"}, "git init -q", ""},
		"an ignored manifest":            {files{".gitignore": "belfry.toml"}, "git init -q", local},
		"an ignored included folder":     {files{".gitignore": "shop/"}, "git init -q", ""},
		"a folder of generated files":    {files{"app/shop/.gitignore": "*.py"}, "git init -q; git add .", ""},
		"include names an ignored folder in another": {
			files{".gitignore": "gen/", "app/shop/gen/a.py": "", "app/job.py": function(`include = ["shop", "shop/gen"]`)}, "git init -q", local,
		},
		"an ignored folder in an included one": {files{".gitignore": "gen/", "app/shop/gen/a.py": ""}, "git init -q", "shop/gen/a.py " + local},
		"a link to an ignored file":            {files{"app/job.py": named, "app/shop/linked": "->../.env"}, "git init -q", "shop/linked"},
		"a linked folder":                      {files{"app/job.py": function(`include = ["lib"]`), "app/lib": "->shop"}, "git init -q", "lib/local.py"},
		"an ignored function":                  {files{"app/job.py": named, "app/old/local.py": function()}, "git init -q", "old/local.py"},
		"the manifest names a function": {
			files{"app/job.py": "", "app/belfry.toml": "project = 'shop'\n[[function]]\nfile = 'shop/local.py'"}, "git init -q", "",
		},
		"a submodule has its own rules": {
			files{"app/shop/.gitignore": "texts.py"}, "git init -q; cd app/shop; git init -q; git add .; " + commit + "; cd ..; git add .", "shop/texts.py",
		},
		"a linked worktree": {
			nil, "mv app main; cd main; git init -q; git add .; " + commit + "; git worktree add -q ../app; touch ../app/shop/local.py", local,
		},
		"a copy of a worktree": {files{".git": "gitdir: gone"}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			dir := inGit(t, c.changes, c.script)
			t.Setenv("GIT_DIR", ".") // as in a hook

			if got := refusedFiles(t, dir); got != c.want {
				t.Errorf("apply refuses %q, want %q", got, c.want)
			}
		})
	}
}

func TestApplyWithoutGitTakesTrackedFiles(t *testing.T) {
	const local = "shop/local.py"

	for name, c := range map[string]struct {
		changes      files
		script, want string
	}{
		"a checkout":             {nil, "rm app/shop/local.py; git init -q; git add .", ""},
		"an untracked file":      {nil, "git init -q; git add .", local},
		"a longer name":          {files{"old/app/shop/local.py": ""}, "git init -q; git add .", local},
		"version 3 of the index": {nil, "git init -q; git add .; git add -fN app/shop/local.py", ""},
		"version 4 of the index": {nil, "git init -q; git add -f .; git update-index --index-version 4", ""},
		"a damaged index":        {nil, "git init -q; git add -f .; head -c 100 .git/index >cut; mv cut .git/index", local},
		".git is a file":         {nil, "git init -q --separate-git-dir store app; cd app; git add -f .", ""},
		"no folder is included":  {files{"app/job.py": function(`include = ["shop/texts.py"]`)}, "git init -q", ""},
	} {
		t.Run(name, func(t *testing.T) {
			dir := inGit(t, c.changes, c.script)
			t.Setenv("PATH", "")

			if got := refusedFiles(t, dir); got != c.want {
				t.Errorf("apply refuses %q, want %q", got, c.want)
			}
		})
	}
}

func TestADraftRefusesWhatGitIgnores(t *testing.T) {
	dir := inGit(t, files{"app/old/local.py": function()}, "git init -q")
	fill := func(file string) error {
		_, err := project.FillDraft(t.Context(), new(api.DraftRun), filepath.Join(dir, file), onlyUTF8, func() (api.Function, error) { return api.Function{}, nil })
		return err
	}

	if err := fill("job.py"); err == nil || !strings.Contains(err.Error(), `add "shop/local.py" to include`) {
		t.Errorf("an included file: got %v, want a refusal", err)
	}
	if err := fill("old/local.py"); err != nil {
		t.Errorf("the file that the command names: got %v", err)
	}

	t.Setenv("PATH", "")
	if err := fill("job.py"); err == nil || !strings.Contains(err.Error(), "install git") {
		t.Errorf("without git: got %v, want a refusal", err)
	}
}
