package service

import (
	"encoding/json/v2"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const (
	everything = `,"also":["trigger.*","run.signal"]`
	refused    = "this token"
	daily      = `"cron_schedule":"1 0 * * *"`
	mailsDaily = `"name":"n","function":"shop.mail",` + daily
)

// newToken creates a token of the user shop.
func (p *payroll) newToken(fields string) (made api.NewTokenInfo) {
	answer, _, err := p.nodes[p.node].Ask(p.t.Context(), "user.token_create", "shop", "", []byte("{"+fields+"}"))
	if err != nil || json.Unmarshal(answer, &made) != nil {
		p.t.Fatalf("a token with %s: got %s, %v", fields, answer, err)
	}
	return made
}

// onSubjectsOf sends requests as NATS delivers those of a token that wants no response.
func (p *payroll) onSubjectsOf(token api.NewTokenInfo) holder {
	return func(verb, requestID, body string) (got string, err error) {
		m := &nats.Msg{Subject: token.SubjectPrefix + "." + verb, Data: []byte(p.ids.Replace(body))}
		p.nodes[p.node].answer(verb, requestID, m, sender{respond: func(answer any, refusal error) {
			encoded, _ := encode(answer)
			got = string(encoded)
			err = refusal
		}})
		return got, err
	}
}

// withScopes runs a test with each kind of scope that has shop.mail and no other function, and with all its operations.
func withScopes(t *testing.T, test func(*payroll, holder)) {
	for _, scope := range []string{forShop, `"project":"shop"`} {
		withPayroll(t, func(p *payroll) {
			p.must("a", "function.update", "", `{"id":"shop.mail","applied":{"project":"shop","file":"mail.py"}}`)
			p.must("a", "function.update", "", `{"id":"pay","applied":{"project":"pay","file":"pay.py"}}`)
			test(p, p.onSubjectsOf(p.newToken(scope+everything)))
		})
	}
}

// says returns the response to a request, or its error.
func (ask holder) says(verb, body string) string {
	got, err := ask(verb, "", body)
	if err != nil {
		return err.Error()
	}
	return got
}

// attemptsAtJobs has requests by their operation. Each has a part of its response, or of its error.
func attemptsAtJobs() map[string]map[string]string {
	const mail = `{"name":"n","function":"shop.mail","after":"1h",`
	upload := command.NewUploadID("shop", "pay", 1, "")

	return map[string]map[string]string{
		"item.create": {
			`{"name":"n","function":"pay","after":"1h"}`:         refused,
			`{"name":"n","function":"unknown","after":"1h"}`:     refused,
			`{"name":"n","automation":"shop.flow","after":"1h"}`: refused,
			mail + `"key":"item"}`:                               refused,
			mail + `"key":"item","again":"keep"}`:                refused,
			mail + `"key":"item","again":"replace"}`:             refused,
			mail + `"key":"run","again":"replace"}`:              refused,
			mail + `"id":"$item"}`:                               refused,
			mail + `"id":"sci_1234567890123456"}`:                refused,

			mail + `"data":{"_celery":{"canvas":{"chain":[{"task":"pay"}]}}}}`: refused,

			mail + `"data":{"a":[{"belfry_file":"$file"}]}}`:        refused,
			mail + `"data":{"a":{"belfry_fil\u0065":"$file"}}}`:     refused,
			mail + `"data":{"a":{"belfry_file":"` + upload + `"}}}`: refused,
		},
		"item.upload":      {`{"function":"pay"}`: refused},
		"item.create_many": {`{"items":[` + mail + `"key":"item","again":"replace"}]}`: refused},
		"function.run":     {`{"id":"pay"}`: refused, `{"id":"shop.mail","key":"item","again":"replace"}`: refused},
		"item.replace_many": {
			`{"items":[` + mail + `"key":"own"}],"replaces":["$item"]}`: refused,
		},
		"item.get": {
			`{"id":"$item","wait":"1s"}`: refused, `{"key":"item"}`: refused, `{"key":"run"}`: refused,
			`{"id":"sci_1234567890123456"}`: refused, `{"name":"pay"}`: "there is no",
		},
		"item.list":        {`{}`: `"records":[]`, `{"ids":["$item"]}`: `"records":[]`, `{"key":"i*","order":"due"}`: `"records":[]`},
		"item.count":       {`{}`: `"count":0`, `{"function":"pay"}`: `"count":0`},
		"item.cancel":      {`{"id":"$item"}`: refused, `{"key":"item"}`: refused},
		"item.cancel_many": {`{"status":"Queued"}`: `{"matched":0,"canceled":0}`},
		"audit.events":     {`{}`: `"events":[]`, `{"id":"$ended","names":true}`: `{"events":[],"next":"","names":{}`, `{"key":"*","wait":"1s"}`: `"events":[]`, `{"function":"pay"}`: refused},
		"run.get":          {`{"id":"$ended"}`: refused},
		"run.list":         {`{"data":true}`: `"records":[]`, `{"unresolved":true}`: `"records":[]`, `{"failure":"$ended"}`: refused},
		"run.count":        {`{}`: `"count":0`},
		"run.queues":       {`{}`: `"total":{"due":0,"blocked":0,"running":0,"retrying":0,"later":0,`, `{"pool":"default"}`: `"functions":[]}`},
		"run.logs":         {`{"id":"$ended"}`: refused},
		"run.family":       {`{"id":"$ended"}`: refused},
		"run.files":        {`{"id":"$ended"}`: refused},
		"run.read_file":    {`{"file":"$file"}`: refused},
		"run.cancel":       {`{"id":"$run"}`: refused, `{"id":"$ended"}`: refused},
		"run.cancel_many":  {`{"ids":["$run"]}`: `"matched":0`},

		"run.signal": {
			`{"id":"$run","name":"go"}`: refused, `{"id":"$item","name":"go"}`: refused, `{"key":"run","name":"go"}`: refused,
			`{"id":"pay","name":"go"}`: "there is no",
		},
	}
}

// attemptsAtSchedules is like attemptsAtJobs. The schedule own is in the scope.
func attemptsAtSchedules() map[string]map[string]string {
	const chain = `"data":{"_celery":{"canvas":{"chain":[{"task":"pay"}]}}}`
	one := func(rest string) map[string]string {
		return map[string]string{`{"id":"$trigger"` + rest + `}`: refused, `{"id":"pay"` + rest + `}`: "there is no"}
	}

	return map[string]map[string]string{
		"trigger.create": {
			`{"name":"n","function":"pay",` + daily + `}`:                refused,
			`{"name":"n","function":"pay","dry_run":true,` + daily + `}`: refused,
			`{"name":"n","automation":"shop.flow",` + daily + `}`:        refused,
			`{"id":"$trigger",` + mailsDaily + `}`:                       refused,
			`{` + mailsDaily + `,` + chain + `}`:                         refused,
			`{` + mailsDaily + `,"data":{"a":{"belfry_file":"$file"}}}`:  refused,
		},
		"trigger.update": {
			`{"id":"$trigger","function":"shop.mail"}`: refused,
			`{"id":"$trigger","dry_run":true}`:         refused,
			`{"id":"own","function":"pay"}`:            refused,
			`{"id":"own","automation":"shop.flow"}`:    refused,
			`{"id":"own",` + chain + `}`:               refused,
		},
		"trigger.run":         {`{"id":"$trigger"}`: refused, `{"id":"own",` + chain + `}`: refused},
		"trigger.get":         one(""),
		"trigger.list":        {`{"name":"pay"}`: `"records":[]`, `{"function":"pay"}`: `"records":[]`, `{}`: `"name":"own"`},
		"trigger.count":       {`{}`: `"count":1`},
		"trigger.delete":      one(""),
		"trigger.pause":       one(""),
		"trigger.resume":      one(""),
		"trigger.pause_many":  {`{"name":"pay"}`: `"matched":0`},
		"trigger.resume_many": {`{"name":"pay"}`: `"matched":0`},
		"trigger.delete_many": {`{"name":"pay"}`: `"matched":0`},
		"trigger.preview":     one(""),
		"trigger.ledger":      one(""),
		"trigger.backfill":    {`{"id":"$trigger","from":"1999-12-01","dry_run":true}`: refused, `{"id":"$trigger","cancel":true}`: refused},
		"trigger.settle":      one(`,"time":"2000-01-01","reason":"r"`),
	}
}

func TestAScopedTokenReachesNoOtherWorkWithAnyOperation(t *testing.T) {
	attempts := attemptsAtJobs()
	maps.Copy(attempts, attemptsAtSchedules())

	for _, operation := range api.Operations() {
		switch isOpen := operation.Has(api.TraitScoped) || operation.Has(api.TraitScopedAlso); {
		case attempts[operation.Name] != nil:
		case isOpen:
			t.Errorf("%s is open to scoped tokens: add attempts", operation.Name)
		default:
			attempts[operation.Name] = map[string]string{`{}`: "this token is narrowed"}
		}
	}

	withScopes(t, func(p *payroll, ask holder) {
		p.must("a", "trigger.create", "", `{"name":"own","function":"shop.mail",`+daily+`}`)
		unchecked := p.token("shop", forShop)
		before, _ := p.log.Info(p.t.Context())

		for verb, requests := range attempts {
			for body, want := range requests {
				if got := ask.says(verb, body); !strings.Contains(got, want) || strings.Contains(got, "confidential") {
					t.Errorf("%s %s at %s: got %s, want %s", verb, body, p.node, got, want)
				}

				inOther := strings.Replace(`{"project":"pay",`+body[1:], ",}", "}", 1) // the field project must not widen a token
				if got := ask.says(verb, inOther); strings.Contains(got, "confidential") {
					t.Errorf("%s %s at %s: got %s", verb, inOther, p.node, got)
				}
			}
		}

		// The decision refuses other changes even if a listener lets them pass.
		if got := unchecked.says("item.update", `{"id":"$item","priority":1}`); !strings.Contains(got, refused) {
			t.Errorf("item.update: got %s", got)
		}

		if after, _ := p.log.Info(p.t.Context()); after.LastSeq != before.LastSeq {
			t.Errorf("an attempt at %s has stored something", p.node)
		}
	})
}

// play sends requests in order. A step has an operation, a request, and a part of the response or of the error.
func (ask holder) play(t *testing.T, steps ...[3]string) {
	t.Helper()
	for _, step := range steps {
		if got := ask.says(step[0], step[1]); !strings.Contains(got, step[2]) || strings.Contains(got, "confidential") {
			t.Errorf("%s %s: got %s, want %s", step[0], step[1], got, step[2])
		}
	}
}

func TestAScopedTokenManagesTheSchedulesAndSignalsOfItsFunctions(t *testing.T) {
	withScopes(t, func(p *payroll, ask holder) {
		ask.play(t, [][3]string{
			{"trigger.create", `{"name":"pay","function":"shop.mail",` + daily + `}`, `"active":true`}, // the other schedule has this name
			{"trigger.update", `{"id":"pay","data":{"n":1}}`, `"data":{"n":1}`},
			{"trigger.get", `{"name":"pay"}`, `"data":{"n":1}`},
			{"trigger.preview", `{"id":"pay"}`, "T00:01"},
			{"trigger.pause", `{"id":"pay"}`, `"active":false`},
		}...)

		time.Sleep(70 * time.Second)
		ask.play(t, [][3]string{
			{"trigger.resume", `{"id":"pay"}`, `"active":true`},
			{"trigger.ledger", `{"id":"pay"}`, `"outcome":"paused"`},
			{"trigger.backfill", `{"id":"pay","from":"2000-01-01","dry_run":true}`, `"count":1`},
			{"trigger.settle", `{"id":"pay","time":"2000-01-01","reason":"r"}`, `"outcome":"waived"`},
			{"trigger.run", `{"id":"pay"}`, `"Queued"`},
			{"run.signal", `{"id":"pay","name":"go","data":{"belfry_file":"$file"}}`, refused},
			{"run.signal", `{"id":"pay","name":"go"}`, `"signals":["go"]`},
			{"trigger.delete", `{"id":"pay"}`, `"deleted":true`},
		}...)
	})
}

func TestAScopedTokenDoesNotReachTheKeyOfAnotherFunction(t *testing.T) {
	withScopes(t, func(p *payroll, ask holder) {
		p.must("a", "trigger.create", "", `{"key":"c/pay","function":"pay","data":{"n":1},`+daily+`}`)

		ask.play(t, [][3]string{
			{"trigger.create", `{"key":"c/mail","function":"shop.mail","data":{"n":1},` + daily + `}`, `"active":true`},
			{"trigger.create", `{"key":"c/pay","function":"pay","again":"keep",` + daily + `}`, refused},
			{"trigger.create", `{"key":"c/pay","function":"shop.mail","again":"replace",` + daily + `}`, refused},
			{"trigger.get", `{"key":"c/pay"}`, refused},
			{"trigger.count", `{"where":{"n":1}}`, `"count":1`},
			{"trigger.pause_many", `{"key":"c/*"}`, `{"matched":1,"changed":1}`},
			{"trigger.resume_many", `{"key":"c/*"}`, `{"matched":1,"changed":1}`},
			{"trigger.delete_many", `{"key":"c/*"}`, `{"matched":1,"changed":1}`},
		}...)
	})
}

func TestAScopedTokenDoesNotReachTheFormerWorkOfASchedule(t *testing.T) {
	const outside = "outside the scope"

	t.Run("after a deletion", func(t *testing.T) {
		withScopes(t, func(p *payroll, ask holder) {
			p.must("a", "trigger.delete", "", `{"id":"pay"}`)

			ask.play(t, [][3]string{
				{"trigger.ledger", `{"id":"$trigger"}`, outside},
				{"trigger.create", `{"id":"$trigger",` + mailsDaily + `}`, `"active":true`},
				{"trigger.ledger", `{"id":"$trigger"}`, outside},
			}...)
		})
	})

	t.Run("after a change of its function", func(t *testing.T) {
		withScopes(t, func(p *payroll, ask holder) {
			p.must("a", "trigger.run", "", `{"id":"pay"}`)
			p.must("a", "trigger.update", "", `{"id":"pay","function":"shop.mail","data":{}}`)

			ask.play(t, [][3]string{
				{"trigger.ledger", `{"id":"pay"}`, outside},
				{"run.list", `{"trigger":"pay"}`, `"records":[]`},
				{"trigger.delete", `{"id":"pay"}`, refused}, // it would cancel the queued run
			}...)
		})
	})
}

func TestAScopedTokenCannotRepeatTheChangeOfAnotherSchedule(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		p.must("a", "trigger.pause", "r1", `{"id":"pay"}`)

		got, err := p.token(api.Admin, forShop+everything)("trigger.pause", "r1", `{"id":"pay"}`)

		if !api.Is(err, api.Forbidden) {
			t.Errorf("got %s, %v, want forbidden", got, err)
		}
	})
}

