package cluster_test

import (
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
  is-enabled) if [ "$unit" = "$MASKED" ]; then echo masked; else echo disabled; fi; exit 1 ;;
  *) [ "$unit" != "$MASKED" ] || [ "$1" = stop ] || exit 1; printf '%s %s, ' "$1" "$unit" ;;
esac
`

// The scripts of the Debian package enable the single node alone, restart what runs, and work while a unit is masked.
func TestTheScriptsOfThePackage(t *testing.T) {
	t.Parallel()
	mocks := t.TempDir() // the scripts find no other program, so they cannot change this machine
	for name, script := range map[string]string{"systemctl": mockSystemctl, "deb-systemd-invoke": mockSystemctl, "getent": "#!/bin/sh\n"} {
		cluster.WriteProgram(t, filepath.Join(mocks, name), script)
	}
	for _, c := range []struct{ name, call, masked, want string }{
		{"an installation", "postinst configure", "", "enable belfry, start belfry, "},
		{"an installation for a member", "postinst configure", "belfry", ""},
		{"an installation with a masked executor", "postinst configure", "belfry-exec", "enable belfry, start belfry, "},
		{"an upgrade", "postinst configure 0.1", "", "try-restart belfry, try-restart belfry-node, try-restart belfry-exec, "},
		{"an upgrade of a member", "postinst configure 0.1", "belfry", "try-restart belfry-node, try-restart belfry-exec, "},
		{"before an upgrade", "prerm upgrade 0.2", "", ""},
		{"a removal", "prerm remove", "belfry", "stop belfry-exec, disable belfry-exec, stop belfry-node, disable belfry-node, stop belfry, "},
	} {
		call := strings.Fields(c.call)
		script, err := os.ReadFile("../../node/deploy/" + call[0])
		if err != nil {
			t.Fatal(err)
		}
		booted := strings.ReplaceAll(string(script), "/run/systemd/system", mocks)
		cmd := exec.Command("/bin/sh", append([]string{"-c", booted}, call...)...)
		cmd.Env = []string{"PATH=" + mocks, "MASKED=" + c.masked}
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != c.want {
			t.Errorf("%s does %q (%v), want %q", c.name, out, err, c.want)
		}
	}
}
