package cluster_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// reachCode returns which files of the unit's machine a function can open.
// It tries every file of the data directory, so a name that datadir.py lacks fails the test.
const reachCode = `import os

def execute(current_user, **kwargs):
    worker = os.path.dirname(os.getcwd())
    data = [(os.path.join(at, name), "r+") for at, _, names in os.walk("/var/lib/belfry", onerror=print) for name in names if not at.startswith(worker)]
    data.append(("/var/lib/backups/old.tar", "r"))
    reached = []
    for path, mode in *data, ("/var/lib/belfry/new", "w"), ("/var/lib/belfry/belfry.json", "r"), ("/mnt/secrets", "r"), ("/srv/reports/new", "w"):
        try:
            open(path, mode).close()
            reached.append(path)
        except (PermissionError, FileNotFoundError):
            pass
    return " ".join(reached)
`

// Debian 12 has Landlock 2.
func TestTheUnitsOnAnOlderLandlock(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	if os.Getuid() != 0 || landlockVersion() < 2 {
		err := errors.New("it needs root and Landlock 2")
		cluster.LeftOut(t.Name(), err)
		t.Skip(err)
	}

	python := filepath.Join(publicDir(t), "python-2")
	cluster.WriteProgram(t, python, string(must[[]byte](t)(os.ReadFile("../../exec/python/testdata/old_landlock.py"))))
	p := start(readUnit(t, "belfry.service").service(t, "--python", python))

	check := func(name, pool, wantReached, wantNote string) {
		t.Helper()
		c := p.Client(api.Admin)
		must[api.Function](t)(c.Functions().Create(wait.Context(t), api.FunctionInput{Name: &name, Code: new(reachCode), Pool: &pool}))

		run, err := c.RunFunction(wait.Context(t), api.Call{ID: name, Wait: "1m"})
		if err != nil || string(run.Result) != fmt.Sprintf("%q", wantReached) {
			t.Errorf("%s: the function reaches %s (%v, %+v), want %q", name, run.Result, err, run.Error, wantReached)
		}

		shown, _, _ := p.Belfry("cluster", "status")
		if !regexp.MustCompile("(?m)^note +"+wantNote).MatchString(shown) || regexp.MustCompile("(?m)^problem .*sandbox").MatchString(shown) {
			t.Errorf("%s: want the note %q and no problem in the status:\n%s", name, wantNote, shown)
		}
	}

	pgpass := filepath.Join(p.Dir, ".pgpass")
	if err := errors.Join(os.WriteFile(pgpass, nil, 0o600), os.Chown(pgpass, nobody, nobody)); err != nil {
		t.Fatal(err)
	}

	check("new", "default", "", "executor local: in the sandbox restricted, .*truncate.*signal")

	fresh := must[[]byte](t)(exec.Command(p.Program, "exec", "check", "--data", "/var/lib/belfry", "--python", python).Output())
	if !regexp.MustCompile("by default +in the sandbox restricted").Match(fresh) {
		t.Errorf("want restricted as the default of a new node in the output of exec check:\n%s", fresh)
	}

	executor := start(p.Executor("own", readUnit(t, "belfry-exec.service").flags("--pool", "own", "--python", python)...))
	check("standalone", "own", "/var/lib/belfry/.pgpass /srv/reports/new", "executor own: .*add --sandbox restricted")

	const identityOf050 = `{"mode": "standalone", "node": "local", "format": 3, "served": true}`
	if err := errors.Join(executor.Stop(), p.Stop(), os.WriteFile(filepath.Join(p.Dir, datadir.IdentityFile), []byte(identityOf050), 0o600)); err != nil {
		t.Fatal(err)
	}

	backups := filepath.Join(p.Dir, "../backups")
	if err := errors.Join(os.Mkdir(backups, 0o700), os.Chown(backups, nobody, nobody), os.WriteFile(backups+"/old.tar", nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	p.Args = append(p.Args, "--backup-dir", "/var/lib/backups")
	p.Start()
	awaitScheduledBackup(t, p)
	check("upgraded", "default", "/var/lib/belfry/.pgpass /srv/reports/new", "executor local: .*except its data.*add --sandbox restricted")

	shown := string(must[[]byte](t)(exec.Command(p.Program, "exec", "check", "--data", "/srv/reports/data", "--python", python).Output()))
	for _, want := range []string{`including "/srv/reports/data"`, "add --sandbox restricted", "can signal Belfry and other runs"} {
		if !strings.Contains(shown, want) {
			t.Errorf("want %q in the output of exec check:\n%s", want, shown)
		}
	}
}
