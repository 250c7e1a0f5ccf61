package projection

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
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

	case call > 0:
		key := numberedKey(record, call)
		if row := s.callRows.get(key); len(row.Masks) > 0 {
			row.Masks = replace.inMasks(row.Masks)
			s.callRows.put(key, row)
		}

	case number > 0:
		key := numberedKey(record, number)
		if step := s.steps.get(key); len(step.Masks) > 0 {
			step.Masks = replace.inMasks(step.Masks)
			s.steps.put(key, step)
		}

	case s.Job(record) != nil:
		replace.inJob(s.jobs.edit(record))
	}
}

// inJob visits each ciphertext of a job's row that code may still get. It copies the parts that Job.Copy shares.
func (replace replacer) inJob(job *Job) {
	// Only a caller gets the result of a run: that of its call, or of a rerun of its call.
	if run := job.Live.Run; run != nil && (job.Live.CalledBy != nil || job.Original() != "") {
		run.Masks = replace.inMasks(run.Masks)
	}

	have := job.Live.Progress
	if have == nil {
		return
	}

	if have.Calls != nil {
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

	have.KeptCalls = slices.Clone(have.KeptCalls)
	for n, kept := range have.KeptCalls {
		have.KeptCalls[n].List = replace.inCalls(kept.List)
	}
}

func (replace replacer) inCalls(calls []eventlog.Call) []eventlog.Call {
	calls = slices.Clone(calls)
	for n := range calls {
		calls[n].Masks = replace.inMasks(calls[n].Masks)
	}
	return calls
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
