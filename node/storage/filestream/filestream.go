// Package filestream keeps the bytes of attached files in a JetStream stream, in chunks.
//
// Each chunk has a subject of its own, PREFIX.files.RUN.DIGEST.INDEX, and replaces an earlier message of that subject. So a
// write can be repeated, and sequences mean nothing. The first file creates the stream. Until then, it reads as empty.
package filestream

import (
	"context"
	"encoding/json/v2"
	"errors"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	headerWork   = "Belfry-Work"
	headerUpload = "Belfry-Upload"
)

// ErrGone says that the stream does not have a chunk.
var ErrGone = errors.New("the chunk is not stored")

// Chunk is a part of a file.
type Chunk struct {
	File  string // a valid id
	Index int
	Data  []byte
	// Work is the id of the work that keeps the file while it is unfinished. It is stored here because it can outlast the
	// row of the file's run.
	Work string
	// Upload is zero for the file of a run.
	Upload Upload
}

// Upload describes a file that no event describes.
type Upload struct {
	Function string        `json:"function"`
	Size     int64         `json:"size"`
	SHA256   string        `json:"sha256"`
	Began    eventlog.Time `json:"began"` // when the leader got the first chunk
}

func (c Chunk) header() nats.Header {
	if c.Upload == (Upload{}) {
		return nats.Header{headerWork: {c.Work}}
	}

	upload, _ := json.Marshal(c.Upload) // its strings come from JSON
	return nats.Header{headerUpload: {string(upload)}}
}

func chunkOf(m *jetstream.RawStreamMsg) Chunk {
	c := Chunk{Data: m.Data, Work: m.Header.Get(headerWork)}
	_ = json.Unmarshal([]byte(m.Header.Get(headerUpload)), &c.Upload) // the file of a run has none
	return c
}

// Chunks is how many chunks a file has. An empty file has one.
func Chunks(size int64) int { return int(max(size-1, 0)/wire.FileChunkBytes) + 1 }

// Name is the name of the stream.
func Name(prefix string) string { return strings.ToUpper(wire.Prefix(prefix).String()) + "_FILES" }

func subjectRoot(prefix string) string { return wire.Prefix(prefix).String() + ".files." }

// Settings are those of a new stream. It has no limit in bytes, which NATS would reserve at the expense of events.
func Settings(prefix string, replicas int) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name: Name(prefix), Subjects: []string{subjectRoot(prefix) + ">"}, Storage: jetstream.FileStorage,
		Replicas: replicas, MaxMsgsPerSubject: 1,
	}
}

// Stream is the stream of files. It is safe for concurrent use.
type Stream struct {
	js     jetstream.JetStream
	prefix string
}

// New sends no request.
func New(js jetstream.JetStream, prefix string) *Stream { return &Stream{js: js, prefix: prefix} }

// Find returns the stream with its present settings and state, or jetstream.ErrStreamNotFound.
func (s *Stream) Find(ctx context.Context) (jetstream.Stream, error) {
	return s.js.Stream(ctx, Name(s.prefix))
}

// Create creates the stream with as many replicas as the event stream has, unless it exists.
func (s *Stream) Create(ctx context.Context) error {
	if _, err := s.Find(ctx); !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}

	events, err := s.js.Stream(ctx, eventlog.Prefix(s.prefix).Stream())
	if err != nil {
		return err
	}

	_, err = s.js.CreateStream(ctx, Settings(s.prefix, events.CachedInfo().Config.Replicas))
	return err
}

// Put returns when a chunk is stored.
func (s *Stream) Put(ctx context.Context, c Chunk) error {
	_, err := s.js.PublishMsg(ctx, &nats.Msg{Subject: s.subject(c.File, strconv.Itoa(c.Index)), Header: c.header(), Data: c.Data})
	return err
}

// Get returns a chunk, or ErrGone. The stream's leader answers, so Get sees each Put that has returned.
func (s *Stream) Get(ctx context.Context, file string, index int) (Chunk, error) {
	stream, err := s.Find(ctx)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return Chunk{}, ErrGone
	}
	if err != nil {
		return Chunk{}, err
	}

	m, err := stream.GetLastMsgForSubject(ctx, s.subject(file, strconv.Itoa(index)))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return Chunk{}, ErrGone
	}
	if err != nil {
		return Chunk{}, err
	}

	c := chunkOf(m)
	c.File = file
	c.Index = index
	return c, nil
}

// Count returns how many chunks of a file are stored.
func (s *Stream) Count(ctx context.Context, file string) (int, error) {
	state, err := s.state(ctx, s.subject(file, "*"))
	return len(state.Subjects), err
}

// Counts returns how many chunks are stored of each file of a run, by the id of the file.
func (s *Stream) Counts(ctx context.Context, run string) (map[string]int, error) {
	state, err := s.state(ctx, subjectRoot(s.prefix)+run+".>")

	counts := map[string]int{}
	for subject := range state.Subjects {
		counts[s.fileOf(subject)]++
	}
	return counts, err
}

// List returns the ids of all files that have a chunk, and the stream's last sequence.
func (s *Stream) List(ctx context.Context) (files []string, lastSeq uint64, err error) {
	state, err := s.state(ctx, subjectRoot(s.prefix)+">")

	listed := map[string]bool{}
	for subject := range state.Subjects {
		file := s.fileOf(subject)
		if !listed[file] && eventlog.RunOfFile(file) != "" {
			listed[file] = true
			files = append(files, file)
		}
	}
	return files, state.LastSeq, err
}

// Usage returns the size of one replica, and the number of its chunks.
func (s *Stream) Usage(ctx context.Context) (bytes int64, chunks int, err error) {
	state, err := s.state(ctx, "")
	return int64(state.Bytes), int(state.Msgs), err
}

// Remove removes the chunks of a file up to a sequence. Their bytes stay on disk until NATS compacts or deletes their block.
func (s *Stream) Remove(ctx context.Context, file string, lastSeq uint64) error {
	stream, err := s.Find(ctx)
	if err != nil {
		return err
	}
	return stream.Purge(ctx, jetstream.WithPurgeSubject(s.subject(file, "*")), jetstream.WithPurgeSequence(lastSeq+1))
}

// state returns the state of the stream, with the subjects that match a filter.
func (s *Stream) state(ctx context.Context, filter string) (jetstream.StreamState, error) {
	stream, err := s.Find(ctx)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return jetstream.StreamState{}, nil
	}
	if err != nil {
		return jetstream.StreamState{}, err
	}

	info := stream.CachedInfo()
	if filter != "" {
		info, err = stream.Info(ctx, jetstream.WithSubjectFilter(filter))
	}
	if err != nil {
		return jetstream.StreamState{}, err
	}
	return info.State, nil
}

func (s *Stream) subject(file, index string) string {
	digest := file[strings.LastIndex(file, "_")+1:]
	return subjectRoot(s.prefix) + eventlog.RunOfFile(file) + "." + digest + "." + index
}

func (s *Stream) fileOf(subject string) string {
	run, rest, _ := strings.Cut(strings.TrimPrefix(subject, subjectRoot(s.prefix)+eventlog.PrefixRun), ".")
	digest, _, _ := strings.Cut(rest, ".")
	return "fil_" + run + "_" + digest
}
