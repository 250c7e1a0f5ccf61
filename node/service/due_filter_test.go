package service

import "testing"

func TestRunsAreSelectedByTheirDueTime(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		late := r.startBy("item.create", `{"name":"late","function":"hello","run_date_time":"1999-11-15T12:00:00Z"}`)
		late.failForGood()

		r.tellAll(`
			run.list {"due_after":"1999-11-15T12:00:00Z","due_before":"1999-12-01T00:00:00Z"} => {"records":[{"name":"late"}]}
			run.count {"due_before":"1999-11-15T12:00:00Z"} => {"count":0}
			run.count {"name":"late","due_after":"1999-11-15T12:00:01Z"} => {"count":0}
			run.count {"since":"1999-11-01T00:00:00Z","until":"1999-12-01T00:00:00Z"} => {"count":0}
			run.retry_many {"due_before":"1999-12-01T00:00:00Z","dry_run":true} => {"matched":1}
			item.create {"name":"later","function":"hello","run_date_time":"2050-01-01T00:00:00Z"}
			run.cancel_many {"due_after":"2050-01-01T00:00:00Z","dry_run":true} => {"matched":1}
			run.list {"due_after":"soon"} => invalid_time due_after`)
	})
}
