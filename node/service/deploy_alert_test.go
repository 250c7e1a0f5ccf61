package service

import "testing"

const (
	createSlack = `function.create {"name":"slack","code":"# belfry_test","env":["SLACK_WEBHOOK_URL"]} => {"name":"slack"}
		`
	pruneWatch = `project.deploy {"changes":[{"kind":"rule","prune":{"id":"$rule"}}]}`
	watchDone  = ` => {"results":[{"stays":null}],"impacts":[{"message":"this cancels its 1 queued run"}]}
		item.list {} => {"records":[{"status":"Canceled"}]}
		rule.get {"id":"$rule"} => not_found`
	watchStays = ` => {"results":[{"stays":"it has 1 unfinished item…"}]}
		item.list {} => {"records":[{"status":"Queued"}]}`
)

// watchOf creates a rule on the messages ping, and sends one.
func watchOf(fields string) string {
	return createSlack + `rule.create {"name":"watch","subject":"ping","key":"host","after":"1h",` + fields + `} => {"id":"$rule"}
		message.send {"subject":"ping","data":{}} => {"created":[{}]}
		`
}

func TestAPruneCancelsTheAlertsOfADeadMansSwitch(t *testing.T) {
	tell(t, map[string]story{
		"on a schedule": `trigger.create {"name":"backup","function":"hello","cron_schedule":"@yearly"} => {"name":"backup"}
			rule.create {"name":"late","subject":["belfry.feed.trigger.*.created","belfry.feed.run.*.completed"],"key":"k","after":"26h","function":"hello"} => {"id":"$rule"}
			` + pruneWatch + watchDone,
		"on messages": story(watchOf(`"function":"slack"`) + pruneWatch + watchDone),
	})
}

func TestAPruneKeepsOtherDelayedItems(t *testing.T) {
	tell(t, map[string]story{
		"debounced work":          story(watchOf(`"function":"hello"`) + pruneWatch + watchStays),
		"collected notifications": story(watchOf(`"function":"slack","again":"keep"`) + pruneWatch + watchStays),
		"a reminder":              story(watchOf(`"function":"slack","cancel_on":[{"subject":"closed"}]`) + pruneWatch + watchStays),
		"an alert that a new rule postpones": story(watchOf(`"function":"slack"`) +
			`project.deploy {"changes":[{"kind":"rule","prune":{"id":"$rule"}},{"kind":"rule","create":{"id":"rul_0000000000000002","name":"new","subject":"ping","key":"host","after":"2h","function":"slack"}}]}
			item.list {} => {"records":[{"status":"Queued"}]}`),
	})
}
