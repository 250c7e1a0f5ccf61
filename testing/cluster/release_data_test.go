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
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
)

var recordData = flag.Bool("record", false, "store the data that the releases in UPGRADE_FROM write, in testing/golden/releases")

// releaseData is what nodes of a release have left: their data directories, and further files such as a backup.
type releaseData struct {
	release, name string
	nodes         []*cluster.Process
	// write runs the nodes with the release's program, and may put further files into dir.
	// Work that it leaves must still wait in decades.
	write func(program, dir string)
}

// load gives the nodes their data, and returns the directory of the further files. The nodes are then stopped, and have
// the present program. The data comes from testing/golden/releases, unless UPGRADE_FROM names the release.
func (d releaseData) load(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	archive := filepath.Join("../golden/releases", d.release, d.name+".tar.gz")
	nodeDir := func(n int) string { return filepath.Join(dir, fmt.Sprint("data", n+1)) }

	if !slices.Contains(requestedReleases(), d.release) {
		out, err := exec.Command("tar", "-xzf", archive, "--no-same-owner", "-C", dir).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %sTo store the data, run: UPGRADE_FROM=%s go test ./testing/cluster -run TestUpgrades -record", err, out, d.release)
		}

		for n, p := range d.nodes {
			cluster.Copy(t, p.Dir, nodeDir(n))
		}
		return dir
	}

	d.write(cluster.Release(t, d.release), dir)
	for _, p := range slices.Backward(d.nodes) {
		if err := p.Stop(); err != nil {
			t.Fatalf("the release ends with %v: %s", err, p.Stderr())
		}
		p.Program = ""
	}

	if *recordData && !t.Failed() {
		for n, p := range d.nodes {
			cluster.Copy(t, nodeDir(n), p.Dir)
		}
		writeArchive(t, archive, dir)
	}
	return dir
}

// firstRecordedPort is below the ports of package port. Members dial the addresses in their data until they learn the
// new ones, and must not reach the nodes of another test there.
const firstRecordedPort = 9700

var recordedPorts atomic.Int32 // how many are taken

// useProgram prepares some members for releaseData.write.
func useProgram(m *cluster.Members, nodes []*cluster.Process, program string) {
	for _, p := range nodes {
		p.Program = program
	}
	if !*recordData {
		return
	}

	next := func() string { return fmt.Sprint("127.0.0.1:", firstRecordedPort+recordedPorts.Add(1)-1) }
	addresses := map[*cluster.Process][4]string{}
	for _, p := range nodes {
		addresses[p] = [4]string{next(), next(), next(), next()}
	}
	m.Move(addresses)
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
