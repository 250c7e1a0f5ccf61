package cluster_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// newInstaller returns a reader with an empty virtual environment in env. The reader's node has not started.
func newInstaller(t *testing.T) *manualReader {
	t.Helper()
	for _, tool := range []string{"make", "pip", "uv"} {
		if _, err := exec.LookPath(tool); err != nil {
			cluster.Missing(t, err)
		}
	}

	checkout, _ := filepath.Abs("../..")
	r := &manualReader{t: t, p: cluster.New(t), dir: t.TempDir()}
	r.env = []string{
		"CHECKOUT=" + checkout, "PIP_PYTHON=env/bin/python", "PIP_COMPILE=0", "VIRTUAL_ENV=" + r.dir + "/env",
		"UV_NO_CACHE=1", "UV_OFFLINE=1", "UV_TOOL_DIR=" + r.dir + "/tools", "UV_TOOL_BIN_DIR=" + r.dir + "/tool-bin",
	}
	r.types("python3 -m venv --without-pip env", "")
	return r
}

// installCommand returns the first command of a page that begins with installer, and names folder.
func installCommand(t *testing.T, page, installer, folder string) string {
	t.Helper()
	found := regexp.MustCompile("[\n`](" + installer + " [^\n`]*" + folder + "[^\n`]*)").FindStringSubmatch(page)
	if found == nil || !strings.Contains(found[1], "--no-index") {
		t.Fatalf("got %q, want %s for %s with --no-index, which keeps out other packages of the same name", found, installer, folder)
	}
	return found[1]
}

// BELFRY_WHEELS names the folder of a release, whose wheels replace those of make wheels.
func TestTheWheelsRunTheTourAndAnApplication(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newInstaller(t)
	readme := readManual(t, "../../README.md")

	if os.Getenv("BELFRY_WHEELS") != "" {
		r.types(`mkdir bin && ln -s "$BELFRY_WHEELS" bin/release`, "")
		r.types(installCommand(t, examples.Page(t, "install.md"), "pip install", "bin/release"), "")
	} else {
		r.save("bin/wheels/belfry-0.1.0-py3-none-any.whl", "of an earlier build")
		r.types(`ln -s "$(command -v belfry)" bin && ln -s "$CHECKOUT"/{Makefile,node,testing} . && make --old-file=build wheels`, "")
		r.types(installCommand(t, readme, "pip install", "bin/wheels"), "")
	}
	r.types("rm -rf bin Makefile node testing", "")

	r.p.Program = r.dir + "/env/bin/belfry"
	r.env = []string{"PATH=" + r.dir + "/env/bin"}
	r.p.Start()
	r.followsText(readme)
	r.p.Kill()

	runsTasksWithoutActivation(t, r)
}

func runsTasksWithoutActivation(t *testing.T, r *manualReader) {
	t.Helper()
	r.p = cluster.New(t)
	r.env = []string{"PATH=" + t.TempDir(), "BELFRY_HTTP=http://" + r.p.HTTP}
	r.save("shop/tasks.py", "import sys, valstorm\n@valstorm.task\ndef prefix() -> str:\n    return sys.prefix\n")

	screen := &logged.Log{}
	dev := r.shell(fmt.Sprintf("exec env/bin/belfry dev --app shop.tasks --sandbox process --http-addr %s --nats-addr %s --raft-addr %s",
		r.p.HTTP, strings.TrimPrefix(r.p.URL, "nats://"), r.p.Raft))
	dev.Stdout = screen
	dev.Stderr = screen
	if err := dev.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = dev.Process.Signal(os.Interrupt)
		if err := dev.Wait(); err != nil || t.Failed() {
			t.Errorf("belfry dev has ended with %v, after:\n%s", err, screen)
		}
	}()

	wait.Until(t, "belfry dev has stored the task", func() bool { return r.shell("env/bin/belfry function get shop.tasks.prefix").Run() == nil })
	r.types(`env/bin/python -c 'from shop.tasks import prefix; print(prefix.enqueue().result())'`, "/env\n$")
	r.types("env/bin/belfry apply --app shop.tasks --dry-run", "")
}

// packStandIn writes wheels whose program prints its target.
const packStandIn = `set -e
sdk=$(belfry sdk bin/wheels)
for target in %s; do
  printf '#!/bin/sh\necho %%s\n' $target >program
  python3 "$CHECKOUT/node/deploy/program_wheel.py" program $target "$sdk"
done`

func TestUVInstallsTheWheelOfEachPlatform(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newInstaller(t)
	page := examples.Page(t, "install.md")

	r.types(fmt.Sprintf(packStandIn, "$(go env GOOS)/$(go env GOARCH)"), "")
	r.types(installCommand(t, page, "uv pip install", "bin/wheels")+" && env/bin/belfry", "/")
	r.types(installCommand(t, page, "uv tool install", "bin/wheels")+" && tool-bin/belfry && ls tools/belfry", "uv-receipt.toml")

	r.types(fmt.Sprintf(packStandIn, "{linux,darwin}/{amd64,arm64} windows/amd64"), "")
	for platform, want := range map[string]string{
		"x86_64-manylinux2014":       "belfry:echo linux/amd64",
		"x86_64-unknown-linux-musl":  "belfry:echo linux/amd64",
		"aarch64-unknown-linux-gnu":  "belfry:echo linux/arm64",
		"aarch64-unknown-linux-musl": "belfry:echo linux/arm64",
		"x86_64-apple-darwin":        "belfry:echo darwin/amd64",
		"aarch64-apple-darwin":       "belfry:echo darwin/arm64",
		"x86_64-pc-windows-msvc":     "belfry.exe:echo windows/amd64",
	} {
		const install = "uv pip install --no-index --find-links bin/wheels --python-platform %[1]s --target %[1]s belfry"
		r.types(fmt.Sprintf(install+" && test -d %[1]s/valstorm && grep -r echo %[1]s/bin", platform), want)
	}
}
