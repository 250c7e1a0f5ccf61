package eventlog

// Journal has the steps of a run.
type Journal struct {
	Steps []RunStep
	// Partial is what the run has kept of the one that it repeats, until a step replaces it.
	Partial *Partial
	// Failed is the last step of this run of whose calls some have failed; nil if there is none.
	Failed *Partial
}

// Partial is a StepCallEach with Failures. In a run that keeps it, the calls that have completed do not run again.
type Partial struct {
	RunStep
	Marks []string `json:"marks,omitzero"` // one for each call: see Call.Mark
}

// Replaces says that a step has all results of a Partial. One that has failed as a whole has none.
func (s *RunStep) Replaces(partial *Partial) bool {
	return partial != nil && s.Name == partial.Name && (s.Result != nil || s.FanOut.Calls > 0)
}

// JournalOf finds the steps among the events of an item or a run.
func JournalOf(life []Event) (j Journal) {
	asked := new(Calls) // in the last wait for calls
	for n := range life {
		switch d := life[n].Data.(type) {
		case *RunCreated:
			j.Steps, j.Partial = append(j.Steps, d.Steps...), d.Partial
		case *TriggerFired:
			j.Steps = append(j.Steps, d.Steps...)
		case *Suspended:
			if d.Calls != nil {
				asked = d.Calls
			}
		case *StepEnded:
			if j.Steps = append(j.Steps, d.RunStep); d.Replaces(j.Partial) {
				j.Partial = nil
			}
			if d.Failures != nil {
				j.Failed = &Partial{RunStep: d.RunStep}
				for _, call := range asked.List {
					j.Failed.Marks = append(j.Failed.Marks, call.Mark())
				}
			}
		}
	}
	return j
}
