package jetstream

import "context"

// Purge removes the messages before a sequence. It may be repeated.
func (l *Log) Purge(ctx context.Context, before uint64) error {
	if before <= 1 {
		return nil // the server takes 0 and 1 for "all messages"
	}
	return l.ask(ctx, "$JS.API.STREAM.PURGE."+l.stream, map[string]uint64{"seq": before}, new(answer))
}
