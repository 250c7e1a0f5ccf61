package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const (
	apiKey    = "sk-4f9a27c1e8"
	resetCode = "731942"
)

// secretStory tells lines in which KEY and CODE stand for a stored secret and a confidential value. No event may have either.
type secretStory struct {
	*testCluster
	ids storyIDs
}

func withSecretStory(t *testing.T, test func(*secretStory)) {
	synctest.Test(t, func(t *testing.T) {
		s := &secretStory{testCluster: newTestCluster(t, "a", "b"), ids: storyIDs{}}
		defer s.stop()

		s.createFunction()
		s.tell(`secret.set {"name":"API","value":"KEY"}
			function.create {"name":"reset","code":"def execute(current_user, **kwargs): pass","confidential":["code"]}`)
		test(s)

		if log := s.wholeLog(); strings.Contains(log, apiKey) || strings.Contains(log, resetCode) {
			t.Errorf("the log has a secret: %s", log)
		}
		s.checkStates("a", "b")
		s.checkLog()
	})
}

func withValues(text string) string {
	return strings.NewReplacer("KEY", apiKey, "CODE", resetCode).Replace(text)
}

func (s *secretStory) tell(lines string) {
	s.t.Helper()
	for line := range strings.Lines(withValues(lines)) {
		s.tellLine(strings.TrimSpace(line), s.ids)
	}
}

// wantData checks the data that the code of a job would get.
func (s *secretStory) wantData(id, want string) {
	s.t.Helper()
	scheduler := s.leader.cfg.Scheduler

	_ = scheduler.Look(func(st *projection.State) {
		got, _, err := secretkey.DecryptData(st.JobOf(s.ids[id]).Live.Data, scheduler.SecretsKey())
		if string(got) != withValues(want) {
			s.t.Errorf("the code of %s would get %s (%v), want %s", id, got, err, want)
		}
	})
}

func TestEachRequestEncryptsItsData(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`item.create {"name":"for KEY","description":"CODE","function":"reset","after":"1d","data":{"url":"/?k=KEY","code":CODE}} => {"id":"$i","name":"for ***","description":"***","data":{"url":"/?k=***","code":"***"}}
			item.create_many {"items":[{"name":"a","function":"hello","after":"1d","key":"KEY"},{"name":"b","function":"reset","after":"1d","data":{"code":"CODE"}}]} => {"results":[{"error":{"field":"key"}},{"id":"$j"}]}
			item.replace_many {"items":[{"name":"c","function":"reset","after":"1d","data":{"code":"CODE"}}],"replaces":[""]} => {"results":[{"data":{"code":"***"}}]}
			function.run {"id":"reset","data":{"code":"CODE"}} => {"id":"$r"}
			run.signal {"id":"$r","name":"go","data":["KEY"]}
			trigger.create {"name":"t","function":"reset","cron_schedule":"0 9 1 1 *","data":{"code":"CODE"}} => {"id":"$t"}
			trigger.run {"id":"t","data":{"code":"***","k":"KEY"}} => {"id":"$u"}
			trigger.update {"id":"t","data":{"code":"***","k":"KEY"}} => {"revision":3}
			rule.create {"name":"r","subject":"a","function":"hello","after":"1d","data":{"k":"KEY","got":"{{ event.k }}"}}
			message.send {"subject":"a","data":{"k":"KEY"}} => {"created":[{"item":"$m"}]}
			message.send_many {"messages":[{"subject":"a.KEY"},{"subject":"a","id":"KEY","data":{"k":"KEY"}}]} => {"results":[{"error":{"field":"subject"}},{"error":null}]}
			automation.create {"name":"auto","steps":[{"name":"one","function":"hello","data":{"k":"KEY"}}]}
			automation.update {"id":"auto","steps":[{"name":"one","function":"hello","data":{"k":"***"}}]} => ={"revision":1}
			automation.run {"id":"auto","data":{"k":"KEY"}}
			project.deploy {"changes":[{"kind":"trigger","update":{"id":"$t","data":{"code":"CODE","k":"KEY"}}}]} => {"results":[{"record":{"revision":3}}]}`)

		s.wantData("$i", `{"url":"/?k=KEY","code":CODE}`)
		s.wantData("$j", `{"code":"CODE"}`)
		s.wantData("$r", `{"code":"CODE"}`)
		s.wantData("$u", `{"code":"CODE","k":"KEY"}`)
		s.wantData("$m", `{"k":"KEY","got":"KEY"}`)
	})
}

