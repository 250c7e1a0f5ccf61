package effects_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func (m *model) newWork() *modelWork {
	w := &modelWork{name: fmt.Sprint("w", len(m.work)), group: pick(m, "x", "y")}
	m.work = append(m.work, w)
	return w
}

func (w *modelWork) data(plan []fields) fields {
	return fields{"work": w.name, "group": w.group, "key": w.key, "plan": plan}
}

func (m *model) createItem(function string, w *modelWork, plan []fields, settings fields) {
	item, _ := change[api.Meta](m, "item.create", merged(fields{"name": w.name, "function": function, "after": "0s", "data": w.data(plan)}, settings))
	w.run = eventlog.RunOfItem(item.ID)
}

func (m *model) submitItem() {
	m.createItem(m.drawFunction(), m.newWork(), m.drawPlan(2, true), fields{"priority": pick(m, 0, 0, 7)})
}

// submitUrgent creates an item with start_within. If its packages are missing, they stay so until it has expired.
func (m *model) submitUrgent() {
	function := m.drawFunction()
	w := m.newWork()
	w.mayCancel = true
	m.createItem(function, w, m.drawPlan(0, false), fields{"start_within": "1s"})

	if m.setup.installing[function] {
		w.never = "it had expired"
		time.Sleep(1100 * time.Millisecond)
	}
}

// submitAndMove moves an item to the next day. That must work as long as its packages are missing.
func (m *model) submitAndMove() {
	function := m.drawFunction()
	w := m.newWork()
	m.createItem(function, w, nil, fields{})

	m.eventually(ruleStart, func() string {
		request := fields{"ids": []string{eventlog.ItemOfRun(w.run)}, "set": fields{"by": "1d"}}
		moved, _ := change[api.UpdatedMany](m, "item.update_many", request)
		if moved.Updated == 1 {
			w.never = "it was moved"
		} else if m.setup.installing[function] {
			return w.name + " has not begun, and cannot be moved"
		}
		return ""
	})
}

// submitBatch creates items with one due time.
func (m *model) submitBatch() {
	var batch []*modelWork
	var items []fields
	now := eventlog.TimeOf(time.Now())
	for range 6 {
		w := m.newWork()
		batch = append(batch, w)
		items = append(items, fields{"name": w.name, "function": "serial", "run_date_time": now, "data": w.data(nil)})
	}

	m.do("item.create_many", fields{"items": items})
	m.batches = append(m.batches, batch)
}

// submitBurst creates quick items with slow ones among them, so that prefetched runs wait in the executor. Then it pauses
// them, or stops the node.
func (m *model) submitBurst() {
	const quick, slow, behind = 20, 6, 10

	var burst []*modelWork
	var items []fields
	for n := range quick + slow + behind {
		var plan []fields
		if n >= quick && n < quick+slow {
			plan = []fields{{"do": "linger"}}
		}

		w := m.newWork()
		burst = append(burst, w)
		items = append(items, fields{"name": w.name, "function": "quick", "after": "0s", "data": w.data(plan)})
	}

	created, _ := change[api.ItemResults](m, "item.create_many", fields{"items": items})
	for n, result := range created.Results {
		burst[n].run = eventlog.RunOfItem(result.ID)
	}
	if m.limitIsHeld("quick") {
		return
	}

	m.eventually(ruleAccounted, func() string {
		if !slices.ContainsFunc(m.journal(), func(l journalLine) bool { return l.Work == burst[quick].name }) {
			return burst[quick].name + " does not start"
		}
		return ""
	})

	name := pick(m, "limit quick", "group quick")
	pause := func() { m.pauseNamed(name) }
	pick(m, pause, pause, pause, m.restart, m.kill)()
}

// submitMessage adds work to the queue of a key.
func (m *model) submitMessage() {
	rule := pick(m, "charge", "charge", "refund", "refund", "latest")
	if m.holds["rule "+rule] != nil {
		return
	}

	w := m.newWork()
	w.rule = rule
	w.key = pick(m, "order/1", "order/2")
	if rule == "latest" {
		w.key = rule
		m.allowCancel(func(other *modelWork) bool { return other.key == w.key && other != w })
	}

	plan := m.drawPlan(1, m.setup.records[rule]["automation"] == nil)
	sent, _ := change[api.Sent](m, "message.send", fields{"subject": rule, "data": w.data(plan)})
	if len(sent.Created) != 1 {
		m.t.Fatalf("the message of %s gives %+v, want one item", w.name, sent)
	}

	w.run = eventlog.RunOfItem(sent.Created[0].Item)
	m.queues[w.key] = append(m.queues[w.key], w.name)
}

// submitAlarm sends a message that some run must count.
func (m *model) submitAlarm() {
	m.alarms++
	w := modelWork{name: fmt.Sprint("alarm", m.alarms)}
	m.do("message.send", fields{"subject": "alarm", "data": w.data([]fields{{"do": pick(m, "snooze", "retry", "linger")}})})
}

func (m *model) submitTriggerRun() {
	w := m.newWork()
	w.trigger = "daily"
	plan := m.drawPlan(1, m.setup.records["daily"]["automation"] == nil)

	run, _ := change[api.Run](m, "trigger.run", fields{"id": "daily", "data": w.data(plan)})
	w.run = run.ID
}

// submitBackfill backfills two days that no other backfill has, and sometimes cancels that at once.
func (m *model) submitBackfill() {
	noonInTokyo := time.Date(2020, 1, len(m.work), 3, 0, 0, 0, time.UTC)
	days := []time.Time{noonInTokyo, noonInTokyo.AddDate(0, 0, 1)}
	request := fields{"id": "daily", "from": days[0].Format(time.DateOnly), "to": days[1].Format(time.DateOnly)}
	if !m.do("trigger.backfill", request, api.Conflict, api.IllegalTransition) {
		return
	}

	canceled := m.chance(40) && m.do("trigger.backfill", fields{"id": "daily", "cancel": true}, api.IllegalTransition)
	for _, day := range days {
		w := m.newWork()
		w.name = day.Format("daily@2006-01-02T15:04:05")
		w.trigger = "daily"
		w.mayCancel = canceled
		if canceled && m.waitsForPackages("daily") {
			w.never = "its backfill was canceled"
		}
	}
}

// waitsForPackages reports whether the function of a rule or a trigger cannot have begun yet.
func (m *model) waitsForPackages(record string) bool {
	function, _ := m.setup.records[record]["function"].(string)
	return m.setup.installing[function]
}

func (m *model) allowCancel(selects func(*modelWork) bool) {
	for _, w := range m.work {
		w.mayCancel = w.mayCancel || selects(w)
	}
}
