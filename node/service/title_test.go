package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestOnlyReadersOfContentsSeeArgumentsInATitle(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.addViewer()
		r.tell(createMailTask)
		r.tell(`rule.create {"name":"alert","subject":"belfry.feed.item.*.failed","function":"hello","data":{"about":"{{ event.title }}"}}`)

		item := r.must("a", "item.create", "", `{"name":"t1","function":"mail","after":"0s","data":{"order":4711,"_celery":{"id":"t1"}}}`)
		r.testCluster.end(item, command.EndedFailed)

		r.tell(`run.list {"function":"mail"} => {"records":[{"name":"t1","title":"mail(order=4711)"}]}`)
		r.tell(`run.failures {} => {"failures":[{"name":"t1","title":"mail(order=4711)"}]}`)
		r.tell(`item.list {"rule":"alert"} => {"records":[{"title":"alert","data":{"about":"mail(order=4711)"}}]}`)
		r.tell(`vera:run.list {"function":"mail"} => {"records":[{"name":"t1","title":"mail"}]}`)
		r.tell(`vera:item.get {"name":"t1"} => {"title":"mail"}`)
		r.tell(`vera:run.failures {} => {"failures":[{"name":"mail","title":null}]}`)
		r.tell(`item.create {"name":"lead/42","key":"lead/42","function":"mail","after":"1h"} => {"title":"lead/42"}`)
		r.tell(`item.create {"name":"Renewal","function":"mail","after":"2h","data":{"order":1}} => {"title":"Renewal"}`)
		r.tell(`vera:item.list {"function":"mail","status":"Queued","order":"due"} => {"records":[{"title":"mail"},{"title":"Renewal"}]}`)
	})
}

func TestAFailureOfSeveralRunsOmitsTheArgumentsOfOne(t *testing.T) {
	for _, test := range []struct{ task, data, want string }{
		{"belfry.unsent.shop", `{"chord":{"body":{"task":"ship","args":[],"kwargs":{"order":1}}}}`, "Unsent chord body ship"},
		{"celery.map", `{"task":{"task":"ship"},"it":[1,2]}`, "ship"},
	} {
		withRunByHand(t, func(r *byHand) {
			r.tell(`function.create {"name":"helper","task":{"name":"` + test.task + `","module":"shop"}}`)
			for _, name := range []string{"t1", "t2"} {
				item := r.must("a", "item.create", "", `{"name":"`+name+`","function":"helper","after":"0s","data":`+test.data+`}`)
				r.testCluster.end(item, command.EndedFailed)
			}

			r.tell(`run.failures {} => {"failures":[{"title":"` + test.want + `","count":2}]}`)
		})
	}
}

func TestTheSubjectsOfACancelOnDecideWhetherItReadsTheTitle(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		const failed = `"belfry.feed.item.*.failed"`
		r.tell(createMailTask)
		r.tell(`item.create {"name":"kept","key":"kept","function":"hello","after":"1h"}`)
		r.tell(`item.create {"name":"gone","key":"gone","function":"hello","after":"1h"}`)

		r.tell(`rule.create {"name":"own","subject":"belfry.feed.trigger.*.deleted","function":"hello","key":"kept","again":"replace",` +
			`"cancel_on":[{"subject":["news",` + failed + `],"when":"event.title != nil"}]}`)
		r.tell(`rule.create {"name":"other","subject":"news","function":"hello","key":"gone","again":"replace",` +
			`"cancel_on":[{"subject":` + failed + `,"when":"event.title != nil"}]}`)

		item := r.must("a", "item.create", "", `{"name":"t1","function":"mail","after":"0s","data":{"order":4711}}`)
		r.testCluster.end(item, command.EndedFailed)

		r.tell(`item.get {"name":"kept"} => {"status":"Queued"}`)
		r.tell(`item.get {"name":"gone"} => {"status":"Canceled"}`)
	})
}

func TestASearchForAnArgumentSkipsOtherText(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`item.create {"name":"a-4711-b","function":"hello","after":"1h","data":{"order":14711}}`)
		r.tell(`item.create {"name":"x","function":"hello","after":"1h","data":{"order":{"id":"4711"}}}`)
		r.tell(`item.search {"text":"4711"} => {"records":[{},{}]}`)
		r.tell(`item.search {"text":"4711","argument":true} => {"records":[{"name":"x","match":{"field":"data","path":"order.id"}}]}`)
		r.tell(`run.search {"text":"4711","argument":true} => {"records":[]}`)
	})
}