func TestWhatBelfryMustReadIsRefusedWithASecret(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		for _, c := range [][3]string{
			{"item.create", `{"name":"a","function":"hello","after":"1d","key":"a/KEY"}`, "key"},
			{"item.create", `{"name":"a","function":"hello","after":"1d","data":{"KEY":1}}`, "data"},
			{"function.run", `{"id":"reset","key":"a/CODE","data":{"code":"CODE"}}`, "key"},
			{"message.send", `{"subject":"a.KEY"}`, "subject"},
			{"rule.create", `{"name":"r","subject":"a","function":"hello","when":"event.k == 'KEY'"}`, "when"},
		} {
			_, err := s.ask("b", c[0], "", withValues(c[1]))
			if text := fmt.Sprint(err); !api.Is(err, api.Invalid) || api.FieldOf(err) != c[2] || strings.Contains(text, apiKey) || strings.Contains(text, resetCode) {
				t.Errorf("%s %s: got %v", c[0], c[1], err)
			}
		}

		almostFull := strings.Repeat("x", api.DataBytesMax-50)
		s.wantRefusal("function.run", withValues(`{"id":"hello","data":{"a":"`+almostFull+`","k":"KEY"}}`), api.TooLarge, "data", "after its secrets are encrypted")
	})
}

func TestAnEditKeepsTheValuesThatItLeavesMasked(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`item.create {"name":"a","function":"reset","after":"1d","data":{"url":"/?k=KEY","code":{"n":CODE},"list":["x","1KEY","2KEY"]}} => {"id":"$i"}
			item.update {"id":"$i","data":{"code":"***","list":["x","1***","2***"],"url":"/?k=***"}} => ={"revision":1}
			item.update {"id":"$i","data":{"url":"/v2?k=***"}} => invalid data.url
			item.update {"id":"$i","data":{"code":"***0"}} => invalid data.code
			item.update {"id":"$i","data":{"link":"/?k=***"}} => invalid data.link
			item.update {"id":"$i","data":{"list":["3***"]}} => invalid data.list.0
			secret.delete {"name":"API"}
			item.update {"id":"$i","data":{"url":"/?k=***","code":"***","list":["2***","1***"],"note":"***bold***"}} => {"revision":2}`)
		s.wantData("$i", `{"url":"/?k=KEY","code":{"n":CODE},"list":["2KEY","1KEY"],"note":"***bold***"}`)

		s.tell(`function.run {"id":"reset","data":{"code":"CODE"}} => {"id":"$r"}
			run.cancel {"id":"$r"}
			run.retry {"id":"$r","data":{"code":"***","n":1}} => {"id":"$again"}
			function.run {"id":"reset","data":{"code":"***","n":2},"data_of":"$r"} => {"id":"$copy"}
			function.run {"id":"hello","data":{"code":"***"},"data_of":"$r"} => forbidden data_of
			user.create {"id":"ann"}
			ann:function.run {"id":"reset","data":{"code":"***"},"data_of":"$r"} => forbidden data_of`)
		s.wantData("$again", `{"code":"CODE","n":1}`)
		s.wantData("$copy", `{"code":"CODE","n":2}`)
	})
}

