package projection

import (
	"bytes"
	"iter"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// Ciphertexts are those of one row that code may still need.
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

// Ciphertexts visits all rows that may have any, from a position on, each with its position. "" is the beginning.
//
// The results of calls move from a job to its steps. Jobs come first, so a visit across several snapshots still finds them.
func (v *Snapshot) Ciphertexts(from string) iter.Seq2[string, Ciphertexts] {
	return func(yield func(string, Ciphertexts) bool) {
		for _, prefix := range prefixesWithCiphertexts() {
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

// prefixesWithCiphertexts is sorted, as positions are.
func prefixesWithCiphertexts() []string {
	return []string{
		prefixOf(eventlog.EntityAutomation), prefixOf(eventlog.EntityRule), prefixOf(eventlog.EntitySecret),
		prefixTrigger, prefixVersion, prefixJob, prefixStep, prefixCallRow, prefixMissed,
	}
}

func prefixOf(definition eventlog.Entity) string { return prefixDefinition + entityKey(definition, "") }

func ciphertextsOf(prefix, key string, encoded []byte) Ciphertexts {
	row := Ciphertexts{Bytes: len(encoded)}
	_, encoded = splitStated(encoded)

	if !bytes.Contains(encoded, []byte(encrypted.Masked)) && prefix != prefixOf(eventlog.EntitySecret) {
		return row // references and masked results have it, so few rows need decoding
	}

	id, number, _ := strings.Cut(key, "/")
	row.Record = id

	seen := map[string]bool{} // several references may share a ciphertext
	collect := replacer(func(value eventlog.EncryptedValue) eventlog.EncryptedValue {
		if !seen[value.Ciphertext] {
			seen[value.Ciphertext] = true
			row.Values = append(row.Values, value)
		}
		return value
	})

	switch prefix {
	case prefixJob:
		collect.inJob(decodedRow[Job](encoded))
	case prefixStep:
		collect.inStep(*decodedRow[Step](encoded))
		row.Step, _ = strconv.Atoi(number) // numberedKey has written it
	case prefixCallRow:
		call := decodedRow[eventlog.CallRow](encoded)
		collect.inCall(call.Call)
		row.Call = call.Number
	case prefixTrigger:
		collect.inData(decodedRow[Trigger](encoded).Data)
	case prefixMissed:
		collect.inMissed(decodedRow[MissedMessage](encoded))
	case prefixVersion:
		if version := decodedRow[Version](encoded); version.Automation != nil {
			collect.inAutomation(version.Automation)
			row.Step, _ = strconv.Atoi(number)
		}
	case prefixOf(eventlog.EntityRule):
		collect.inRule(decodedRow[Rule](encoded))
	case prefixOf(eventlog.EntityAutomation):
		collect.inAutomation(decodedRow[Automation](encoded))
	default:
		collect(decodedRow[Secret](encoded).Spec)
	}
	return row
}

func decodedRow[T any](encoded []byte) *T {
	row := new(T)
	check(decoding.Unmarshal(encoded, row))
	return row
}
