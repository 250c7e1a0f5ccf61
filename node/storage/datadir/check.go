package datadir

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

// slowCheck is how long a check may take before the node logs that it reads all files.
const slowCheck = time.Second

// Check reads the data directory of a single node before anything in it changes. It returns nil if
// all acknowledged events can be read, or if the directory never had an event. Otherwise the error
// names the damaged file and says what to do, in one line. It is a LastingError if another start cannot help.
func (d *Dir) Check(ctx context.Context, log *slog.Logger) error {
	return lasting(d.streams(log).check(ctx))
}

// WriteIndex saves the NATS server from reading the events that Check has just read. Call it right before the server of a
// single node starts. It is not part of Check, because a backup and a refused start must change no file.
func (d *Dir) WriteIndex(log *slog.Logger) {
	if d.index == nil {
		return
	}
	if err := d.index.Write(); err != nil {
		log.Warn("this start takes longer, because the index of the event stream cannot be written", "error", err)
	}
}

// CheckStreams reads the event stream's files again while the node runs, with its streams closed. It
// accepts an incomplete last write, because a write that a full disk interrupts is not acknowledged.
func (d *Dir) CheckStreams(ctx context.Context, stream membership.Stream, log *slog.Logger) error {
	return d.streams(log).checkAgain(ctx, stream)
}

// CheckCopy checks the directory of a member. It need not read the events, because the other members
// have them, too. It returns an error if the NATS server could not open a file. If the output of functions
// or the files of runs are damaged, it moves them aside.
func (d *Dir) CheckCopy(log *slog.Logger) error {
	s := d.streams(log)
	if fault := blocks.Access(d.Store(), s.output, s.files); fault != nil && !errors.Is(fault, fs.ErrNotExist) && !IsDamage(fault) {
		return Explain(fault, d.Path)
	}
	return s.clearDamaged()
}

// streams are the files of the streams in a data directory. No NATS server uses them meanwhile.
type streams struct {
	dir *Dir
	log *slog.Logger
	// These are the folders of the streams: of events, of the output of functions, and of the files of runs.
	events, output, files string
}

func (d *Dir) streams(log *slog.Logger) *streams {
	prefix := d.Identity.Prefix
	return &streams{
		dir: d, log: log,
		events: broker.StreamDir(d.Store(), eventlog.Prefix(prefix).Stream()),
		output: broker.StreamDir(d.Store(), wire.Prefix(prefix).LogsStream()),
		files:  broker.StreamDir(d.Store(), filestream.Name(d.Identity.PrefixOrDefault())),
	}
}

func (s *streams) check(ctx context.Context) error {
	raft, err := membership.StoredState(s.dir.Path)
	noRaft := errors.Is(err, fs.ErrNotExist)
	if err != nil && !noRaft {
		return Explain(err, s.dir.Path)
	}
	acked, err := s.dir.ackedSeq(raft.Stream)
	if err != nil {
		return err
	}
	_, noSnapshot := os.Stat(s.dir.Join(SnapshotFile)) // earlier versions did not set Identity.Served
	served := s.dir.Identity.Served || noSnapshot == nil || acked > 0

	begun := time.Now()
	slow := time.AfterFunc(slowCheck, func() { s.log.Info("reading all files of the event stream before anything is changed") })
	defer slow.Stop()
	found, err := blocks.Check(ctx, s.events)
	noEvents := errors.Is(err, fs.ErrNotExist)
	switch {
	case err != nil && !noEvents:
		return err
	case noRaft && (served || found.LastSeq > 0):
		return fmt.Errorf("%w: %s is missing, which has the id of the node's event stream: %s", eventlog.ErrDamaged, s.dir.Join(raftDir), restore("it"))
	case noEvents && served:
		return fmt.Errorf("%w: %s is missing, with all events up to sequence %d: %s", eventlog.ErrDamaged, s.events, acked, restore("it"))
	case noRaft || noEvents:
		return nil // nothing was ever stored
	}
	if err := s.compare(found, raft.Stream, acked); err != nil {
		return err
	}
	s.dir.index = new(found.Index)
	if took := time.Since(begun); took > slowCheck {
		s.log.Info("the event stream's files were read", "seq", found.LastSeq, "took", took.Round(time.Millisecond))
	}
	if err := s.checkAccess(); err != nil {
		return err
	}
	if err := checkSecret(s.dir.Join(credential.File)); err != nil {
		return err
	}
	return s.clearDamaged()
}

func (s *streams) checkAgain(ctx context.Context, stream membership.Stream) error {
	acked, err := s.dir.ackedSeq(stream)
	if err != nil {
		return err
	}
	found, err := blocks.Check(ctx, s.events)
	if err != nil {
		return err
	}
	return errors.Join(s.compare(found, stream, acked), s.checkAccess())
}