func TestADuplicateIsKnownAfterARekeyAndAfterItsSecretHasChanged(t *testing.T) {
	const duplicates = `item.create#1 {"name":"a","function":"reset","after":"1d","data":{"code":"CODE"}} => ?{"id":"$a"}
		item.create {"id":"sci_0123456789abcdef","name":"b","function":"hello","after":"1d","data":{"k":"KEY"}} => ?{"id":"sci_0123456789abcdef"}
		item.create {"key":"c","name":"c","function":"hello","after":"1d","data":{"k":"KEY"}} => ?{"id":"$c"}
		message.send {"subject":"a","id":"1","data":{"k":"KEY"}} => ?{"id":"$m"}`

	withSecretStory(t, func(s *secretStory) {
		again := strings.ReplaceAll(duplicates, "?", "=")
		s.tell(`rule.create {"name":"r","subject":"a","function":"hello","after":"1d"}`)
		s.tell(strings.ReplaceAll(duplicates, "?", ""))

		old := "belfry-secrets-key-" + strings.Repeat("01", 32)
		next := secretkey.NewText()
		s.writeSecretsKey("a", next+old)
		s.rekeyFrom("")
		s.tell(again)
		s.tell(`item.create#1 {"name":"a","function":"reset","after":"1d","data":{"code":"other"}} => conflict Belfry-Request-Id
			item.create {"id":"sci_0123456789abcdef","name":"b","function":"hello","after":"1d","data":{"k":"KEY!"}} => already_exists id`)

		s.tell(`secret.set {"name":"API","value":"another value"}`)
		s.tell(again)

		s.writeSecretsKey("a", next)
		s.tell(`secret.set {"name":"FORMER","value":"KEY"}`)
		s.tell(again)
	})
}

func TestTheDigestOfARequestWithAConfidentialValueNeedsTheKey(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		body := withValues(`{"id":"reset","data":{"code":"CODE"}}`)
		s.must("a", "function.run", "1", body)
		s.must("b", "function.run", "", body)

		if strings.Contains(s.wholeLog(), digest("function.run", []byte(body))) {
			t.Error("a reader of the log can test guesses")
		}
	})
}

func TestAWebhookEncryptsItsMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newHookCluster(t)
		defer c.stop()
		c.must("a", "secret.set", "", withValues(`{"name":"API","value":"KEY"}`))

		_, err := c.deliver(url, withValues(`{"type":"paid","id":1,"token":"KEY"}`), "")
		if log := c.wholeLog(); err != nil || strings.Contains(log, apiKey) || !encrypted.InString(log) {
			t.Errorf("%v: the log has %s", err, log)
		}
	})
}

func TestWithoutAKeyOnlyDataThatNeedsOneIsRefused(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.writeSecretsKey("a", "damaged")
		_, _ = s.leader.cfg.Scheduler.SecretsKey().Read()

		s.wantRefusal("function.run", withValues(`{"id":"reset","data":{"code":"CODE"}}`), api.IllegalTransition, "data", "belfry cluster key --secrets")
		s.tell(`function.run {"id":"reset","data":{"n":1}}`)
	})
}

func TestDataIsStoredAsItComesBesideAnEarlierRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "secret.set", "", withValues(`{"name":"API","value":"KEY"}`))
		c.eventLevel.Store(eventlog.LevelSafeDefaults - 1)

		c.tellLine(withValues(`function.run {"id":"hello","data":{"k":"KEY"}} => {"data":{"k":"KEY"}}`), storyIDs{})
		c.tellLine(`function.run {"id":"hello","data":{"k":"***[belfry:0:ab:AAAA]"}} => upgrade_pending`, storyIDs{})
	})
}

func TestEnqueueEncryptsTheSecretsThatItsExecutorNames(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		from := command.RunningAttempt{Run: r.id, Attempt: r.attempt, Executor: "x1", Incarnation: "i1"}
		item := wire.Item{
			Operation: "item.create_many", RequestID: "1", Secrets: []wire.Secret{{Name: "code", Value: resetCode}},
			Data: []byte(withValues(`{"items":[{` + itemTomorrow + `,"data":{"text":"code CODE"}}]}`)),
		}

		response, err := r.leader.Enqueue(r.t.Context(), from, item)
		if !strings.Contains(string(response), `"code ***"`) || strings.Contains(r.wholeLog(), resetCode) {
			t.Errorf("the response is %s, %v", response, err)
		}
	})
}
