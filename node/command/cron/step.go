package cron

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// longStep finds a step that its field can't hold. Cron reads */90 in the minutes
// as */60, and people mean 90 minutes. One idiom stays: a day field such as
// */100,1-7 begins with a star so that both day fields must match.
func longStep(list []word) *Error {
	for n, w := range list {
		place := n + places - len(list)
		f, at := fields()[place], w.at
		for item := range strings.SplitSeq(w.text, ",") {
			values, steps, _ := strings.Cut(item, "/")
			step, _ := strconv.Atoi(steps) // 0: the item has none
			idiom := (place == dayOfMonth || place == dayOfWeek) && values == "*" && at == w.at && item != w.text
			if step > f.size() && !idiom {
				return f.wrong(at+len(values)+1, f.instead(place, step))
			}
			at += len(item) + 1
		}
	}
	return nil
}

// size is how many values the field has.
func (f field) size() int {
	if f.names != nil {
		return len(f.names) // 7 is Sunday once more
	}
	return f.high - f.low + 1
}

func (f field) instead(place, step int) string {
	unit := [places]struct {
		article, long string
		length        time.Duration
		sign          string
	}{
		{"a", "minute", time.Second, "s"}, {"an", "hour", time.Minute, "m"}, {"a", "day", time.Hour, "h"},
		{"a", "month", 24 * time.Hour, "d"}, {"a", "year", 0, ""}, {"a", "week", 24 * time.Hour, "d"},
	}[place]
	text := fmt.Sprintf("a step of %d is longer than %s, so it would start again each %s: use 1 to %d", step, unit.article+" "+unit.long, unit.long, f.size())
	if unit.length > 0 && step <= int(everyMax/unit.length) {
		text += fmt.Sprintf(", or write @every %d%s", step, unit.sign)
	}
	return text
}
