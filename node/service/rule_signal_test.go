package service

import (
	"strings"
	"testing"
)

const (
	replyRule = `rule.create {"name":"replies","subject":"reply","key":"k/{{ event.id }}","signal":"yes"}
		`
	askedLead = ask + replyRule + `automation.run {"id":"ask","key":"k/1"} => {"id":"$r"}
		wait 1s
		`
	leadReplies = `message.send {"subject":"reply","id":"m","data":{"id":1}}`
)

func TestARuleSignalsTheRunOfItsKey(t *testing.T) {
	large := `message.send {"subject":"reply","data":{"id":1,"text":"` + strings.Repeat("x", 60_000) + `"}}`

	tell(t, map[string]story{
		"the message ends the wait": askedLead + `rule.test {"id":"replies","event":{"id":1}} => ={"signal":{"name":"yes","run":"$r","data":{"id":1}}}
			` + leadReplies + ` => {"other":[{"did":"signaled","item":"$r","key":"k/1"}]}
			wait 1s
			run.get {"id":"$r"} => {"status":"Completed","result":{"name":"yes","user":"belfry","data":{"id":1}}}
			rule.get {"id":"replies"} => {"matched":1,"signaled":1,"created":0,"function":null}`,
		"an item keeps an early signal, once": ask + replyRule + `item.create {"name":"i","key":"k/1","after":"5s","automation":"ask"}
			rule.update {"id":"replies","data":{"lead":"{{ event.id }}"}}
			` + leadReplies + `
			` + leadReplies + ` => ={"repeated":true}
			wait 6s
			run.get {"key":"k/1"} => {"status":"Completed","signals":null,"result":{"data":{"lead":1}}}`,
		"a message without a run never reaches a later one": ask + replyRule + leadReplies + ` => {"other":[{"did":"no_run","key":"k/1"}]}
			rule.test {"id":"replies","event":{"id":1}} => ={"signal":null,"why":"no unfinished run…"}
			automation.run {"id":"ask","key":"k/1"}
			wait 1s
			` + leadReplies + ` => ={"repeated":true}`,
		"of two rules, the first ends the wait": askedLead + `rule.create {"name":"second","subject":"reply","key":"k/1","signal":"no"}
			` + leadReplies + ` => {"other":[{"did":"signaled"},{"did":"signaled"}]}
			wait 1s
			run.get {"id":"$r"} => {"status":"Completed","steps":[{"signal":"yes"}]}`,
		"another rule counts the message in the same item": ask + replyRule + `rule.create {"name":"start","subject":"reply","key":"k/1","automation":"ask","after":"1h","again":"keep"}
			message.send {"subject":"reply","data":{"id":1}} => {"created":[{}],"other":[{"did":"no_run"}]}
			` + leadReplies + ` => {"other":[{"did":"kept"},{"did":"signaled"}]}
			item.get {"key":"k/1"} => {"revision":3}`,
		"a cancel by the same message wins": askedLead + `rule.create {"name":"start","subject":"lead","key":"k/1","again":"replace","automation":"ask","cancel_on":[{"subject":"reply"}]}
			` + leadReplies + ` => {"canceled":[{}],"other":[{"did":"no_run"}]}`,
		"it cannot approve, early or late": replyRule + `automation.create {"name":"pay","steps":[{"name":"a","wait":{"signal":["yes"],"by":["admin"]}}]}
			item.create {"name":"i","key":"k/1","after":"1s","automation":"pay"}
			message.send {"subject":"reply","data":{"id":1}} => {"other":[{"did":"signaled"}]}
			wait 2s
			` + leadReplies + ` => {"other":[{"did":"failed"}]}
			run.get {"key":"k/1"} => {"waiting":{"step":"a"}}`,
		"a pause drops or keeps the message": askedLead + `rule.pause {"id":"replies","keep_messages":false}
			` + leadReplies + ` => ={"id":null}
			rule.pause {"id":"replies","keep_messages":true} => {"note":"messages are kept as failed…"}
			` + leadReplies + ` => {"other":[{"did":"failed"}]}
			rule.resume {"id":"replies"}
			` + leadReplies + ` => {"other":[{"did":"signaled"}]}
			wait 1s
			` + leadReplies + ` => ={"repeated":true}`,
		"a resend spares a newer run": askedLead + `rule.pause {"id":"replies","keep_messages":true}
			` + leadReplies + `
			wait 1m
			automation.run {"id":"ask","key":"k/1"}
			rule.resume {"id":"replies"}
			` + leadReplies + ` => {"other":[{"did":"no_run"}]}`,
		"it fails if the run has no room": askedLead + `rule.update {"id":"replies","signal":"other"}
			` + story(strings.Repeat(large+"\n", 4)+large) + ` => {"other":[{"did":"failed"}]}`,
		"an event of Belfry signals, and the signal does not repeat itself": askedLead +
			`rule.create {"name":"own","subject":["belfry.feed.run.*.signaled","belfry.feed.run.*.step_ended"],"key":"k/1","signal":"no"}
			run.signal {"id":"$r","name":"other"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Completed","result":{"name":"no"}}
			rule.get {"id":"own"} => {"matched":1}`,
		"an update changes what the rule does": replyRule + `rule.update {"id":"replies","function":"hello","again":"replace"} => {"signal":null,"function":{"name":"hello"}}
			rule.update {"id":"replies","signal":" no "} => {"signal":"no","function":null}
			rule.update {"id":"replies","signal":"no"} => ={"revision":3}`,
		"wrong rules are refused": replyRule + `rule.create {"name":"x","subject":"x","signal":"s"} => invalid key
			rule.create {"name":"x","subject":"x","key":"k","signal":"s","function":"hello"} => invalid signal
			rule.update {"id":"replies","signal":" "} => invalid signal
			rule.update {"id":"replies","signal":"{{ event.type }}"} => invalid signal
			rule.update {"id":"replies","signal":""} => invalid signal
			rule.update {"id":"replies","after":"1h"} => invalid after
			rule.update {"id":"replies","cancel_on":[{"subject":"x"}]} => invalid cancel_on`,
	})
}

