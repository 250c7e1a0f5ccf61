package health

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// addHistory fills in what the log does not say of history: this node's disk, and which members have erased.
func (m *Monitor) addHistory(st *api.ClusterStatus) {
	local := m.cfg.Local
	st.History.DiskBytes = local.forecast.Bytes()
	if left := local.forecast.Left(); left != 0 {
		st.History.DiskFull = eventlog.TimeOf(time.Now().Add(left))
	}
	if err := local.forecast.within(noteWithin); err != nil && local.forecast.within(problemWithin) == nil {
		st.Notes = append(st.Notes, err.Error())
	}
	erasure := st.History.Erasure
	if erasure == nil {
		return
	}
	erased := map[string]uint64{}
	if m.cfg.Keeper != nil {
		for _, node := range m.cfg.Keeper.Status().Nodes {
			erased[node.Name] = node.Erased
		}
	}
	erased[m.name()] = local.erased()
	erasure.Unchecked = st.ExternalNATS
	for _, node := range st.Nodes {
		if erased[node.Name] >= erasure.Seq {
			erasure.Done = append(erasure.Done, node.Name)
		} else {
			erasure.Pending = append(erasure.Pending, node.Name)
		}
	}
}
