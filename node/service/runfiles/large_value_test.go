package runfiles_test

import (
	"bytes"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/wait"
)

func partOf(content []byte, offset int64) api.Upload {
	chunk := chunkOf("", content, int(offset/wire.FileChunkBytes))
	return api.Upload{Function: "mail", Size: chunk.Size, SHA256: chunk.SHA256, Offset: offset, Data: chunk.Data}
}

// upload sends the parts that the leader asks for. It returns the id of the file, and the number of requests.
func (l *leader) upload(user string, content []byte) (id string, requests int) {
	l.t.Helper()
	var result api.Uploaded
	for ; result.File == ""; requests++ {
		var err error
		result, err = l.keeper.Upload(wait.Context(l.t), user, partOf(content, result.Next))
		if err != nil {
			l.t.Error(err)
			break
		}
	}
	return result.File, requests
}

// age makes an upload of threeChunks older.
func (l *leader) age(id string, by time.Duration) {
	l.t.Helper()
	for index := range 3 {
		chunk, _ := l.cfg.Stream.Get(wait.Context(l.t), id, index)
		chunk.Upload.Began = eventlog.TimeOf(time.Now().Add(-by))
		if err := l.cfg.Stream.Put(wait.Context(l.t), chunk); err != nil {
			l.t.Fatal(err)
		}
	}
}

func dataWith(file string) []byte { return fmt.Appendf(nil, `{"a": [{"belfry_file": %q}]}`, file) }

func (l *leader) queueWith(run, file string) {
	l.apply(run, &eventlog.RunCreated{Run: run, Data: dataWith(file)})
}

func (l *leader) cancelAgo(run string, ago time.Duration) {
	l.seq++
	e := eventlog.Event{Entity: eventlog.EntityRun, Subject: run, Time: eventlog.TimeOf(time.Now().Add(-ago)), Revision: l.seq, Data: &eventlog.Canceled{}}
	l.state.Evolve(&e, projection.At{Seq: l.seq})
}

func (l *leader) wantUsable(id string, want bool) {
	l.t.Helper()
	err := l.keeper.CheckUploads(wait.Context(l.t), dataWith(id))
	if want && err != nil || !want && !api.Is(err, api.NotFound) {
		l.t.Errorf("an item with the upload gets %v, want that it is usable: %t", err, want)
	}
}

func TestEqualUploadsAreStoredOnce(t *testing.T) {
	l := newLeader(t)

	var senders sync.WaitGroup
	for range 8 {
		senders.Go(func() { l.upload("ann", threeChunks()) })
	}
	senders.Wait()

	id, requests := l.upload("ann", threeChunks())
	if requests != 1 || l.chunks() != 3 {
		t.Errorf("a duplicate takes %d requests, and leaves %d chunks, want 1 and 3", requests, l.chunks())
	}
	if other, _ := l.upload("bob", threeChunks()); other == id {
		t.Error("another user gets the same file")
	}

	part, err := l.keeper.ReadUpload(wait.Context(t), api.ReadFile{File: id, Offset: 1 << 20}, func(string) error { return nil })
	if err != nil || !bytes.Equal(part.Data, threeChunks()[1<<20:]) || part.File.SHA256 != partOf(threeChunks(), 0).SHA256 {
		t.Errorf("got %+v and %v, want the end of the upload", part.File, err)
	}
}

func TestAnUploadStartsAgainAfterAFailover(t *testing.T) {
	l := newLeader(t)
	first, _ := l.keeper.Upload(wait.Context(t), "ann", partOf(threeChunks(), 0))
	l.restart()

	second, err := l.keeper.Upload(wait.Context(t), "ann", partOf(threeChunks(), first.Next))
	if first.Next != wire.FileChunkBytes || second != (api.Uploaded{}) || err != nil {
		t.Errorf("got %+v, %+v and %v, want requests for the second part and for the first", first, second, err)
	}
}

