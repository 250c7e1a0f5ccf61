package jetstream

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"time"

	"github.com/nats-io/nats.go"
	js "github.com/nats-io/nats.go/jetstream"
)

const (
	// subscribeTimeout is how long the subscription for the chunks of a restore may take to reach all servers.
	subscribeTimeout = 5 * time.Second
	// A server gets unpackTimeout to unpack a backup, and a further second for each unpackBytesPerSecond.
	unpackTimeout        = time.Minute
	unpackBytesPerSecond = 10 << 20
)

// ErrNotAsSaved says that a backup differs from its checksum.
//
// Deprecated: use package node/backup.
var ErrNotAsSaved = errors.New("the backup is damaged")

// Saved describes the backup of a stream.
//
// Deprecated: use package node/backup.
type Saved struct {
	Stream string          `json:"stream"`
	Config js.StreamConfig `json:"config"`
	State  json.RawMessage `json:"state"` // as the server wrote it
	Bytes  int64           `json:"bytes"`
	SHA256 string          `json:"sha256"` // of these bytes, in hexadecimal
}

// SaveWithChecksum is the Save of release d5bd543. The server checks each message first. The error is ErrNoStream if the
// stream is missing.
//
// Deprecated: use package node/backup.
func SaveWithChecksum(ctx context.Context, nc *nats.Conn, stream string, to io.Writer) (Saved, error) {
	var size byteCounter
	sum := sha256.New()
	settings, err := save(ctx, nc, stream, io.MultiWriter(to, sum, &size), true)
	if hasCode(err, noStream) {
		return Saved{}, fmt.Errorf("back up stream %s: %w", stream, ErrNoStream)
	}
	if err != nil {
		return Saved{}, err
	}

	saved := Saved{Stream: stream, Bytes: int64(size), SHA256: hex.EncodeToString(sum.Sum(nil))}
	err = json.Unmarshal(settings, &saved)
	return saved, err
}

type byteCounter int64

func (c *byteCounter) Write(p []byte) (int, error) {
	*c += byteCounter(len(p))
	return len(p), nil
}

// Check reads a backup, and returns ErrNotAsSaved if it differs from its checksum.
func (s Saved) Check(from io.Reader) error {
	sum := sha256.New()
	size, err := io.Copy(sum, from)
	if err != nil {
		return err
	}

	found := hex.EncodeToString(sum.Sum(nil))
	if size != s.Bytes || found != s.SHA256 {
		return fmt.Errorf("%w: stream %s has %d bytes with SHA-256 %s and must have %d with %s", ErrNotAsSaved, s.Stream, size, found, s.Bytes, s.SHA256)
	}
	return nil
}

// Marked returns s with metadata that distinguishes the restored stream from others of its name. Use new words each time.
func (s Saved) Marked(words string) Saved {
	metadata := map[string]string{}
	maps.Copy(metadata, s.Config.Metadata)
	metadata[identityKey] = words

	s.Config.Metadata = metadata
	return s
}

// Restore creates a stream from a backup, with saved.Config.Replicas copies. It returns when one server has all messages.
// The stream must not exist. An error may leave a part of it, so call Remove before a retry.
//
// Deprecated: use node.Restore.
func Restore(ctx context.Context, nc *nats.Conn, saved Saved, from io.Reader) error {
	if err := restore(ctx, nc, saved, from); err != nil {
		return fmt.Errorf("restore stream %s: %w", saved.Stream, err)
	}
	return nil
}

func restore(ctx context.Context, nc *nats.Conn, saved Saved, from io.Reader) error {
	var begun struct {
		answer
		Subject string `json:"deliver_subject"`
	}
	settings := map[string]any{"config": saved.Config, "state": saved.State}
	if err := call(ctx, nc, "$JS.API.STREAM.RESTORE."+saved.Stream, settings, &begun); err != nil {
		return err
	}

	to := upload{nc: nc, subject: begun.Subject, subscribedBy: time.Now().Add(subscribeTimeout)}
	for {
		chunk, err := io.ReadAll(io.LimitReader(from, chunkBytes))
		if err != nil {
			return err
		}

		if len(chunk) == 0 { // the server acknowledges the empty chunk when it has unpacked the backup
			return to.send(ctx, nil, unpackTimeout+time.Duration(saved.Bytes/unpackBytesPerSecond)*time.Second)
		}
		if err := to.send(ctx, chunk, chunkTimeout); err != nil {
			return err
		}
	}
}

// upload is where a server takes the chunks of a backup.
type upload struct {
	nc           *nats.Conn
	subject      string
	subscribedBy time.Time
}

// send returns when the server has acknowledged a chunk.
func (u upload) send(ctx context.Context, chunk []byte, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	reply, err := u.nc.RequestWithContext(ctx, u.subject, chunk)
	for errors.Is(err, nats.ErrNoResponders) && time.Now().Before(u.subscribedBy) {
		time.Sleep(askAgain / 10)
		reply, err = u.nc.RequestWithContext(ctx, u.subject, chunk)
	}
	if err != nil || len(reply.Data) == 0 {
		return err
	}

	var response answer
	if json.Unmarshal(reply.Data, &response) != nil {
		return fmt.Errorf("the server refused a chunk: %s", reply.Data)
	}
	return response.refusal()
}

// Remove deletes a stream with all its messages, also a partly restored one. It accepts a missing stream.
//
// Deprecated: use DeleteStream of the NATS client.
func Remove(ctx context.Context, nc *nats.Conn, stream string) error {
	err := call(ctx, nc, "$JS.API.STREAM.DELETE."+stream, nil, new(answer))
	if err != nil && !hasCode(err, noStream) {
		return fmt.Errorf("delete stream %s: %w", stream, err)
	}
	return nil
}
