package backup

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// tarBlock is the unit of a tar file. Zeros fill each file up to it, and two blocks of them end the whole.
const tarBlock = 512

// File is a backup that is whole.
type File struct {
	Manifest Manifest
	// Sum tells this backup from all others.
	Sum string

	closer io.Closer
	parts  map[string]*io.SectionReader // by name
}

// Open reads a whole backup, and refuses it if a byte is missing or changed. The caller closes it.
func Open(path string) (*File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be read (%w): name a file of \"belfry backup\"", path, errors.Unwrap(err))
	}
	if info, err := file.Stat(); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
		defer file.Close() //nolint:errcheck // it was only read
		return Read(file, path)
	}
	return check(file, file, path)
}

// Read is Open for a backup that can be read only once. It keeps a temporary copy. Errors use name.
func Read(from io.Reader, name string) (*File, error) {
	copied, err := newSpool("")
	if err != nil {
		return nil, err
	}
	if _, err := io.Copy(copied, from); err != nil {
		return nil, errors.Join(fmt.Errorf("keep %s in the folder of TMPDIR: %w", name, err), copied.Close())
	}
	return check(copied, copied, name)
}

// Close closes the file.
func (f *File) Close() error { return f.closer.Close() }

func check(content io.ReaderAt, closer io.Closer, name string) (*File, error) {
	f := &File{closer: closer, parts: map[string]*io.SectionReader{}}
	err := f.index(content)
	last := lastBackupAt(content)

	switch {
	case f.Manifest.Format == 0:
		err = fmt.Errorf("%s does not begin like a backup: name a file of \"belfry backup\", which is not empty, encrypted or compressed", name)
	case f.Manifest.Format > formatFiles:
		err = fmt.Errorf("%s has format %d, this version of belfry knows %d: use %s, which wrote it", name, f.Manifest.Format, formatFiles, f.Manifest.Version)
	case err != nil:
		err = fmt.Errorf("%s is truncated or modified (%w): use another copy of it, or an earlier backup", name, err)
	case last > 0:
		err = fmt.Errorf("%s has several backups, as after >>: extract the last one with \"tail -c +%d FILE > last.tar\"", name, last+1)
	default:
		return f, nil
	}
	return nil, errors.Join(err, f.Close())
}

// index finds the parts, and compares them with their checksums.
func (f *File) index(content io.ReaderAt) error {
	whole := io.NewSectionReader(content, 0, 1<<62)
	files := tar.NewReader(whole)
	var sums []byte
	for {
		header, err := files.Next()
		if err != nil {
			return fmt.Errorf("%s is missing: %w", sumsFile, err)
		}
		start, _ := whole.Seek(0, io.SeekCurrent) // it never fails
		sum := sha256.New()
		if _, err := io.Copy(sum, files); err != nil { //nolint:gosec // tar does not compress
			return fmt.Errorf("%s: %w", header.Name, err)
		}
		f.parts[header.Name] = io.NewSectionReader(content, start, header.Size)
		if header.Name == manifestFile {
			if err := json.UnmarshalRead(f.part(manifestFile), &f.Manifest); err != nil {
				return err
			}
		}
		zeros := -header.Size & (tarBlock - 1)
		if header.Name == sumsFile {
			zeros += 2 * tarBlock
		}
		if !isZero(content, start+header.Size, zeros) {
			return fmt.Errorf("%s does not end where it should", header.Name)
		}
		if header.Name != sumsFile {
			sums = appendSum(sums, sum.Sum(nil), header.Name)
			continue
		}
		if want := sha256.Sum256(sums); !bytes.Equal(sum.Sum(nil), want[:]) {
			return fmt.Errorf("its files do not match %s", sumsFile)
		}
		if f.parts[streamName(f.Manifest.Prefix, api.BackupEvents)+messagesFile] == nil {
			return errors.New("it has no events")
		}
		f.Sum = fmt.Sprintf("%x", sum.Sum(nil))
		return nil
	}
}

// lastBackupAt returns the offset of the last backup among several that were appended to each other, or else 0.
// It reads only headers, and ignores a last one that is incomplete.
func lastBackupAt(content io.ReaderAt) (last int64) {
	whole := io.NewSectionReader(content, 0, 1<<62)
	for {
		start, _ := whole.Seek(0, io.SeekCurrent) // it never fails
		if !skipBackup(tar.NewReader(whole)) {
			return last
		}
		last = start
	}
}

// skipBackup reads to the end of an archive, and says whether that ends like a backup.
func skipBackup(files *tar.Reader) bool {
	var lastName string
	for {
		header, err := files.Next()
		if err != nil {
			return errors.Is(err, io.EOF) && lastName == sumsFile
		}
		lastName = header.Name
	}
}

func isZero(content io.ReaderAt, at, bytes int64) bool {
	found := make([]byte, bytes)
	n, _ := content.ReadAt(found, at)
	return n == len(found) && !slices.ContainsFunc(found, func(b byte) bool { return b != 0 })
}

// part returns the content of a file, from its beginning. A missing one is empty.
func (f *File) part(name string) io.Reader {
	if p := f.parts[name]; p != nil {
		return io.NewSectionReader(p, 0, p.Size())
	}
	return bytes.NewReader(nil)
}
