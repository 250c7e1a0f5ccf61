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
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// nobody stands for the user belfry, which this machine lacks.
const nobody = 65534

// unit is the text of the systemd unit.
type unit string

// readUnit reads a unit, and has systemd check it if that is installed.
func readUnit(t *testing.T, name string) unit {
	t.Helper()
	text, err := os.ReadFile("../../node/deploy/" + name)
	if err != nil {
		t.Fatal(err)
	}
	if analyze, err := exec.LookPath("systemd-analyze"); err == nil {
		file := filepath.Join(t.TempDir(), name)
		installed := strings.Replace(string(text), "ExecStart=belfry", "ExecStart="+cluster.Binary(t), 1)
		if err := os.WriteFile(file, []byte(installed), 0o644); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.Command(analyze, "verify", "--man=no", file).CombinedOutput(); err != nil || strings.Contains(string(out), name) {
			t.Errorf("systemd-analyze verify: %v\n%s", err, out)
		}
	}
	return unit(text)
}

// setting returns the value of a setting, or "".
func (u unit) setting(name string) string {
	if found := regexp.MustCompile("(?m)^" + name + "=(.*)$").FindStringSubmatch(string(u)); found != nil {
		return found[1]
	}
	return ""
}

// flags returns the flags of the unit's command, with more in the place of BELFRY_FLAGS. The sandbox is the default.
func (u unit) flags(more ...string) []string {
	line := strings.NewReplacer("${CREDENTIALS_DIRECTORY}", "/mnt", "$BELFRY_FLAGS", strings.Join(more, " ")).Replace(u.setting("ExecStart"))
	return append(strings.Fields(line)[2:], "--sandbox=")
}

