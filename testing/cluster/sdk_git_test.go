package cluster_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python/shim"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
)

// commitSDK makes a repository with the files of this checkout and another version. It prints the commit as make build does.
const commitSDK = `mkdir -p repo/cli repo/exec/python
cp -R "$CHECKOUT/exec/python/shim" repo/exec/python
sed 's/release = ".*"/release = "%s"/' "$CHECKOUT/cli/version.go" >repo/cli/version.go
cd repo
git init -q -b main
git add .
GIT_COMMITTER_DATE=2027-01-05T12:00:00Z git -c user.name=Ada -c user.email=ada@example.com commit -qm first
git show -s --format=%%h.%%cs`

func TestAGitURLInstallsTheWheelOfTheProgram(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, tool := range []string{"git", "pip", "uv"} {
		if _, err := exec.LookPath(tool); err != nil {
			cluster.Missing(t, err)
		}
	}

	checkout, _ := filepath.Abs("../..")
	requirement := regexp.MustCompile(`"valstorm @ git\+.*"`).FindString(examples.Page(t, "python-client.md"))
	requirement = strings.Replace(requirement, "https://github.com/belfryhq/belfry", "file://localhost$PWD/repo", 1)

	for release, install := range map[string]string{
		"1.2.0-dev":  "pip install --no-compile",
		"1.3.0-dev":  "uv pip install --python python3",
		"1.3.0-rc.2": "uv pip install --python python3",
		"1.3.0":      "uv pip install --python python3",
	} {
		dir := t.TempDir()
		shell := func(script string) string {
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "CHECKOUT="+checkout, "GIT_CONFIG_GLOBAL="+os.DevNull)
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %s: %v\n%s", release, script, err, out)
			}
			return strings.TrimSpace(string(out))
		}

		commit := shell(fmt.Sprintf(commitSDK, release))
		name, wheel, err := shim.Wheel(release + "+" + commit)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), wheel, 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}

		install += " --no-index --no-cache-dir --target "
		shell(install + "from-git " + requirement)
		shell(install + "from-program " + name)

		// Installers note the origin in JSON files, and add those to RECORD.
		shell("sed -i.json '/[.]json,/d' from-*/*.dist-info/RECORD; diff -r -x '*.json' from-git from-program")
	}
}
