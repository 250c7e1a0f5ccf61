package service

import (
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// The tests begin at 2000-01-01T00:00:00Z. Berlin's clocks go forward on 2000-03-26, and back on 2000-10-29.
func TestAWaitEndsWhenItsTextSays(t *testing.T) {
	setting.Long(t)
	const data = `{"due":"2000-03-26T12:00:00+02:00","day":"2000-03-27","zone":"Europe/Berlin","days":2,"delay":"90m","clock":"7:30"}`
	started := func(wait string) story {
		return story(`automation.create {"name":"a","steps":[{"name":"a","wait":{` + wait + `}}]}
			automation.run {"id":"a","data":` + data + `} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => `)
	}
	stories := map[string]story{}
	for wait, want := range map[string]story{
		`"for":"{{ data.delay }}"`:                                                  "2000-01-01T01:30:00",
		`"for":"{{ data.days + 1 }} days"`:                                          "2000-01-04T00:00:00",
		`"until":"{{ data.day }} 09:00"`:                                            "2000-03-27T09:00:00",
		`"until":"{{ data.day }} 09:00 in {{ data.zone }}"`:                         "2000-03-27T07:00:00",
		`"until":"a day before {{ data.due }}"`:                                     "2000-03-25T10:00:00",
		`"until":"a day before {{ data.due }} in {{ data.zone }}"`:                  "2000-03-25T11:00:00",
		`"until":"24 hours before {{ data.due }} in {{ data.zone }}"`:               "2000-03-25T10:00:00",
		`"until":"24 Hours before {{ data.due }} in {{ data.zone }}"`:               "2000-03-25T10:00:00",
		`"until":"1440m before {{ data.due }} in {{ data.zone }}"`:                  "2000-03-25T10:00:00",
		`"until":"An hour after {{ data.due }}"`:                                    "2000-03-26T11:00:00",
		`"until":"{{ data.days }}d before {{ data.day }} at 9:00 in Europe/Berlin"`: "2000-03-25T08:00:00",
		`"until":"2h before {{ data.day }} at {{ data.clock }}"`:                    "2000-03-27T05:30:00",
		`"until":"{{ data.due }} at 23:00 in Pacific/Kiritimati"`:                   "2000-03-27T09:00:00",
		`"until":"{{ data.due }} at 2:30 in {{ data.zone }}"`:                       "2000-03-26T01:00:00",
		`"until":"2000-10-29T01:30:00Z in {{ data.zone }}"`:                         "2000-10-29T01:30:00",
		`"until":"at 9:00 in {{ data.zone }}"`:                                      "2000-01-01T08:00:00",
		`"until":"at 9:00 in America/New_York"`:                                     "2000-01-01T14:00:00",
		`"until":"{{ 'a' in ['a'] ? data.due : data.day }}"`:                        "2000-03-26T10:00:00",
	} {
		stories[wait] = started(wait) + `{"waiting":{"kind":"sleep","until":"` + want + `…"}}`
	}
	for wait, want := range map[string]story{
		`"for":"{{ data.days }}"`:               `\"2\" is not a duration`,
		`"for":"{{ data.absent }}"`:             "for: there is no data.absent",
		`"until":"a day before {{ data.day }}"`: `until: \"2000-03-27\" has no time of day: add one`,
		`"until":"at 9:00 in {{ data.delay }}"`: "until: there is no time zone",
	} {
		stories[wait] = started(wait) + `{"status":"Failed","steps":[{"error":{"message":"` + want + `…"}}]}`
	}
	stories["two waits for a time of day end on two days"] = started(`"until":"at 0:01"}},{"name":"b","wait":{"until":"at 0:01"`) + `{"waiting":{"step":"a"}}
		wait 1m
		run.get {"id":"$r"} => {"waiting":{"step":"b","until":"2000-01-02T00:01:00…"}}`
	stories["the record keeps an expression apart from a duration, and can be stored again"] = `
		automation.create {"name":"a","steps":[{"name":"a","wait":{"for":"{{ data.n }}d"}}]} => {"id":"$a","steps":[{"wait":{"for":null,"for_expression":"{{ data.n }}d"}}]}
		automation.update {"id":"$a","steps":[{"name":"a","wait":{"for_expression":"{{ data.n }}d"}}]} => {"revision":1}`
	tell(t, stories)
}
