package boltfile

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// usedStore returns a Raft store whose tree has branches and whose list of free pages is not empty.
func usedStore(t testing.TB, entries int) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "raft.db")
	store, err := raftboltdb.NewBoltStore(file)
	if err != nil {
		t.Fatal(err)
	}
	for from := 1; from <= entries; from += 100 {
		var logs []*raft.Log
		for n := range 100 {
			logs = append(logs, &raft.Log{Index: uint64(from + n), Term: 1, Data: make([]byte, 50+10*n)})
		}
		if err := store.StoreLogs(logs); err != nil {
			t.Fatal(err)
		}
		if err := store.DeleteRange(uint64(from), uint64(from+20)); err != nil {
			t.Fatal(err)
		}
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	return file
}

// Check finds damage to any number in the structure of a store, and names the page in one line.
func TestADamagedPageIsFound(t *testing.T) {
	file := usedStore(t, 300)
	intact, err := os.ReadFile(file)
	noError(t, err)
	if err := Check(file); err != nil {
		t.Fatalf("intact store: got error %v, want none", err)
	}
	refused, size := 0, os.Getpagesize()
	for page := 2; page < len(intact)/size; page++ {
		head := intact[page*size:][:pageHead]
		if binary.NativeEndian.Uint64(head) != uint64(page) {
			continue // it continues another page, or was never used
		}
		for _, at := range []int{0, 8, 10, 12, 16, 20, 24, 28, 32, 40} {
			damaged := bytes.Clone(intact)
			damaged[page*size+at] ^= 0x41
			damaged[page*size+at+1] ^= 0x10
			err := check(damaged)
			if err == nil {
				continue // the page is free
			}
			if refused++; !strings.HasPrefix(err.Error(), "page ") || strings.Contains(err.Error(), "\n") {
				t.Errorf("byte %d of page %d: got error %v, want one line that names the page", at, page, err)
			}
		}
	}
	if refused < 50 {
		t.Errorf("%d damaged stores were refused, want at least 50", refused)
	}
}

// Check accepts every store that bbolt writes: with small and long values, deletions at either end, and free lists
// of any length.
func TestAnIntactStoreIsAccepted(t *testing.T) {
	file := filepath.Join(t.TempDir(), "raft.db")
	random := rand.New(rand.NewPCG(1, 2))
	first, last := uint64(1), uint64(1)
	for round := range 150 {
		db, err := bbolt.Open(file, 0o600, &bbolt.Options{NoSync: true, NoGrowSync: true})
		noError(t, err)
		for range 5 {
			noError(t, db.Update(func(tx *bbolt.Tx) error {
				conf, err := tx.CreateBucketIfNotExists([]byte("conf"))
				noError(t, err)
				noError(t, conf.Put([]byte("CurrentTerm"), binary.BigEndian.AppendUint64(nil, random.Uint64())))
				logs, err := tx.CreateBucketIfNotExists([]byte("logs"))
				noError(t, err)
				for range random.IntN(60) {
					noError(t, logs.Put(binary.BigEndian.AppendUint64(nil, last), make([]byte, random.IntN(1+random.IntN(20_000)))))
					last++
				}
				for range random.IntN(70) {
					if first < last && random.IntN(10) > 0 {
						noError(t, logs.Delete(binary.BigEndian.AppendUint64(nil, first)))
						first++
					} else if first < last {
						last--
						noError(t, logs.Delete(binary.BigEndian.AppendUint64(nil, last)))
					}
				}
				return nil
			}))
		}
		noError(t, db.Close())
		if err := Check(file); err != nil {
			t.Fatalf("intact store in round %d: got error %v, want none", round, err)
		}
	}
}

func BenchmarkCheck(b *testing.B) {
	file := usedStore(b, 10_000)
	info, err := os.Stat(file)
	if err != nil {
		b.Fatal(err)
	}
	b.SetBytes(info.Size())
	for b.Loop() {
		if err := Check(file); err != nil {
			b.Fatal(err)
		}
	}
}

// noError ends the test if err is not nil.
func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
