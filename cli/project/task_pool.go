package project

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// poolAfter returns the pool that the function has after the apply, which keeps a manual change.
func (x *pair) poolAfter() string {
	if x.record != nil && x.record.changedByHand("pool") {
		return textOf(x.record.fields["pool"])
	}
	return x.pool()
}

// checkPools warns of each [[task]] and each manual change that moves calls to a pool without an executor.
//
// Up to 0.6.0, neither had an effect on the calls of Django and Celery. They stay where they run until the pool has an executor.
func (m *pairing) checkPools(ctx context.Context, belfry Belfry) (warnings []string, _ error) {
	moved := slices.DeleteFunc(slices.Clone(m.pairs), func(x *pair) bool {
		inCode := taskIn(x.wanted).CodePool
		return inCode == "" || inCode == x.poolAfter()
	})
	if len(moved) == 0 {
		return nil, nil
	}

	served, err := servedPools(ctx, belfry, m.project.app.module)
	if err != nil {
		return nil, err
	}

	for _, x := range moved {
		pool := x.poolAfter()
		if served[pool] || served[wire.AllPools] {
			continue
		}

		effect := "wait: add it to an executor's --pool"
		if r := x.record; r != nil && r.Task.CodePool == "" && textOf(r.fields["pool"]) == pool {
			task := taskIn(x.wanted)
			effect = fmt.Sprintf("stay in the pool %q: add %q to an executor's --pool, and apply again", task.CodePool, pool)

			task.CodePool = ""
			x.wanted["task"] = api.JSON(task)
		}
		warnings = append(warnings, fmt.Sprintf("no executor serves the pool %q, so the calls of %s %s", pool, x.name, effect))
	}
	return warnings, nil
}

// servedPools has the pools of the live application executors. It has wire.AllPools only if an executor of this module does.
func servedPools(ctx context.Context, belfry Belfry, module string) (map[string]bool, error) {
	response, err := belfry.Ask(ctx, "cluster", "status", struct{}{})
	if err != nil {
		return nil, err
	}

	var status api.ClusterStatus
	if err := json.Unmarshal(response, &status); err != nil {
		return nil, fmt.Errorf("the status cannot be read: %w: use the same version of belfry as the server", err)
	}

	served := map[string]bool{wire.AbortPool: true}
	for _, e := range status.Executors {
		for pool := range strings.SplitSeq(e.Pool, ",") {
			if e.Alive && e.App != "" && (pool != wire.AllPools || e.App == module) {
				served[pool] = true
			}
		}
	}
	return served, nil
}
