package leader

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// Lead is the leader's work, for membership.Cluster.Lead: the node decides until ctx ends. If it has a fault and another
// node has none, it hands over. It also hands over to a node that reaches more of the others, has a missing key, or has a much
// faster disk.
func (k *Keeper) Lead(ctx context.Context) {
	var deciding sync.WaitGroup
	deciding.Go(func() { k.cfg.Scheduler.Lead(ctx) })
	defer deciding.Wait()

	var keys keyCheck
	var disk diskCheck
	for clock.Sleep(ctx, k.cfg.Beat) {
		k.links.runOnce(ctx, k)

		fault := k.fault()
		if fault == nil {
			keys.runOnce(ctx, k)
			disk.runOnce(ctx, k)
			continue
		}
		switch err := k.HandOver(ctx, k.Fit()); {
		case err == nil:
			k.cfg.Logger.Warn("this node has a fault, so another one leads the cluster", "cause", fault)
		case ctx.Err() == nil:
			k.cfg.Logger.Warn("this node leads the cluster with a fault, as no other node takes over: trying again", "cause", fault, "error", err)
		}
	}
}

// fault returns why this node should not lead, or nil.
func (k *Keeper) fault() error {
	if right, _ := k.nodes.ownClock(); !right {
		return errors.New("its clock is wrong")
	}
	return k.cfg.Ready()
}

// Fit returns the other nodes that may lead: they live, have no fault, and stay. They are sorted by name, but those with
// a slow disk come last.
func (k *Keeper) Fit() []string {
	state := k.cfg.Agreement.State()
	staying := slices.DeleteFunc(k.nodes.ready(), func(name string) bool { return state.Leaving[name] })
	return k.nodes.slowDisksLast(staying)
}

// HandOver makes one of these nodes the leader: the first one that can. A member that has just joined cannot, since it
// has no vote yet. If this fails, this node goes on.
func (k *Keeper) HandOver(ctx context.Context, to []string) error {
	if len(to) == 0 {
		return fmt.Errorf("%w: no other node can lead the cluster", membership.ErrRefused)
	}
	resume, err := k.cfg.Scheduler.HandOver(ctx)
	if err != nil { // the next leader finds in the log what is stored
		k.cfg.Logger.Info("this node hands over before all changes were confirmed", "error", err)
	}
	for _, name := range to {
		if err = k.cfg.Agreement.Transfer(ctx, name); !errors.Is(err, membership.ErrRefused) {
			break
		}
	}
	if err != nil {
		resume()
	}
	return err
}

// Leave tells the other nodes that this one will stop. If it leads and another node can, it hands over, and returns when
// that one decides. It does not wait for that if the scheduler has ended. Call it between Start and Stop.
func (k *Keeper) Leave(ctx context.Context) error {
	k.sender.leaving.Store(true)
	k.sender.send()
	if k.cfg.Scheduler.LeaderProcess() != k.cfg.Process {
		return nil
	}
	switch err := k.HandOver(ctx, k.Fit()); {
	case errors.Is(err, membership.ErrRefused):
		k.cfg.Logger.Info("no other node can lead the cluster, so what is due waits until one can")
		return nil
	case err != nil && !errors.Is(err, membership.ErrNotLeader):
		return err
	}
	return clock.Until(ctx, leaderPoll, func() (bool, error) {
		select {
		case <-k.cfg.Scheduler.Done():
			return true, nil
		default:
			return k.cfg.Scheduler.LeaderProcess() != k.cfg.Process, nil
		}
	})
}

// WaitLeader returns when a living node decides, and this one could take over: it has compared its clock with the others.
// It does not wait long for a member that is starting, too.
func (k *Keeper) WaitLeader(ctx context.Context) error {
	begun := time.Now()
	return clock.Until(ctx, leaderPoll, func() (bool, error) {
		// If the node of the process that decides has started again, the new process must be elected first.
		return k.nodes.runs(k.cfg.Scheduler.LeaderProcess()) && (!k.Status().ClockUnchecked || time.Since(begun) > startingChecks*k.cfg.Beat), nil
	})
}
