package service

import (
	"encoding/json/v2"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestAListCountsCalledRunsAtTheirCaller(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.call("hello", 3, "{}")
		call := r.called()[0]
		call.claim()
		call.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "KeyError"}})
		r.tell(`run.list {"top_level":true} => {"records":[{"id":"$r","called":{"runs":3,"failed":1}}]}`)
		r.tell(`run.count {"top_level":true} => {"count":1}`)
	})
}

func TestACalledRunIsNamedByItsData(t *testing.T) {
	for data, want := range map[string]string{
		`{}`: "",
		`{"customer":{"id":12345678901234567890,"vip":true,"name":"Ann\nLee"},"x":1.5,"y":2}`: "id: 12345678901234567890, name: Ann Lee, x: 1.5",
		`{"a":"` + strings.Repeat("ü", 50) + `","b":"` + strings.Repeat("x", 5000) + `"}`:     "a: " + strings.Repeat("ü", 40) + "…",
	} {
		withRunByHand(t, func(r *byHand) {
			r.claim()
			r.call("hello", 1, data)
			var run api.Run
			answer, err := r.ask("a", "run.get", "", `{"id":"`+r.called()[0].id+`"}`)
			if err != nil || json.Unmarshal(answer, &run) != nil || run.About != want {
				t.Errorf("the run with %.60s is about %q (%v), want %q", data, run.About, err, want)
			}
		})
	}
}
