package cluster_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
)

// mockSystemctl prints the changes that it is asked for. It refuses them for the unit MASKED, except a stop.
const mockSystemctl = `#!/bin/sh
for unit; do :; done
case $1 in
  daemon-reload) ;;
  is-active) [ "$unit" = "$ACTIVE" ] ;;
  is-enabled) if [ "$unit" = "$MASKED" ]; then echo masked; else echo disabled; fi; exit 1 ;;
  *) [ "$unit" != "$MASKED" ] || [ "$1" = stop ] || exit 1; printf '%s %s, ' "$1" "$unit" ;;
esac
`

// The scripts of the Debian package enable the single node alone, restart what runs, and work while a unit is masked.
func TestTheScriptsOfThePackage(t *testing.T) {
	t.Parallel()
	const starts = "enable belfry, start belfry, belfry: authentication is on; log in with: " +
		"sudo -u belfry belfry user token create admin --data /var/lib/belfry | belfry login\n"
	for _, c := range []struct{ name, call, masked, want string }{
		{"an installation", "postinst configure", "", starts},
		{"an installation for a member", "postinst configure", "belfry", ""},
		{"an installation with a masked executor", "postinst configure", "belfry-exec", starts},
		{"an upgrade", "postinst configure 0.1", "", "try-restart belfry, try-restart belfry-node, try-restart belfry-exec, "},
		{"an upgrade of a member", "postinst configure 0.1", "belfry", "try-restart belfry-node, try-restart belfry-exec, "},
		{"before an upgrade", "prerm upgrade 0.2", "", ""},
		{"a removal", "prerm remove", "belfry", "stop belfry-exec, disable belfry-exec, stop belfry-node, disable belfry-node, stop belfry, "},
	} {
		root := t.TempDir()

		out := runPackageScript(t, root, c.call, c.masked)

		if out = strings.ReplaceAll(out, root, ""); out != c.want {
			t.Errorf("%s does %q, want %q", c.name, out, c.want)
		}
	}
}

func TestThePackagePreparesAnUpgradeBeforeItRestarts(t *testing.T) {
	t.Parallel()
	const (
		prepares = "belfry: preparing the upgrade while the node serves; that takes minutes for a million runs\n" +
			"upgrade prepare --data /var/lib/belfry, "
		restarts = "try-restart belfry, try-restart belfry-node, try-restart belfry-exec, "
	)
	for _, c := range []struct{ name, active, status, want string }{
		{"a single node", "belfry", "0", prepares + restarts},
		{"a member", "belfry-node", "0", prepares + restarts},
		{"an executor", "belfry-exec", "0", restarts},
		{"a failed preparation", "belfry", "1", prepares + "belfry: the upgrade continues, and the start builds the store instead\n" + restarts},
	} {
		root := t.TempDir()

		out := runPackageScript(t, root, "postinst configure 0.1", "", "ACTIVE="+c.active, "STATUS="+c.status)

		if out = strings.ReplaceAll(out, root, ""); out != c.want {
			t.Errorf("with %s the upgrade does %q, want %q", c.name, out, c.want)
		}
	}
}

func TestOnlyANewInstallationOfThePackageGetsBackups(t *testing.T) {
	t.Parallel()
	const dropIn = "/etc/systemd/system/belfry.service.d/backup.conf"
	for _, c := range []struct {
		name, call, existing string
		want                 bool
	}{
		{"an installation", "postinst configure", "/other", true},
		{"an upgrade", "postinst configure 0.1", "/other", false},
		{"an installation over earlier data", "postinst configure", "/var/lib/belfry/belfry.json", false},
		{"an installation over the operator's settings", "postinst configure", dropIn, false},
	} {
		root := t.TempDir()
		if err := errors.Join(os.MkdirAll(filepath.Dir(root+c.existing), 0o755), os.WriteFile(root+c.existing, nil, 0o644)); err != nil {
			t.Fatal(err)
		}

		runPackageScript(t, root, c.call, "")

		text, _ := os.ReadFile(root + dropIn)
		dir := root + "/var/backups/belfry"
		if on := strings.HasSuffix(string(text), "\n[Service]\nEnvironment=BELFRY_BACKUP_DIR="+dir+"\nReadWritePaths=-"+dir+"\n"); on != c.want {
			t.Errorf("after %s the drop-in is %q, want backups: %t", c.name, text, c.want)
		}
	}
}

func TestOnlyANewInstallationOfThePackageGetsALogin(t *testing.T) {
	t.Parallel()
	const flags = "/etc/default/belfry"
	for _, c := range []struct {
		name, call, existing string
		want                 bool
	}{
		{"an installation", "postinst configure", "/other", true},
		{"an upgrade", "postinst configure 0.1", "/other", false},
		{"an installation over earlier data", "postinst configure", "/var/lib/belfry/belfry.json", false},
		{"an installation over the operator's flags", "postinst configure", flags, false},
	} {
		root := t.TempDir()
		if err := errors.Join(os.MkdirAll(filepath.Dir(root+c.existing), 0o755), os.WriteFile(root+c.existing, nil, 0o644)); err != nil {
			t.Fatal(err)
		}

		runPackageScript(t, root, c.call, "")

		text, _ := os.ReadFile(root + flags)
		if on := strings.HasSuffix(string(text), "\nBELFRY_FLAGS=--login\n"); on != c.want {
			t.Errorf("after %s the flags are %q, want a login: %t", c.name, text, c.want)
		}
	}
}

// runPackageScript returns the output of a script. It cannot change this machine: its paths are below root, and it finds
// no real program but mkdir.
func runPackageScript(t *testing.T, root, line, masked string, env ...string) string {
	t.Helper()
	mocks := t.TempDir()
	for name, script := range map[string]string{
		"systemctl": mockSystemctl, "deb-systemd-invoke": mockSystemctl, "getent": "#!/bin/sh\n", "install": "#!/bin/sh\n", "mkdir": "#!/bin/sh\nexec /bin/mkdir \"$@\"\n",
		"nice": "#!/bin/sh\nexec \"$@\"\n", "belfry": "#!/bin/sh\nprintf '%s, ' \"$*\"\nexit $STATUS\n",
	} {
		cluster.WriteProgram(t, filepath.Join(mocks, name), script)
	}

	call := strings.Fields(line)
	script := string(readFile(t, "../../node/deploy/"+call[0]))
	script = strings.NewReplacer("/run/systemd/system", mocks, "/etc/", root+"/etc/", "/var/", root+"/var/").Replace(script)

	cmd := exec.Command("/bin/sh", append([]string{"-c", script}, call...)...)
	cmd.Env = append([]string{"PATH=" + mocks, "MASKED=" + masked}, env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%s: %v: %s", line, err, out)
	}
	return string(out)
}
