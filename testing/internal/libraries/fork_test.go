package libraries_test

import (
	"fmt"
	"strings"
	"testing"
)

// withDatabase starts an application. Debian's Python has the older libraries, and uses SQLite since it has no driver.
func withDatabase(t *testing.T, python, folder string) (*celeryApp, *postgres) {
	t.Helper()
	a := newCeleryApp(t, python, folder)

	var db *postgres
	if python != debiansPython {
		db = startPostgres(t)
		db.database("shop")
		a.env = append(a.env, "PGHOST="+db.host, "PGPORT="+db.port, "PGUSER=shop", "REDIS_URL="+startRedis(t))
	}

	a.start("--slots", "2")
	a.apply()
	return a, db
}

func TestForkedWorkersShareNeitherConnectionsNorRandomNumbers(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a, _ := withDatabase(t, python, "testdata/forks")
		a.types("python3 -m unittest cases")

		a.stop()
		log := fmt.Sprint(a.up.Stderr)
		for text, want := range map[string]int{
			"the parent has its connections": 1,
			"a transaction of SQLAlchemy":    1,
			"the import keeps a connection":  2,
			"Traceback":                      0,
		} {
			if got := strings.Count(log, text); got != want {
				t.Errorf("the log has %q %d times, want %d", text, got, want)
			}
		}
	})
}

func TestDjangosConnectionsInOtherThreads(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a, db := withDatabase(t, python, "testdata/django_threads")
		a.types("python3 -m unittest cases.Inline cases.Attempts cases.Queries")
		if db == nil {
			return
		}

		db.stop()
		db.start()
		a.types("python3 -m unittest cases.Queries")
	})
}

// The check before the after-hooks is still in progress when the run ends.
func TestTheCheckOfDjangosConnectionsIsNoLeftoverOfARun(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("query", `
import time, valstorm
from functools import partial
from asgiref.sync import sync_to_async
from django.conf import settings
from django.db import connection

settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}})
valstorm.after_run(str)

def make_the_check_slow():
    connection.ensure_connection()
    connection.errors_occurred = True
    connection.is_usable = partial(time.sleep, 0.1)

async def work(n, fail):
    await sync_to_async(make_the_check_slow)()
`)

	expectSameWorker(t, f.run(t, input{n: 1}), f.run(t, input{n: 2}))
}
