package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestAProjectDeploysAndExportsFailureSettings(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newRepo(t, start(cluster.New(t)), map[string]string{
		"belfry.toml": "project = 'shop'\n[defaults]\non_failure = 'tell'\n",
		"charge.py":   inBlock("on_failure = 'release'", "retry_on = ['OSError']"),
		"quiet.py":    inBlock("on_failure = 'nothing'"),
		"release.py":  inBlock(""),
		"tell.py":     inBlock("on_failure = 'release'"),
	})
	r.refuses("apply .", `no function "nothing"`)
	r.edit("quiet.py", "nothing", "")
	r.refuses("apply .", "cycle")

	r.write("tell.py", inBlock(""))
	r.run(0, "apply .", "4 created")
	r.run(0, "apply .", "4 unchanged")
	r.run(0, "function get charge", "release", "OSError")
	r.run(0, "function rehearse "+filepath.Join(r.dir, "charge.py"))

	r.run(0, "function update quiet --on-failure release --no-retry-on KeyError,shop.Declined")
	r.run(0, "export .")
	if got := r.read("quiet.py"); !strings.Contains(got, `on_failure = "release"`) || !strings.Contains(got, `no_retry_on = ["KeyError", "shop.Declined"]`) {
		t.Errorf("export has not written the settings:\n%s", got)
	}
	r.run(0, "apply .")

	os.Remove(filepath.Join(r.dir, "release.py"))
	r.write("charge.py", inBlock(""))
	r.write("quiet.py", inBlock("on_failure = ''"))
	r.run(0, "apply . --prune --dry-run", "1 to delete")

	storeCode(t, r.p.Client("admin"), "outside", returnsOne)
	r.run(0, "function update outside --on-failure release")
	r.run(0, "apply . --prune", `on_failure of the function "outside"`)
	r.run(0, "function delete outside")
	r.run(0, "apply .", "1 deleted")

	r.write("tell.py", inBlock("name = 'alert'", "was = 'tell'"))
	r.run(0, "apply .")
}

func TestAHandlerThatCannotTakeTheDataGetsAWarning(t *testing.T) {
	t.Parallel()
	r := newRepo(t, start(cluster.New(t)), map[string]string{
		"belfry.toml": "project = 'shop'\n[[function]]\nfile = 'charge.py'\non_failure = 'release'\n[[function]]\nfile = 'release.py'\n",
		"charge.py":   "def execute(current_user, order, **kwargs): pass\n",
		"release.py":  "def execute(current_user, error, **kwargs): pass\n",
	})

	for _, command := range []string{"apply .", "function update charge --timeout 9s", "function update release --timeout 9s"} {
		r.run(0, command, `release may fail on the data of charge (it needs "error")`)
	}
}
