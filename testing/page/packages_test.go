package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

// A person names another version of a package while the index is slow, and then goes back.
func TestThePageWaitsForPackages(t *testing.T) {
	setting.Long(t)
	index := wheels.New(t, wheels.Wheel{Name: "tiny", Version: "1.0"}, wheels.Wheel{Name: "tiny", Version: "2.0"})
	cache := wheels.Cache(t)
	p, c := startNode(t, "--package-index", index.URL, "--package-cache", cache)
	const code = "import tiny\ndef execute(current_user, **kwargs): return 'tiny is ' + tiny.VERSION\n"
	first := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("report"), Code: new(wheels.Block("tiny<2") + code)}))(t)
	u := visit(t, p, "/functions/"+first.ID)
	u.sees("tiny 1.0")

	_, release := index.Hold("simple")
	u.fill("Code of report", wheels.Block("tiny>=2")+code)
	u.click("Save the code")
	u.sees("Resolving the packages")
	u.screenshots("resolving")
	release()
	u.hears("Version 2 is saved")
	u.click("Versions")
	u.sees("tiny 1.0 removed", "tiny 2.0 added")
	u.screenshots("versions")
	index.Add(wheels.Wheel{Name: "tiny", Version: "1.5"}) // resolving anew would choose it
	u.click("Version 1")
	u.click("Restore version 1")
	u.hears("Version 1 is restored")
	if back := must(c.Functions().Get(patient(t), first.ID))(t); back.Lock != first.Lock {
		t.Fatalf("the lock is %q, want %q", back.Lock, first.Lock)
	}

	wheels.EmptyCache(t, cache) // storing has installed the packages
	_, release = index.Hold(".whl")
	u.click("Run Ctrl")
	u.sees("its packages are being installed")
	u.click("Open the run")
	u.sees("It is blocked because the executors are installing the packages of its function.")
	u.screenshots("held")
	release()
	u.sees("tiny is 1.0")
	u.run(chromedp.Navigate("http://" + p.HTTP + "/audit?id=" + first.ID))
	u.sees("packages added: tiny 2.0; packages removed: tiny 1.0")
}
