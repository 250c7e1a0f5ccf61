package check

import "testing"

// addHandOver adds a user with an item, which goes to a successor before the user is deleted.
func (g *validLog) addHandOver() *ruleLog {
	log := g.addRules()

	log.put("ann", "user.created", "ann", fields{"name": "ann"})
	log.put("token", "user.token_created", "ann", fields{})
	log.put("her item", "item.created", "sci_h1", fields{"name": "hers", "running_user": "ann", "run_date_time": iso(9000)})
	log.put("started", "user.hand_over_started", "ann", fields{"to": "admin"})
	log.put("handed over", "item.handed_over", "sci_h1", fields{"from": "ann", "to": "admin"})
	log.put("ann deleted", "user.deleted", "ann", fields{"name": "ann"})
	log.put("her item canceled", "item.canceled", "sci_h1", fields{}).envelope["actor"] = "admin"
	return log
}

func handOverControls() (all []control) {
	for _, c := range []ruleControl{
		{"U3", "an item that a hand-over leaves behind", func(g *ruleLog) { g.drop("handed over") }},
		{"U3", "the hand-over of another user's item", func(g *ruleLog) { g.named["handed over"].data["from"] = "bob" }},
		{"U3", "the hand-over of an approval without a wait", func(g *ruleLog) {
			g.moveAfter(g.put("approval", "item.handed_over", "sci_h1", fields{"from": "ann", "to": "admin", "approval": true}), g.named["handed over"])
		}},
		{"U3", "work that keeps another user than its own", func(g *ruleLog) { g.named["handed over"].data["inherited_user"] = fields{"id": "bob"} }},
		{"U3", "a token during a hand-over", func(g *ruleLog) { g.moveAfter(g.named["token"], g.named["started"]) }},
	} {
		all = append(all, control{c.property, c.name, func(g *validLog) { c.plant(g.addHandOver()) }})
	}
	return all
}

func TestNoViolationInAValidLogWithAHandOver(t *testing.T) {
	g := newValidLog()
	g.addHandOver()

	if v := g.judge(); len(v.Violations) > 0 {
		t.Errorf("got %v, want no violation", v.Violations)
	}
}
