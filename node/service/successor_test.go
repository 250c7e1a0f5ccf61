package service

import "testing"

// ofRule replaces the run by that of a rule's item with the key k, and begins its first attempt.
func (r *byHand) ofRule() {
	r.t.Helper()
	r.tell(`rule.create {"name":"drip","subject":"new","key":"k","function":"hello","again":"replace","cancel_on":[{"subject":"unsub"}]}`)
	r.tell(`message.send {"subject":"new"}`)
	r.id = r.must("a", "item.get", "", `{"key":"k"}`)
	r.claim()
	r.id = r.must("a", "run.get", "", `{"key":"k"}`)
}

func TestTheSuccessorOfAStoppedRunIsCanceledAtOnce(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.ofRule()
		r.tell(`rule.create {"name":"hears","subject":"belfry.feed.item.>","function":"hello","after":"1d"}`)
		r.tell(`message.send {"subject":"unsub"}`)
		r.schedule("k").tell(`item.get {"id":"$r"} => {"key":"k~2","status":"Canceled"}`)
		r.schedule("k").tell(`item.get {"id":"$r"} => {"revision":2}`) // as when its step is tried again
		r.schedule("other").tell(`item.get {"id":"$r"} => {"status":"Queued"}`)
	})
}

func TestTheSuccessorOfAReplacedRunLeavesTheNewItemAlone(t *testing.T) {
	for _, again := range []string{"", "keep", "replace"} {
		withRunByHand(t, func(r *byHand) {
			r.ofRule()
			r.tell(`message.send {"subject":"new"}`)
			r.again = again
			r.schedule("k").tell(`item.get {"id":"$r"} => {"key":"k~3","status":"Canceled"}`)
			r.tell(`item.get {"key":"k"} => {"key":"k~2","status":"Queued","name":"drip"}`)
		})
	}
}
