package cluster_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/releases"
)

// The releases whose data tests treat differently from that of later ones.
const (
	firstRelease     = "e03f9a2"
	releaseOfCluster = "1c2c33a"
	releaseOfSteps   = "d5bd543"  // the first with rules and steps
	releaseOfBackups = "dc8552f8" // the first with backups and single sign-on
)

func hasSteps(release string) bool   { return release != firstRelease && release != releaseOfCluster }
func hasBackups(release string) bool { return hasSteps(release) && release != releaseOfSteps }

var recordData = flag.Bool("record", false, "store the data that the last release writes, in testing/golden/releases")

func archiveOf(release, name string) string {
	return filepath.Join("../golden/releases", release, name+".tar.gz")
}

// archivedNode returns the data directory of a node in an unpacked archive. n begins at 0.
func archivedNode(dir string, n int) string { return filepath.Join(dir, fmt.Sprint("data", n+1)) }

// loadRelease gives stopped nodes the data directories that a release has left. It returns the directory of the archive's
// further files, such as a backup.
func loadRelease(t *testing.T, release, name string, nodes ...*cluster.Process) (dir string) {
	t.Helper()
	dir = t.TempDir()

	out, err := exec.Command("tar", "-xzf", archiveOf(release, name), "--no-same-owner", "-C", dir).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %sTo store the data of the last release, run: go test ./testing/cluster -run TestRecordTheLastRelease -record", err, out)
	}

	for n, p := range nodes {
		cluster.Copy(t, p.Dir, archivedNode(dir, n))
	}
	return dir
}

// firstRecordedPort is below the ports of package port. Members dial the addresses in their data until they learn the
// new ones, and must not reach the nodes of another test there.
const firstRecordedPort = 9700

func TestRecordTheLastRelease(t *testing.T) {
	if !*recordData {
		t.Skip("-record runs it")
	}

	single := cluster.New(t)
	single.Program = cluster.LastRelease(t)
	single.Start()
	recordRelease(t, "single", single)

	m := cluster.NewMembers(t, 3)
	addresses := map[*cluster.Process][4]string{}
	for n, p := range m.Nodes {
		address := func(k int) string { return fmt.Sprint("127.0.0.1:", firstRecordedPort+4*n+k) }
		addresses[p] = [4]string{address(0), address(1), address(2), address(3)}
		p.Program = cluster.LastRelease(t)
	}
	m.Move(addresses)
	m.Start()
	recordRelease(t, "cluster", m.Nodes...)
}

// recordRelease leaves work on running nodes of the last release, stops them, and stores their data.
func recordRelease(t *testing.T, name string, nodes ...*cluster.Process) {
	t.Helper()
	dir := t.TempDir()
	(&upgrade{t: t, steps: true}).leaveWork(nodes[0], dir)

	for n, p := range slices.Backward(nodes) {
		if err := p.Stop(); err != nil {
			t.Fatalf("the release ends with %v: %s", err, p.Stderr())
		}
		cluster.Copy(t, archivedNode(dir, n), p.Dir)
	}

	if !t.Failed() {
		writeArchive(t, archiveOf(releases.Last(), name), dir)
	}
}

// writeArchive stores a directory as a compressed tar file.
func writeArchive(t *testing.T, archive, dir string) {
	t.Helper()
	var plain bytes.Buffer
	files := tar.NewWriter(&plain)
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return addToArchive(files, dir, name, entry)
	})
	if err := errors.Join(err, files.Close()); err != nil {
		t.Fatal(err)
	}

	for _, local := range []string{os.TempDir(), must[string](t)(os.UserHomeDir()), must[string](t)(filepath.Abs("../.."))} {
		if bytes.Contains(plain.Bytes(), []byte(filepath.Clean(local)+"/")) {
			t.Fatalf("the data contains the path %s: store only data that is valid on any machine", local)
		}
	}

	var compressed bytes.Buffer
	compressor := gzip.NewWriter(&compressed)
	must[int64](t)(plain.WriteTo(compressor))
	if err := compressor.Close(); err != nil {
		t.Fatal(err)
	}

	if err := os.MkdirAll(filepath.Dir(archive), 0o755); err != nil {
		t.Fatal(err)
	}
	writeDataFile(t, archive, compressed.Bytes())
}

// addToArchive leaves out the owner and the times, which tar.Writer.AddFS would store.
func addToArchive(files *tar.Writer, dir, name string, entry fs.DirEntry) error {
	info, err := entry.Info()
	if err != nil {
		return err
	}

	mode := int64(info.Mode().Perm())
	if entry.IsDir() {
		return files.WriteHeader(&tar.Header{Name: name + "/", Mode: mode})
	}

	content, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		return err
	}
	if err := files.WriteHeader(&tar.Header{Name: name, Mode: mode, Size: int64(len(content))}); err != nil {
		return err
	}

	_, err = files.Write(content)
	return err
}

func writeDataFile(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path, content, 0o644); err != nil {
		t.Fatal(err)
	}
}
