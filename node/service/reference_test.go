package service

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

const (
	tokenValue = "tok-4711-0815"
	tokenData  = `{"url":"https://x/?key=` + tokenValue + `"}`
	maskedData = `{"url":"https://x/?key=***"}`
)

// withReferences runs a test after a secret has got into the data of each kind of record. key is the content of secrets.key.
func withReferences(t *testing.T, test func(c *testCluster, key string)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()

		key := secretkey.NewText()
		c.writeSecretsKey("a", key)
		c.createFunction()
		c.lines(strings.ReplaceAll(`secret.set {"name":"TOKEN","value":"`+tokenValue+`"}
			user.create {"id":"bob"}
			function.create {"name":"mail","task":{"name":"shop.mail"}}
			item.create {"name":"mail","key":"task","function":"mail","after":"1h","data":DATA}
			item.create {"name":"n","key":"stored","function":"hello","after":"1h","data":DATA}
			run.signal {"key":"stored","name":"go","data":DATA}
			trigger.create {"name":"daily","function":"hello","cron_schedule":"0 6 * * *","data":DATA}
			automation.create {"name":"flow","steps":[{"name":"a","function":"hello","data":DATA}]}
			rule.create {"name":"own","subject":"shop.own","function":"hello","after":"1h","key":"own","data":DATA}
			rule.create {"name":"broken","subject":"shop.paid","function":"hello","after":"1h","key":"{{ event.missing.id }}"}
			message.send {"subject":"shop.paid","data":DATA}`, "DATA", tokenData))

		test(c, key)
	})
}

func TestPeopleSeeNoPartOfAReference(t *testing.T) {
	withReferences(t, func(c *testCluster, _ string) {
		for _, line := range []string{
			`item.get {"key":"task"}`, `item.list {}`, `item.list {"brief":true}`, `item.search {"text":"https"}`, `trigger.list {}`,
			`rule.list {}`, `automation.list {}`, `audit.events {"names":true}`,
		} {
			verb, body, _ := strings.Cut(line, " ")
			answer, err := c.ask("a", verb, "", body)
			if text := string(answer); !strings.Contains(text, "key=***") || strings.Contains(text, "***[") || strings.Contains(text, tokenValue) {
				c.t.Errorf("%s responds with %s, %v", line, answer, err)
			}
		}

		c.lines(`item.get {"key":"task"} => {"masked":["data"],"data":` + maskedData + `}
			item.search {"text":"[belfry"} => {"records":[]}
			item.count {"where":{"url":"https://x/?key=***"}} => {"count":2}`)
	})
}

func TestOnlyTheCreatorOfATaskGetsItsTrueValues(t *testing.T) {
	withReferences(t, func(c *testCluster, _ string) {
		c.lines(`item.get {"key":"task","decrypt":true} => {"data":` + tokenData + `}
			item.get {"key":"task","decrypt":true,"wait":"1s"} => {"data":` + tokenData + `}
			bob:item.get {"key":"task","decrypt":true} => forbidden decrypt
			item.get {"key":"stored","decrypt":true} => forbidden decrypt
			bob:item.create {"name":"n","key":"bob","function":"mail","after":"1h","data":` + tokenData + `}
			user.set_role {"id":"bob","role":"auditor"}
			bob:item.get {"key":"bob","decrypt":true} => forbidden decrypt`)
	})
}

func TestATokenForATaskGetsTheTrueValuesOfItsOutbox(t *testing.T) {
	withReferences(t, func(c *testCluster, _ string) {
		c.lines(`user.create {"id":"carl"}
			carl:item.create {"name":"n","key":"carl","function":"mail","after":"1h","data":` + tokenData + `}`)
		tokens := &payroll{c, "a", strings.NewReplacer()}

		for _, test := range []struct {
			token, key string
			isGiven    bool
		}{
			{`"functions":["mail"]`, "task", true}, // of the function's creator, as a row's item is
			{`"functions":["mail"]`, "carl", false},
			{`"functions":["hello"]`, "task", false},
			{`"functions":["mail"],"only":["item.get"]`, "task", false},
			{`"only":["item.get","item.create"]`, "task", false},
		} {
			got, err := tokens.token("bob", test.token)("item.get", "", `{"key":"`+test.key+`","decrypt":true}`)
			if strings.Contains(got, tokenValue) != test.isGiven {
				c.t.Errorf("%+v gets %s, %v", test, got, err)
			}
		}
	})
}

func TestAfterARekeyNoDataNeedsTheOldKey(t *testing.T) {
	withReferences(t, func(c *testCluster, old string) {
		c.lines(`rule.get {"name":"broken"} => {"id":"$rule"}
			rule.update {"id":"$rule","key":"replayed"}`)
		replay := string(encrypted.Mask([]byte(c.replayOfMissed())))

		next := secretkey.NewText()
		c.writeSecretsKey("a", next+old)
		if done := c.rekeyFrom(""); done.Results != 6 || done.UnreadableCount > 0 { // an item and its signal share one
			c.t.Errorf("the rekey has ended with %+v", done)
		}

		c.writeSecretsKey("a", next)
		c.lines(replay + `
			message.send {"subject":"shop.own"}
			trigger.get {"name":"daily"} => {"id":"$daily"}
			trigger.run {"id":"$daily"}
			item.create {"name":"mail","key":"task","again":"keep","function":"mail","after":"1h","data":` + tokenData + `}`)

		c.mark()
		c.cut()
		c.start("b", memlog.Faults{})
		c.writeSecretsKey("b", next)
		c.wantTrueData("b", 5)
		c.tellLine(`audit.verify {"wait":"1m"} => {"violations":[]}`, nil)
	})
}

// wantTrueData checks that a node can decrypt the data of all jobs, and that they are equal.
func (c *testCluster) wantTrueData(node string, jobs int) {
	c.t.Helper()

	var ids []string
	for _, item := range c.listItems(node) {
		ids = append(ids, item.ID)
	}
	for _, run := range c.listRuns(node, `"strong":true`) {
		ids = append(ids, run.ID)
	}

	stored := map[string]int{}
	sched := c.nodes[node].cfg.Scheduler
	_ = sched.Look(func(state *projection.State) {
		for _, id := range ids {
			data, _, err := secretkey.DecryptData(state.JobOf(id).Live.Data, sched.SecretsKey())
			if string(data) != tokenData {
				c.t.Errorf("%s has the data %s, %v", id, data, err)
			}
			stored[string(state.JobOf(id).Live.Data)]++
		}
	})

	if len(ids) != jobs || len(stored) != 1 {
		c.t.Errorf("%d jobs have the data %v, want %d equal ones", len(ids), stored, jobs)
	}
}
