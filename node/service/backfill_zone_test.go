package service

import "testing"

func TestTheRestOfABackfillKeepsItsDaysInANewZone(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.returns("1")
		first := r.backfills(`trigger.backfill {"id":"t","from":"1999-06-01","to":"1999-06-03"}`)
		r.tell(`trigger.update {"id":"t","time_zone":"America/New_York"}`)
		first.returns("1")

		id := r.must("a", "trigger.get", "", `{"name":"t"}`)
		r.tell(`run.failures {} => {"attention":[{"remedy":"belfry trigger backfill ` + id + ` --from 1999-06-02 --to 1999-06-03 --if-missed"}]}`)
	})
}

func TestTheRestOfABackfillKeepsItsTimesOfDayInANewZone(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.returns("1")
		r.tell(`trigger.update {"id":"t","cron_schedule":"0 6,18 * * *"}`)
		first := r.backfills(`trigger.backfill {"id":"t","from":"1999-06-01","to":"1999-06-02"}`)
		r.tell(`trigger.update {"id":"t","time_zone":"Europe/Berlin"}`)
		first.returns("1")

		id := r.must("a", "trigger.get", "", `{"name":"t"}`)
		r.tell(`run.failures {} => {"attention":[{"remedy":"belfry trigger backfill ` + id + ` --from 1999-06-01T18:00:00 --to 1999-06-02T18:00:00 --if-missed"}]}`)
		r.tell(`trigger.backfill {"id":"t","from":"1999-06-01T18:00:00","to":"1999-06-02T18:00:00","if_missed":true} => {"count":3}`)
	})
}
