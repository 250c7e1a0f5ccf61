package exec

import (
	"context"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// fileFieldsBytesMax bounds a request without its chunk, so that it fits a message. Valid names and ids are shorter.
	fileFieldsBytesMax = 4 << 10
	// chunksInFlightMax and chunkPatience keep chunks from flooding a slow link, on which heartbeats would wait behind them.
	// A chunk is repeated chunkPatience times less often than other questions.
	chunksInFlightMax = 2
	chunkPatience     = 6
)

// filesOf returns what the code of an attempt calls to store or read a chunk of a file.
func (q *questions) filesOf(r *wire.Run) func(context.Context, wire.FileRequest) (wire.CallbackResult, error) {
	return func(ctx context.Context, file wire.FileRequest) (wire.CallbackResult, error) {
		if len(file.ID)+len(file.Name)+len(file.SHA256) > fileFieldsBytesMax || len(file.Data) > wire.FileChunkBytes {
			return refuse("invalid", "the name or the id of the file is too long: pass a reference as valstorm.attach has returned it"), nil
		}

		select {
		case q.chunks <- struct{}{}:
			defer func() { <-q.chunks }()
		case <-ctx.Done():
			return wire.CallbackResult{}, context.Cause(ctx)
		}

		number, answer := q.begin(map[string]bool{}, file.Name) // the leader bounds the files
		return q.send(ctx, r, wire.CallbackRequest{Number: number, File: &file}, answer)
	}
}
