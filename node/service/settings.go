package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"sync"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
)

const (
	// verbSettings asks one node for its MemberSettings.
	verbSettings = "node.settings"
	// settingsTimeout is short, so that a node that has just died hardly delays cluster.status.
	settingsTimeout = 500 * time.Millisecond
)

// ownSettings returns the settings of this node.
func (c *Config) ownSettings() MemberSettings {
	if c.Settings == nil {
		return MemberSettings{Started: api.ClusterSettings{Node: c.Name}}
	}
	return c.Settings()
}

// showSettings carries out cluster.settings.
func (h *cluster) showSettings(ctx context.Context, r *request, _ api.ReadInput) (any, error) {
	if err := h.reader.CatchUp(ctx, r.caller()); err != nil {
		return nil, err
	}

	var status api.ClusterStatus
	h.addStatus(ctx, &status)

	members, _ := h.gatherSettings(ctx, status.Nodes)
	if len(members) == 0 {
		return h.ownSettings().Started, nil
	}
	return TypicalSettings(members).Started, nil
}

// compareSettings adds a problem for each member whose settings differ.
func (h *cluster) compareSettings(ctx context.Context, status *api.ClusterStatus) {
	members, silent := h.gatherSettings(ctx, status.Nodes)

	problem.Add(status, problem.SettingsDiffer, SettingsProblems(members)...)
	for _, name := range silent {
		status.Notes = append(status.Notes, fmt.Sprintf("the settings of node %s were not compared, because it did not answer in time", name))
	}
}

// gatherSettings asks the members that are alive and stay. It leaves out those that start.
func (h *cluster) gatherSettings(ctx context.Context, nodes []api.NodeStatus) (members []MemberSettings, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()

	answers := make([]*MemberSettings, len(nodes))
	errs := make([]error, len(nodes))
	var asked sync.WaitGroup
	for n, node := range nodes {
		if node.Alive && node.Role != api.RoleLeaving {
			asked.Go(func() { answers[n], errs[n] = h.askSettings(ctx, node.Name) })
		}
	}
	asked.Wait()

	for n, answer := range answers {
		switch {
		case api.Is(errs[n], api.Timeout):
			silent = append(silent, nodes[n].Name)
		case errs[n] == nil && answer != nil:
			members = append(members, *answer)
		}
	}
	return members, silent
}

func (h *cluster) askSettings(ctx context.Context, node string) (*MemberSettings, error) {
	if h.peers.name == "" || node == h.peers.name {
		return new(h.ownSettings()), nil
	}

	raw, err := h.peers.forward(ctx, ctx, &request{verb: verbSettings}, node, 0)
	if err != nil {
		return nil, err
	}

	var member MemberSettings
	err = json.Unmarshal(raw, &member)
	return &member, err
}
