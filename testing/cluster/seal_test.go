package cluster_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/minio/highwayhash"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// changeByte changes the last byte of a text in the first block of a stopped node, and mends the checksum of its record.
// Package blocks describes the format.
func changeByte(t *testing.T, p *cluster.Process, text string) {
	t.Helper()
	const head, sum, withHeader = 22, 8, 1 << 31
	file := filepath.Join(eventsDir(p), "msgs", "1.blk")
	block, err := os.ReadFile(file)
	at := bytes.Index(block, []byte(text))
	if err != nil || at < 0 {
		t.Fatalf("%s lacks %q: %v", file, text, err)
	}
	block[at+len(text)-1] ^= 1
	var record []byte
	for end := 0; end <= at; end += len(record) {
		record = block[end:][:binary.LittleEndian.Uint32(block[end:])&^withHeader]
	}
	subject, key := head+int(binary.LittleEndian.Uint16(record[20:])), sha256.Sum256([]byte(filepath.Base(eventsDir(p))+"-1"))
	covered := bytes.Join([][]byte{record[4:20], record[head:subject], record[subject+4 : len(record)-sum]}, nil)
	binary.LittleEndian.PutUint64(record[len(record)-sum:], highwayhash.Sum64(covered, key[:]))
	if err := os.WriteFile(file, block, 0o600); err != nil {
		t.Fatal(err)
	}
}

// Only a seal that was kept elsewhere shows a careful change: this log is too young to have one of its own.
func TestASealFindsOneChangedByte(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	create(t, p.Client(api.Admin), "pay", "def execute(current_user, **kwargs):\n    print('pay 1000')\n")
	create(t, p.Client(api.Admin), "later", runJournalCode)
	seal, _, _ := p.Belfry("audit", "seal")
	verify := func(when string, wantStatus int, want string, args ...string) {
		t.Helper()
		out, errs, status := p.Belfry(append([]string{"audit", "verify"}, args...)...)
		if status != wantStatus || !strings.Contains(out+errs, want) {
			t.Errorf("%s, audit verify %v ends with %d, want %d and %q:\n%s%s", when, args, status, wantStatus, want, out, errs)
		}
	}
	verify("before the change", 0, seal, "--seal", seal)
	verify("before the change", 1, "it was shortened", "--seal", "999"+seal)
	verify("with two seals", 1, "checks one log checksum", "--seal", "999"+seal, "--seal", seal)
	verify("with an empty seal", 1, "seal", "--seal", "")
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	changeByte(t, p, "pay 1000")
	p.Start()
	verify("with the old store", 1, "differs from the log checksum", "--seal", seal)
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(p.Dir, "state")); err != nil {
		t.Fatal(err)
	}
	p.Start()
	verify("with a new store", 0, "clean")
	verify("with a new store", 1, "differs from the log checksum", "--seal", seal)
}
