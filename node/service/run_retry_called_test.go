package service

import "testing"

// callOne makes a claimed run call another one, and claims that.
func (r *byHand) callOne() *byHand {
	r.call("hello", 1, "{}")
	call := r.called()[0]
	call.claim()
	return call
}

func TestABulkRerunLeavesACalledRunToItsCaller(t *testing.T) {
	const leftOut = `run.retry_many {"ids":["$r"]} => ={"matched":0,"called":1}`

	// The order calls the payment, which handles the failure of the charge that it calls.
	for name, then := range map[string]func(order, charge *byHand){
		"the caller is open": func(_, charge *byHand) { charge.tell(leftOut) },
		"the caller has failed": func(order, charge *byHand) {
			order.failForGood()
			charge.tell(leftOut)
			order.tell(`run.retry_many#1 {"status":"Failed","restart":true} => {"retried":1,"called":1}`)
			order.tell(`run.retry_many#1 {"status":"Failed","restart":true} => ={"retried":1,"called":1}`)
			order.tell(`run.count {"retry_of":"$r"} => {"count":1}`)
			charge.tell(leftOut)
		},
		"the caller has completed and is rerun": func(order, charge *byHand) {
			order.succeed()
			order.tell(`run.retry_many {"status":"Completed","repeat":true} => {"retried":1,"called":1}`)
			charge.tell(leftOut)
		},
		"a rerun of the called run has failed": func(order, charge *byHand) {
			order.failForGood()
			order.startBy("run.retry", `{"id":"`+charge.id+`"}`).failForGood()
			order.tell(`run.retry_many {"function":"hello","restart":true} => {"retried":1,"called":1}`)
		},
		"only callers that have completed leave the call free": func(order, charge *byHand) {
			order.succeed()
			charge.tell(`run.retry_many {"status":"Failed"} => {"retried":1}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(order *byHand) {
				order.claim()
				payment := order.callOne()
				charge := payment.callOne()
				charge.failForGood()
				payment.claim()
				payment.succeed()
				order.claim()

				then(order, charge)
			})
		})
	}
}
