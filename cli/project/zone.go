package project

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/cron"
)

const (
	zoneKey = "time_zone"

	// comparedHours is how far ahead apply compares the times of a schedule in two zones: a year has each change of the clocks.
	comparedHours = 366 * 24
)

// zoneOf returns the time zone that a record names, or "". It matters for each schedule except an interval.
func zoneOf(entity eventlog.Entity, fields api.Fields) (name string, matters bool) {
	inSchedule, schedule := cron.SplitZone(textOf(fields["cron_schedule"]))
	isInterval := strings.HasPrefix(strings.TrimSpace(schedule), "@every")
	return cmp.Or(textOf(fields[zoneKey]), inSchedule), entity == eventlog.EntityTrigger && !isInterval
}

// noteZone names the zone of a schedule in a project with an application, whose framework has a zone of its own.
func (c *Change) noteZone(p *Project) {
	name, matters := zoneOf(c.Kind, c.after.fields)
	if matters && p.app.module != "" {
		c.warn("its time zone is " + cmp.Or(name, "UTC"))
	}
}

// inheritZone gives Django's zone to the schedules that name none. djangoZone is "" for UTC.
func (p *Project) inheritZone(djangoZone string) {
	if djangoZone == "" {
		return
	}

	for _, e := range p.entries {
		name, matters := zoneOf(e.entity, e.fields)
		if name == "" && (matters || e.entity == eventlog.EntityTrigger && hasLocalLimits(e.fields)) {
			e.fields[zoneKey] = api.JSON(djangoZone)
			e.inheritsZone = true
		}
	}
}

// hasLocalLimits reports whether a schedule has a calendar, or a first or last time without an offset.
func hasLocalLimits(fields api.Fields) bool {
	return fields["calendar"] != nil || command.IsLocal(textOf(fields["starts_at"])) || command.IsLocal(textOf(fields["ends_at"]))
}

// checkInheritedZone refuses to move a stored schedule to Django's zone for the first time. Its author may have converted
// its times to UTC.
func (m *pairing) checkInheritedZone(x *pair) {
	r := x.record
	if !x.inheritsZone || r == nil || r.Applied == nil || r.Applied.Sent == nil || r.Applied.Sent[zoneKey] != "" {
		return
	}
	if r.changedByHand(zoneKey) { // the files have not changed, so the manual change stays
		r.Applied.Sent[zoneKey] = x.wanted.Hashes()[zoneKey]
		return
	}

	djangoZone := textOf(x.wanted[zoneKey])
	isInUTC := command.ReadZone(textOf(r.fields[zoneKey])) == ""
	if !isInUTC || !hasLocalLimits(x.wanted) && isSameInUTC(textOf(x.wanted["cron_schedule"]), djangoZone) {
		return
	}

	remedy := fmt.Sprintf("time_zone = %q", djangoZone)
	if x.ofApp {
		remedy = fmt.Sprintf(`it as a dict with "cron_schedule": %s, "time_zone": %q`, x.fields["cron_schedule"], djangoZone)
	}
	m.faults = append(m.faults, x.fault("cron_schedule", api.Invalid,
		`the schedule %q runs in UTC, and Django's TIME_ZONE would move it: write %s, or name "UTC" to keep its times`, x.name, remedy))
}

// isSameInUTC reports whether a cron expression has the same due times in a zone as in UTC, as "*/5 * * * *" does.
func isSameInUTC(expression, zoneName string) bool {
	inUTC, wrong := cron.Parse(expression)
	location := new(zone.Database).Load(zoneName)
	if wrong != nil || location == nil {
		return false
	}

	inZone := inUTC.In(location)
	now := time.Now()
	for hour := range comparedHours {
		after := now.Add(time.Duration(hour) * time.Hour)
		if !inUTC.Next(now, after).Equal(inZone.Next(now, after)) {
			return false
		}
	}
	return true
}