func TestAStepNamesTheRuleThatHasAnswered(t *testing.T) {
	const namesRule = `run.get {"key":"k/1"} => {"steps":[{"from_rule":{"name":"replies"},"result":{"user":"belfry","from_rule":null}}]}`

	tell(t, map[string]story{
		"during the wait": askedLead + leadReplies + `
			` + namesRule,
		"before the wait": ask + replyRule + `item.create {"name":"i","key":"k/1","after":"5s","automation":"ask"}
			` + leadReplies + `
			wait 6s
			` + namesRule,
		"a deleted rule keeps its id": askedLead + leadReplies + `
			rule.delete {"id":"replies"}
			run.get {"id":"$r"} => {"steps":[{"from_rule":{"id":"rul_…"}}]}`,
		"a user's signal has no rule": askedLead + `run.signal {"id":"$r","name":"yes"}
			run.get {"id":"$r"} => {"steps":[{"signal":"yes","from_rule":null}]}`,
	})
}

func TestASuccessorNamesTheRuleOfItsSignal(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.withKey("k/1")
		r.tell(strings.TrimSpace(replyRule))
		r.schedule("k/1").waitFor("w", "yes")
		r.tell(leadReplies + ` => {"other":[{"did":"signaled","key":"k/1"}]}`)

		r.sleep()
		r.tell(`run.cancel {"id":"$r"}`)
		r.tell(`run.get {"key":"k/1"} => {"key":"k/1~2","steps":[{"from_rule":{"name":"replies"}}]}`)
	})
}

func TestTheSignalOfARulePassesOverAReplacedRun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.withKey("k/1")
		r.tell(strings.TrimSpace(replyRule))
		r.tell(`rule.create {"name":"start","subject":"lead","key":"k/1","function":"hello","after":"1h"}`)
		r.tell(`message.send {"subject":"lead"} => {"other":[{"did":"stopping"}]}`)
		r.tell(leadReplies + ` => {"other":[{"did":"signaled","key":"k/1~2"}]}`)
	})
}

func TestOneReplyEndsAChainOfWaits(t *testing.T) {
	const chain = `automation.create {"name":"drip","steps":[{"name":"a","wait":{"signal":["yes"],"timeout":"5s"}},` +
		`{"name":"b","when":"steps.a.timed_out","wait":{"signal":["yes"],"timeout":"5s"}},{"name":"c","when":"steps.b.timed_out","wait":{"for":"1s"}}]}
		automation.run {"id":"drip","key":"k"}
		wait 1s
		`
	tell(t, map[string]story{
		"a reply": chain + `run.signal {"key":"k","name":"yes"}
			wait 1s
			run.get {"key":"k"} => {"status":"Completed","steps":[{},{"status":"Skipped"},{"status":"Skipped"}]}`,
		"a skip and a timeout": chain + `run.skip {"key":"k"}
			wait 10s
			run.get {"key":"k"} => {"status":"Completed","steps":[{},{"status":"Completed"},{"status":"Completed"}]}`,
		"other steps have no timed_out": `automation.create {"name":"x","steps":[{"name":"a","function":"hello"},{"name":"b","when":"steps.a.timed_out","function":"hello"}]} => invalid steps.1.when`,
	})
}
