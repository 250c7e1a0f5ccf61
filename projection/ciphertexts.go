package projection

import (
	"bytes"
	"iter"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Ciphertexts are those of a secret, a job or a step that code may still need.
type Ciphertexts struct {
	// Record, Step and Call are as in eventlog.RekeyedValue. They may be empty if Values is.
	Record string
	Step   int
	Call   int
	Values []eventlog.EncryptedValue
	Bytes  int // of the whole row
}

// LastRekey is the last commit with an eventlog.ClusterRekeyed, or 0.
func (v *Snapshot) LastRekey() uint64 { return readHead(v.rows).Local.Rekeyed }

// Ciphertexts visits all secrets, jobs, steps and rows of calls from a position on, each with its position. "" is the beginning.
//
// The results of calls move from a job to its steps. Jobs come first, so a visit across several snapshots still finds them.
func (v *Snapshot) Ciphertexts(from string) iter.Seq2[string, Ciphertexts] {
	return func(yield func(string, Ciphertexts) bool) {
		for _, prefix := range []string{prefixDefinition + entityKey(eventlog.EntitySecret, ""), prefixJob, prefixStep, prefixCallRow} {
			if from >= after(prefix) {
				continue
			}

			for key, encoded := range scan(v.rows, max(from, prefix), after(prefix)) {
				position := string(key)
				if !yield(position, ciphertextsOf(prefix, position[len(prefix):], encoded)) {
					return
				}
			}
		}
	}
}

func ciphertextsOf(prefix, key string, encoded []byte) Ciphertexts {
	row := Ciphertexts{Bytes: len(encoded)}
	_, encoded = splitStated(encoded)

	if (prefix == prefixJob || prefix == prefixStep || prefix == prefixCallRow) && !bytes.Contains(encoded, []byte("***")) {
		return row // a mask comes with its masked result, so few rows need decoding
	}

	id, number, _ := strings.Cut(key, "/")
	row.Record = id

	collect := replacer(func(value eventlog.EncryptedValue) eventlog.EncryptedValue {
		row.Values = append(row.Values, value)
		return value
	})

	switch prefix {
	case prefixJob:
		var job Job
		check(decoding.Unmarshal(encoded, &job))
		collect.inJob(&job)
	case prefixStep:
		var step Step
		check(decoding.Unmarshal(encoded, &step))
		collect.inMasks(step.Masks)
		row.Step, _ = strconv.Atoi(number) // numberedKey has written it
	case prefixCallRow:
		var call eventlog.CallRow
		check(decoding.Unmarshal(encoded, &call))
		collect.inMasks(call.Masks)
		row.Call = call.Number
	default:
		var secret Secret
		check(decoding.Unmarshal(encoded, &secret))
		collect(secret.Spec)
	}
	return row
}
