package rehearsal

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// files keeps the chunks that the runs of both plays attach, by the id of their file.
type files map[string]map[int][]byte

// of returns exec.Callbacks.File for a run.
func (f files) of(run string) func(context.Context, wire.FileRequest) (wire.CallbackResult, error) {
	return func(_ context.Context, in wire.FileRequest) (wire.CallbackResult, error) {
		if in.ID != "" {
			return f.read(in), nil
		}
		if in.SHA256 == "" {
			return wire.CallbackResult{File: &wire.FileResult{}}, nil // a rehearsal has no size limit
		}
		return f.store(eventlog.FileID(run, in.Name, in.SHA256), in), nil
	}
}

func (f files) read(in wire.FileRequest) wire.CallbackResult {
	data, found := f[in.ID][in.Chunk]
	if !found {
		return refusal(api.Errorf(api.NotFound, "", "a rehearsal has only the files that it has attached: test this code with valstorm.testing.file"))
	}
	return wire.CallbackResult{File: &wire.FileResult{Data: data}}
}

func (f files) store(id string, in wire.FileRequest) wire.CallbackResult {
	if f[id] == nil {
		f[id] = map[int][]byte{}
	}
	f[id][in.Chunk] = in.Data

	result := wire.FileResult{Next: in.Chunk + 1}
	if int64(result.Next)*wire.FileChunkBytes >= in.Size {
		result.ID = id
	}
	return wire.CallbackResult{File: &result}
}
