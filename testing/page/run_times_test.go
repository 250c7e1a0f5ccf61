package page_test

import "testing"

func TestRunsAreFilteredByTheTimeInTheirColumn(t *testing.T) {
	n := startClosed(t)
	n.ask("function.create", `{"name": "pay", "code": "def execute(current_user, **kwargs): pass"}`)
	n.ask("item.create", `{"name": "Late", "function": "pay", "run_date_time": "2020-11-15T12:00:00Z", "wait": "1m"}`)

	u := visit(t, n.Process, "/runs?range=between&since=2020-11-01T00:00:00Z&until=2020-12-01T00:00:00Z")
	u.logIn("admin", n.token)
	u.sees("1 run", "15 Nov 2020")

	u.choose("Time", "The last 7 days")
	u.sees("0 runs")

	for _, column := range []string{"Created", "Ended"} {
		u.choose("Which time", column)
		u.until("the table has the column "+column, `document.querySelector("thead")?.textContent.includes("`+column+`")`)
		u.sees("1 run")
	}
}
