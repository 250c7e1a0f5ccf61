package csvexport

import (
	"strconv"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// header begins with a byte order mark, without which Excel does not read UTF-8.
const header = "\uFEFFrecord,time,local_time,what,reason,missing,by,by_name,id,name,version,seq,field,old,new,count,note,state,started,finished\r\n"

// line is a line of the file. All kinds of records share the columns, so that any CSV reader takes the file as one table.
type line struct {
	record            string
	time              eventlog.Time
	what, reason      string
	missing           bool
	by                string
	id, name          string
	version           int
	seq               uint64
	field             string
	before, after     string
	count             string
	note              string
	state             string
	started, finished eventlog.Time
}

// cells follows the order of header. names are those of users. A nil zone leaves local_time empty.
func (l line) cells(zone *time.Location, names map[string]string) []string {
	var local, missing string
	if l.time != 0 && zone != nil {
		local = l.time.Std().In(zone).Format(time.DateTime)
	}
	if l.missing {
		missing = "yes"
	}

	cells := []string{
		l.record, timeText(l.time), local, l.what, l.reason, missing, l.by, names[l.by], l.id, l.name,
		unlessZero(uint64(l.version)), unlessZero(l.seq), l.field, l.before, l.after, l.count, l.note,
		l.state, timeText(l.started), timeText(l.finished),
	}
	for n, cell := range cells {
		cells[n] = asText(cell)
	}
	return cells
}

func timeText(at eventlog.Time) string {
	if at == 0 {
		return ""
	}
	return at.String()
}

func unlessZero(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}