// compare checks that the event stream's files have everything up to acked, and belong to stream.
func (s *streams) compare(found blocks.Report, stream membership.Stream, acked uint64) error {
	messages := filepath.Join(s.events, "msgs")
	switch fault := found.Fault; {
	case fault != nil && fault.Last && fault.FromSeq > acked:
		s.log.Warn("the last write to the event stream was interrupted; nothing that was acknowledged is lost", "file", fault.File, "seq", fault.FromSeq)
	case fault != nil:
		return Explain(fault, s.dir.Path)
	}
	if found.LostBeginning() {
		return fmt.Errorf("%w: %s begins at sequence %d, the files before it are missing: %s", eventlog.ErrDamaged, messages, found.FirstSeq, restore("them"))
	}
	if found.LastSeq < acked {
		return fmt.Errorf("%w: %s ends at sequence %d and had reached %d: %s", eventlog.ErrDamaged, messages, found.LastSeq, acked, restore("its newest files"))
	}
	if found.LastSeq == 0 {
		return nil
	}
	first, err := eventlog.Decode(found.First)
	if err != nil {
		return fmt.Errorf("%w: the first message of %s cannot be read (%w): use the version of belfry that wrote it", eventlog.ErrDamaged, s.events, err)
	}
	if made := streamOf(&first[0]); made != "" && made != stream.ID && s.dir.Identity.Origin == "" { // a restore gives it another id
		return fmt.Errorf("%w: %s has event stream %s, but %s belongs to %s: restore both from the same copy of the data directory",
			eventlog.ErrDamaged, s.dir.Store(), made, s.dir.Join(raftDir), stream.ID)
	}
	return nil
}

// streamOf returns the id that the first event of a stream gives it, or that a mark repeats.
func streamOf(e *eventlog.Event) string {
	mark, is := e.Data.(*eventlog.HistoryBegun)
	if !is {
		return eventlog.StreamOf(e)
	}
	var state struct {
		Cluster struct {
			Stream string `json:"stream"`
		} `json:"cluster"`
	}
	_ = json.Unmarshal(mark.State, &state) // the scheduler refuses a mark that cannot be read
	return state.Cluster.Stream
}

// checkAccess returns an error if the NATS server could not open a file, because it would then delete
// the stream.
func (s *streams) checkAccess() error {
	if err := checkOpenFiles(s.dir.Path); err != nil {
		return Explain(err, s.dir.Path)
	}
	for _, folder := range []string{raftDir, natsDir} {
		if fault := blocks.Access(s.dir.Join(folder), s.output, s.files); fault != nil {
			return Explain(fault, s.dir.Path)
		}
	}
	return nil
}

// clearDamaged moves aside the damaged streams without which a node can start.
func (s *streams) clearDamaged() error {
	err := s.clear(s.output, func(log *slog.Logger) {
		log.Warn("the output that functions printed earlier cannot be read; it was moved aside")
	})
	if err != nil {
		return err
	}

	return s.clear(s.files, func(log *slog.Logger) {
		log.Warn("the stream with the files of runs cannot be read; it was moved aside")
	})
}

// clear moves a stream aside if it is damaged, so that a new one can take its place. If this user only lacks
// permission for the files, clear returns an error and leaves them, because they are readable again when
// the permissions are right.
func (s *streams) clear(dir string, warn func(*slog.Logger)) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	fault := blocks.Access(dir)
	if fault != nil && !IsDamage(fault) {
		return Explain(fault, s.dir.Path)
	}
	if fault == nil {
		fault = blocks.CheckSettings(dir)
	}
	if fault == nil {
		return nil
	}
	// The target is outside the folder of the streams. There, the server would take it for a stream.
	aside, err := MoveAside(dir, s.dir.Join(natsDir, filepath.Base(dir)), "damaged")
	if err != nil {
		return fmt.Errorf("%s is damaged (%w), and cannot be moved aside: %w", dir, fault, err)
	}
	warn(s.log.With("cause", fault, "to", aside))
	return nil
}

// openFilesMin is how many more files a start must be able to open. The NATS server needs about 30,
// and one for each connection.
const openFilesMin = 128

// checkOpenFiles returns an error if this process cannot open openFilesMin files at once.
func checkOpenFiles(dir string) (err error) {
	var open [openFilesMin]*os.File
	for n := range open {
		if open[n], err = os.Open(dir); err != nil {
			break
		}
	}
	for _, f := range open {
		_ = f.Close() // it was only read, or is nil
	}
	return err
}

// checkSecret returns an error if the secret of executors exists but cannot be used.
func checkSecret(file string) error {
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		return nil // the start creates one
	}
	_, err := credential.Make(file) // reads the one that exists
	return err
}