func TestATokenForAProjectStaysInIt(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		const applied = `"applied":{"project":"shop","file":"belfry.toml"}`
		const mapsMail = `{"name":"n","function":"celery.map","after":"1h","data":{"task":{"task":"shop.mail"},"it":[],"_celery":{"id":"1"}}}`

		p.must("a", "function.update", "", `{"id":"shop.mail",`+applied+`}`)
		p.must("a", "trigger.update", "", `{"id":"pay",`+applied+`}`)
		p.must("a", "function.create", "", `{"name":"celery.map","task":{"name":"celery.map","module":"celery.app.builtins"}}`)
		other := p.must("a", "item.create", "", mapsMail)

		p.onSubjectsOf(p.newToken(`"project":"shop"`+everything)).play(t, [][3]string{
			// Its project owns this schedule, but not the function.
			{"trigger.run", `{"id":"$trigger","data":{}}`, refused},
			{"trigger.create", `{` + mailsDaily + `,"applied":{"project":"pay","file":"belfry.toml"}}`, refused},

			// All projects share the built-in tasks.
			{"item.create", mapsMail, `"Queued"`},
			{"item.count", `{}`, `"count":1`},
			{"item.cancel", `{"id":"` + other + `"}`, refused},
		}...)

		both := p.onSubjectsOf(p.newToken(`"project":"shop","functions":["pay"]`))
		both.play(t, [][3]string{{"function.run", `{"id":"pay"}`, refused}, {"function.run", `{"id":"shop.mail"}`, refused}}...)
	})
}

func TestATokenForAProjectEnqueuesItsAutomations(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		p.must("a", "automation.create", "", `{"name":"welcome","steps":[{"name":"a","function":"shop.mail"}],"applied":{"project":"shop","file":"belfry.toml"}}`)
		const welcome = `{"automation":"welcome","after":"1h"`

		p.onSubjectsOf(p.newToken(`"project":"shop"`)).play(t, [][3]string{
			{"item.create", welcome + `}`, `"Queued"`},
			{"item.create", welcome + `,"project":"shop"}`, `"Queued"`},
			{"item.create", welcome + `,"key":"item","again":"keep"}`, refused},
			{"item.create", welcome + `,"data":{"a":{"belfry_file":"$file"}}}`, refused},
			{"item.create", `{"automation":"shop.flow"}`, refused},
			{"item.create", `{"automation":"unknown"}`, refused},
			{"item.count", `{}`, `"count":2`},
		}...)

		p.onSubjectsOf(p.newToken(`"functions":["*"]`)).play(t, [3]string{"item.create", welcome + `}`, refused})
	})
}
