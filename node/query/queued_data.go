package query

import (
	"context"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// queuedDataMax bounds the items that QueuedData reads, as the response to new code waits for it.
const queuedDataMax = 10_000

// QueuedData visits the queued items that will run the newest code of a function, the newest first.
func (rd *Reader) QueuedData(ctx context.Context, by Caller, function string, visit func(id string, data jsontext.Value)) (read int, complete bool, err error) {
	queued := selection{target: function}.only(projection.Queued).that(func(e *projection.Entry) bool { return e.Pinned == 0 })

	complete = true
	err = rd.query(ctx, by, func(v *snapshot) {
		size := 0
		for _, e := range v.newestFirst(queued, projection.Cursor{}) {
			if read == queuedDataMax || size > api.WhereBytesMax {
				complete = false
				return
			}

			data := v.Job(e.ID).Live.Data
			visit(e.ID, data)
			read++
			size += len(data)
		}
	})
	return read, complete, err
}
