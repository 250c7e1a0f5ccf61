package cluster_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const billingApp = `import dataclasses, datetime as dt, decimal, enum, typing, uuid, valstorm

Money = typing.NewType("Money", decimal.Decimal)

class Level(enum.IntEnum):
    FIRST = 1

@dataclasses.dataclass
class Address:
    zip: str
    since: dt.date

@valstorm.task(name="bill")
def bill(amount: Money, day: typing.Optional[dt.date], at: dt.datetime, clock: dt.time, grace: dt.timedelta,
         level: Level, state: typing.Literal["open"], customer: uuid.UUID, to: Address, lines: set[int]) -> None:
    print("billed", amount, day, at, clock, grace, level.name, state, to.since, lines)
`

// Go converts the cells, and Python reads them when the item is due.
func TestAnImportedRowFitsItsTypedTask(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	const head = "amount\tday\tat\tclock\tgrace\tlevel\tstate\tcustomer\tto\tlines\n"
	const row = "1.200\t\t1.3.2099 9:30\t4 pm\t1:30:00\t1\tOpen\t12345678-1234-5678-1234-567812345678\t" +
		`{"zip": "01", "since": "2020-01-05"}` + "\t[7]\n"

	sheet := head + row + strings.NewReplacer("1.200\t", "12,50 €\t25.03.2099").Replace(row)
	for wrong, right := range map[string]string{
		"many": "1.200", "31.2.2099": "1.3.2099", "late": "4 pm", "1:30": "1:30:00", "\t2\t": "\t1\t", "paid": "Open",
		"\t1-": "\t12345678-", "5.1.2020": "2020-01-05", `"city"`: `"zip"`, `["7"]`: "[7]",
	} {
		sheet += strings.Replace(row, right, wrong, 1)
	}

	r := newRepo(t, start(cluster.New(t)), map[string]string{"shop.py": billingApp, "bills.tsv": sheet})
	r.run(0, "apply . --app shop", "no executor runs an application yet")
	r.serveApp("shop", 1)

	command := "item create-many " + filepath.Join(r.dir, "bills.tsv") + " --function bill"
	r.run(2, command, "no column has the due time")
	r.run(1, command+" --set after=0s --dry-run", "would send 2 items, 10 refused")
	r.run(1, command+" --set after=0s --set name={{amount}}", "stored 2 items, 10 refused")
	r.run(1, command+" --set after=0s --set name={{amount}}", "stored 0 items, 10 refused")

	wait.Until(t, "both items have ended", func() bool {
		return strings.TrimSpace(r.run(0, "item count --status completed")) == "2"
	})

	const rest = " 2099-03-01 09:30:00 16:00:00 1:30:00 FIRST open 2020-01-05 {7}"
	item := regexp.MustCompile(`sci_\w+`).FindString(r.run(0, "item list --name 1.200"))
	r.run(0, "run logs "+item, "billed 1200 None"+rest)
	r.run(0, "run logs 12,50␣€", "billed 12.50 2099-03-25"+rest)
}