func TestAListLeavesOutBuiltInTasksUnlessTheyFail(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`function.create {"name":"celery.accumulate","task":{"name":"celery.accumulate"}} => {"built_in":true}`)
		r.tell(`function.create {"name":"celery.mine","code":"def execute(current_user): pass"} => {"built_in":null}`)

		const send = `{"name":"t1","function":"celery.accumulate","after":"0s"}`
		r.testCluster.end(r.must("a", "item.create", "", send), command.EndedCompleted)
		r.testCluster.end(r.must("a", "item.create", "", send), command.EndedFailed)

		r.tell(`run.count {"function":"celery.accumulate"} => {"count":2}`)
		r.tell(`run.list {"function":"celery.accumulate","without_built_in":true} => {"records":[{"status":"Failed"}]}`)
	})
}

// A further argument would replace a default of a stored function, or reach the receiver of its webhook.
func TestOnlyARuleThatAsksPassesTheTitle(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(createMailTask)
		r.tell(`rule.create {"name":"plain","subject":"belfry.feed.item.*.failed","function":"hello"}`)
		r.tell(`rule.create {"name":"whole","subject":"belfry.feed.item.*.failed","function":"hello","data":{"e":"{{ event }}","t":"{{ event['title'] }}"}}`)
		r.tell(`rule.create {"name":"mixed","subject":["news","belfry.feed.item.*.failed"],"function":"hello","data":{"t":"{{ event.title ?? 'none' }}"}}`)
		r.tell(`rule.test {"subject":"news","function":"hello","data":{"t":"{{ event.title }}"},"event":{"title":"Hi"}} => {"item":{"data":{"t":"Hi"}}}`)

		item := r.must("a", "item.create", "", `{"name":"t1","function":"mail","after":"0s","data":{"order":4711,"_celery":{"id":"t1"}}}`)
		r.testCluster.end(item, command.EndedFailed)

		r.tell(`item.list {"rule":"mixed"} => {"records":[{"data":{"t":"none"}}]}`)
		r.tell(`item.list {"rule":"plain"} => {"records":[{"data":{"name":"t1","title":null}}]}`)
		r.tell(`item.list {"rule":"whole"} => {"records":[{"data":{"e":{"name":"t1","title":null},"t":"mail(order=4711)"}}]}`)
	})
}

func TestASearchFindsWhatAListShows(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(createMailTask)
		const data = `{"order":4711,"ref":{"__type__":"uuid","__value__":{"hex":"7c9e6679742540de944be07fc1f90ae7"}},"_celery":{"id":"t1"}}`
		r.testCluster.end(r.must("a", "item.create", "", `{"name":"t1","function":"mail","after":"0s","data":`+data+`}`), command.EndedFailed)

		r.tellAll(`
			run.search {"text":"MAIL"} => {"records":[{"name":"t1","match":{"field":"function","excerpt":"mail"}}]}
			run.search {"text":"mail(order=4711, ref=7c9e6679-7425-40de-944b-e07fc1f90ae7)"} => {"records":[{"match":{"field":"title"}}]}
			run.search {"text":"mail(order=4711, ref=7c9e6679-7425-40de-944b-e07fc1f90ae7)","argument":true} => {"records":[{}]}
			run.search {"text":"mail(order=47…"} => {"records":[{}]}
			run.search {"text":"mail(order=1)"} => {"records":[]}
			run.search {"text":"order=4711","argument":true} => {"records":[{}]}
			run.search {"text":"order=471","argument":true} => {"records":[]}
			run.search {"text":"mail","argument":true} => {"records":[]}
			run.search {"text":"7c9e6679-7425-40de-944b-e07fc1f90ae7"} => {"records":[{"match":{"field":"data","path":"ref"}}]}
			run.search {"text":"7c9e6679-7425-40de-944b-e07fc1f90ae7","argument":true} => {"records":[{}]}
			run.list {"name":"mail"} => {"records":[]}`)

		_, _, err := r.nodes["a"].Ask(r.t.Context(), "run.get", api.Admin, "", []byte(`{"name":"mail(order=4711)"}`))
		if err == nil || !strings.Contains(err.Error(), "the id in place of a title") {
			t.Errorf("a title is refused with %v", err)
		}
	})
}
