package libraries_test

import (
	"fmt"
	"os/exec"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
)

// expectWarmRuns runs a function three times. One worker must serve all runs, and each must give the value.
func expectWarmRuns(t *testing.T, f function, want any) {
	t.Helper()
	var got []result
	for i := range 3 {
		got = append(got, f.run(t, input{n: i + 1}))
		expectSameWorker(t, got[0], got[i])
		if got[i].Value != want {
			t.Errorf("run %d gives %v, want %v", i+1, got[i].Value, want)
		}
	}
}

// Debian's SQLAlchemy loads libstdc++ through greenlet, and nothing constructs std::cout. Flushing it would crash.
func TestDebiansSQLAlchemy(t *testing.T) {
	begin(t)
	err := exec.Command(debiansPython, "-c", "import greenlet, sqlalchemy").Run()
	if err != nil {
		cluster.Missing(t, fmt.Errorf("%s cannot import sqlalchemy (%w): install python3-sqlalchemy", debiansPython, err))
	}

	expectWarmRuns(t, startWorkers(t, debiansPython, nil).function("query", `
import sqlalchemy

engine = sqlalchemy.create_engine("sqlite://")

def work(n, fail):
    with engine.connect() as connection:
        return connection.scalar(sqlalchemy.text("select 'done'"))
`), "done")
}

func TestAGlobalAsyncClientServesEveryRun(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), startVendors(t).variables()).function("fetch", job(t, "httpx"))

	first := f.run(t, input{n: 1})
	for n := 2; n <= 20; n++ {
		expectSameWorker(t, first, f.run(t, input{n: n}))
	}
}

// Django sets TZ once, when it reads its settings.
func TestDjangoSetUpWithinARunKeepsItsTimeZone(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("clock", `
import datetime, os

def work(n, fail):
    import django
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "settings")
    django.setup()
    return str(datetime.datetime.fromtimestamp(0))
`)
	f.spec.Files = `{"settings.py":"TIME_ZONE = 'America/Chicago'"}`

	expectWarmRuns(t, f, "1969-12-31 18:00:00")
}

// The pragma stands for SET ROLE or SET search_path in PostgreSQL.
func TestTheFirstRunHasTheDjangoConnectionOfTheTopLevel(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("query", `
from django.conf import settings
from django.db import connection

settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db"}})
connection.cursor().execute("PRAGMA query_only = ON")

def work(n, fail):
    return str(connection.cursor().execute("PRAGMA query_only").fetchone()[0])
`)

	if got := f.run(t, input{n: 1}).Value; got != "1" {
		t.Errorf("query_only is %v, want 1", got)
	}
}

// OpenBLAS and the stacks of threads reserve far more memory than they use.
func TestTheMemoryLimitCountsResidentMemory(t *testing.T) {
	begin(t)
	for name, code := range map[string]string{
		"a report of 190 MiB": `
import resource
import numpy, pandas
from matplotlib import pyplot

tables = []

def work(n, fail):
    sales = pandas.DataFrame(numpy.random.default_rng(n).random((300, 300)))
    (sales @ sales).sum().plot()
    pyplot.savefig("report.png")
    pyplot.close()
    while resource.getrusage(resource.RUSAGE_SELF).ru_maxrss < 190 * 1024:
        tables.append(sales.copy())
    return "done"
`,
		"32 waiting threads": `
import threading
from concurrent.futures import ThreadPoolExecutor

def work(n, fail):
    everyone = threading.Barrier(32, timeout=60)
    with ThreadPoolExecutor(32) as pool:
        list(pool.map(lambda _: everyone.wait(), range(32)))
    return "done"
`,
	} {
		t.Run(name, func(t *testing.T) {
			f := startWorkers(t, interpreter(t), nil).function("report", code)
			f.spec.MemoryLimit = 256 << 20

			f.run(t, input{n: 1})
			f.run(t, input{n: 2})
		})
	}
}
