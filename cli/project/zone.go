package project

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
)

// zoneOf returns the time zone that a record names, or "". It matters for each schedule except an interval.
func zoneOf(entity eventlog.Entity, fields api.Fields) (zone string, matters bool) {
	inSchedule, schedule := cron.SplitZone(textOf(fields["cron_schedule"]))
	isInterval := strings.HasPrefix(strings.TrimSpace(schedule), "@every")
	return cmp.Or(textOf(fields["time_zone"]), inSchedule), entity == eventlog.EntityTrigger && !isInterval
}

// noteZone names the zone of a schedule in a project with an application, whose framework has a zone of its own.
func (c *Change) noteZone(p *Project) {
	zone, matters := zoneOf(c.Kind, c.after.fields)
	if matters && p.app.module != "" {
		c.warn("its time zone is " + cmp.Or(zone, "UTC"))
	}
}

// zoneWarnings lists the schedules that use UTC only because they name no zone. djangoZone is "" for UTC.
func (p *Project) zoneWarnings(djangoZone string) (warnings []string) {
	if djangoZone == "" {
		return nil
	}

	for _, e := range p.entries {
		if zone, matters := zoneOf(e.entity, e.fields); !matters || zone != "" {
			continue
		}

		remedy := fmt.Sprintf("time_zone = %q", djangoZone)
		if e.ofApp {
			remedy = fmt.Sprintf(`it as a dict that includes "cron_schedule": %s, "time_zone": %q`, e.fields["cron_schedule"], djangoZone)
		}
		warnings = append(warnings, fmt.Sprintf(
			`the schedule %q uses UTC, but Django's TIME_ZONE is %s: write %s, or name "UTC" to keep it`, e.name, djangoZone, remedy))
	}
	return warnings
}
