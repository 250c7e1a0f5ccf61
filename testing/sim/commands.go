package sim

import (
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// work sends n random commands, with random pauses between them.
func (c *client) work(n int, within time.Duration) {
	pause := within / time.Duration(n)
	for range n {
		time.Sleep(c.random.between(0, 2*pause))
		c.act()
	}
}

// act sends a random command.
func (c *client) act() {
	rng := c.random
	switch dice := rng.number(110); {
	case dice >= 107:
		c.changeLimit()
	case dice >= 100:
		c.createLimited()
	case dice < 12:
		c.steer()
	case dice < 26:
		c.createItem()
	case dice < 36:
		c.sendMessage()
	case dice < 40:
		c.changeRule()
	case dice < 45:
		c.createTrigger()
	case dice < 50:
		c.call()
	case dice < 60:
		c.changeItem()
	case dice < 65:
		c.cancelItem()
	case dice < 66:
		c.cancelItems()
	case dice < 67:
		c.retryRuns()
	case dice < 69:
		c.changeCalendar()
	case dice < 80:
		c.changeTrigger()
	case dice < 83:
		c.updateFunction()
	case dice < 86:
		c.cancelRun()
	default:
		c.readOne()
	}
}

// createFunction creates a function. It repeats the request until that succeeds.
func (c *client) createFunction(name string) {
	x := command{verb: "function.create", entity: "function", in: api.FunctionInput{
		Name: &name, Code: text("code"), Timeout: text(c.w.plan.timeout.String()), OnExecutorLoss: text(pick(c.random, []string{"retry", "retry", "fail"})),
		Slots: new(200 * (len(c.functions) % 2)),
	}}
	id, ok := c.ask(x)
	for !ok && !c.w.isOverdue() {
		id, ok = c.ask(x)
	}
	c.functions = append(c.functions, id)
}

func (c *client) function() *api.RefInput {
	return &api.RefInput{IDOrName: pick(c.random, c.w.functions), IsID: true}
}

func (c *client) createItem() {
	rng := c.random
	at := time.Now().Add(rng.between(-c.w.plan.scale, 60*c.w.plan.scale)).UTC().Format(time.RFC3339Nano)
	in := api.ItemInput{Name: text("item"), RunDateTime: &at, Function: c.function(), Retry: c.retry()}
	priority := rng.number(3)
	in.Priority = &priority
	if key, again := c.key(); key != "" {
		if again == "replace" && rng.oneIn(2) { // only items take it
			again = "follow"
		}
		in.Key, in.Again = &key, &again
	}
	id, ok := c.ask(command{verb: "item.create", entity: "item", in: in, keyed: in.Key != nil})
	if ok {
		c.items = append(c.items, id)
	}
}

func (c *client) retry() *api.RetryInput {
	attempts := 1 + c.random.number(3)
	return &api.RetryInput{MaxAttempts: &attempts, Backoff: text(3 * c.w.plan.scale)}
}

func (c *client) createTrigger() {
	rng := c.random
	active := !rng.oneIn(8)
	in := api.TriggerInput{
		Name: text("trigger"), CronSchedule: text(pick(rng, c.w.plan.crons)), Function: c.function(), Active: &active,
		Overlap: text(pick(rng, []string{"skip", "allow", "queue"})), CatchUp: text(pick(rng, []string{"latest", "none", "all"})),
		Retry: c.retry(), TimeZone: text(pick(rng, c.w.plan.zones)),
	}
	if rng.oneIn(8) {
		in.Function, in.StartWithin = &api.RefInput{IDOrName: limitedFunctions()[0]}, c.startWithin()
	}
	if rng.oneIn(4) {
		in.Jitter = text(2 * c.w.plan.scale)
	}
	if c.calendar != "" && rng.oneIn(2) {
		in.Calendar = &api.RefInput{IDOrName: c.calendar, IsID: true}
	}
	id, ok := c.ask(command{verb: "trigger.create", entity: "trigger", in: in})
	if ok {
		c.triggers = append(c.triggers, id)
	}
}

func (c *client) call() {
	in := api.Call{ID: pick(c.random, c.w.functions)}
	in.Key, in.Again = c.key()
	id, ok := c.ask(command{verb: "function.run", entity: "run", in: in, keyed: in.Key != ""})
	if ok {
		c.runs = append(c.runs, id)
	}
}

func (c *client) changeItem() {
	if len(c.items) == 0 {
		return
	}
	id := pick(c.random, c.items)
	at := time.Now().Add(c.random.between(0, 30*c.w.plan.scale)).UTC().Format(time.RFC3339Nano)
	c.ask(command{verb: "item.update", entity: "item", id: id, in: api.ItemInput{ID: id, RunDateTime: &at}})
}

func (c *client) cancelItem() {
	if len(c.items) == 0 {
		return
	}
	id := pick(c.random, c.items)
	c.ask(command{verb: "item.cancel", entity: "item", id: id, in: api.Cancel{ID: id}})
}

// cancelItems cancels all items that are due in a span of time, also those of other clients.
func (c *client) cancelItems() {
	from := time.Now().Add(c.random.between(0, 30*c.w.plan.scale))
	in := api.CancelMany{ItemFilter: api.ItemFilter{
		DueAfter: from.UTC().Format(time.RFC3339Nano), DueBefore: from.Add(5 * c.w.plan.scale).UTC().Format(time.RFC3339Nano),
	}}
	c.ask(command{verb: "item.cancel_many", entity: "item", in: in})
}

// retryRuns repeats all runs that have failed so far, also those of other clients.
func (c *client) retryRuns() {
	c.ask(command{verb: "run.retry_many", entity: "run", in: api.RetryMany{RunList: api.RunList{Status: api.Failed}, Repeat: true}})
}

func (c *client) changeTrigger() {
	rng := c.random
	if len(c.triggers) == 0 {
		return
	}
	id := pick(rng, c.triggers)
	x := command{entity: "trigger", id: id}
	switch dice := rng.number(15); {
	case dice < 3:
		x.verb, x.in = "trigger.pause", api.Pause{ID: id}
	case dice == 12:
		x.verb, x.in = "trigger.pause", api.Pause{ID: id, Until: c.timeIn(rng.between(0, 20*c.w.plan.scale))}
	case dice == 13:
		x.verb = "trigger.backfill"
		x.in = api.TriggerBackfill{ID: id, From: c.timeIn(-rng.between(0, 200*c.w.plan.scale)), Missing: true, IgnoreOtherRuns: true}
	case dice > 13:
		x.verb, x.in = "trigger.backfill", api.TriggerBackfill{ID: id, From: c.timeIn(-rng.between(0, 20*c.w.plan.scale)), Repeat: rng.oneIn(2)}
	case dice < 7:
		x.verb, x.in = "trigger.resume", api.Pause{ID: id}
	case dice < 10:
		in := api.TriggerInput{ID: id, CronSchedule: text(pick(rng, c.w.plan.crons))}
		if rng.oneIn(2) {
			in = api.TriggerInput{ID: id, TimeZone: text(pick(rng, c.w.plan.zones))}
		}
		x.verb, x.in = "trigger.update", in
	default:
		x = deletion(id)
	}
	if _, ok := c.ask(x); ok && x.verb == "trigger.delete" {
		c.triggers = slices.DeleteFunc(c.triggers, func(t string) bool { return t == id })
	}
}

func (c *client) timeIn(d time.Duration) string {
	return time.Now().Add(d).UTC().Format(time.RFC3339Nano)
}

// changeCalendar creates the client's calendar, or closes today or tomorrow in it.
func (c *client) changeCalendar() {
	in := api.CalendarInput{ID: c.calendar, Dates: []string{time.Now().UTC().AddDate(0, 0, c.random.number(2)).Format(time.DateOnly)}}
	if c.calendar != "" {
		c.ask(command{verb: "calendar.update", entity: "calendar", id: c.calendar, in: in})
		return
	}
	in.Name = text(c.w.nextName("calendar"))
	if id, ok := c.ask(command{verb: "calendar.create", entity: "calendar", in: in}); ok {
		c.calendar = id
	}
}

func (c *client) updateFunction() {
	id := pick(c.random, c.w.functions)
	code := c.w.nextName("code")
	in := api.FunctionInput{ID: id, Code: &code, RunsPerWorker: new(pick(c.w.randomOf(code), []int{0, 0, 3, 200}))}
	c.ask(command{verb: "function.update", entity: "function", id: id, in: in})
}

// readOne reads a random record of each kind.
func (c *client) readOne() {
	for _, of := range []struct {
		entity string
		ids    []string
	}{{"item", c.items}, {"trigger", c.triggers}, {"run", c.runs}} {
		if len(of.ids) > 0 {
			c.read(of.entity, pick(c.random, of.ids))
		}
	}
}

// cancelRun cancels a run that the client has started.
func (c *client) cancelRun() {
	if len(c.runs) > 0 {
		c.cancel(pick(c.random, c.runs))
	}
}

// cancel cancels a run at a random node.
func (c *client) cancel(run string) {
	p := pick(c.random, c.w.nodes).process()
	if p == nil {
		return
	}
	c.once(p, command{verb: "run.cancel", entity: "run", id: run, in: api.Cancel{ID: run, Reason: "by chance"}}, "")
}

// deletion returns the command that deletes a trigger.
func deletion(id string) command {
	return command{verb: "trigger.delete", entity: "trigger", id: id, in: api.Delete{ID: id}}
}
