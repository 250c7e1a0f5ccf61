package service

import "testing"

const (
	pruneWatch = `project.deploy {"changes":[{"kind":"rule","prune":{"id":"$rule"}}]}`
	watchDone  = ` => {"results":[{"stays":null}],"impacts":[{"message":"this cancels its 1 queued run"}]}
		item.list {} => {"records":[{"status":"Canceled"}]}
		rule.get {"id":"$rule"} => not_found`
	watchStays = ` => {"results":[{"stays":"it has 1 unfinished item…"}]}
		item.list {} => {"records":[{"status":"Queued"}]}`
)

// watchOf creates a rule on the messages ping, and sends one.
func watchOf(fields string) string {
	return `rule.create {"name":"watch","subject":"ping","key":"host","after":"1h",` + fields + `} => {"id":"$rule"}
		message.send {"subject":"ping","data":{}} => {"created":[{}]}
		`
}

func TestAPruneCancelsTheAlertsOfADeadMansSwitch(t *testing.T) {
	tell(t, map[string]story{
		"on a schedule": `trigger.create {"name":"backup","function":"hello","cron_schedule":"@yearly"} => {"name":"backup"}
			rule.create {"name":"late","subject":["belfry.feed.trigger.*.created","belfry.feed.run.*.completed"],"key":"k","after":"26h","function":"hello"} => {"id":"$rule"}
			` + pruneWatch + watchDone,
		"on messages": story(watchOf(`"function":"hello","cancel_on_prune":true`) + pruneWatch + watchDone),
		"beside a rule with the same key": story(`rule.create {"name":"other","subject":"pong","key":"host","after":"1h","function":"hello"} => {"name":"other"}
			` + watchOf(`"function":"hello","cancel_on_prune":true`) + pruneWatch + watchDone),
	})
}

func TestAPruneKeepsOtherDelayedItems(t *testing.T) {
	tell(t, map[string]story{
		"debounced work": story(watchOf(`"function":"hello"`) + pruneWatch + watchStays),
		"an alert that a new rule postpones": story(watchOf(`"function":"hello","cancel_on_prune":true`) +
			`project.deploy {"changes":[{"kind":"rule","prune":{"id":"$rule"}},{"kind":"rule","create":{"id":"rul_0000000000000002","name":"new","subject":"ping","key":"host","after":"2h","function":"hello"}}]}
			item.list {} => {"records":[{"status":"Queued"}]}`),
	})
}
