package sim

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
)

// sentRequest is a request and its answer.
type sentRequest struct {
	user, node, verb, request string
	in                        body
	normalized                string // the same for all repetitions of a request
	text                      []byte // what was sent: in as JSON, or a broken form of it
	drawn                     bool   // it is as the drawer made it, without a mutation
	cause                     string
	id                        string // of the record in the answer
	refused                   error
	eachRefused               bool // it is a batch, and each of its results is an error
}

func (a *sentRequest) String() string {
	answer := "ok " + a.id
	if a.refused != nil {
		answer = a.refused.Error()
	}
	return fmt.Sprintf("%s at %s: %s %.300s (request %q): %.200s", a.user, a.node, a.verb, a.text, a.request, answer)
}

// writes reports whether the verb may store an event under the request's id. Those that make a token ignore the id.
func (a *sentRequest) writes() bool {
	_, action, _ := strings.Cut(a.verb, ".")
	return !api.OperationOf(a.verb).Has(api.TraitRead) && !slices.Contains([]string{"token_create", "link", "remove", "transfer", "reload"}, action)
}

// creates reports whether a successful request always stores an event.
func (a *sentRequest) creates() bool {
	makesNew := (a.in["again"] == "replace" || a.in["again"] == "follow") && a.verb != "trigger.create"
	mayExist := a.in["key"] != nil && !makesNew && a.verb != "run.retry" && a.verb != "rule.create"
	return !mayExist && (a.in["id"] == nil && strings.HasSuffix(a.verb, ".create") || makesRun(a.verb))
}

// origin is the user and the cause of an event.
type origin struct{ user, cause string }

// callers sends random requests to the nodes of a world, and compares each answer with the log.
type callers struct {
	w       *World
	random  *random
	draw    *drawer
	stored  map[origin]*sentRequest // the first request that stored events under a request id
	unknown map[origin]bool         // request ids whose outcome is unknown
	lastSeq uint64                  // up to which countEvents has read the log
	sent    []*sentRequest
	codes   map[api.Code]int
	errors  []string
	// compared counts the answers of run.stats that compareStats has checked.
	compared int
	// By the first attemptsRead commits: which runs have steps, and how long their attempts took since the one that began with them.
	lasts        map[string]bool
	took         map[string]int64
	attemptsRead int
}

func newCallers(w *World) *callers {
	rng := w.randomOf("callers")
	return &callers{
		w: w, random: rng, draw: newDrawer(rng), stored: map[origin]*sentRequest{}, unknown: map[origin]bool{},
		codes: map[api.Code]int{}, lasts: map[string]bool{}, took: map[string]int64{},
	}
}

// errorf records an error, with the request that shows it.
func (c *callers) errorf(a *sentRequest, format string, args ...any) {
	c.errors = append(c.errors, fmt.Sprintf(format, args...)+"\n    "+a.String())
}

// next returns a new request, or repeats an earlier one at a random node.
func (c *callers) next(user string) *sentRequest {
	a := &sentRequest{user: user, node: pick(c.random, c.w.nodes).name}
	if len(c.sent) > 0 && c.random.oneIn(4) {
		earlier := c.sent[len(c.sent)-1-c.random.number(min(len(c.sent), 40))]
		a.verb, a.in, a.request, a.text = earlier.verb, earlier.in, earlier.request, c.draw.write(earlier.in)
	} else {
		if a.verb, a.in = c.draw.draw(); c.random.oneIn(4) {
			a.in = c.draw.mutate(a.in)
		} else {
			a.drawn = true
		}
		if a.text = c.draw.write(a.in); !c.random.oneIn(3) {
			a.request = fmt.Sprint(c.random.number(30))
		}
	}
	if c.unknown[origin{user, a.request}] {
		a.request = ""
	}
	a.normalize()
	return a
}

// normalize sets the field normalized.
func (a *sentRequest) normalize() {
	in := maps.Clone(a.in)
	if makesRun(a.verb) && in["wait"] == waits {
		delete(in, "wait")
	}
	normalized, err := json.Marshal(in, json.Deterministic(true))
	if err != nil || !jsontext.Value(a.text).IsValid() {
		normalized = a.text
	}
	a.normalized = a.verb + string(normalized)
}

// send sends several requests at the same time, and waits for the answers.
func (c *callers) send(batch []*sentRequest) {
	var sending sync.WaitGroup
	for _, a := range batch {
		sending.Go(func() {
			p := c.w.nodes[slices.IndexFunc(c.w.nodes, func(n *node) bool { return n.name == a.node })].process()
			answer, cause, refused := p.service.Ask(context.Background(), a.verb, a.user, a.request, a.text)
			a.cause, a.refused = cause, refused
			var record struct {
				ID string `json:"id"`
			}
			if refused == nil && json.Unmarshal(answer, &record) == nil {
				a.id = record.ID
			}
			a.eachRefused = hasOnlyErrors(answer)
		})
	}
	sending.Wait()
}

