package compare

import (
	"bytes"
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// tiedErrors returns the errors, as JSON, with which a rule failed in the same millisecond as with another one. As the
// rule's last error, a program with partitions shows that of the lowest partition. This one shows the last in the log.
func tiedErrors(t *testing.T, log []eventlog.Message) (tied [][]byte) {
	t.Helper()
	type moment struct{ rule, time string }
	first := map[moment][]byte{}
	for _, m := range log {
		for _, e := range decode[[]struct {
			Time string `json:"time"`
			Data struct {
				Effects []struct {
					Rule  string         `json:"rule"`
					Error jsontext.Value `json:"error"`
				} `json:"effects"`
			} `json:"data"`
		}](t, m.Body) {
			for _, effect := range e.Data.Effects {
				switch at := (moment{effect.Rule, e.Time}); {
				case effect.Error == nil:
				case first[at] == nil:
					first[at] = effect.Error
				case !bytes.Equal(first[at], effect.Error):
					tied = append(tied, first[at], effect.Error)
				}
			}
		}
	}
	return tied
}

// withoutTies masks the last error of a rule if it is one of tiedErrors.
func (p *pair) withoutTies(verb string, answer []byte) []byte {
	field := `"last_error":`
	if verb == "run.failures" {
		field = `"error":`
	}
	for _, text := range p.tied {
		answer = bytes.ReplaceAll(answer, append([]byte(field), text...), []byte(field+`"tied"`))
	}
	return answer
}
