package service

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// twoProjects has the project pay, with one record of each kind, and the project shop, which has no jobs. The names of pay's
// records begin with payroll, and their payloads have the word confidential.
type twoProjects struct {
	*testCluster
	node string
	ids  *strings.Replacer
}

func appliedBy(project string) string {
	return `"applied":{"project":"` + project + `","file":"belfry.toml"}`
}

// withTwoProjects runs a test at the leader, and at a node that forwards.
func withTwoProjects(t *testing.T, test func(*twoProjects)) {
	for _, node := range []string{"a", "b"} {
		synctest.Test(t, func(t *testing.T) {
			c := newTestCluster(t, "a", "b")
			defer c.stop()

			test(&twoProjects{c, node, c.createTwoProjects()})
			c.checkLog()
		})
	}
}

func (c *testCluster) createTwoProjects() *strings.Replacer {
	const data = `"data":{"account":"confidential"}`
	const ofPay = `{"name":"payroll","function":"payroll",` + data

	c.must("a", "function.create", "", `{"name":"mail","code":"pass",`+appliedBy("shop")+`}`)
	c.must("a", "function.create", "", `{"name":"payroll","code":"confidential",`+appliedBy("pay")+`}`)
	c.must("a", "automation.create", "", `{"name":"payroll.flow","steps":[{"name":"a","function":"payroll",`+data+`}],`+appliedBy("pay")+`}`)
	c.must("a", "calendar.create", "", `{"name":"payroll",`+appliedBy("pay")+`}`)
	c.must("a", "limit.create", "", `{"name":"payroll","functions":["payroll"],"concurrency":9}`)
	c.must("a", "rule.create", "", ofPay+`,"subject":"pay"}`)
	trigger := c.must("a", "trigger.create", "", ofPay+`,"cron_schedule":"0 9 * * *"}`)
	item := c.must("a", "item.create", "", ofPay+`,"after":"1h","key":"item"}`)

	fail := func(errorType string) string {
		run := &byHand{testCluster: c, id: c.must("a", "function.run", "", `{"id":"payroll",`+data+`}`)}
		run.claim()
		run.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: errorType, Message: "confidential"}}, "confidential")
		return run.id
	}
	c.must("a", "run.resolve", "", `{"id":"`+fail("Resolved")+`"}`)
	ended := fail("E")

	c.must("a", "function.pause", "", `{"id":"payroll","reason":"confidential"}`)
	open := c.must("a", "function.run", "", `{"id":"payroll","key":"run",`+data+`}`)
	time.Sleep(time.Second)

	file := "fil_" + eventlog.Suffix(ended) + "_" + strings.Repeat("0", 32)
	return strings.NewReplacer("$trigger", trigger, "$item", item, "$ended", ended, "$run", open, "$file", file)
}

// in sends a request of admin with a project, or without one for "".
func (p *twoProjects) in(project, verb, body string) (string, error) {
	return p.as(api.Admin, project, verb, body)
}

func (p *twoProjects) as(user, project, verb, body string) (string, error) {
	request := command.ReadBody([]byte(p.ids.Replace(body)))
	if project != "" {
		request = request.With(map[string]string{"project": project})
	}

	response, _, err := p.nodes[p.node].Ask(p.t.Context(), verb, user, "", request.JSON)
	return string(response), err
}

func (p *twoProjects) lastCommit() uint64 {
	info, _ := p.log.Info(p.t.Context())
	return info.LastSeq
}

