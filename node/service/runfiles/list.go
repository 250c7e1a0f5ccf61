package runfiles

import (
	"context"
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
)

// reference finds the ids of files in stored JSON, which has no white space.
var reference = regexp.MustCompile(`"belfry_file":"([^"]+)"`)

// Of returns the files of a job, and then those that its steps and its result refer to. So a caller shows the files of its
// calls, and a rerun those of its kept steps.
func Of(state *projection.State, job *projection.Job) (files []projection.File, truncated bool) {
	files = slices.Clone(job.Live.Files)

	seen := map[string]bool{}
	for _, file := range files {
		seen[file.ID] = true
	}

	for _, match := range reference.FindAllSubmatch(resultsOf(state, job), -1) {
		id := string(match[1])
		if seen[id] {
			continue
		}
		if len(seen) >= api.RunFilesMax {
			return files, true
		}

		seen[id] = true
		if owner := ownerOf(state, id); owner != nil && owner.File(id) != nil {
			files = append(files, *owner.File(id))
		}
	}
	return files, false
}

func resultsOf(state *projection.State, job *projection.Job) (results []byte) {
	for _, step := range state.Steps(job) {
		results = append(results, step.Result...)
	}
	if job.Live.Run != nil {
		results = append(results, job.Live.Run.Result...)
	}
	return results
}

// ownerOf returns the run that the id of a file names, or nil if that is unknown or pruned.
func ownerOf(state *projection.State, file string) *projection.Job {
	job := state.Run(eventlog.RunOfFile(file))
	if job == nil || state.History().First.Ended(job) {
		return nil
	}
	return job
}

// Describe returns the records of files, which say whether their bytes are gone.
func (k *Keeper) Describe(ctx context.Context, files []projection.File) ([]api.RunFile, error) {
	records := make([]api.RunFile, 0, len(files))
	countsByRun := map[string]map[string]int{}

	for _, file := range files {
		record := k.record(file)
		if countsByRun[record.Run] == nil {
			counts, err := k.cfg.Stream.Counts(ctx, record.Run)
			if err != nil {
				return nil, k.streamError(err)
			}
			countsByRun[record.Run] = counts
		}

		record.Gone = countsByRun[record.Run][file.ID] < filestream.Chunks(file.Size)
		records = append(records, record)
	}
	return records, nil
}

func (k *Keeper) record(file projection.File) api.RunFile {
	return api.RunFile{
		ID: file.ID, Name: file.Name, Size: file.Size, SHA256: file.SHA256, Run: eventlog.RunOfFile(file.ID),
		Attempt: file.Attempt, Attached: file.Attached, Expires: eventlog.TimeOf(k.expiry(file)),
	}
}
