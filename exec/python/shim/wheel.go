package shim

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"regexp"
	"strings"
)

// firstDay is 1 January 1980, the earliest date of a zip file.
const firstDay = 1<<5 | 1

// Wheel returns the file name and the content of the wheel valstorm, for a version of Belfry such as
// 0.1.0-dev+1c2c33a.2026-12-21. The content depends on that version and on Files alone.
func Wheel(belfryVersion string) (name string, content []byte, err error) {
	version, err := pythonVersion(belfryVersion)
	if err != nil {
		return "", nil, err
	}
	var file bytes.Buffer
	var record []byte
	archive := zip.NewWriter(&file)
	add := func(path string, text []byte) error {
		sum := sha256.Sum256(text)
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", path, base64.RawURLEncoding.EncodeToString(sum[:]), len(text))
		return store(archive, path, text)
	}
	err = fs.WalkDir(Files, "valstorm", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := Files.ReadFile(path)
		return errors.Join(err, add(path, text))
	})
	info := "valstorm-" + version + ".dist-info/"
	err = errors.Join(err, add(info+"LICENSE", license), add(info+"METADATA", fmt.Appendf(nil, metadata, version)), add(info+"WHEEL", wheelFile))
	err = errors.Join(err, store(archive, info+"RECORD", append(record, info+"RECORD,,\n"...)), archive.Close())
	return "valstorm-" + version + "-py3-none-any.whl", file.Bytes(), err
}

// store adds a file without compression, whose output may change with the version of Go. The header has the sizes, as
// installers that read a download as a stream need them there.
func store(archive *zip.Writer, path string, text []byte) error {
	header := &zip.FileHeader{
		Name: path, ReaderVersion: 20, CRC32: crc32.ChecksumIEEE(text), CompressedSize64: uint64(len(text)), UncompressedSize64: uint64(len(text)),
		ModifiedDate: firstDay, //nolint:staticcheck // CreateRaw ignores Modified
	}
	header.SetMode(0o644)
	w, err := archive.CreateRaw(header)
	if err == nil {
		_, err = w.Write(text)
	}
	return err
}

var (
	semantic     = regexp.MustCompile(`^(\d+\.\d+\.\d+)(?:-(dev|rc)(?:\.(\d+))?)?(?:\+([0-9a-z.-]+))?$`)
	leadingZeros = regexp.MustCompile(`\b0+(\d+)\b`)
)

// pythonVersion writes a version in the normal form of PEP 440. Only one of development names its commit, since package
// indexes refuse that part.
func pythonVersion(version string) (string, error) {
	found := semantic.FindStringSubmatch(version)
	switch {
	case found == nil:
		return "", fmt.Errorf("the version %q has no form in Python: build Belfry with make build", version)
	case found[2] == "":
		return found[1], nil
	case found[2] == "rc":
		return found[1] + "rc" + found[3], nil
	case found[4] == "":
		return found[1] + ".dev0", nil
	}
	return found[1] + ".dev0+" + leadingZeros.ReplaceAllString(strings.ReplaceAll(found[4], "-", "."), "$1"), nil
}
