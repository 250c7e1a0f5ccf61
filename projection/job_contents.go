package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// preloadBytesMax bounds the rows that PreloadContents keeps.
const preloadBytesMax = 1 << 20

// PreloadContents reads the rows of the jobs whose Contents come next. It sorts the ids, since the store finds a key faster
// just behind the one before.
func (v *Snapshot) PreloadContents(ids []string) {
	slices.Sort(ids)
	v.preloaded = make(map[string][]byte, len(ids))

	size := 0
	for _, id := range ids {
		row := v.jobRow(id)
		v.preloaded[id] = row

		size += len(row)
		if size > preloadBytesMax {
			return
		}
	}
}

// jobRow returns the encoded job, or nil for an unknown id.
func (v *Snapshot) jobRow(id string) []byte {
	if row, isPreloaded := v.preloaded[id]; isPreloaded {
		return row
	}

	row, err := v.rows.Get([]byte(prefixJob + id))
	check(err)
	if row != nil {
		_, row = splitStated(row)
	}
	return row
}

// Contents returns the job of an entry with only the further fields that searches read: its texts, and where its steps and
// attempts are. Job takes five times as long to decode a row. The keys here repeat the tags of the structs.
func (v *Snapshot) Contents(e *Entry) *Job {
	job := e.Job
	job.Live = new(LiveJob)

	r := &cborReader{rest: v.jobRow(e.ID)}
	for range r.length() {
		switch r.number() {
		case 10:
			job.Live.readContents(r)
		case 30:
			r.decode(&job.Counts)
		default:
			r.skip()
		}
	}
	return &job
}

func (l *LiveJob) readContents(r *cborReader) {
	for range r.length() {
		switch string(r.bytes()) {
		case "description":
			l.Description = string(r.bytes())
		case "data":
			l.Data = r.bytes()
		case "cancel_reason":
			l.CancelReason = string(r.bytes())
		case "modified_date":
			l.Modified = eventlog.Time(r.number())
		case "files":
			r.decode(&l.Files)
		case "progress":
			r.decode(&l.Progress)
		case "run":
			l.Run = new(Execution)
			l.Run.readContents(r)
		default:
			r.skip()
		}
	}
}

func (r *Execution) readContents(from *cborReader) {
	for range from.length() {
		switch from.number() {
		case 1:
			r.Attempt = int(from.number())
		case 4:
			r.Executor = string(from.bytes())
		case 5:
			r.Incarnation = string(from.bytes())
		case 8:
			from.decode(&r.Open)
		case 12:
			readOutput(from, &r.Ended)
		case 13:
			from.decode(&r.Error)
		case 14:
			r.Result = from.bytes()
		case 40:
			r.UnstartedClaims = int(from.number())
		default:
			from.skip()
		}
	}
}

func readOutput(r *cborReader, ended *eventlog.Ended) {
	for range r.length() {
		switch string(r.bytes()) {
		case "logs":
			ended.Logs = readLines(r)
		case "logs_truncated":
			r.decode(&ended.LogsTruncated)
		case "sandbox":
			ended.Sandbox = eventlog.Sandbox(r.bytes())
		default:
			r.skip()
		}
	}
}

func readLines(r *cborReader) []eventlog.LogLine {
	lines := make([]eventlog.LogLine, r.length())
	for n := range lines {
		for range r.length() {
			switch string(r.bytes()) {
			case "text":
				lines[n].Text = string(r.bytes())
			case "extra":
				r.decode(&lines[n].Extra)
			default:
				r.skip()
			}
		}
	}
	return lines
}
