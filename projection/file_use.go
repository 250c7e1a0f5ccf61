package projection

import (
	"math"

	"github.com/belfryhq/belfry/eventlog"
)

// FileUse says which jobs refer to a file in their data. It is zero if none does.
type FileUse struct {
	Open  bool          // one of them is unfinished
	Ended eventlog.Time // else the end of the last one
}

// fileUseTime stands for a use in its index. The times are negated, so the first row of a file decides.
func fileUseTime(job *Job) eventlog.Time {
	if job.Status.Final() {
		return -job.End().Time
	}
	return openFileUse
}

const openFileUse eventlog.Time = math.MinInt64

func fileUsePrefix(file string) string { return prefixFileUse + file + "\x00" }

func appendFileUseRows(rows []indexRow, job *Job) []indexRow {
	for _, file := range eventlog.FilesIn(job.Live.Data) {
		rows = append(rows, indexRow{key: timeKey(fileUsePrefix(file), fileUseTime(job), job.ID)})
	}
	return rows
}

// FileUses returns the uses of some files, by their ids. It reads one row for each file, and the jobs in memory. Until the
// next checkpoint, a use may count although it has ended.
func (s *State) FileUses(files []string) map[string]FileUse {
	first := make(map[string]eventlog.Time, len(files))
	for _, file := range files {
		first[file] = s.storedFileUse(file)
	}

	for _, job := range s.jobs.inMemory() {
		for _, file := range eventlog.FilesIn(job.Live.Data) {
			if at, isAsked := first[file]; isAsked {
				first[file] = min(at, fileUseTime(job))
			}
		}
	}

	uses := make(map[string]FileUse, len(files))
	for file, at := range first {
		if at == openFileUse {
			uses[file] = FileUse{Open: true}
		} else {
			uses[file] = FileUse{Ended: -at}
		}
	}
	return uses
}

// storedFileUse returns the first fileUseTime of a file in the store, or 0.
func (s *State) storedFileUse(file string) eventlog.Time {
	prefix := fileUsePrefix(file)
	for key := range scan(s.backing.rows, prefix, after(prefix)) {
		return parseTimeKey(key[len(prefix):]).Time
	}
	return 0
}
