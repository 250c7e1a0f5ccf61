package projection

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

// addTables makes all tables. A cut forgets their rows in this order: a job goes after its steps, since its id is free again.
func (s *State) addTables() {
	b := s.backing
	for _, kind := range eventlog.Kinds() {
		if kind.Definition {
			s.definitions[kind.Entity] = newDefinitions(b, kind.Entity, s.adoptDefinition)
		}
	}
	s.triggers = newTable(b, prefixTrigger, tableOptions[*Trigger]{resident: true, copy: func(t *Trigger) *Trigger { return new(t.Copy()) }},
		lifeOptions[*Trigger]{kind: string(eventlog.EntityTrigger), open: always[*Trigger], adopt: s.adoptTrigger})
	s.deleted = newTable(b, prefixDeletion, tableOptions[Deletion]{resident: true}, lifeOptions[Deletion]{kind: eventlog.RestatedDeletion, adopt: s.putDeletion})
	s.tallies = newTable(b, prefixTally, tableOptions[*ruleTally]{resident: true, copy: func(t *ruleTally) *ruleTally { return new(*t) }},
		lifeOptions[*ruleTally]{kind: eventlog.RestatedTally, alive: func(rule string, _ *ruleTally, _ eventlog.Time) bool { return s.Rule(rule) != nil }})
	s.versions = newTable(b, prefixVersion, tableOptions[Version]{}, lifeOptions[Version]{kind: eventlog.RestatedVersion, alive: s.isPinned})
	s.steps = newTable(b, prefixStep, tableOptions[Step]{}, lifeOptions[Step]{kind: eventlog.RestatedStep, alive: s.mayRestateStep})
	s.scheduled = newTable(b, prefixScheduled, tableOptions[Scheduled]{}, lifeOptions[Scheduled]{
		kind: eventlog.RestatedScheduled, alive: func(_ string, item Scheduled, _ eventlog.Time) bool { return !hasEnded(s.Run(item.Run)) },
	})
	s.jobs = newTable(b, prefixJob, tableOptions[*Job]{copy: func(job *Job) *Job { return new(job.Copy()) }, index: indexOf, release: s.releaseJob},
		lifeOptions[*Job]{
			kind: eventlog.RestatedJob, alive: func(_ string, job *Job, _ eventlog.Time) bool { return !hasEnded(job) },
			open: func(job *Job) bool { return !hasEnded(job) }, adopt: s.adoptJob, forgotten: s.forgetJob,
		})
	s.earlyCancels = newTable(b, prefixEarlyCancel, tableOptions[eventlog.Time]{}, lifeOptions[eventlog.Time]{
		kind: eventlog.RestatedEarlyCancel, alive: func(_ string, until eventlog.Time, now eventlog.Time) bool { return until >= now },
	})
	s.keysBegan = newTable(b, prefixKeyBegan, tableOptions[keyBegan]{}, lifeOptions[keyBegan]{kind: eventlog.RestatedKeyBegan, alive: s.delaysKey})
	s.gates = newTable(b, prefixGate, tableOptions[gateRow]{}, lifeOptions[gateRow]{kind: eventlog.RestatedGate, alive: s.holdsGate})
	s.messages = newTable(b, prefixMessage, tableOptions[uint64]{}, lifeOptions[uint64]{
		kind: eventlog.RestatedMessage, alive: func(id string, _ uint64, _ eventlog.Time) bool { return s.anyOpen(s.messageItems.peek(id)) },
	})
	s.moves = newTable(b, prefixMove, tableOptions[eventlog.Time]{}, lifeOptions[eventlog.Time]{kind: "move", alive: never[eventlog.Time]})

	// Earlier releases lack these tables. They come last, so that those releases forget all other rows in the same portions.
	s.messageItems = newTable(b, prefixMessageItem, tableOptions[[]string]{}, lifeOptions[[]string]{
		kind: eventlog.RestatedMessageItems, alive: func(_ string, items []string, _ eventlog.Time) bool { return s.anyOpen(items) },
	})
	s.recordChanges = newTable(b, prefixChange, tableOptions[RecordChange]{}, lifeOptions[RecordChange]{kind: "change", alive: never[RecordChange]})
	s.skippedSpans = newTable(b, prefixSkipped, tableOptions[SkippedSpan]{}, lifeOptions[SkippedSpan]{kind: "skip", alive: never[SkippedSpan]})
	s.definitions[eventlog.EntitySecret] = newDefinitions(b, eventlog.EntitySecret, s.adoptDefinition)
	s.definitions[eventlog.EntityVariable] = newDefinitions(b, eventlog.EntityVariable, s.adoptDefinition)
	s.missedMessages = newTable(b, prefixMissed, tableOptions[*MissedMessage]{}, lifeOptions[*MissedMessage]{
		kind: eventlog.RestatedMissedMessage, alive: never[*MissedMessage],
	})
	s.keysCanceled = newTable(b, prefixKeyCanceled, tableOptions[uint64]{}, lifeOptions[uint64]{kind: eventlog.RestatedKeyCanceled, alive: never[uint64]})
	s.work.settlements = newTable(b, prefixSettlement, tableOptions[*work.Settlement]{}, lifeOptions[*work.Settlement]{kind: "settlement", alive: never[*work.Settlement]})
	s.hookMatches = newTable(b, prefixHookMatch, tableOptions[uint64]{}, lifeOptions[uint64]{kind: "hook_match", alive: never[uint64]})
	s.mergedIDs = newTable(b, prefixMergedID, tableOptions[string]{}, lifeOptions[string]{kind: eventlog.RestatedMergedID, alive: s.mayRestateMergedID})
	s.callRows = newTable(b, prefixCallRow, tableOptions[eventlog.CallRow]{}, lifeOptions[eventlog.CallRow]{kind: eventlog.RestatedCall, alive: s.mayRestateCallRow})

	// These follow from other rows, or end by themselves.
	s.counts = newTable(b, prefixCount, tableOptions[int]{resident: true}, lifeOptions[int]{})
	s.pins = newTable(b, prefixPin, tableOptions[int]{resident: true}, lifeOptions[int]{})
	s.families = newTable(b, prefixFamily, tableOptions[family]{}, lifeOptions[family]{})
	s.work.runs = newTable(b, prefixWork, tableOptions[[]work.Run]{unhashed: true}, lifeOptions[[]work.Run]{})
	s.work.ids = newTable(b, prefixWorkID, tableOptions[string]{unhashed: true}, lifeOptions[string]{})
	s.requests = newTable(b, prefixRequest, tableOptions[[]uint64]{unhashed: true}, lifeOptions[[]uint64]{}) // they are deleted by range
}