func TestARefusedUploadStoresNothing(t *testing.T) {
	l := newLeader(t)
	wantRefusal := func(code api.Code, change func(*api.Upload)) {
		t.Helper()
		in := partOf([]byte(`"text"`), 0)
		change(&in)

		if _, err := l.keeper.Upload(wait.Context(t), "ann", in); !api.Is(err, code) || l.chunks() != 0 {
			t.Errorf("got %v and %d chunks, want %s and none", err, l.chunks(), code)
		}
	}

	wantRefusal(api.Invalid, func(in *api.Upload) { in.Function = "" })
	wantRefusal(api.Invalid, func(in *api.Upload) { in.Size = -1 })
	wantRefusal(api.Invalid, func(in *api.Upload) { in.SHA256 = "*" })
	wantRefusal(api.Invalid, func(in *api.Upload) { in.Offset = 1 })
	wantRefusal(api.Invalid, func(in *api.Upload) { in.Data = []byte(`"else"`) })
	wantRefusal(api.TooLarge, func(in *api.Upload) { *in = partOf(make([]byte, l.cfg.FileBytes+1), 0) })

	l.cfg.TotalBytes = 5
	l.restart()
	wantRefusal(api.TooLarge, func(*api.Upload) {})

	l.leaderErr = api.Errorf(api.Unavailable, "", "another node leads")
	wantRefusal(api.Unavailable, func(*api.Upload) {})
}

func TestAnUploadWithoutAnItemExpires(t *testing.T) {
	l := newLeader(t)
	id, _ := l.upload("ann", threeChunks())
	l.wantUsable(id, true)
	l.wantAfterSweep(3)

	l.age(id, 40*time.Minute)
	l.wantUsable(id, false) // a sweep could choose it before the item is stored
	l.wantAfterSweep(3)

	l.age(id, 2*time.Hour)
	l.wantAfterSweep(0)
	l.wantUsable(id, false)
}

func TestASweepSparesAnUploadThatBeginsAgainMeanwhile(t *testing.T) {
	l := newLeader(t)
	id, _ := l.upload("ann", threeChunks())
	l.age(id, 2*time.Hour)

	l.afterRead = func() { l.upload("ann", threeChunks()) }
	l.wantAfterSweep(3)
	l.wantUsable(id, true)
}

func TestDataKeepsItsFilesUntilAfterTheLastEnd(t *testing.T) {
	for name, store := range map[string]func(*leader) string{
		"an upload": func(l *leader) string {
			id, _ := l.upload("ann", threeChunks())
			l.age(id, 24*time.Hour)
			return id
		},
		"a file of a pruned run": func(l *leader) string {
			id := l.attach(l.start(eventlog.RunCreated{Run: "run_owner"}), "a", threeChunks())
			l.state = projection.NewState()
			return id
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeader(t)
			id := store(l)
			l.queueWith("run_a", id)
			l.queueWith("run_b", id)
			l.cancelAgo("run_a", 2*time.Hour)
			l.wantAfterSweep(3)
			l.wantUsable(id, true)

			l.cancelAgo("run_b", 50*time.Minute)
			l.wantAfterSweep(3)

			l.cfg.Keep = 45 * time.Minute
			l.cfg.UploadGrace = l.cfg.Keep
			l.restart()
			l.wantAfterSweep(0)
		})
	}
}

func TestAnUploadThatItemsNeedIsNotWrittenAgain(t *testing.T) {
	l := newLeader(t)
	id, _ := l.upload("ann", threeChunks())
	l.age(id, 24*time.Hour)
	l.queueWith("run_a", id)

	if _, requests := l.upload("ann", threeChunks()); requests != 1 {
		t.Errorf("the upload takes %d requests, want 1", requests)
	}
}

func TestARewriteKeepsWhatDescribesAnUpload(t *testing.T) {
	l := newLeader(t)
	id, _ := l.upload("ann", threeChunks())
	before, _ := l.cfg.Stream.Get(wait.Context(t), id, 2)

	err := l.cfg.Stream.Rewrite(wait.Context(t), 1)

	after, _ := l.cfg.Stream.Get(wait.Context(t), id, 2)
	if err != nil || after.Upload != before.Upload || after.Upload == (filestream.Upload{}) {
		t.Errorf("got %+v and %v, want %+v", after.Upload, err, before.Upload)
	}
}
