package check

// addResends adds two messages that a rule has missed, a cancel for the second, and their resends.
func (g *ruleLog) addResends() {
	const rule = "rul_dun"
	g.rule(rule, fields{"subject": "billed", "key": "{{ event.n }}", "after": "1000s", "cancel_on": []fields{{"subject": "settled", "holds": "0s"}}})
	g.send("missed", "billed", fields{"rule": rule, "did": didFail})
	g.send("obsolete", "billed", fields{"rule": rule, "did": didFail})
	g.send("settled", "settled", fields{"rule": rule, "did": didNothing, "key": "bill/2"})

	g.send("resent", "billed", did(rule, didCreate, "sci_dun", "bill/1", g.now+1000))
	g.named["resent"].data["original"] = "msg_missed"
	g.made(g.effect("resent", 0))
	g.put("sci_dun canceled", "item.canceled", "sci_dun", fields{}).envelope["actor"] = "bob"

	g.send("replayed", "billed", fields{"rule": rule, "did": didWithhold, "key": "bill/2"})
	g.named["replayed"].data["original"] = "msg_obsolete"
}

func resendControls() []ruleControl {
	return []ruleControl{
		{"M7", "a resend of a message that no rule has missed", set("resent", "original", "msg_first")},
		{"M7", "a resend to a rule that has not missed the message", set("resent", "original", "msg_bad")},
		{"M7", "a replay after a resend", set("replayed", "original", "msg_missed")},
		{"M7", "a resend that revives a canceled key", func(g *ruleLog) {
			g.effect("settled", 0)["key"] = "bill/1"
			g.drop("replayed")
		}},
		{"M7", "a resend that cancels the item of a newer message", func(g *ruleLog) {
			due := g.now + 1000
			g.drop("replayed")
			g.send("newer", "billed", did("rul_dun", didCreate, "sci_newer", "bill/3", due))
			g.made(g.effect("newer", 0))

			g.send("stale", "settled", did("rul_dun", didCancel, "sci_newer", "bill/3", due))
			g.named["stale"].data["original"] = "msg_obsolete"
			g.then("sci_newer canceled", "item.canceled", "sci_newer", fields{})
		}},
		{"M2", "a replay that an earlier cancel withholds", func(g *ruleLog) { g.moveAfter(g.named["obsolete"], g.named["settled"]) }},
		{"M2", "a message that an active rule drops", set("missed", "dropped", []string{"rul_if"})},
	}
}
