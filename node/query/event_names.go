package query

import (
	"context"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// namesIn returns the names of the records in events, by id. The state has those of live records, the log
// those of all others.
func (rd *Reader) namesIn(ctx context.Context, by Caller, events []jsontext.Value) (map[string]string, error) {
	names, ids := map[string]string{}, map[string]eventlog.Entity{}
	for _, event := range events {
		var e struct {
			Entity  eventlog.Entity `json:"entity"`
			Subject string          `json:"subject"`
			Data    struct {
				Function   eventlog.Ref `json:"function"`
				Automation eventlog.Ref `json:"automation"`
			} `json:"data"`
		}
		if err := json.Unmarshal(event, &e); err != nil {
			return nil, LogError(err)
		}
		if eventlog.PartitionOf(e.Entity, e.Subject) != eventlog.NoPartition {
			ids[e.Subject] = e.Entity
		}
		ids[e.Data.Function.ID], ids[e.Data.Automation.ID] = eventlog.EntityFunction, eventlog.EntityAutomation
	}
	delete(ids, "") // the references that are not set
	deleted := map[string]uint64{}
	err := rd.Read(ctx, by, func(st *projection.State) {
		for id, entity := range ids {
			if job := st.Job(id); job != nil {
				names[id] = job.Name
			} else if found := st.Find(entity, id); found != nil {
				names[id] = found.Header().Name
			} else if last := lastOf(st, id); last != 0 {
				deleted[id] = last
			}
		}
	})
	if err != nil {
		return nil, err
	}
	for id, last := range deleted {
		life, seqs, err := rd.History(ctx, id, last)
		if err != nil {
			return nil, err
		}
		if was := projection.RecordFromLog(life[:len(life)-1], seqs); was != nil {
			names[id] = was.Header().Name
		}
	}
	return names, nil
}