// service prepares Belfry as the unit starts it: as another user than root, with a root directory that is read-only but
// for the data directory, /tmp and ReadWritePaths, and with a copy of the secrets of root.
func (u unit) service(t *testing.T, flags ...string) *cluster.Process {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"lib/belfry", "srv/reports", "credentials"} {
		if err := os.MkdirAll(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	mounts := fmt.Sprintf("mount --bind %s/lib /var/lib\nmount --bind %s/credentials /mnt\nmount --bind /tmp /tmp\n", dir, dir)
	if u.setting("ProtectSystem") == "strict" {
		mounts += "mount -o remount,bind,ro /\n"
	}
	if path, found := strings.CutPrefix(u.setting("ReadWritePaths"), "-"); found {
		mounts += fmt.Sprintf("mount --bind %s/srv %s\n", dir, path)
	}
	if u.setting("LoadCredential") != "" {
		if err := os.WriteFile(filepath.Join(dir, "credentials", "secrets"), []byte("TOKEN=night-train"), 0o400); err != nil {
			t.Fatal(err)
		}
	}
	program := filepath.Join(dir, "service")
	script := "#!/bin/sh\nset -e\n[ -n \"$APART\" ] || APART=1 exec unshare --mount --propagation private \"$0\" \"$@\"\n" + mounts +
		fmt.Sprintf("exec setpriv --reuid=%d --regid=%d --clear-groups --no-new-privs %s \"$@\"\n", nobody, nobody, publicBinary(t))
	cluster.WriteProgram(t, program, script)
	for _, name := range []string{"lib/belfry", "srv/reports", "credentials/secrets"} {
		if err := os.Chown(filepath.Join(dir, name), nobody, nobody); err != nil {
			t.Fatal(err)
		}
	}
	p := cluster.New(t, u.flags(flags...)...)
	p.Program, p.Dir = program, filepath.Join(dir, "lib/belfry")
	return p
}

// With the systemd unit, functions write where --write says and get the secrets of a file that only root can read. A
// directory that the unit leaves read-only is refused at the start, with a status after which systemd does not try again.
func TestTheSystemdUnit(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	if os.Getuid() != 0 {
		err := errors.New("mounting directories needs root")
		cluster.LeftOut(t.Name(), err)
		t.Skip(err)
	}
	u := readUnit(t, "belfry.service")
	p := u.service(t, "--write", "/srv/reports")
	p.Start()
	c := p.Client(api.Admin)
	code := "import os\ndef execute(current_user, **kwargs):\n    open('/srv/reports/today', 'w').close()\n    return len(os.environ['TOKEN'])\n"
	if _, err := c.Functions().Create(wait.Context(t), api.FunctionInput{Name: new("report"), Code: &code, Env: &[]string{"TOKEN"}}); err != nil {
		t.Fatal(err)
	}
	run, err := c.RunFunction(t.Context(), api.Call{ID: "report", Wait: "1m"})
	if err != nil || string(run.Result) != "11" {
		t.Errorf("the function returns %s (%v, %+v), want the length of the secret", run.Result, err, run.Error)
	}
	executor := start(p.Executor("own", readUnit(t, "belfry-exec.service").flags("--pool", "own", "--write", "/srv/reports")...))
	must[api.Function](t)(c.Functions().Create(wait.Context(t), api.FunctionInput{Name: new("apart"), Code: &code, Env: &[]string{"TOKEN"}, Pool: new("own")}))
	if run, err = c.RunFunction(t.Context(), api.Call{ID: "apart", Wait: "1m"}); err != nil || string(run.Result) != "11" {
		t.Errorf("at belfry-exec the function returns %s (%v, %+v), want the length of the secret", run.Result, err, run.Error)
	}
	if err := errors.Join(executor.Stop(), p.Stop()); err != nil {
		t.Error(err)
	}

	if message := u.service(t, "--write", "/var/tmp").StartError(2); !strings.Contains(message, "ReadWritePaths=") {
		t.Errorf("a read-only directory is refused with %q, want the setting of the unit that opens it", message)
	}
	shared := t.TempDir()
	private := filepath.Join(shared, "private")
	if err := errors.Join(os.Chmod(filepath.Dir(shared), 0o755), os.MkdirAll(filepath.Join(private, "in"), 0o700)); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{private: "chmod -R a+rX " + private, filepath.Join(private, "in"): "may not enter " + private} {
		if message := u.service(t, "--read", path).StartError(2); !strings.Contains(message, want) {
			t.Errorf("--read with a directory of root is refused with %q, want %q", message, want)
		}
	}
	if status := u.setting("RestartPreventExitStatus"); status != "2" {
		t.Errorf("systemd does not restart after the status %q, want 2", status)
	}
}

// The units of a member and of an executor have the settings that TestTheSystemdUnit tries, and flags of their own.
func TestTheUnitsOfMembersAndExecutors(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	single := readUnit(t, "belfry.service")
	for _, verb := range []string{"node", "exec"} {
		u := readUnit(t, "belfry-"+verb+".service")
		for line := range strings.Lines(string(single)) {
			name, _, _ := strings.Cut(line, "=")
			want := single.setting(regexp.QuoteMeta(name))
			switch {
			case name == "Description":
				continue
			case name == "EnvironmentFile":
				want += "-" + verb
			case name == "ExecStart":
				want = strings.Replace(want, "belfry up", "belfry "+verb, 1)
			case verb == "exec" && strings.HasPrefix(name, "StateDirectory"): // an executor stores nothing
				want = ""
			}
			if got := u.setting(regexp.QuoteMeta(name)); got != want && !strings.HasPrefix(name, "#") {
				t.Errorf("belfry-%s has %s=%s, want %q", verb, name, got, want)
			}
		}
	}
}

// publicBinary returns a copy of the program that each user can run. The checkout may be in a private directory.
func publicBinary(t *testing.T) string {
	t.Helper()
	dir := must[string](t)(os.MkdirTemp("", "belfry-public"))
	t.Cleanup(func() { os.RemoveAll(dir) })
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}

	program := filepath.Join(dir, "belfry")
	cluster.WriteProgram(t, program, string(must[[]byte](t)(os.ReadFile(cluster.Binary(t)))))
	return program
}
