package projection

import (
	"encoding/json/jsontext"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// replacer returns what takes the place of a ciphertext, which may be the same one.
type replacer func(eventlog.EncryptedValue) eventlog.EncryptedValue

// evolveRekeyed changes rows only in passing: see Restatements. A restatement would make a finished run outlast its retention.
func (s *State) evolveRekeyed(d *eventlog.ClusterRekeyed, seq uint64) {
	s.local.Rekeyed = seq

	byDigest := map[string]string{}
	replace := func(old eventlog.EncryptedValue) eventlog.EncryptedValue {
		if ciphertext, found := byDigest[old.Digest()]; found {
			return eventlog.EncryptedValue{KeyID: d.KeyID, Ciphertext: ciphertext}
		}
		return old
	}

	for n, v := range d.Values {
		byDigest[v.Replaces] = v.Ciphertext

		rowContinues := n+1 < len(d.Values) && d.Values[n+1].Record == v.Record && d.Values[n+1].Step == v.Step && d.Values[n+1].Call == v.Call
		if !rowContinues { // a row may have a thousand masks
			s.rekeyRow(v.Record, v.Step, v.Call, replace)
			clear(byDigest)
		}
	}
}

func (s *State) rekeyRow(record string, number, call int, replace replacer) {
	switch {
	case strings.HasPrefix(record, eventlog.PrefixSecret):
		secrets := s.definitions[eventlog.EntitySecret].byID
		if old, found := secrets.get(record).(*Secret); found {
			secret := *old
			secret.Spec = replace(old.Spec)
			secrets.put(record, &secret)
		}

	case s.Trigger(record) != nil:
		t := s.triggers.edit(record)
		t.Data = replace.inData(t.Data)

	case s.Rule(record) != nil:
		s.definitions[eventlog.EntityRule].byID.put(record, replace.inRule(s.Rule(record)))
		s.listRules()

	case strings.HasPrefix(record, eventlog.PrefixAutomation):
		s.rekeyAutomation(record, number, replace)

	case strings.HasPrefix(record, eventlog.PrefixMessage):
		if missed := s.missedMessages.get(record); missed != nil && missed.Data != nil {
			s.missedMessages.put(record, replace.inMissed(missed))
		}

	case call > 0:
		key := numberedKey(record, call)
		if row := s.callRows.get(key); row.Number > 0 {
			row.Call = replace.inCall(row.Call)
			s.callRows.put(key, row)
		}

	case number > 0:
		key := numberedKey(record, number)
		if step := s.steps.get(key); step.Result != nil {
			s.steps.put(key, replace.inStep(step))
		}

	case s.Job(record) != nil:
		replace.inJob(s.jobs.edit(record))
	}
}

// rekeyAutomation changes a former version, or the present one for 0.
func (s *State) rekeyAutomation(id string, number int, replace replacer) {
	if number == 0 {
		automations := s.definitions[eventlog.EntityAutomation].byID
		if old, found := automations.get(id).(*Automation); found {
			automations.put(id, replace.inAutomation(old))
		}
		return
	}

	key := numberedKey(id, number)
	if version := s.versions.get(key); version.Automation != nil {
		version.Automation = replace.inAutomation(version.Automation)
		s.versions.put(key, version)
	}
}

// inJob visits each ciphertext of a job's row that code may still get. It copies the parts that Job.Copy shares.
func (replace replacer) inJob(job *Job) {
	job.Live.Data = replace.inData(job.Live.Data)
	if run := job.Live.Run; run != nil {
		run.Result = replace.inData(run.Result)
		run.Masks = replace.inMasks(run.Masks)
	}

	have := job.Live.Progress
	if have == nil {
		return
	}

	if have.Calls != nil {
		have.Calls.Results = slices.Clone(have.Calls.Results)
		for n, result := range have.Calls.Results {
			have.Calls.Results[n] = replace.inData(result)
		}

		have.Calls.Masks = replace.inMasks(have.Calls.Masks)
		have.Calls.Asked.List = replace.inCalls(have.Calls.Asked.List)
	}
	if have.Partial != nil {
		have.Partial = new(*have.Partial)
		have.Partial.Masks = replace.inMasks(have.Partial.Masks)
	}
	if have.FailedCalls != nil {
		have.FailedCalls = new(*have.FailedCalls)
		have.FailedCalls.List = replace.inCalls(have.FailedCalls.List)
	}

	have.Signals = slices.Clone(have.Signals)
	for n, signal := range have.Signals {
		have.Signals[n].Data = replace.inData(signal.Data)
	}

	have.KeptCalls = slices.Clone(have.KeptCalls)
	for n, kept := range have.KeptCalls {
		have.KeptCalls[n].List = replace.inCalls(kept.List)
	}
}

func (replace replacer) inCalls(calls []eventlog.Call) []eventlog.Call {
	calls = slices.Clone(calls)
	for n := range calls {
		calls[n] = replace.inCall(calls[n])
	}
	return calls
}

func (replace replacer) inCall(call eventlog.Call) eventlog.Call {
	call.Data = replace.inData(call.Data)
	call.Result = replace.inData(call.Result)
	call.Masks = replace.inMasks(call.Masks)
	return call
}

func (replace replacer) inStep(step Step) Step {
	step.Result = replace.inData(step.Result) // of a signal, or of an automation
	step.Masks = replace.inMasks(step.Masks)
	return step
}

func (replace replacer) inRule(old *Rule) *Rule {
	rule := *old
	if old.Data != nil {
		rule.Data = new(replace.inData(*old.Data))
	}
	return &rule
}

func (replace replacer) inAutomation(old *Automation) *Automation {
	automation := *old
	automation.Spec.Steps = slices.Clone(old.Spec.Steps)
	for n, step := range old.Spec.Steps {
		automation.Spec.Steps[n].Data = replace.inData(step.Data)
	}
	return &automation
}

func (replace replacer) inMissed(old *MissedMessage) *MissedMessage {
	missed := *old
	missed.Data = replace.inData(old.Data)
	missed.Digest = digestOfData(missed.Data) // so that a resend under the new key is the same message
	return &missed
}

func (replace replacer) inData(data jsontext.Value) jsontext.Value {
	return encrypted.Replace(data, func(v encrypted.Value) string {
		if v.Ciphertext != "" {
			value := replace(eventlog.EncryptedValue{KeyID: v.KeyID, Ciphertext: v.Ciphertext})
			v.KeyID = value.KeyID
			v.Ciphertext = value.Ciphertext
		}
		return v.Reference()
	})
}

func (replace replacer) inMasks(masks eventlog.Masks) eventlog.Masks {
	masks = slices.Clone(masks)
	for n, mask := range masks {
		if mask.Ciphertext == "" {
			continue
		}

		value := replace(eventlog.EncryptedValue{KeyID: mask.KeyID, Ciphertext: mask.Ciphertext})
		masks[n].KeyID = value.KeyID
		masks[n].Ciphertext = value.Ciphertext
	}
	return masks
}
