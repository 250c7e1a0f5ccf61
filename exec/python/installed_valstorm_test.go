package python_test

import (
	osexec "os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

// An installed valstorm may be of another release, and would not know the worker.
func TestBelfrysOwnValstormWinsOverAnInstalledOne(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const install = `
import pathlib, sysconfig
package = pathlib.Path(sysconfig.get_path("purelib"), "valstorm")
package.mkdir()
for path in (package / "__init__.py", package / "client.py"):
    path.write_text("raise ImportError('the installed one')")
(package.parent / "neighbour.py").write_text("NAME = 'neighbour'")
`
	env := t.TempDir()
	interpreter := filepath.Join(env, "bin", "python3")
	for _, line := range [][]string{{"python3", "-m", "venv", "--without-pip", env}, {interpreter, "-c", install}} {
		if out, err := osexec.Command(line[0], line[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	var got []string
	code := execute("import neighbour, valstorm.client; return neighbour.NAME, valstorm.run.id, valstorm.client.Client.__name__")
	completed(t, open(t, python.Config{Python: interpreter}), job(t, code), &got)
	if want := []string{"neighbour", "run_1", "Client"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
