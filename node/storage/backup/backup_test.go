package backup_test

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

func must[T any](t *testing.T) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// streams are the two streams of a Belfry, on a server of their own.
type streams struct {
	t              *testing.T
	nc             *nats.Conn
	js             jetstream.JetStream
	events, output jetstream.Stream
}

func newServer(t *testing.T) *streams {
	t.Helper()
	return streamsOn(t, natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: t.TempDir()})))
}

func streamsOn(t *testing.T, nc *nats.Conn) *streams {
	t.Helper()
	const pending = 100_000 // above all that a test publishes: at the limit, a slow server makes a publish fail
	return &streams{t: t, nc: nc, js: must[jetstream.JetStream](t)(jetstream.New(nc, jetstream.WithPublishAsyncMaxPending(pending)))}
}

// create makes the streams of a prefix, which become s.events and s.output.
func (s *streams) create(prefix string) {
	s.t.Helper()
	create := func(name, word string) jetstream.Stream {
		return must[jetstream.Stream](s.t)(s.js.CreateStream(wait.Context(s.t), jetstream.StreamConfig{
			Name: strings.ToUpper(prefix) + name, Subjects: []string{prefix + word + ">"},
		}))
	}
	s.events, s.output = create("_EVENTS", ".events."), create("_LOGS", ".logs.")
}

func newStreams(t *testing.T, prefix string, messages int) *streams {
	t.Helper()
	s := newServer(t)
	s.create(prefix)
	for n := range messages {
		for _, subject := range []string{".events.n1", ".logs.n1.run"} {
			must[jetstream.PubAckFuture](t)(s.js.PublishAsync(prefix+subject, fmt.Append(nil, "message ", n), jetstream.WithMsgID(fmt.Sprint(n))))
		}
	}
	<-s.js.PublishAsyncComplete()
	return s
}

func (s *streams) save(ctx context.Context, kind string, to io.Writer) (saved api.SavedStream, err error) {
	name := map[string]string{api.BackupEvents: "BELFRY_EVENTS", api.BackupOutput: "BELFRY_LOGS"}[kind]
	saved.Settings, err = eventstream.Save(ctx, s.nc, name, to)
	return saved, err
}

func (s *streams) config() backup.Config { return backup.Config{Source: s.save, Prefix: "belfry"} }

func (s *streams) backup() []byte {
	var file bytes.Buffer
	must[backup.Written](s.t)(backup.Write(wait.Context(s.t), s.config(), &file, s.t.TempDir()))
	return file.Bytes()
}

// has checks that a stream has the messages of newStreams.
func (s *streams) has(stream jetstream.Stream, messages int) {
	s.t.Helper()
	if got := must[*jetstream.StreamInfo](s.t)(stream.Info(wait.Context(s.t))).State; got.Msgs != uint64(messages) || got.LastSeq != got.Msgs {
		s.t.Fatalf("the stream has %d messages up to sequence %d, want %d", got.Msgs, got.LastSeq, messages)
	}
	for _, n := range []int{0, messages / 2, messages - 1} {
		if m := must[*jetstream.RawStreamMsg](s.t)(stream.GetMsg(wait.Context(s.t), uint64(n+1))); string(m.Data) != fmt.Sprint("message ", n) {
			s.t.Errorf("sequence %d is %q", n+1, m.Data)
		}
	}
}

func TestAFileThatIsCutOrChangedIsRefused(t *testing.T) {
	whole := newStreams(t, "belfry", 3).backup()
	open := func(content []byte) error {
		file, err := backup.Read(bytes.NewReader(content), "the file")
		if err == nil {
			_ = file.Close()
		}
		return err
	}
	if err := open(whole); err != nil {
		t.Fatal(err)
	}
	for at := len(whole) - 1; at >= 0; at -= 7 {
		changed := slices.Clone(whole)
		changed[at] ^= 0x41
		const afterChecksum = 155 // in a header of tar: this byte has no meaning
		if open(whole[:at]) == nil || open(changed) == nil && at%512 != afterChecksum {
			t.Fatalf("a backup of %d bytes is accepted although it is cut or changed at byte %d", len(whole), at)
		}
	}
}

// A job that writes with >> makes such a file. A restore would take its oldest backup.
func TestAppendedBackupsAreRefusedWithTheWayToTheLast(t *testing.T) {
	older := newStreams(t, "belfry", 3).backup()
	newest := newStreams(t, "belfry", 5).backup()
	all := slices.Concat(older, older, newest)

	_, err := backup.Read(bytes.NewReader(all), "the file")

	_, hint, _ := strings.Cut(fmt.Sprint(err), "tail -c +")
	var first int
	if _, scanErr := fmt.Sscan(hint, &first); scanErr != nil {
		t.Fatalf("got %v, want a command that extracts the last backup", err)
	}
	if !bytes.Equal(all[first-1:], newest) {
		t.Errorf("tail -c +%d does not yield the last backup", first)
	}
}

