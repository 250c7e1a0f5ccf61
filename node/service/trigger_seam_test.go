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
		later = `{"next_run":"2000-01-02…","seam":{"last":"2000-01-01T00:00:05…","next":"2000-01-02…","warning":null}}`
		never = `{"seam":{"last":null,"warning":"the schedule does not run on 2000-01-01…"}}`
		fine  = `{"seam":{"next":"2000…","warning":null},"served_until":null}`
	)
	tell(t, map[string]story{
		"after the day's run": hasRun + `trigger.update {"id":"t","cron_schedule":"0 17 * * *","dry_run":true} => =` + later + `
			trigger.update {"id":"t","time_zone":"America/New_York","dry_run":true} => ` + later + `
			trigger.update {"id":"t","time_zone":"Europe/Berlin","dry_run":true} => ` + fine + `
			trigger.update {"id":"t","cron_schedule":"0 9,17 * * *","dry_run":true} => ` + fine + `
			trigger.update {"id":"t","description":"the same times"} => {"seam":null}
			trigger.update {"id":"t","cron_schedule":"0 0 * * *"} => ` + fine + `
			trigger.update {"id":"t","cron_schedule":"0 17 * * *"} => ` + later + `
			trigger.update {"id":"t","cron_schedule":"0 18 * * *"} => ` + later + `
			trigger.update {"id":"t","ends_at":"2001-01-01T00:00:00Z"} => ` + later + `
			trigger.preview {"id":"t","count":1} => {"times":["2000-01-02T18:00…"]}
			trigger.get {"name":"t"} => {"seam":null,"next_run":"2000-01-02T18:00…"}
			trigger.update {"id":"t","served_until":"2000-01-01T00:00:00Z"} => invalid served_until
			trigger.update {"id":"t","cron_schedule":"0 * * * *"} => {"next_run":"2000-01-01T01:00…","served_until":null}`,
		"the day gets no second run": hasRun + `trigger.update {"id":"t","cron_schedule":"20 0 0 * * *"} => ` + later + `
			trigger.pause {"id":"t","until":"2000-01-01T00:00:15Z"}
			wait 20s
			run.count {"trigger":"t"} => {"count":1}
			trigger.ledger {"id":"t"} => {"rows":[{"time":"2000-01-01T00:00:05…"},{"outcome":"skipped","reason":"repeated","missing":null}]}
			trigger.get {"name":"t"} => {"next_run":"2000-01-02T00:00:20…"}`,
		"a pause makes that time no missing one": hasRun + `trigger.update {"id":"t","cron_schedule":"20 0 0 * * *"}
			trigger.pause {"id":"t"}
			wait 20s
			trigger.ledger {"id":"t"} => {"rows":[{},{"outcome":"paused","missing":null}]}`,
		"another day of the month": `trigger.create {"name":"t","function":"hello","cron_schedule":"0 23 1 * *"}
			trigger.update {"id":"t","cron_schedule":"0 23 28 * *"} => ` + never + `
			trigger.update {"id":"t","cron_schedule":"0 23 29 * *"} => ` + fine,
		"before the day's run": willRun + `trigger.update {"id":"t","cron_schedule":"0 17 * * *"} => ` + fine + `
			trigger.update {"id":"t","cron_schedule":"0 0 * * mon","dry_run":true} => ` + never + `
			trigger.update {"id":"t","cron_schedule":"@every 24h","dry_run":true} => ` + never + `
			trigger.update {"id":"t","cron_schedule":"0 0 * * *"} => ` + never,
	})
}
