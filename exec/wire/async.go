package wire

import (
	"fmt"
	"slices"
)

// AsyncRunsMax bounds the open attempts with RunSpec.RunsPerWorker on one executor. Twice as many fit a packed heartbeat.
const AsyncRunsMax = 10_000

// HeldAttemptsMax is OpenAttemptsMax with such attempts. One may arrive before the end of its predecessor is acknowledged.
const HeldAttemptsMax = OpenAttemptsMax + 2*AsyncRunsMax

// Async is the part of a Heartbeat about attempts with RunSpec.RunsPerWorker. They take no slot, and no place in the window.
type Async struct {
	// Workers is how many workers the leader may keep busy with them.
	Workers int `json:"workers"`
	// Running counts those that are running. Heartbeat.Busy leaves them out.
	Running int `json:"running,omitzero"`
}

func (a Async) check() error {
	if min(a.Workers, a.Running) < 0 || max(a.Workers, a.Running) > HeldAttemptsMax {
		return fmt.Errorf("it has the async workers and runs %+v, 0 to %d of each are allowed", a, HeldAttemptsMax)
	}
	return nil
}

// PackedAttempts has the ids of runs, by the state and the number of their attempts.
type PackedAttempts map[AttemptState]map[int][]string

// Pack moves Attempts into Packed if they are too many for a list. Only RunSpec.RunsPerWorker leads to so many.
func (a *Heartbeat) Pack() {
	if len(a.Attempts) <= OpenAttemptsMax {
		return
	}

	a.Packed = PackedAttempts{AttemptQueued: {}, AttemptRunning: {}, AttemptEnded: {}}
	for _, held := range a.Attempts {
		byNumber := a.Packed[held.State]
		byNumber[held.Attempt] = append(byNumber[held.Attempt], held.Run)
	}
	a.Attempts = nil
}

// AllAttempts returns Attempts and Packed. Packed ones have no partition.
func (a *Heartbeat) AllAttempts() []AttemptStatus {
	all := slices.Clip(a.Attempts)
	for state, byNumber := range a.Packed {
		for number, runs := range byNumber {
			for _, run := range runs {
				all = append(all, AttemptStatus{Run: run, Attempt: number, State: state})
			}
		}
	}
	return all
}
