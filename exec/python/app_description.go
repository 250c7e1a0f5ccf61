package python

import (
	"encoding/json/v2"
	"log/slog"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
)

// appDescription is what an executor needs of Application.describe in shim/valstorm/_application.py.
type appDescription struct {
	Tasks    []wire.Task `json:"tasks"`
	CodeHash string      `json:"code_hash"`
	Pools    []string    `json:"pools"`
	Workers  int         `json:"workers"`
	Warnings []string    `json:"warnings"`
}

// offer returns what the executor tells the nodes.
func (d *appDescription) offer(cfg AppConfig) *wire.App {
	offer := &wire.App{Module: cfg.Module, Pools: d.Pools}
	if len(cfg.Pools) > 0 {
		offer.Pools = cfg.Pools
	}

	offer.Define(d.Tasks, d.CodeHash)
	return offer
}

// redelivers says whether a task wants to run again after a crash.
func (d *appDescription) redelivers(name string) bool {
	for _, task := range d.Tasks {
		if task.Name == name {
			return task.Redelivers
		}
	}
	return false
}

// unserved returns the pools that tasks are routed to, without those in served.
func (d *appDescription) unserved(served []string) (pools []string) {
	if slices.Contains(served, wire.AllPools) {
		return nil
	}

	for _, task := range d.Tasks {
		pool := "default"
		_ = json.Unmarshal(task.Settings["pool"], &pool) // it may be missing

		if !task.Builtin && pool != wire.AbortPool && !slices.Contains(served, pool) {
			pools = append(pools, pool)
		}
	}

	slices.Sort(pools)
	return slices.Compact(pools)
}

// logLoaded tells the operator what the executor runs, and what it leaves out.
func (g *generation) logLoaded(log *slog.Logger, number int64) {
	description := g.parent.hello.App
	log.Info("the application is loaded, and runs without a sandbox",
		"tasks", len(g.offer.Tasks), "pools", strings.Join(g.offer.Pools, ","), "python", g.parent.hello.Python, "directory", g.release.dir, "import", number)

	g.logUnsupported(log, description.Warnings)
	if pools := description.unserved(g.offer.Pools); len(pools) > 0 {
		log.Warn("some tasks are routed to pools that this executor does not serve: add them to --pool, unless another executor has them",
			"pools", strings.Join(pools, ","))
	}
}

func (g *generation) logUnsupported(log *slog.Logger, warnings []string) {
	for _, warning := range warnings {
		log.Warn("Belfry does not support a setting of the application", "do", g.secrets.mask.Text(warning))
	}
}