// Tapes and dd fill their last block.
func TestABackupWithPaddingIsAccepted(t *testing.T) {
	padded := append(newStreams(t, "belfry", 3).backup(), make([]byte, 10240)...)

	file, err := backup.Read(bytes.NewReader(padded), "the file")
	if err != nil {
		t.Fatal(err)
	}
	_ = file.Close()
}

func TestABackupWithAMissingEventFailsAndKeepsTheEarlierFile(t *testing.T) {
	for _, missing := range []uint64{1, 5, 10} {
		s, dir := newStreams(t, "belfry", 10), t.TempDir()
		path := filepath.Join(dir, "belfry.tar")
		must[backup.Written](t)(backup.WriteFile(wait.Context(t), s.config(), path))
		earlier := must[[]byte](t)(os.ReadFile(path))
		if err := s.events.DeleteMsg(wait.Context(t), missing); err != nil {
			t.Fatal(err)
		}
		_, err := backup.WriteFile(wait.Context(t), s.config(), path)
		if !errors.Is(err, eventlog.ErrDamaged) || !strings.Contains(err.Error(), fmt.Sprintf("sequence %d is missing", missing)) {
			t.Errorf("without message %d the error is %v", missing, err)
		}
		if files := must[[]os.DirEntry](t)(os.ReadDir(dir)); len(files) != 1 || !bytes.Equal(must[[]byte](t)(os.ReadFile(path)), earlier) {
			t.Errorf("the folder has %v, want only the earlier backup, unchanged", files)
		}
	}
}

func TestAnInterruptedFillGoesOnUnderAnotherPrefix(t *testing.T) {
	const messages = 4500
	file := must[*backup.File](t)(backup.Read(bytes.NewReader(newStreams(t, "belfry", messages).backup()), "the file"))
	defer file.Close()
	to := newStreams(t, "drill", 0)
	for _, kind := range []string{api.BackupEvents, api.BackupOutput} {
		ctx, interrupt := context.WithCancel(wait.Context(t))
		if err := file.Fill(ctx, to.nc, "drill", kind, func(uint64, uint64) { interrupt() }); err == nil {
			t.Fatal("the fill was not interrupted")
		}
		wait.Until(t, "the fill has ended", func() bool { // messages of the first one may still arrive
			return file.Fill(wait.Context(t), to.nc, "drill", kind, func(uint64, uint64) {}) == nil
		})
	}
	to.has(to.events, messages)
	to.has(to.output, messages)
}

func TestAPurgeWaitsForABackupUntilThatEnds(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	sender := backup.NewSender(backup.SenderConfig{Node: s.nc, Callers: s.nc, Prefix: "belfry", Logger: slog.New(slog.DiscardHandler)})
	defer sender.Stop()
	chunks := must[*nats.Subscription](t)(s.nc.SubscribeSync(nats.NewInbox()))
	if err := sender.Send(api.Admin, api.Backup{Stream: api.BackupEvents, To: chunks.Subject}); err != nil {
		t.Fatal(err)
	}
	must[*nats.Msg](t)(chunks.NextMsgWithContext(wait.Context(t))) // the caller asks for no more
	if err := backup.CheckIdle(wait.Context(t), s.nc, "belfry"); !errors.Is(err, backup.ErrRunning) {
		t.Errorf("during the backup: got %v, want %v", err, backup.ErrRunning)
	}
	sender.Stop()
	if err := backup.CheckIdle(wait.Context(t), s.nc, "belfry"); err != nil {
		t.Errorf("after the backup: %v", err)
	}
}

// This sends the requests of "nats stream restore".
func TestAServerRestoresTheFoldersOfABackup(t *testing.T) {
	files := map[string][]byte{}
	for entries := tar.NewReader(bytes.NewReader(newStreams(t, "belfry", 20).backup())); ; {
		header, err := entries.Next()
		if err != nil {
			break
		}
		files[header.Name] = must[[]byte](t)(io.ReadAll(entries))
	}
	to := newServer(t)
	for _, name := range []string{"BELFRY_EVENTS", "BELFRY_LOGS"} {
		var answer struct {
			Deliver string         `json:"deliver_subject"`
			Error   jsontext.Value `json:"error"`
		}
		ask := func(subject string, body []byte) {
			reply := must[*nats.Msg](t)(to.nc.RequestWithContext(wait.Context(t), subject, body))
			if len(reply.Data) > 0 && (json.Unmarshal(reply.Data, &answer) != nil || answer.Error != nil) {
				t.Fatalf("the server answers %s", reply.Data)
			}
		}
		ask("$JS.API.STREAM.RESTORE."+name, files[name+"/backup.json"])
		ask(answer.Deliver, files[name+"/stream.tar.s2"])
		ask(answer.Deliver, nil)
		to.has(must[jetstream.Stream](t)(to.js.Stream(wait.Context(t), name)), 20)
	}
}
