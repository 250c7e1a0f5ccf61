package projection

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/eventlog"
)

// snapshot is one partition in canonical CBOR. Equal states have equal bytes, so nodes can
// compare hashes.
type snapshot struct {
	Definitions map[eventlog.Entity][]cbor.RawMessage `cbor:"1,keyasint,omitempty"` // by id
	Deleted     map[entityID]Deletion                 `cbor:"3,keyasint,omitempty"`
	Items       []*Job                                `cbor:"4,keyasint,omitempty"`
	Requests    []request                             `cbor:"5,keyasint,omitempty"`
	Triggers    []*Trigger                            `cbor:"7,keyasint,omitempty"`
	Messages    messages                              `cbor:"8,keyasint,omitempty"`
}

// encoding is canonical CBOR (RFC 8949, 4.2.1).
func encoding() cbor.EncMode {
	mode, err := cbor.CoreDetEncOptions().EncMode()
	if err != nil {
		panic(err) // constant options
	}
	return mode
}

// decoding allows as many records as memory does.
func decoding() cbor.DecMode {
	const many = 1<<31 - 1
	mode, err := cbor.DecOptions{MaxArrayElements: many, MaxMapPairs: many}.DecMode()
	if err != nil {
		panic(err) // constant options
	}
	return mode
}

// Encode writes a partition without its Seq. Call it only while no open commit has changed it.
func (p *Partition) Encode() ([]byte, error) {
	to := snapshot{Deleted: p.deleted, Items: byID(p.jobs), Requests: p.requests.queue, Triggers: byID(p.triggers), Messages: p.messages}
	for entity, d := range p.definitions {
		for _, r := range byID(d.byID) {
			encoded, err := encoding().Marshal(r)
			if err != nil {
				return nil, err
			}
			if to.Definitions == nil {
				to.Definitions = map[eventlog.Entity][]cbor.RawMessage{}
			}
			to.Definitions[entity] = append(to.Definitions[entity], encoded)
		}
	}
	return encoding().Marshal(to)
}

func byID[R any](records map[string]R) []R {
	ids := slices.Sorted(maps.Keys(records))
	list := make([]R, len(ids))
	for n, id := range ids {
		list[n] = records[id]
	}
	return list
}

// Load puts an encoded partition, folded up to seq, into a new state. Call Reindex after the
// last Load.
func (s *State) Load(partition int, seq uint64, encoded []byte) error {
	var from snapshot
	if err := decoding().Unmarshal(encoded, &from); err != nil {
		return fmt.Errorf("partition %d: %w", partition, err)
	}
	p := s.newPartition(partition)
	p.Seq, p.messages = seq, from.Messages
	for entity, records := range from.Definitions {
		for _, encoded := range records {
			r := newRecord(entity)
			if err := decoding().Unmarshal(encoded, r); err != nil {
				return fmt.Errorf("partition %d: %w", partition, err)
			}
			p.definitions[entity].put(r)
		}
	}
	for _, t := range from.Triggers {
		t.open = map[string]struct{}{}
		p.triggers[t.ID] = t
	}
	maps.Copy(p.deleted, from.Deleted)
	p.jobs = make(map[string]*Job, len(from.Items))
	for _, i := range from.Items {
		if i.Live != nil {
			i.Live.Name = i.Name
		}
		p.jobs[i.ID] = i
	}
	for _, r := range from.Requests {
		p.requests.add(r)
	}
	s.partitions[partition] = p
	return nil
}

// EncodeCluster is Encode for the state of the nodes.
func (s *State) EncodeCluster() ([]byte, error) { return encoding().Marshal(s.cluster) }

// LoadCluster is the inverse of EncodeCluster.
func (s *State) LoadCluster(encoded []byte) error {
	s.cluster.Nodes = nil
	if err := decoding().Unmarshal(encoded, &s.cluster); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	return nil
}

// Reindex builds the indexes of loaded partitions.
func (s *State) Reindex() {
	s.listRules()
	for _, p := range s.partitions {
		for _, c := range p.messages.Cancels {
			s.noteEarlyCancel(c)
		}
		for _, t := range p.triggers {
			s.triggers.items = append(s.triggers.items, t)
			s.schedules.keep(t, t.NextRun != 0)
		}
		for _, job := range p.jobs {
			if job.Kind == KindItem {
				s.newest.items = append(s.newest.items, job)
			}
			if job.RunSince() != 0 {
				s.runs.items = append(s.runs.items, job)
			}
			s.index(p, job)
		}
	}
	s.dueChanges.lost = s.Highest() // those before are not in snapshots
	s.triggers.sort()
	s.newest.sort()
	s.runs.sort()
}