// requestsForPay has, for each operation that takes a project, requests that concern only the project pay.
func requestsForPay() map[string][]string {
	const (
		named   = `{"id":"payroll"}`
		newItem = `{"name":"n","function":"payroll","after":"1h"}`
		day     = `"from":"1999-12-30T00:00:00Z","to":"1999-12-31T00:00:00Z"`
	)
	all := []string{`{}`}
	queued := []string{`{"status":"Queued"}`}
	ended := []string{`{"id":"$ended"}`}
	item := []string{`{"id":"$item"}`, `{"key":"item"}`}

	requests := map[string][]string{
		"function.health": all, "function.versions": {named}, "function.run": {named}, "function.pause": {named}, "function.resume": {named},
		"function.run_draft": {`{"id":"payroll","code":"pass"}`},

		"automation.get": {`{"name":"payroll.flow"}`}, "automation.run": {`{"id":"payroll.flow"}`},
		"automation.update": {`{"id":"payroll.flow","description":"d"}`}, "automation.delete": {`{"id":"payroll.flow"}`},

		"rule.create": {`{"name":"n","subject":"n","function":"payroll"}`}, "rule.pause": {named}, "rule.resume": {named},
		"limit.pause": {named}, "limit.resume": {named},

		"trigger.create": {`{"name":"n","cron_schedule":"0 9 * * *","function":"payroll"}`},
		"trigger.pause":  {`{"id":"$trigger"}`}, "trigger.resume": {`{"id":"$trigger"}`}, "trigger.run": {`{"id":"$trigger"}`},
		"trigger.pause_many": {`{"active":true}`}, "trigger.resume_many": {`{"active":false}`}, "trigger.delete_many": {`{"active":true}`},
		"trigger.preview": {`{"id":"$trigger"}`}, "trigger.ledger": {`{"id":"$trigger"}`},
		"trigger.backfill": {`{"id":"$trigger",` + day + `}`, `{"id":"$trigger","dry_run":true,` + day + `}`},
		"trigger.settle":   {`{"id":"$trigger","time":"1999-12-30T09:00:00Z","reason":"r"}`},

		"item.create":      {newItem, `{"name":"n","automation":"payroll.flow","after":"1h"}`},
		"item.create_many": {`{"items":[` + newItem + `]}`}, "item.replace_many": {`{"items":[` + newItem + `],"replaces":["$item"]}`},
		"item.upload": {`{"function":"payroll"}`}, "item.get": item, "item.start": item, "item.cancel": item,
		"item.list": all, "item.count": all, "item.search": {`{"text":"confidential"}`},
		"item.update":      {`{"id":"$item","priority":1}`},
		"item.update_many": {`{"status":"Queued","set":{"by":"1h"}}`}, "item.cancel_many": queued,

		"run.get": ended, "run.family": ended, "run.logs": ended, "run.files": ended, "run.retry": ended, "run.resolve": ended, "run.reopen": ended,
		"run.read_file": {`{"file":"$file"}`}, "run.search": {`{"text":"confidential"}`}, "run.recent": {`{"triggers":["$trigger"]}`},
		"run.list": {`{"data":true}`, `{"unresolved":true}`}, "run.count": all, "run.timeline": all, "run.stats": all,
		"run.queues": all, "run.queue_history": all, "run.failures": {`{}`, overdueAtOnce},
		"run.signal": {`{"id":"$run","name":"go"}`, `{"key":"run","name":"go"}`}, "run.skip": {`{"id":"$run"}`},
		"run.cancel": {`{"id":"$run"}`}, "run.cancel_many": queued, "run.retry_many": {`{"status":"Failed","repeat":true}`},

		"audit.events": all, "cluster.reload": all,
	}

	for _, entity := range api.Ownable() {
		for verb, bodies := range map[string][]string{
			"get": {named, `{"name":"payroll"}`}, "list": {`{"name":"payroll"}`}, "count": {`{"name":"payroll"}`},
			"update": {`{"id":"payroll","description":"d"}`}, "delete": {named, `{"id":"payroll","dry_run":true}`},
		} {
			if name := string(entity) + "." + verb; requests[name] == nil {
				requests[name] = bodies
			}
		}
	}
	return requests
}

// isKeptOut says that a response is the refusal of a record outside the project, or that its name was not found there.
func isKeptOut(response string, err error) bool {
	return api.Is(err, api.Forbidden) || api.Is(err, api.NotFound) || strings.Contains(response, `"code":"forbidden"`)
}

func TestARequestWithAProjectReachesNoOtherProject(t *testing.T) {
	requests := requestsForPay()

	withTwoProjects(t, func(p *twoProjects) {
		before := p.lastCommit()

		for _, operation := range api.Operations() {
			switch verb := operation.Name; {
			case hasOwnProjectField(operation):
			case !operation.Has(api.TraitInProject):
				if _, err := p.in("shop", verb, `{}`); !api.Is(err, api.Invalid) || api.FieldOf(err) != "project" {
					p.t.Errorf("%s at %s: got %v, want a refusal of the field", verb, p.node, err)
				}
			case requests[verb] == nil:
				p.t.Errorf("%s takes a project: add it to requestsForPay", verb)
			default:
				for _, body := range requests[verb] {
					p.wantKeptOut(operation, body)
				}
			}
		}

		if p.lastCommit() != before {
			p.t.Errorf("a request at %s has stored something", p.node)
		}
	})
}

