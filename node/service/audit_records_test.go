package service

import (
	"testing"
	"testing/synctest"
)

func TestAuditRecordsFindsEachKindAlsoAfterItsDeletion(t *testing.T) {
	tell(t, map[string]story{
		"by a part of the name": `hook.create {"name":"Shop hook","subject":"shop"}
			variable.set {"name":"SHOP_URL","value":"a"}
			limit.create {"name":"Shop API","functions":["hello"],"concurrency":1}
			trigger.create {"name":"Workshop","cron_schedule":"@yearly","function":"hello"}
			audit.records {"text":"shop"} => {"count":4,"records":[{"entity":"variable","id":"var_SHOP_URL"},{"entity":"limit"},{"entity":"hook"},{"entity":"trigger"}]}
			audit.records {"text":"shop","limit":1} => {"count":4,"records":[{"name":"SHOP_URL"}]}
			audit.records {"text":"shop","entity":"hook"} => {"count":1}`,
		"a whole name comes first, also of a deleted record": `trigger.create {"name":"Report","cron_schedule":"@yearly","function":"hello"}
			trigger.create {"name":"A report","cron_schedule":"@yearly","function":"hello"}
			trigger.delete {"id":"Report"}
			audit.records {"text":"report"} => {"records":[{"name":"Report","deleted":true},{"name":"A report","deleted":false}]}`,
		"a user by the id": `user.create {"id":"lee-2","name":"Ann"}
			user.delete {"id":"lee-2"}
			audit.records {"text":"LEE-"} => {"records":[{"entity":"user","id":"lee-2","name":"Ann","deleted":true}]}`,
		"no items": `audit.records {"entity":"item"} => invalid entity`,
	})
}

func TestADeliveryToAWebhookIsNoActOfAUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newHookCluster(t)
		defer c.stop()
		c.delivers(url, paid, "", `{"matched":true}`)

		if all, byUsers := c.auditEvents(`,"entity":"message"`), c.auditEvents(`,"entity":"message","by_users":true`); len(all) != 1 || len(byUsers) != 0 {
			t.Errorf("got %d messages, %d of them by users, want 1 and 0", len(all), len(byUsers))
		}

		c.must("a", "message.send", "", `{"subject":"shop.order.paid","data":{"id":7}}`)
		if byUsers := c.auditEvents(`,"entity":"message","by_users":true`); len(byUsers) != 1 {
			t.Errorf("got %d messages by users, want the one that a user has sent", len(byUsers))
		}
	})
}
