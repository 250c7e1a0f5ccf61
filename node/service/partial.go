package service

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// manyAnswer is an api.ItemResults in JSON.
type manyAnswer struct {
	Results  []jsontext.Value `json:"results"`
	Partial  bool             `json:"partial,omitzero"`
	Existing []int            `json:"existing,omitzero"`
}

// errorLengthMax bounds an error in a shortened answer, so that a thousand fit.
const errorLengthMax = 300

// answer never fails for its size, because the items are already stored. If the answer is too
// long, all records lose data, result and error. If that is not enough, they keep only id,
// revision, seq and status.
func (m *many) answer() (any, error) {
	slices.Sort(m.existing)
	a := manyAnswer{Results: make([]jsontext.Value, len(m.results)), Existing: m.existing}
	for place, result := range m.results {
		var err error
		if a.Results[place], err = json.Marshal(result, json.Deterministic(true)); err != nil {
			return nil, encodeError(err)
		}
	}
	if a.size() > replyBytesMax {
		a.shorten(m.results, func(field string) bool { return field != "data" && field != "result" && field != "error" })
	}
	if a.size() > replyBytesMax {
		a.shorten(m.results, func(field string) bool {
			return field == "id" || field == "revision" || field == "seq" || field == "status"
		})
	}
	return a.join(), nil
}

// join writes the answer around its results. They are JSON already, and the encoder would parse them again.
func (a *manyAnswer) join() jsontext.Value {
	whole := append(make([]byte, 0, a.size()), `{"results":[`...)
	frame, _ := json.Marshal(manyAnswer{Partial: a.Partial, Existing: a.Existing}) // numbers only
	end := frame[len(whole):]
	for _, result := range a.Results {
		whole = append(append(whole, result...), ',')
	}
	return append(whole[:len(whole)-len(",")], end...)
}

func (a *manyAnswer) size() int {
	size := len(`{"results":[],"partial":true,"existing":[]}`) + len("999,")*len(a.Existing)
	for _, result := range a.Results {
		size += len(result) + 1
	}
	return size
}

// shorten keeps some fields of each record, and the beginning of each error.
func (a *manyAnswer) shorten(results []any, keep func(field string) bool) {
	a.Partial = true
	for place, result := range a.Results {
		var short any
		var rec map[string]jsontext.Value
		switch body, failed := results[place].(api.ErrorBody); {
		case failed:
			short = api.ErrorBody{Error: body.Error.Short(errorLengthMax)}
		case json.Unmarshal(result, &rec) == nil:
			for field := range rec {
				if !keep(field) {
					delete(rec, field)
				}
			}
			short = rec
		}
		if raw, err := json.Marshal(short, json.Deterministic(true)); err == nil {
			a.Results[place] = raw
		}
	}
}
