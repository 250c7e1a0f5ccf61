package libraries_test

import (
	"fmt"
	"testing"
)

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
