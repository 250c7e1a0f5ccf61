package cluster_test

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/s2"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// repacked returns a backup with one changed file, and with checksums that match.
func repacked(t *testing.T, whole []byte, name string, change func([]byte) []byte) []byte {
	t.Helper()
	var out, sums bytes.Buffer
	from, to := tar.NewReader(bytes.NewReader(whole)), tar.NewWriter(&out)
	for header, err := from.Next(); err == nil; header, err = from.Next() {
		content := must[[]byte](t)(io.ReadAll(from))
		switch header.Name {
		case name:
			content = change(content)
		case "SHA256SUMS":
			content = sums.Bytes()
		}

		header.Size = int64(len(content))
		_ = to.WriteHeader(header) // Close reports it
		_, _ = to.Write(content)
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(content), header.Name)
	}
	if err := to.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// backup --check needs no node, and accepts exactly the files that restore accepts.
func TestBackupCheckAgreesWithRestore(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t))
	mustRun(t, p, "function", "create", "--name", "f", "--file", tempFile(t, "f.py", printingCode))
	mustRun(t, p, "item", "create", "--name", "one", "--in", "0s", "--function", "f", "--wait")
	file := filepath.Join(t.TempDir(), "belfry.tar")
	mustRun(t, p, "backup", file)
	p.Kill()

	whole := readFile(t, file)
	flipped := slices.Clone(whole)
	flipped[bytes.Index(whole, []byte("S2sTwO"))+100] ^= 1
	const events, output = "BELFRY_EVENTS/stream.tar.s2", "BELFRY_LOGS/stream.tar.s2"
	half := func(content []byte) []byte { return content[:len(content)/2] }
	inEvents := func(old, changed string) []byte {
		return repacked(t, whole, events, func(content []byte) []byte {
			var packed bytes.Buffer
			w := s2.NewWriter(&packed)
			_, _ = w.Write(bytes.ReplaceAll(must[[]byte](t)(io.ReadAll(s2.NewReader(bytes.NewReader(content)))), []byte(old), []byte(changed)))
			_ = w.Close() // a buffer never fails
			return packed.Bytes()
		})
	}

	for name, c := range map[string]struct {
		content []byte
		status  int
		want    string
	}{
		"a whole backup":            {whole, 0, "can be restored"},
		"one that is packed again":  {inEvents("", ""), 0, "can be restored"},
		"an empty file":             {nil, 1, "does not begin like a backup"},
		"a truncated file":          {whole[:len(whole)-1], 1, "is truncated or modified"},
		"a flipped bit":             {flipped, 1, "is truncated or modified"},
		"half of the events":        {repacked(t, whole, events, half), 1, "cannot be restored (the events"},
		"half of the output":        {repacked(t, whole, output, half), 1, "cannot be restored (the output"},
		"events of a later release": {inEvents("belfry.function.created", "belfry.function.dreamed"), 1, "which wrote it"},
	} {
		t.Run(name, func(t *testing.T) {
			path := tempFile(t, "belfry.tar", string(c.content))
			out, errs, status := p.Belfry("backup", "--check", path)
			if status != c.status || !strings.Contains(out+errs, c.want) {
				t.Errorf("the check ends with %d: %s%s; want %d and %q", status, out, errs, c.status, c.want)
			}
			if _, errs, status := p.Belfry("restore", path, "--data", t.TempDir()); (status == 0) != (c.status == 0) {
				t.Errorf("the restore ends with %d: %s", status, errs)
			}
		})
	}

	piped := exec.Command(cluster.Binary(t), "backup", "--check", "-", "-o", "json")
	piped.Stdin = bytes.NewReader(whole)
	if out, err := piped.Output(); err != nil || !bytes.Contains(out, []byte(`"output_messages"`)) {
		t.Errorf("the check of standard input prints %s: %v", out, err)
	}
	if _, errs, status := p.Belfry("backup", "--check", file, "--data", p.Dir); status != 2 || !strings.Contains(errs, "leave --data out") {
		t.Errorf("with --data the check ends with %d: %s", status, errs)
	}
	if !bytes.Equal(readFile(t, file), whole) {
		t.Error("the check has changed the file")
	}
}
