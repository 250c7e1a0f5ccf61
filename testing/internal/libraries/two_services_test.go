package libraries_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

func TestTwoCeleryServicesKeepTheirWorkApart(t *testing.T) {
	begin(t)
	a := newCeleryApp(t, interpreter(t), "testdata/two_services")
	a.start("--slots", "1")
	a.types("rm belfry.toml; belfry apply --app shop")

	a.env = append(a.env, "SERVICE=crm")
	a.typesAndSees("! belfry apply --app shop --prune", `the Celery name "billing", not "crm"`, "--project NAME")
	a.typesAndSees("belfry apply --app shop --prune --project crm", `created limit "shop.who@crm"`, `created trigger "nightly"`)
	a.typesAndSees("belfry api trigger.list", `"celery.backend_cleanup@crm"`, `"shop.who@crm"`, `"shop.who"`)

	// The executor of billing runs only the task that crm does not have.
	a.python(`shop.who.delay(); shop.who.map([1]).delay(); shop.app.send_task("billing.only")`)
	wait.Until(t, "billing has run its task", func() bool {
		return strings.Contains(a.types("belfry item list --function billing.only"), "Completed")
	})
	a.typesAndSees("belfry api item.list", "only executors of another application")
	a.typesAndSees("belfry item list --function celery.map@crm", "Queued")

	crm := a.server("belfry --nats " + a.node.URL + " exec --name crm --app shop --slots 1 --python python3 --data " + a.node.Dir)
	must(t, crm.Start())
	t.Cleanup(func() {
		_ = crm.Process.Signal(syscall.SIGTERM)
		_ = crm.Wait()
	})
	a.python("shop.check()")

	a.env = append(a.env, "SERVICE=billing")
	a.python("shop.check()")
}
