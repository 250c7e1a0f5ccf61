package service

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestARuleReadsTheSecretsInAMessage(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`rule.create {"name":"r","subject":"a","function":"hello","after":"1d","when":"event.text startsWith 'from'","key":"{{ event.text[:4] }}","again":"add","data":{"last":"{{ last(split(event.text, ' ')) }}","all":"got {{ event }}"}}
			message.send {"subject":"a","data":{"text":"from KEY"}} => {"created":[{"item":"$i","key":"from"}]}
			message.send {"subject":"a","data":{"text":"to KEY"}} => {"created":[]}
			rule.create {"name":"whole","subject":"b","function":"hello","after":"1d","when":"event.by.n == 1"}
			message.send {"subject":"b","data":{"by":{"KEY":1,"n":1},"of KEY":2}} => {"created":[{"item":"$j"}]}
			rule.create {"name":"quotes","subject":"c","function":"hello","when":"int(event.text) > 1"}
			message.send {"subject":"c","data":{"text":"KEY"}} => {"other":[{"did":"failed"}]}`)

		s.wantData("$i", `{"last":"KEY","all":"got {\"text\":\"from KEY\"}"}`)
		s.wantData("$j", `{"by":{"KEY":1,"n":1},"of KEY":2}`)
	})
}

func TestANewRuleReadsNoSecretInTheTestOfAReadOnlyUser(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`user.create {"id":"audrey","access_role":"auditor"}
			user.create {"id":"otto","access_role":"operator"}
			user.create {"id":"eddie","access_role":"editor"}
			rule.create {"name":"r","subject":"a","function":"hello","after":"1d","when":"event.k != 'none'"}
			message.send {"subject":"a","data":{"k":"KEY"}}
			message.send {"subject":"a","data":{"k":"plain"}}
			rule.messages {"id":"r"} => {"messages":[{"place":"$plain"},{"place":"$secret"}]}
			audrey:rule.test {"place":"$secret","subject":"a","function":"hello","data":{"k":"{{ event.k[1:] }}"}} => {"failed":true,"item":null}
			otto:rule.test {"place":"$secret","subject":"a","function":"hello","when":"event.k < 'm'"} => {"failed":true,"item":null}
			audrey:rule.test {"place":"$secret","id":"r"} => {"item":{"data":{"k":"***"}}}
			audrey:rule.test {"place":"$plain","subject":"a","function":"hello","when":"event.k < 'q'"} => {"item":{"data":{"k":"plain"}}}
			audrey:rule.test {"place":"$secret","subject":"a","function":"hello"} => {"item":{"data":{"k":"***"}}}
			eddie:rule.test {"place":"$secret","subject":"a","function":"hello","when":"event.k != 'none'"} => {"item":{"data":{"k":"***"}}}`)
	})
}

func TestATextTakesNoSecretWithTooManyEscapes(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`secret.set {"name":"PEM","value":"MIIEvQIBAD\nANBgkqhkiG"}
			rule.create {"name":"r","subject":"a","function":"hello","after":"1d","data":{"text":"got {{ event }}"}}
			message.send {"subject":"a","data":{"k":"KEY","pem":"MIIEvQIBAD\nANBgkqhkiG"}} => {"created":[{"item":"$i"}]}
			message.send {"subject":"a","data":{"k":"KEY MIIEvQIBAD\\\\nANBgkqhkiG"}} => {"other":[{"did":"failed"}]}`)

		if strings.Contains(s.wholeLog(), "MIIEvQIBAD") {
			t.Error("the log has a line of the key")
		}
	})
}

func TestAKeyTakesNoSecretOfAMessage(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`rule.create {"name":"r","subject":"a","function":"hello","key":"{{ trim(event.shop) }}/1","again":"add"}
			message.send {"subject":"a","data":{"shop":"KEY"}} => {"other":[{"did":"failed"}]}`)
	})
}

func TestARuleEncryptsItsConfidentialValues(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`rule.create {"name":"r","subject":"a","function":"reset","after":"1d","data":{"code":"{{ event.n }}"}} => {"data":{"code":"{{ event.n }}"}}
			rule.update {"id":"r","data":{"code":CODE}} => {"data":{"code":"***"}}
			rule.update {"id":"r","data":{"code":"***","n":"{{ event.n }}"}}
			message.send {"subject":"a","data":{"n":1}} => {"created":[{"item":"$i"}]}`)

		s.wantData("$i", `{"code":CODE,"n":1}`)
	})
}

func TestAFormerSecretCanBeWrittenAgainInPlainText(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`secret.set {"name":"SHOP","value":"acme-shop-1"}
			trigger.create {"name":"t","function":"hello","cron_schedule":"0 9 1 1 *","data":{"shop":"acme-shop-1"}} => {"data":{"shop":"***"}}
			secret.delete {"name":"SHOP"}
			trigger.update {"id":"t","data":{"shop":"acme-shop-1"}} => {"data":{"shop":"acme-shop-1"}}`)
	})
}

func TestAnOrdinaryWordInANameIsNoSecret(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`secret.set {"name":"DB_PASSWORD","value":"postgres"}
			item.create {"name":"a","function":"hello","after":"1d","key":"backup-postgres","data":{"postgres_password":"postgres"}} => {"data":{"postgres_password":"***"}}
			message.send {"subject":"db.postgres.down"}`)
	})
}

func TestAWebhookTakesASecretInItsSubjectOrItsID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newHookCluster(t)
		defer c.stop()
		c.must("a", "secret.set", "", withValues(`{"name":"API","value":"KEY"}`))
		c.must("a", "secret.set", "", `{"name":"SHOP","value":"AC0123abcd45"}`)

		for _, body := range []string{`{"type":"paid","id":"1@KEY"}`, `{"type":"paid","id":"2@KEY","KEY":1}`, `{"type":"AC0123abcd45","id":3}`} {
			_, err := c.deliver(url, withValues(body), "")
			if err != nil {
				t.Errorf("%s: %v", body, err)
			}
		}

		stored := c.wholeLog()
		_, err := c.deliver(url, withValues(`{"type":"paid","id":"1@KEY"}`), "")
		if log := c.wholeLog(); err != nil || strings.Contains(log, apiKey) || strings.Count(log, `"effects"`) != strings.Count(stored, `"effects"`) {
			t.Errorf("%v: after a duplicate, the log has %s", err, log)
		}
		c.checkLog()
	})
}
