package triggercmd

import "testing"

// trigger preview accepts a name or an expression, and tells them apart.
func TestIsExpression(t *testing.T) {
	for _, expression := range []string{
		"0 12 * * 5", "*/15 * * * *", "H/15 * * * *", "H(0-29)/10 * * * *", "H H * * *", " 0 8 * * 1", "0\t8\t*\t*\t1", "\t0 8 * * 1\n",
		"30 */10 * * * *", "0 0 12 ? * MON-FRI", "0 0 12 1/5 * ? 2027", "@daily", " @every 90s", "@reboot", "0 0 L * *", "0 0 * * FRI#2", "0 0 15W * *",
		"? * * * *", "-5 * * * *", "0 8 * * monday", "0 8 * *", "*/5 * *", "*", "CRON_TZ=Europe/Berlin 0 8 * * *", "TZ=UTC 0 8 * * *",
		"0 8 * * * /usr/bin/backup --all", "0 8 * * 1 root run-parts /etc/cron.weekly", `"0 8 * * *"`, "jan * * * *",
		"0 9–17 * * 1–5", "0\u00a09 * * 1", "0 9 * * 1-5\r",
		"8:00 * * *", "~ 8 * * *", "cron(0 12 * * ? *)", "rate(5 minutes)",
	} {
		if !isExpression(expression) {
			t.Errorf("%q is taken for a name", expression)
		}
	}
	for _, name := range []string{
		"", "Weekly Report", "sts_01KAQ3V9M2Z8Y4T6R1W5X7WEEK", "7", "24", "2026-11", "5 o'clock report to the boss", "24 7 support report for ops",
		"Send the weekly mail out", "H", "Mon", "* important *", "SAT results of all 4 regions", "hourly", "Q1 2026 figures for 3 regions",
	} {
		if isExpression(name) {
			t.Errorf("%q is taken for an expression", name)
		}
	}
}
