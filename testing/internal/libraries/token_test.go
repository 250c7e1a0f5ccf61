package libraries_test

import "testing"

func TestCeleryWithATokenForFunctions(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a := newCeleryApp(t, python, "testdata/token_celery")
		runCasesWithToken(a, "shop.*,celery.chord_unlock,celery.starmap")

		a.types("belfry user create --id vera && belfry user set-role vera viewer")
		tokens := "NARROWED=$(belfry user token create shop --only item.create) VIEWER=$(belfry user token create vera) "
		a.types(tokens + a.interpreter + " -m unittest narrowed")
	})
}

func TestTypedAndDjangoTasksWithATokenForFunctions(t *testing.T) {
	begin(t)
	runCasesWithToken(newCeleryApp(t, interpreter(t), "testdata/token_tasks"), "shop.*")
}

// runCasesWithToken deploys an application as admin, and runs its cases.py with the token of a web server.
func runCasesWithToken(a *celeryApp, functions string) {
	a.start("--login")
	a.env = append(a.env, "BELFRY_TOKEN="+a.node.Token("admin"))
	a.apply()

	a.types("belfry user create --id shop")
	a.types("BELFRY_TOKEN=$(belfry user token create shop --functions '" + functions + "') " + a.interpreter + " -m unittest cases")
}
