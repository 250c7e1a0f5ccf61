package itemcmd

import (
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/command"
)

// Outside of UTC, a time without any zone could mean the machine's clock as well as UTC. So the commands refuse it.

func errZoneMissing(what string) error {
	return input.Usagef("%s has no time zone, and this machine is not in UTC: add --time-zone, such as Europe/Berlin or UTC", what)
}

// isInUTC also looks at the other season. Otherwise a script in London would begin to fail in summer.
func isInUTC(now time.Time) bool {
	_, offset := now.Zone()
	_, inOtherSeason := now.AddDate(0, 6, 0).Zone()
	return offset == 0 && inOtherSeason == 0
}

func isAmbiguous(s *cmdkit.Session, at string) bool {
	return command.IsLocal(at) && !isInUTC(s.Term.Now())
}

// checkZoneOfUpdate takes the request of item update.
func checkZoneOfUpdate(ctx context.Context, s *cmdkit.Session, request map[string]any) error {
	at, _ := request["run_date_time"].(string)

	var filter api.ItemFilter
	filter.Key, _ = request["key"].(string)
	if id, ok := request["id"].(string); ok {
		filter.IDs = []string{id}
	}
	return checkZoneOfMove(ctx, s, at, filter)
}

// checkZoneOfMove accepts a time without an offset if each selected item has a zone of its own.
func checkZoneOfMove(ctx context.Context, s *cmdkit.Session, at string, filter api.ItemFilter) error {
	if !isAmbiguous(s, at) {
		return nil
	}

	type item struct {
		TimeZone string `json:"time_zone"`
	}

	in := api.ItemList{ItemFilter: filter}
	in.Status = api.Queued
	in.Strong = true
	for page, err := range client.Pages[api.Page[item]](ctx, s.Conn, "item.list", in) {
		if err != nil {
			return err
		}
		if slices.Contains(page.Records, item{}) {
			return errZoneMissing("--at")
		}
	}
	return nil
}
