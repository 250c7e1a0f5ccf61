package jetstream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Integrity returns ErrDamaged if the stream is another one than Open found, ends before remembered, has holes, or if
// its first, its remembered or its last message cannot be read. It costs four requests. It does not read the messages
// between them: that is Scrub. It repeats its look while there is no leader with a majority, and while damage of several
// replicas is not confirmed.
func (l *Log) Integrity(ctx context.Context, remembered uint64) error {
	damage := l.newDamageCheck()
	for {
		leader, found := l.checkOnce(ctx, remembered)
		err := l.confirmDamage(ctx, &damage, found, leader)
		if !errors.Is(err, eventlog.ErrUnconfirmed) && !errors.Is(err, ErrNoMajority) && !errors.Is(err, ErrNoLeader) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(askAgain):
		}
	}
}

// checkOnce is one look of Integrity. It also returns the server that led the stream.
func (l *Log) checkOnce(ctx context.Context, remembered uint64) (leader string, err error) {
	info, err := l.Info(ctx)
	if err != nil {
		return "", err
	}
	if err := info.Check(remembered); err != nil || info.Messages == 0 {
		return info.Leader, err
	}
	for _, seq := range []uint64{info.FirstSeq, max(remembered, info.FirstSeq), info.LastSeq} {
		if _, err := l.Get(ctx, seq); errors.Is(err, eventlog.ErrNotFound) {
			return info.Leader, errUnreadable(seq)
		} else if err != nil {
			return info.Leader, err
		}
	}
	return info.Leader, nil
}

// errDone ends Scrub's Follow.
var errDone = errors.New("the end is reached")

// Scrub reads every message from seq to the last, and returns the last sequence. It returns ErrDamaged if one cannot be
// read. It takes as long as a replay.
func (l *Log) Scrub(ctx context.Context, seq uint64) (uint64, error) {
	info, err := l.Info(ctx)
	if err != nil {
		return 0, err
	}
	if err := info.Check(0); err != nil {
		return 0, err
	}
	if seq = max(seq, info.FirstSeq); seq > info.LastSeq {
		return info.LastSeq, nil
	}
	err = l.Follow(ctx, seq, func(m eventlog.Message) error {
		if m.Seq >= info.LastSeq {
			return errDone
		}
		return nil
	})
	if !errors.Is(err, errDone) {
		return 0, err
	}
	return info.LastSeq, nil
}

// errUnreadable says that a stored message cannot be read.
func errUnreadable(seq uint64) error {
	return fmt.Errorf("%w: sequence %d cannot be read: restore its files or a backup", eventlog.ErrDamaged, seq)
}

// stepDownSubject and the stream's name are the subject on which its leader is asked to step down.
const stepDownSubject = "$JS.API.STREAM.LEADER.STEPDOWN."

// staleLeaderShare is the part of Config.DamageConfirmedAfter for which a leader's copy may look damaged without consequence:
// 2 s by default. A former leader that returns from a pause answers with its old state for a moment.
const staleLeaderShare = 15

// damageCheck is an eventlog.DamageCheck that also knows whose copy looks damaged.
type damageCheck struct {
	eventlog.DamageCheck
	leader string    // "" while no copy looks damaged
	since  time.Time // when that leader's copy first did
}

func (l *Log) newDamageCheck() damageCheck {
	return damageCheck{DamageCheck: eventlog.DamageCheck{After: l.cfg.DamageConfirmedAfter}}
}

// blames notes the leader whose copy looks damaged, or "". It returns true once that has lasted.
func (d *damageCheck) blames(leader string, now time.Time) bool {
	if leader != d.leader {
		d.leader = leader
		d.since = now
	}
	return leader != "" && now.Sub(d.since) >= d.After/staleLeaderShare
}

// confirmDamage is DamageCheck.Confirm. Only the leader's copy can be read. So while it looks damaged, this asks for
// another leader: one damaged copy is not a damaged stream.
func (l *Log) confirmDamage(ctx context.Context, d *damageCheck, found error, leader string) error {
	err := d.Confirm(found, l.replicas, time.Now())
	if !errors.Is(err, eventlog.ErrUnconfirmed) {
		leader = ""
	}

	if d.blames(leader, time.Now()) && l.mayStepDown(leader) {
		l.cfg.Logger.Warn("the copy of the event stream on the node that leads it cannot be read: another one is to lead; stop and start that node, and the others fill its copy",
			"node", leader, "cause", found)
		if err := call(ctx, l.nc, stepDownSubject+l.stream, nil, new(answer)); err != nil {
			l.cfg.Logger.Debug("the leader of the event stream was not asked to step down", "error", err)
		}
	}
	return err
}

// mayStepDown notes a leader whose copy looks damaged. It returns false if that leader was asked lately: if all copies
// are damaged, leadership would go round and round.
func (l *Log) mayStepDown(leader string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.steppedDown[leader]) < 2*l.cfg.DamageConfirmedAfter {
		return false
	}
	l.steppedDown[leader] = time.Now()
	return true
}
