//go:build !windows

package cli

import (
	"encoding/json/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/cmd/servercmd"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// The command lines in the files of node/deploy are valid. systemd waits long enough for Belfry to stop.
func TestDeployedCommandLines(t *testing.T) {
	// find returns the part in parentheses of a line that matches the pattern.
	find := func(file, pattern string) string {
		t.Helper()
		text, err := os.ReadFile(filepath.Join("..", "node", "deploy", file))
		if err != nil {
			t.Fatal(err)
		}
		found := regexp.MustCompile("(?m)^" + pattern + "$").FindSubmatch(text)
		if found == nil {
			t.Fatalf("%s has no line %s", file, pattern)
		}
		return string(found[1])
	}
	var image []string
	if err := json.Unmarshal([]byte(find("Dockerfile", "CMD (.*)")), &image); err != nil {
		t.Fatal(err)
	}
	app := cmdkit.NewApp((&terminal.Terminal{}), version(), commands())
	if _, err := cmdkit.Arrange(app, append([]string{"belfry"}, image...)); err != nil || image[0] != "up" {
		t.Errorf("Dockerfile: the command line %v is not a valid belfry up: %v", image, err)
	}
	for file, verb := range map[string]string{"belfry.service": "up", "belfry-node.service": "node", "belfry-exec.service": "exec"} {
		args := strings.Fields(find(file, `ExecStart=(.*) \$BELFRY_FLAGS`))
		if _, err := cmdkit.Arrange(app, args); err != nil || args[1] != verb {
			t.Errorf("%s: the command line %v is not a valid belfry %s: %v", file, args, verb, err)
		}
		find("nfpm.yaml", `.*src: node/deploy/(`+file+`), dst: /usr/lib/systemd/system/`+file+`}`)

		// systemd must wait for the start, and must not kill a long replay.
		find(file, "Type=(notify)")
		find(file, "TimeoutStartSec=(infinity)")

		// systemd must not kill Belfry while it waits for runs to end.
		grace, err := time.ParseDuration(find(file, `ExecStart=.* --grace (\S+) .*`))
		if err != nil {
			t.Fatal(err)
		}
		timeout, err := time.ParseDuration(find(file, "TimeoutStopSec=(.*)"))
		if err != nil || timeout < grace+servercmd.StopTimeout {
			t.Errorf("%s: systemd kills Belfry after %v (%v), want at least %v", file, timeout, err, grace+servercmd.StopTimeout)
		}
	}
}