// hasOnlyErrors reports whether the response to a batch refuses each element.
func hasOnlyErrors(response []byte) bool {
	var batch struct {
		Results []body `json:"results"`
	}
	if err := json.Unmarshal(response, &batch); err != nil || len(batch.Results) == 0 {
		return false
	}
	return !slices.ContainsFunc(batch.Results, func(result body) bool { return result["error"] == nil })
}

// countEvents returns how many events each request has stored since the last call.
func (c *callers) countEvents() map[origin]int {
	events := map[origin]int{}
	for _, m := range c.w.messages() {
		if m.Seq <= c.lastSeq {
			continue
		}
		c.lastSeq = m.Seq
		decoded, err := eventlog.Decode(m.Body)
		if err != nil {
			c.w.fail("%v", err)
		}
		for _, e := range decoded {
			if e.Actor != eventlog.System && e.Cause != "" {
				events[origin{e.Actor, e.Cause}]++
			}
		}
	}
	return events
}

// createdAfterLastCancel looks at the runs of a request's newest events. It returns one that was created after the request's
// event before them, or "".
func (c *callers) createdAfterLastCancel(of origin, newest int) string {
	created := map[string]eventlog.Time{}
	var cancels []eventlog.Event
	for _, m := range c.w.messages() {
		events, _ := eventlog.Decode(m.Body) // countEvents reports an error
		for _, e := range events {
			id := e.Subject
			if fired, ok := e.Data.(*eventlog.TriggerFired); ok {
				id = fired.Run
			}
			if _, known := created[id]; !known {
				created[id] = e.Time
			}
			if (origin{e.Actor, e.Cause}) == of {
				cancels = append(cancels, e)
			}
		}
	}
	earlier := len(cancels) - newest
	for _, e := range cancels[earlier:] {
		if created[e.Subject] > cancels[earlier-1].Time {
			return e.Subject
		}
	}
	return ""
}

// judge checks the answers to requests that were sent at the same time. Each user sent one request, and maybe
// repetitions of it. The map says how many events each request has stored.
func (c *callers) judge(batch []*sentRequest, events map[origin]int) {
	succeeded := map[origin]bool{} // whether one of the repetitions did
	for _, a := range batch {
		succeeded[origin{a.user, a.cause}] = succeeded[origin{a.user, a.cause}] || a.refused == nil
	}
	for _, a := range batch {
		key := origin{a.user, a.cause}
		first, stored := c.stored[key], events[key]
		reusedID := first != nil && first.normalized != a.normalized && a.writes()
		switch {
		case a.refused != nil && (!slices.Contains(api.Codes(), api.AsError(a.refused).Code) || api.AsError(a.refused).Code == api.Internal):
			c.errorf(a, "no request may get this error")
		case a.drawn && a.refused != nil && strings.Contains(api.AsError(a.refused).Message, "there is no field"):
			c.errorf(a, "the drawer makes requests of this verb that always fail")
		case api.Is(a.refused, api.Timeout):
			// With several nodes, another one may lead before the answer is made.
			if a.verb != "run.cancel" && len(c.w.nodes) == 1 {
				c.errorf(a, "the outcome is unknown, although there was no fault")
			}
			c.unknown[key] = true
		case a.refused != nil && stored > 0 && !succeeded[key]:
			c.errorf(a, "the request was refused, but stored %d events", stored)
		case a.refused != nil && first != nil && !reusedID && a.writes():
			c.errorf(a, "the request succeeded before, but its repetition was refused")
		case a.refused != nil:
		case reusedID && a.eachRefused && stored == 0: // invalid input is refused before the id is looked up
		case reusedID:
			c.errorf(a, "the request succeeded, although its id belongs to another request:\n    %s", first)
		case !a.writes() && stored > 0 && first == nil:
			c.errorf(a, "the request only reads, but stored %d events", stored)
		case first != nil && a.verb == "run.cancel_many" && stored > 0: // it goes on, such as with a run that has begun to wait
			if id := c.createdAfterLastCancel(key, stored); id != "" {
				c.errorf(a, "the repetition canceled %s, which was created after the last cancel of\n    %s", id, first)
			}
		case first != nil && a.writes() && (first.id != a.id || stored > 0 && a.verb != "item.create_many" && a.verb != "message.send_many"):
			c.errorf(a, "the repetition was carried out again and stored %d events; the first request was\n    %s", stored, first)
		case first == nil && stored == 0 && a.creates():
			c.errorf(a, "the request succeeded, but stored no event")
		}
		if a.refused != nil {
			c.codes[api.AsError(a.refused).Code]++
		}
	}
	for _, a := range batch {
		if key := (origin{a.user, a.cause}); a.refused == nil && a.request != "" && a.writes() && events[key] > 0 && c.stored[key] == nil {
			c.stored[key] = a
		}
		entity, action, _ := strings.Cut(a.verb, ".")
		if action == "run" {
			entity = "run"
		}
		c.draw.remember(entity, a.id)
		c.sent = append(c.sent, a)
	}
}

