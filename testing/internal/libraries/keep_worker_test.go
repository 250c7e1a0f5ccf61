package libraries_test

import (
	"fmt"
	"testing"
)

func TestSentryGetsEachFailureOfAKeptWorkerInItsOwnScope(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("scope", `import sentry_sdk
events = []
sentry_sdk.init("http://key@127.0.0.1:1/1", before_send=lambda event, hint: events.append(event))

def work(n, fail):
    if fail:
        sentry_sdk.set_tag("run%d" % n, "yes")
        raise ValueError(n)
    return [[event["exception"]["values"][-1]["value"], *event["tags"]] for event in events]
`)
	f.spec.KeepWorker = true

	f.run(t, input{n: 1, fail: true})
	f.run(t, input{n: 2, fail: true})

	if got := fmt.Sprint(f.run(t, input{n: 3}).Value); got != "[[1 run1] [2 run2]]" {
		t.Errorf("the worker has sent these exceptions and tags: %s", got)
	}
}

func TestAKeptWorkerDropsTheDjangoTransactionOfAFailedRun(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("query", `
from django.conf import settings
from django.db import connection, transaction

settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db", "CONN_MAX_AGE": None}})
connection.cursor().execute("create table orders (n)")
runs = []

def work(n, fail):
    runs.append(n)
    if fail:
        transaction.set_autocommit(False)
        connection.cursor().execute("begin")
        connection.cursor().execute("insert into orders values (1)")
        raise ValueError(n)
    return [runs, connection.cursor().execute("select count(*) from orders").fetchone()[0]]
`)
	f.spec.KeepWorker = true

	f.run(t, input{n: 1, fail: true})

	if got := fmt.Sprint(f.run(t, input{n: 2}).Value); got != "[[1 2] 0]" {
		t.Errorf("the runs of the worker and the rows that it sees: %s", got)
	}
}