func (p *twoProjects) wantKeptOut(operation api.Operation, body string) {
	got, err := p.in("shop", operation.Name, body)
	isRefused := isKeptOut(got, err)
	if err != nil {
		got = err.Error()
	}

	switch {
	case strings.Contains(got, "confidential"), !isRefused && (err != nil || strings.Contains(got, "payroll")):
		p.t.Errorf("%s %s at %s: got %s", operation.Name, body, p.node, got)
	case isRefused:
	case operation.Has(api.TraitBulk):
		if !strings.Contains(got, `"matched":0`) {
			p.t.Errorf("%s %s at %s: got %s, want no match", operation.Name, body, p.node, got)
		}
	default: // a count or a sum has no names
		if ofPay, err := p.in("pay", operation.Name, body); err != nil || ofPay == got {
			p.t.Errorf("%s %s at %s: both projects get %s, %v", operation.Name, body, p.node, got, err)
		}
	}
}

func TestARequestWithAProjectReachesThatProject(t *testing.T) {
	requests := requestsForPay()
	delete(requests, "cluster.reload") // the project has no application

	endsRecord := func(o api.Operation) int { // such requests come last
		return slices.Index([]string{"retry", "replace_many", "cancel_many", "cancel", "delete_many", "delete"}, o.Verb())
	}
	operations := api.Operations()
	slices.SortStableFunc(operations, func(a, b api.Operation) int { return cmp.Compare(endsRecord(a), endsRecord(b)) })

	withTwoProjects(t, func(p *twoProjects) {
		for _, operation := range operations {
			for _, body := range requests[operation.Name] {
				got, err := p.in("pay", operation.Name, body)

				isRefused := api.Is(err, api.Forbidden) || api.FieldOf(err) == "project" || strings.Contains(got, `"code":"forbidden"`)
				if isRefused || operation.Has(api.TraitBulk) && strings.Contains(got, `"matched":0`) {
					p.t.Errorf("%s %s at %s: got %s, %v", operation.Name, body, p.node, got, err)
				}
			}
		}
	})
}

func TestEachBulkChangeTakesAProject(t *testing.T) {
	for _, operation := range api.Operations() {
		if operation.Has(api.TraitBulk) && !operation.Has(api.TraitInProject) {
			t.Errorf("%s would change all projects in spite of BELFRY_PROJECT", operation.Name)
		}
	}
}

func TestNothingCrossesTheFenceOfAProject(t *testing.T) {
	const mail = `{"name":"n","function":"mail","after":"1h",`

	withTwoProjects(t, func(p *twoProjects) {
		p.createFunction()
		p.must("a", "item.create", "", `{"name":"own","function":"mail","after":"1h"}`)
		p.must("a", "trigger.create", "", `{"name":"own","function":"mail","cron_schedule":"0 9 * * *"}`)
		p.must("a", "rule.create", "", `{"name":"own","function":"mail","subject":"own"}`)
		p.must("a", "limit.create", "", `{"name":"own","functions":["mail"],"concurrency":1}`)
		p.must("a", "automation.create", "", `{"name":"own","steps":[{"name":"a","function":"mail"}],`+appliedBy("shop")+`}`)
		before := p.lastCommit()

		for _, line := range []string{
			`function.update {"id":"mail",` + appliedBy("pay") + `}`,
			`function.update {"id":"mail","applied":null}`,
			`function.update {"id":"payroll",` + appliedBy("shop") + `}`,
			`trigger.update {"id":"own","function":"payroll"}`,
			`trigger.update {"id":"own",` + appliedBy("pay") + `}`,
			`trigger.update {"id":"$trigger","function":"mail"}`,
			`trigger.create {"name":"n","function":"mail","cron_schedule":"0 9 * * *",` + appliedBy("pay") + `}`,
			`rule.update {"id":"own","function":"payroll"}`,
			`limit.update {"id":"own","functions":["mail","hello"]}`,
			`item.update {"id":"own","function":"payroll"}`,
			`item.update {"id":"$item","function":"mail"}`,
			`item.create ` + mail + `"key":"item","again":"keep"}`,
			`item.create ` + mail + `"key":"run","again":"replace"}`,
			`item.create ` + mail + `"id":"$item"}`,
			`item.create ` + mail + `"data":{"_celery":{"canvas":{"chain":[{"task":"payroll"}]}}}}`,
			`item.create {"name":"n","automation":"own","after":"1h","key":"item","again":"replace"}`,
			`automation.run {"id":"own","key":"item","again":"replace"}`,
		} {
			verb, body, _ := strings.Cut(line, " ")
			if got, err := p.in("shop", verb, body); !api.Is(err, api.Forbidden) {
				p.t.Errorf("%s at %s: got %s, %v, want forbidden", line, p.node, got, err)
			}
		}

		if p.lastCommit() != before {
			p.t.Errorf("a request at %s has stored something", p.node)
		}
	})
}
