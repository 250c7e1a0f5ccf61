package service

import "testing"

func TestAChangeOfAScheduleShowsItsSeam(t *testing.T) {
	const (
		hasRun = `trigger.create {"name":"t","function":"hello","cron_schedule":"5 0 0 * * *"}
			wait 10s
			`
		willRun = `trigger.create {"name":"t","function":"hello","cron_schedule":"0 9 * * *"}
			wait 10s
			`
		twice = `{"seam":{"last":"2000-01-01T00:00:05…","warning":"the schedule runs twice on 2000-01-01…"}}`
		never = `{"seam":{"last":null,"warning":"the schedule does not run on 2000-01-01…"}}`
		fine  = `{"seam":{"next":"2000…","warning":null}}`
	)
	tell(t, map[string]story{
		"after the day's run": hasRun + `trigger.update {"id":"t","cron_schedule":"0 17 * * *","dry_run":true} => =` + twice + `
			trigger.update {"id":"t","time_zone":"America/New_York","dry_run":true} => ` + twice + `
			trigger.update {"id":"t","time_zone":"Europe/Berlin","dry_run":true} => ` + fine + `
			trigger.update {"id":"t","cron_schedule":"0 9,17 * * *","dry_run":true} => ` + fine + `
			trigger.update {"id":"t","description":"the same times"} => {"seam":null}
			trigger.update {"id":"t","cron_schedule":"0 0 * * *"} => ` + fine + `
			trigger.update {"id":"t","cron_schedule":"0 17 * * *"} => ` + twice + `
			trigger.update {"id":"t","starts_at":"2000-01-02T00:00:00Z"} => ` + fine + `
			trigger.pause {"id":"t"}
			trigger.update {"id":"t","starts_at":""} => ` + twice + `
			trigger.get {"name":"t"} => {"seam":null}`,
		"the advice has a value": hasRun + `trigger.update {"id":"t","cron_schedule":"0 17 * * *","time_zone":"Europe/Berlin"} => ` +
			`{"seam":{"warning":"the schedule runs twice on 2000-01-01: to avoid that, set starts_at to 2000-01-02T00:00:00+01:00"}}
			trigger.update {"id":"t","starts_at":"2000-01-02T00:00:00+01:00"} => {"seam":{"next":"2000-01-02T16:00…","warning":null}}`,
		"another day of the month": `trigger.create {"name":"t","function":"hello","cron_schedule":"0 23 1 * *"}
			trigger.update {"id":"t","cron_schedule":"0 23 28 * *"} => ` + never + `
			trigger.update {"id":"t","cron_schedule":"0 23 29 * *"} => ` + fine,
		"before the day's run": willRun + `trigger.update {"id":"t","cron_schedule":"0 17 * * *"} => ` + fine + `
			trigger.update {"id":"t","cron_schedule":"0 0 * * mon","dry_run":true} => ` + never + `
			trigger.update {"id":"t","cron_schedule":"@every 24h","dry_run":true} => ` + never + `
			trigger.update {"id":"t","cron_schedule":"0 0 * * *"} => ` + never,
	})
}
