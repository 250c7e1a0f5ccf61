// Package cron reads the schedule expressions of triggers and computes their occurrences.
//
// Expressions have five fields as crontab.guru explains them, or six with leading seconds. There
// are also the macros @yearly to @hourly, and @every <duration>. If both day fields are restricted,
// a day must match only one of them. If one of them begins with *, such as */2, a day must match
// both, as in Vixie cron. Ranges do not wrap around. L, L-3, LW, 15W, FRIL and FRI#2 mean the same
// as in Quartz, and may stand in lists. But Sunday is always 0. A + before the day of the week,
// as in croner, also makes a day match both fields.
//
// A step that is longer than its field is refused: */90 in the minutes would run
// every hour. Triggers that have one from earlier versions keep their times.
//
// # Time zones
//
// A schedule follows the clocks of a time zone, by default those of UTC. Clocks change:
//
//	Europe/Berlin, 28 March 2027     01:59 → 03:00    a gap: 02:30 does not exist
//	Europe/Berlin, 31 October 2027   02:59 → 02:00    02:30 comes twice
//
// If the hour field allows all 24 hours, the schedule runs whenever the clocks show one of its times. Any other runs once for
// each time: when the gap ends, or the first time. Occurrences that fall on one moment are one.
//
// One idea covers this. For the second kind of schedule the clocks never go back. They stand still until they show a
// time that they have not shown before. The time between two moments then consists of stretches in which the clocks run evenly,
// and of jumps. Within a stretch, the arithmetic of UTC holds. All that a jump skips falls on its end. So Next, Between
// and Steps know no rule of their own, and a year has only a few stretches.
//
// # Reading
//
// Belfry reads the expressions itself, so that every error names its field and position. The
// library github.com/netresearch/go-cron finds the next occurrence.
//
// # Concurrency
//
// A Schedule never changes; all functions are pure and safe for concurrent use.
package cron
