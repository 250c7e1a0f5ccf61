package service

import (
	"context"
	"encoding/json/jsontext"
	"maps"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
)

// verb carries out a request. Its answer is marshalled as JSON.
type verb func(context.Context, *request) (any, error)

// newVerbs makes the API: it gives each kind of record its handler, and returns all verbs by entity.verb.
func newVerbs(cfg Config, changer *changer, cluster *cluster, messages *messages, hooks *hooks, waits *waitSlots, life *lifecycle.Life) map[string]verb {
	sched, reader := cfg.Scheduler, changer.reader
	files := &runFiles{reader: reader, keeper: cfg.Files}
	table := map[string]verb{}
	add := func(entity eventlog.Entity, verbs map[string]verb) {
		for action, do := range verbs {
			name := string(entity) + "." + action
			if table[name] != nil {
				panic("two handlers carry out " + name) // a test finds it
			}

			operation := api.OperationOf(name)
			table[name] = changer.withProject(operation, changer.byRole(name, files.checkingUploads(name, changer.withTraits(operation, changer.encrypting(name, do)))))
		}
	}

	of := map[eventlog.Entity]*records{}
	for _, kind := range eventlog.Kinds() {
		of[kind.Entity] = &records{kind: kind, scheduler: sched, reader: reader, changer: changer}
	}
	checker := &codeChecker{scheduler: sched, conn: cfg.Node, prefix: cfg.Prefix}
	special := map[eventlog.Entity]map[string]verb{ // what differs from other definitions
		eventlog.EntityFunction:   (&functions{records: of[eventlog.EntityFunction], checker: checker, scheduler: sched, reader: reader, changer: changer}).verbs(),
		eventlog.EntityAutomation: automationVerbs(of[eventlog.EntityAutomation]),
		eventlog.EntityRule:       ruleVerbs(of[eventlog.EntityRule]),
		eventlog.EntityLimit:      limitVerbs(of[eventlog.EntityLimit]),
		eventlog.EntityHook:       hooks.verbs(),
		eventlog.EntityUser:       userVerbs(changer),
	}
	for _, kind := range eventlog.Kinds() {
		if kind.Definition {
			verbs := of[kind.Entity].verbs()
			maps.Copy(verbs, special[kind.Entity])
			changer.addCallerWarnings(kind.Entity, verbs)
			add(kind.Entity, verbs)
		}
	}
	tokens := &tokens{scheduler: sched, reader: reader, changer: changer, site: cfg.Site, prefix: api.SubjectPrefix(cfg.Prefix), issuer: cfg.Issuer}
	add(eventlog.EntityUser, tokens.verbs())
	add(eventlog.EntityTrigger, (&triggers{records: of[eventlog.EntityTrigger], reader: reader, changer: changer}).verbs())
	add(eventlog.EntityItem, (&items{records: of[eventlog.EntityItem], scheduler: sched, reader: reader, changer: changer}).verbs())
	add(eventlog.EntityMessage, messages.verbs())
	add(eventlog.EntitySecret, (&storedSecrets{scheduler: sched, reader: reader, changer: changer, keys: cluster.keys}).verbs())
	add(eventlog.EntitySecret, map[string]verb{"check": decoded(reader, (&secretChecks{scheduler: sched, reader: reader, hooks: hooks}).check)})
	add(eventlog.EntityVariable, (&storedVariables{reader: reader, changer: changer}).verbs())

	runs := &runs{scheduler: sched, reader: reader, changer: changer, waits: waits, lost: newLostMessages(cfg, reader, cluster.peers), backups: cfg.backupAttention}
	add(eventlog.EntityRun, runs.verbs())
	add(eventlog.EntityRun, files.verbs())
	add(eventlog.EntityItem, map[string]verb{"upload": decoded(reader, files.upload)})
	(&approvals{runs: runs, reader: reader}).extend(table)

	add(entityAudit, map[string]verb{"events": decoded(reader, newFollowers(reader, life).events), "records": queries(reader, reader.AuditRecords), "at": queries(reader, reader.At)})
	add(entityAudit, newVerifications(cfg, reader, waits, life).verbs())
	add(access.Cluster, cluster.verbs())
	add(access.Cluster, map[string]verb{"backup": backupVerb(reader, cfg.Backup, cfg.OfferBackup)})
	add(eventlog.EntityHistory, (&history{scheduler: sched, changer: changer}).verbs())
	add(access.Cluster, (&restores{scheduler: sched, reader: reader, changer: changer}).verbs())
	add(access.Cluster, (&drains{scheduler: sched, reader: reader, changer: changer, members: cfg.MemberStatus}).verbs())

	deploys := &deploys{scheduler: sched, reader: reader, changer: changer}
	add("project", map[string]verb{"deploy": decoded(reader, deploys.deploy), "list": queries(reader, reader.Projects)})

	reloads := &reloads{reader: reader, scheduler: sched, peers: cluster.peers, waits: waits, secrets: cfg.secretSource(), addStatus: cfg.Status}
	add(access.Cluster, map[string]verb{"reload": decoded(reader, reloads.reload)})
	return table
}