// disturb restarts a node, has another one lead, or lets time pass. That must not change any answer.
func (c *callers) disturb() {
	n := pick(c.random, c.w.nodes)
	switch c.random.number(60) {
	case 0:
		n.crash()
		n.ensureRunning()
		time.Sleep(5 * time.Second) // so that it finds the executors
	case 1, 2, 3, 4:
		if leader := c.w.raft.leading(); leader != nil && leader.node != n {
			if err := leader.keeper.HandOver(context.Background(), []string{n.name}); err != nil {
				c.w.fail("%v", err)
			}
		}
	case 5:
		time.Sleep(11 * time.Minute) // then request ids may be used again
		c.countEvents()
		clear(c.stored)
		clear(c.unknown)
	default:
		time.Sleep(c.random.between(0, time.Second))
	}
}

// createRecords creates the users, two functions, an automation and a rule for the requests.
func (c *callers) createRecords() {
	for _, a := range []*sentRequest{
		{verb: "function.create", text: []byte(`{"name":"hello","code":"pass"}`)},
		{verb: "function.create", text: []byte(`{"name":"lasting","code":"pass"}`)},
		{verb: "automation.create", text: []byte(`{"name":"flow","steps":[{"name":"answer","wait":{"signal":["yes"],"timeout":"1h"}}]}`)},
		{verb: "rule.create", text: []byte(`{"name":"leads","subject":"lead.created","key":"lead/{{ event.id }}","after":"1m","function":"hello"}`)},
		{verb: "user.create", text: []byte(`{"id":"ann","is_superuser":true}`)},
		{verb: "user.create", text: []byte(`{"id":"bob","is_superuser":true}`)},
	} {
		a.user, a.node = api.Admin, c.w.nodes[0].name
		if c.send([]*sentRequest{a}); a.refused != nil {
			c.w.fail("%s", a)
		}
	}
	c.countEvents()
}

// handOverEvery is after how many batches a user leaves. By then, they have work of many kinds.
const handOverEvery = 60

// handOver gives the work of ann or bob to the other one, and then creates the deleted user again.
func (c *callers) handOver() {
	users := pick(c.random, [][2]string{{"ann", "bob"}, {"bob", "ann"}})
	for _, a := range []*sentRequest{
		{verb: "user.delete", text: api.JSON(body{"id": users[0], "hand_over_to": users[1]})},
		{verb: "user.create", text: api.JSON(body{"id": users[0], "is_superuser": true, "restore": true})},
	} {
		a.user = api.Admin
		a.node = pick(c.random, c.w.nodes).name

		c.send([]*sentRequest{a})
		if api.Is(a.refused, api.NotFound) || api.Is(a.refused, api.UnknownUser) { // a drawn request has deleted one of the users
			break
		}
		if a.refused != nil {
			c.errorf(a, "the hand-over has failed")
		}
	}
	c.countEvents()
}

// statsEvery is after how many batches run.stats is compared with the runs.
const statsEvery = 25

// ask sends batches of requests and checks the answers, until there is an error.
func (c *callers) ask(batches int) {
	for n := range batches {
		if n%handOverEvery == handOverEvery-1 {
			c.handOver()
		}

		c.disturb()
		users := []string{api.Admin, "ann", "bob"}
		var batch []*sentRequest
		for _, user := range users[:1+c.random.number(len(users))] {
			a := c.next(user)
			batch = append(batch, a)
			for a.request != "" && c.random.oneIn(6) {
				again := *a
				again.node, again.text = pick(c.random, c.w.nodes).name, c.draw.write(a.in)
				again.normalize()
				batch = append(batch, &again)
			}
		}
		c.send(batch)
		if n%statsEvery == 0 {
			c.compareStats(pick(c.random, c.w.nodes))
		}
		if c.judge(batch, c.countEvents()); len(c.errors) > 0 {
			return
		}
	}
}

// verdict returns the report of the judge on the log and the nodes. Call it when no request is under way.
func (c *callers) verdict() string {
	c.w.deleteTriggers()
	time.Sleep(3 * time.Minute)
	hashes, living := c.w.hashes(), []string{}
	for _, n := range c.w.nodes {
		c.compareStats(n)
		living = append(living, n.name)
	}
	c.w.failures = append(c.w.failures, c.w.auditErrors()...)
	v := check.Log(c.w.commits())
	v.Lines(c.w.journal.All())
	v.AllResolved()
	v.Owned(living...)
	v.Hashes(hashes)
	return v.Report("")
}
