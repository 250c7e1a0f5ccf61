package jetstream

import (
	"context"
	"fmt"
)

// Purge removes the messages before a sequence. It may be repeated. It never removes the last message.
func (l *Log) Purge(ctx context.Context, before uint64) error {
	info, err := l.Info(ctx)
	switch {
	case err != nil || before <= info.FirstSeq: // the server takes 0 for "all messages"
		return err
	case before > info.LastSeq: // the server would remove all messages, and skip to that sequence
		return fmt.Errorf("the stream ends at sequence %d, so it is not purged before %d", info.LastSeq, before)
	}
	return l.ask(ctx, "$JS.API.STREAM.PURGE."+l.stream, map[string]uint64{"seq": before}, new(answer))
}
