package itemcmd

import (
	"cmp"
	"fmt"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/batchfile"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/zone"
)

func zoneOfTimes(whose string) cli.Flag {
	return cmdkit.TextFlag("time-zone", "the `ZONE` of "+whose+", such as Europe/Berlin (default: UTC)")
}

// localTime returns a time in UTC. Without --time-zone, Belfry reads the text.
func localTime(s *cmdkit.Session, flag string) (string, error) {
	text := s.Line.Flags.String(flag)
	if !s.Line.Flags.IsSet("time-zone") {
		return text, nil
	}
	if text == "" {
		return "", cmderr.Usagef("--time-zone is that of --%s: give both", flag)
	}
	at, change, err := command.Zones(new(zone.Database).Load).LocalTime("run_date_time", text, s.Line.Flags.String("time-zone"))
	if api.FieldOf(err) == "time_zone" {
		flag = "time-zone"
	}
	if err != nil {
		return "", cmderr.Usagef("--%s: %s", flag, api.AsError(err).Message)
	}
	if change != "" {
		s.Term.Note("%s", change)
	}
	return at.String(), nil
}

// prepare gives the items their form in the API. It replaces local times by those in UTC, so that an item has the same id
// in any zone. Items without a zone of their own have that of --time-zone. It fails if an item was due too long ago.
// Belfry says what is wrong with a row that stays as it is.
func prepare(f *batchfile.File, line *cmdkit.CommandLine, path string) error {
	zones, byDefault := command.Zones(new(zone.Database).Load), line.Flags.String("time-zone")
	if _, _, err := zones.LocalTime("", "2000-01-01 00:00", byDefault); err != nil {
		return cmderr.Usagef("--time-zone: %s", api.AsError(err).Message)
	}
	noted := map[string]bool{}
	for n, row := range f.Rows {
		var fields map[string]jsontext.Value
		if json.Unmarshal(row.Item, &fields, lenient.Options()) != nil || fields == nil {
			continue
		}
		changed := plain(fields)
		change, ok := toUTC(f, fields, zones, byDefault)
		if change != "" && !noted[change] {
			noted[change] = true
			f.Changes = append(f.Changes, fmt.Sprintf("%s: %s", f.Place(row), change))
		}
		if changed || ok {
			f.Rows[n].Item, _ = json.Marshal(fields, json.Deterministic(true), lenient.Options()) // it was read from JSON
		}
		var at string
		if json.Unmarshal(fields["run_date_time"], &at) != nil {
			continue
		}
		if err := checkDue(line, at); err != nil {
			return cmderr.Usagef("%s: %s, %q: %v", path, f.Place(row), nameOf(row), err)
		}
	}
	return nil
}

// toUTC replaces the local time of an item, and reports whether it has. If the clocks change just then, change says when
// the item runs.
func toUTC(f *batchfile.File, fields map[string]jsontext.Value, zones command.Zones, byDefault string) (change string, ok bool) {
	var text, zone string
	if json.Unmarshal(fields["run_date_time"], &text) != nil || fields["time_zone"] != nil && json.Unmarshal(fields["time_zone"], &zone) != nil {
		return "", false
	}
	if zone = cmp.Or(zone, byDefault); zone == "" {
		f.ReadAsUTC = f.ReadAsUTC || command.IsLocal(text)
		if fields["time_zone"] == nil {
			return "", false
		}
	}
	at, change, err := zones.LocalTime("", text, zone)
	if err != nil {
		return "", false
	}
	delete(fields, "time_zone")
	fields["run_date_time"], _ = json.Marshal(at) // digits
	return change, true
}
