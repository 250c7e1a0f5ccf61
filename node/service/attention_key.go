package service

import (
	"context"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// verbKeyAttention asks the leader for its ownKeyAttention.
const verbKeyAttention = "node.key_attention"

func ownKeyAttention(s *scheduler.Scheduler) (entries []api.Attention) {
	_ = s.Look(func(*projection.State) { entries = s.Live().KeyAttention() }) // a defect is logged
	return entries
}

// keyAttention lists the runs that wait because the leader cannot encrypt their secrets. It is empty if the leader is silent.
func (p *peers) keyAttention(ctx context.Context) (entries []api.Attention) {
	leader := p.scheduler.Leader()
	if p.name == "" || leader == p.name {
		return ownKeyAttention(p.scheduler)
	}
	if leader == "" || p.scheduler.CheckLevel(eventlog.LevelSafeDefaults) != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()

	if raw, err := p.forward(ctx, ctx, &request{verb: verbKeyAttention}, leader, 0); err == nil {
		_ = json.Unmarshal(raw, &entries) // this release has written it
	}
	return entries
}