// withTraits wraps a handler in the steps that its row in the table of operations asks for. The last wrapper runs first.
func (ch *changer) withTraits(operation api.Operation, do verb) verb {
	do = ch.namingOwnRecord(operation, do)
	if operation.Has(api.TraitPlanned) {
		do = withDryRun(do)
	}
	if !operation.Has(api.TraitDryRun) && !operation.Has(api.TraitRead) {
		do = refusingDryRun(do)
	}
	if operation.Has(api.TraitByName) && !operation.Has(api.TraitLateName) {
		do = ch.byName(operation, do)
	}
	if operation.Has(api.TraitByKey) {
		do = ch.byKey(operation, ch.byMergedID(do))
	}
	if operation.Has(api.TraitBulk) {
		do = refusing(emptyBulkFilter, do)
	}
	return do
}

// doorVerbs are the requests that only a node sends, after its own checks. They have no subject for callers.
func doorVerbs(cfg Config, changer *changer, hooks *hooks) map[string]verb {
	tokens := &tokens{scheduler: cfg.Scheduler, reader: changer.reader, changer: changer, site: cfg.Site, prefix: api.SubjectPrefix(cfg.Prefix)}
	return map[string]verb{
		protocol.LocalPrefix + "token_create": onMachine(changer.reader, tokens.create),
		protocol.LocalPrefix + "link":         onMachine(changer.reader, tokens.link),

		verbDeliver:      hooks.deliver,
		verbBodyPart:     decoded(changer.reader, hooks.bodies.part),
		"session.begin":  decoded(changer.reader, tokens.beginSession),
		verbBackedUp:     backedUpVerb(changer),
		verbLosses:       lossesVerb(cfg.Losses),
		verbTokenless:    func(context.Context, *request) (any, error) { return cfg.Logins.Tokenless(), nil },
		verbSettings:     func(context.Context, *request) (any, error) { return cfg.ownSettings(), nil },
		verbSecretKeys:   func(context.Context, *request) (any, error) { return reportKeys(cfg.Scheduler.SecretsKey()), nil },
		verbKeyAttention: func(context.Context, *request) (any, error) { return ownKeyAttention(cfg.Scheduler), nil },
		verbReread:       func(context.Context, *request) (any, error) { return reread(cfg.secretSource()), nil },
	}
}

// doorTraits are the traits of doorVerbs, which are no part of the API.
var doorTraits = map[string]api.Trait{verbDeliver: api.TraitDelivery, verbReread: api.TraitSlow}

// operationOf describes an operation of the API, or gives the traits of one of doorVerbs.
func operationOf(name string) api.Operation {
	operation := api.OperationOf(name)
	operation.Traits |= doorTraits[name]
	return operation
}

// entityAudit is the entity of requests about the log. It has no records.
const entityAudit eventlog.Entity = "audit"

// decoded makes a verb of a function that takes the decoded request. If the request has "strong", all that
// the function reads is linearizable.
func decoded[In any](reader *query.Reader, do func(context.Context, *request, In) (any, error)) verb {
	return func(ctx context.Context, r *request) (any, error) {
		in, err := command.Decode[In](r.body.JSON)
		if err != nil {
			return nil, err
		}
		return withInput(ctx, reader, r, in, do)
	}
}

// withInput calls do with the decoded request, after the barrier that "strong" asks for.
func withInput[In any](ctx context.Context, reader *query.Reader, r *request, in In, do func(context.Context, *request, In) (any, error)) (any, error) {
	if r.body.Kind("strong") == jsontext.KindTrue {
		if err := reader.StrongRead(ctx); err != nil {
			return nil, err
		}
	}
	return do(ctx, r, in)
}

// queries makes a verb of a method of the reader.
func queries[In, Out any](reader *query.Reader, do func(context.Context, query.Caller, In) (Out, error)) verb {
	return decoded(reader, func(ctx context.Context, r *request, in In) (any, error) { return do(ctx, r.caller(), in) })
}

// changes makes a verb that changes a record by the command of a request.
func changes[In any, C command.Command](changer *changer, newCommand func(command.By, In) (C, error)) verb {
	return decoded(changer.reader, func(ctx context.Context, r *request, in In) (any, error) {
		c, err := newCommand(changer.by(r), in)
		if err != nil {
			return nil, err
		}
		return changer.change(ctx, r, c)
	})
}
