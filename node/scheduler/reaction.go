package scheduler

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// react lets the rules act on events that were just gathered, and on the events that follow from that. All of it goes into
// the same commit, or else a crash between two commits would lose a reaction. A rule fails if that commit has no room.
//
// It ends, as each reaction adds its rule to those that have led to the next one, and those do not match again.
func (d *decider) react(first *eventlog.Event, reactions []command.React) {
	c, noRoom, began := d.commits.filling, command.NoRoom{}, d.rulebook.Steps()
	for ; len(reactions) > 0; reactions = reactions[1:] {
		reactions[0].Spent = d.rulebook.Steps() - began
		events, _ := d.runCommand(reactions[0]) // it fails only by a defect, which is logged
		if len(events) == 0 {
			continue
		}
		all := append(command.Restating(d.now(), d.state.Restatements(events)), events...)
		encoded, size, err := d.encode(c, all)
		if err != nil || c.size+size > eventlog.CommitWithRulesBytesMax-command.NoRoomBytesMax {
			noRoom.Add(events)
			continue
		}
		reactions = append(reactions, command.Reactions(d.state, d.rulebook, all, reactions[0].LedBy)...)
		d.add(c, all, encoded)
	}
	if len(noRoom) > 0 {
		events := []eventlog.Event{noRoom.Event(first)}
		events = append(command.Restating(d.now(), d.state.Restatements(events)), events...)
		encoded, _, _ := d.encode(c, events) // it has only ids and a constant text
		d.add(c, events, encoded)
	}
}

// logFailures tells the operator of the rules that have failed on a message.
func (d *decider) logFailures(sent *eventlog.MessageSent) {
	for _, effect := range sent.Effects {
		if r := d.state.Rule(effect.Rule); r != nil && effect.Did == eventlog.DidFail {
			d.cfg.Logger.Warn("a rule has failed on a message: see belfry rule messages", "rule", r.Name, "subject", sent.Subject, "error", effect.Error)
		}
	}
}

// readTriggers lets each rule that has triggers left to read go on.
func (d *decider) readTriggers() {
	for _, r := range d.state.RulesReading() {
		if d.overloaded() {
			return
		}
		if _, err := d.decide(command.ReadTriggers{By: command.BySystem(d.now()), ID: r.ID}); err != nil {
			d.cfg.Logger.Error("a rule could not read the triggers: please report this", "rule", r.ID, "error", err)
		}
	}
}

// Rulebook is for the commands of messages.
func (s *Scheduler) Rulebook() *command.Rulebook { return s.decider.rulebook }
