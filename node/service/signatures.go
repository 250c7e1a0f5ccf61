package service

import (
	"encoding/json/jsontext"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// signaturesMax bounds the versions whose parameters a node remembers.
const signaturesMax = 10_000

// signatures remembers the parameters of versions, so that each new item does not read its function's code again.
// The zero value is ready, and safe for concurrent use.
type signatures struct {
	mu    sync.Mutex
	known map[versionID][]api.Parameter
}

// versionID has the date, since a version that a failover has lost leaves its number to other code.
type versionID struct {
	target  string
	version int
	date    eventlog.Time
}

// targetByID returns a function, an automation or nil.
func targetByID(st *projection.State, id string) projection.Record {
	if f := st.FunctionByRef(id, true); f != nil {
		return f
	}
	if a := st.AutomationByRef(id, true); a != nil {
		return a
	}
	return nil
}

// missing names the required parameters of a target that data is missing, or is "". The target may be nil.
// It may have to read code, so call it outside views of the state.
func (s *signatures) missing(target projection.Record, data jsontext.Value) string {
	switch t := target.(type) {
	case *projection.Function:
		parameters := s.remember(versionID{t.ID, t.Version, t.VersionDate}, func() []api.Parameter { return signature.Of(&t.FunctionSpec).Fields })
		return record.MissingData(t.Name, parameters, data)
	case *projection.Automation:
		return signature.Missing("the automation "+t.Name, s.ofAutomation(&t.Meta, t.Spec.Steps), data)
	}
	return ""
}

func (s *signatures) ofAutomation(stored *eventlog.Meta, steps []eventlog.Step) []api.Parameter {
	return s.remember(versionID{stored.ID, int(stored.Revision), stored.ModifiedDate}, func() []api.Parameter { return dataFieldsOf(steps) })
}

func (s *signatures) remember(id versionID, read func() []api.Parameter) []api.Parameter {
	s.mu.Lock()
	defer s.mu.Unlock()

	parameters, found := s.known[id]
	if found {
		return parameters
	}

	if s.known == nil || len(s.known) >= signaturesMax {
		s.known = map[versionID][]api.Parameter{}
	}
	s.known[id] = read()
	return s.known[id]
}

// dataFieldsOf lists the fields of a run's data that steps read, in the order of their first use.
func dataFieldsOf(steps []eventlog.Step) (fields []api.Parameter) {
	required := map[string]bool{}
	for n := range steps {
		expression.DataReads(&steps[n], func(name string, needed bool) {
			if _, known := required[name]; !known {
				fields = append(fields, api.Parameter{Name: name})
			}
			required[name] = required[name] || needed
		})
	}

	for n := range fields {
		fields[n].Required = required[fields[n].Name]
	}
	return fields
}
