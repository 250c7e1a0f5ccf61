package feed

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/query"
)

// Commit is a stored commit.
type Commit struct {
	Seq    uint64
	Events []query.Event // with their references masked
}

// split reads a commit without the data of its events. It leaves out those of upkeep.
func split(seq uint64, body []byte) (Commit, error) {
	c := Commit{Seq: seq}
	raws, err := eventlog.Split(body)
	if err != nil {
		return c, fmt.Errorf("message %d: %w", seq, err)
	}
	c.Events = make([]query.Event, 0, len(raws))
	for n, raw := range raws {
		var head struct {
			Subject string `json:"subject"`
			Entity  string `json:"entity"`
			Type    string `json:"type"`
		}
		if err := json.Unmarshal(raw, &head, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)); err != nil {
			return c, fmt.Errorf("message %d: not an event: %w", seq, err)
		}
		if eventlog.Type(head.Type).Upkeep() {
			continue
		}
		shown := eventlog.Locate(encrypted.Mask(raw), eventlog.Place{Seq: seq, Index: n})
		c.Events = append(c.Events, query.Event{Index: n, Entity: head.Entity, ID: head.Subject, Verb: eventlog.Type(head.Type).Verb(), JSON: shown})
	}
	return c, nil
}
