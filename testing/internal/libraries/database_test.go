package libraries_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestALaterRunDoesNotCommitTheRowsOfAFailedOne(t *testing.T) {
	begin(t)
	db := startPostgres(t)
	w := startWorkers(t, interpreter(t), map[string]string{"DATABASE_URL": db.database("shop")})

	for _, exception := range []string{"ValueError", "valstorm.Retry", "valstorm.Snooze", "valstorm.Fail"} {
		f := w.function(exception, "import valstorm\n"+strings.Replace(job(t, "psycopg"), "ValueError", exception, 1))
		f.run(t, input{n: 1, fail: true})
		f.run(t, input{n: 2})

		got := db.query("shop", "select array_agg(n) from orders")
		if got != "{2}" {
			t.Errorf("after %s the table has the rows %s, want only that of run 2", exception, got)
		}
		db.query("shop", "delete from orders")
	}
}

func TestNoDjangoRunFailsOnceTheDatabaseIsBack(t *testing.T) {
	begin(t)
	for name, options := range map[string]string{
		"default settings":                     ``,
		"persistent connections":               `"CONN_MAX_AGE": 600,`,
		"persistent connections, with a check": `"CONN_MAX_AGE": 600, "CONN_HEALTH_CHECKS": True,`,
	} {
		t.Run(name, func(t *testing.T) {
			db := startPostgres(t)
			w := startWorkers(t, interpreter(t), map[string]string{"DATABASE_URL": db.database("shop")})
			f := w.function("order", strings.Replace(job(t, "django"), `"ENGINE"`, options+`"ENGINE"`, 1))
			first := f.run(t, input{n: 1})

			db.stop()
			db.start()
			expectSameWorker(t, first, f.run(t, input{n: 2}))

			db.stop()
			during, _ := f.try(t, input{n: 3})
			if !strings.HasPrefix(during.Error, "OperationalError") {
				t.Errorf("a run without the database has the error %q, want OperationalError", during.Error)
			}

			db.start()
			f.run(t, input{n: 4})
		})
	}
}

func TestIdleWorkersKeepFewConnections(t *testing.T) {
	begin(t)
	const slots, functions = 4, 25
	db := startPostgres(t)
	u := newUser(t)
	u.save("shop.env", "DATABASE_URL="+db.database("shop"))
	u.startNode("--slots", strconv.Itoa(slots), "--env-file", u.path("shop.env"))

	u.save("order.py", asFunction(job(t, "psycopg2")))
	u.save("burst.py", fmt.Sprintf(`
from valstorm.client import Client

belfry = Client()
names = [f"order {n}" for n in range(%d)]
for name in names:
    belfry.function.create(name=name, code=open("order.py").read(), env=["DATABASE_URL"])

runs = [belfry.function.run(name, data={"n": n, "fail": False}) for name in names for n in range(%d)]
for run in runs:
    run = belfry.wait(run, timeout=120)
    assert run["status"] == "Completed", run
`, functions, slots))
	u.types(installSDK + " && python burst.py")

	wait.Until(t, "idle workers have at most two connections for each slot", func() bool {
		open, err := strconv.Atoi(db.query("postgres", "select count(*) from pg_stat_activity where datname = 'shop'"))
		must(t, err)
		return open <= 2*slots
	})
}

func TestTheThreadsOfStoredCodeSurviveARestartOfTheDatabase(t *testing.T) {
	begin(t)
	db := startPostgres(t)
	w := startWorkers(t, interpreter(t), map[string]string{"DATABASE_URL": db.database("shop")})

	code := strings.Replace(job(t, "django"), `"ENGINE"`, `"CONN_MAX_AGE": 600, "ENGINE"`, 1) + `
import asyncio, concurrent.futures
pool = concurrent.futures.ThreadPoolExecutor(1)
Order.objects.count()  # imports in a thread would cause a cold start

async def execute(current_user, **data):
    await asyncio.to_thread(Order.objects.count)
    await asyncio.wrap_future(pool.submit(Order.objects.count))
    return {"PID": os.getpid()}
`
	for name, change := range map[string]func(*wire.RunSpec){
		"default":         func(*wire.RunSpec) {},
		"keep_worker":     func(spec *wire.RunSpec) { spec.KeepWorker = true },
		"runs_per_worker": func(spec *wire.RunSpec) { spec.RunsPerWorker = 2 },
	} {
		f := w.function(name, "")
		f.spec.Code = code
		change(&f.spec)
		first := f.run(t, input{n: 1})

		db.stop()
		db.start()
		expectSameWorker(t, first, f.run(t, input{n: 2}))
	}
}
