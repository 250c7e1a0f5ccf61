//go:build !windows

package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

// belfry up and belfry exec read the file before they create anything. They warn if other users can read or change it.
func TestServersReadTheEnvFileFirst(t *testing.T) {
	dir := t.TempDir()
	bad, open := filepath.Join(dir, "bad.env"), filepath.Join(dir, "open.env")
	if err := errors.Join(os.WriteFile(bad, []byte("hunter2\n"), 0o600), os.WriteFile(open, []byte("A=1\n"), 0o600), os.Chmod(open, 0o644)); err != nil {
		t.Fatal(err)
	}
	for _, server := range []string{"up", "exec"} {
		data := filepath.Join(dir, server)
		status, out, errs := run(t, server, "--data", data, "--env-file", bad)
		if status != cmdkit.ExitUsage || out != "" || !strings.Contains(errs, "bad.env, line 1 ") || strings.Count(errs, "\n") != 1 {
			t.Errorf("belfry %s: got status %d, output %q, standard error %q, want one line that names line 1", server, status, out, errs)
		}
		if _, err := os.Stat(data); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("belfry %s has created its data directory", server)
		}
	}
	for mode, warning := range map[os.FileMode]string{0o604: "can be read", 0o640: "can be read", 0o660: "can change", 0o664: "can change"} {
		if err := os.Chmod(open, mode); err != nil {
			t.Fatal(err)
		}
		_, _, errs := run(t, "exec", "--data", dir, "--env-file", open, "--name", "x")
		if !strings.Contains(errs, "chmod 600") || !strings.Contains(errs, "open.env") || !strings.Contains(errs, warning) {
			t.Errorf("a file with mode %v: got standard error %q, want the warning %q", mode, errs, warning)
		}
	}
}

// up rejects invalid flags, and names them.
func TestUpRejectsInvalidFlags(t *testing.T) {
	for _, args := range [][]string{{"up", "--slots", "-1"}, {"up", "--http-addr", "8420"}, {"up", "--data", ""}} {
		status, out, errs := run(t, args...)
		if status != cmdkit.ExitUsage || out != "" || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, args[1]) {
			t.Errorf("%v: got status %d, output %q, standard error %q, want one line with %s", args, status, out, errs, args[1])
		}
	}
}

// Belfry does not warn of a copy that systemd has made, although its mode looks as if a group could read it.
func TestASecretFromSystemdNeedsNoWarning(t *testing.T) {
	dir := t.TempDir()
	secrets := filepath.Join(dir, "secrets")
	if err := os.WriteFile(secrets, []byte("A=1\n"), 0o440); err != nil {
		t.Fatal(err)
	}
	for credentials, warns := range map[string]bool{dir: false, "": true} {
		t.Setenv("CREDENTIALS_DIRECTORY", credentials)
		if _, _, errs := run(t, "exec", "--data", dir, "--secrets-file", secrets, "--name", "x"); strings.Contains(errs, "chmod 600") != warns {
			t.Errorf("with CREDENTIALS_DIRECTORY=%q standard error is %q, want a warning: %v", credentials, errs, warns)
		}
	}
}

func TestServersRefuseFlagsThatContradictAnApplication(t *testing.T) {
	for line, want := range map[string]string{
		"up --pool mail":                       "name that with --app",
		"up --app shop --no-exec":              "leave one out",
		"up --app shop/celery.py":              "is not a module",
		"exec --app shop --sandbox restricted": "--sandbox applies only to stored code",
		"exec --app shop --pool ,":             "--pool is empty",
	} {
		status, _, errs := run(t, append(strings.Fields(line), "--data", t.TempDir(), "--python", "/missing")...)
		if status != cmdkit.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("belfry %s: got status %d and %q, want %q", line, status, errs, want)
		}
	}
}
