package check

import (
	"bytes"
	"cmp"
)

// content is what a trigger gives to its runs. nil and "" mean that no event has set it.
type content struct {
	name, runner string
	pool         string
	data, retry  []byte
}

// change applies an event of the trigger.
func (c *content) change(e *Event) {
	d := &e.Data
	if d.Name != nil {
		c.name = *d.Name
	}
	if e.verb == "created" {
		c.runner = e.Actor
	}
	if d.RunningUser != nil && *d.RunningUser != "" {
		c.runner = *d.RunningUser
	}
	if d.Pool != nil {
		c.pool = *d.Pool
	}
	if d.Data != nil {
		c.data = bytes.Clone(d.Data)
	}
	if d.Retry != nil {
		c.retry = bytes.Clone(d.Retry)
	}
}

// judgeContent judges C6 of a fired run: its fields are those of the trigger's current revision.
func (s *schedules) judgeContent(t *Trigger, e *Event) {
	d, c := &e.Data, &t.content
	differs := func(field string, has, want any) {
		s.findings.fail("C6", e.place(), "trigger %s at %d fires with %s %s, its current revision says %s", t.ID, e.Seq, field, has, want)
	}
	if target := d.target(); target != t.target {
		s.findings.fail("C6", e.place(), "trigger %s at %d fires %s, it runs %s", t.ID, e.Seq, target, t.target)
	}
	if d.Name != nil && *d.Name != c.name {
		differs("name", *d.Name, c.name)
	}
	if d.RunningUser != nil && c.runner != "" && *d.RunningUser != c.runner {
		differs("running_user", *d.RunningUser, c.runner)
	}
	if !d.Manual && !bytes.Equal(normalized(d.Data), normalized(c.data)) { // a run by hand may have its own
		differs("data", normalized(d.Data), normalized(c.data))
	}
	if pool := *cmp.Or(d.Pool, new("")); pool != c.pool {
		differs("pool", pool, c.pool)
	}
	zone := ""
	if d.TimeZone != nil {
		zone = *d.TimeZone
	}
	if zone != t.plan.zone && (d.Backfill == nil || !t.backfill.listsZone(zone)) {
		differs("time_zone", zone, t.plan.zone)
	}
	if !bytes.Equal(d.Retry, c.retry) {
		differs("retry", d.Retry, c.retry)
	}
}

// normalized makes empty data nil.
func normalized(data []byte) []byte {
	if s := string(data); s == "{}" || s == "null" {
		return nil
	}
	return withoutCiphertexts(data)
}
