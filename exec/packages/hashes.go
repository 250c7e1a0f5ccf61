package packages

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

// release is a version of a package in a pylock.toml, as PEP 751 defines it.
type release struct {
	Name, Version string
	Wheels        []wheel
}

type wheel struct {
	URL, Path string // one is set
	Hashes    map[string]string
}

// completeHashes adds the hashes that uv leaves out. For a directory, or an index without hashes, uv hashes one wheel of each
// version, so another Python would find a mismatch. From an index with MD5 it takes hashes that it then refuses to install.
func (in *Installer) completeHashes(ctx context.Context, dir string, l *lock.Lock, lowest string) error {
	doubtful := slices.DeleteFunc(slices.Clone(l.Packages), func(p lock.Pin) bool { return len(p.Hashes) > 1 })
	if len(doubtful) == 0 {
		return nil
	}

	releases, err := in.listWheels(ctx, dir, lock.Lock{Packages: doubtful}, lowest)
	if errors.Is(err, errOldUV) && !slices.ContainsFunc(doubtful, func(p lock.Pin) bool { return len(p.Hashes) == 0 }) {
		return nil // the lock serves this Python
	}
	if err != nil {
		return err
	}

	for n := range l.Packages {
		p := &l.Packages[n]
		for _, r := range releases {
			if r.Name != p.Name || r.Version != p.Version {
				continue
			}
			hashes, err := in.hashesOf(ctx, r.Wheels)
			if err != nil {
				return fmt.Errorf("the index has no SHA-256 hash of %s %s, and its download has failed: %w", p.Name, p.Version, err)
			}
			p.Hashes = slices.Compact(slices.Sorted(slices.Values(append(hashes, p.Hashes...))))
		}

		if len(p.Hashes) == 0 {
			return fmt.Errorf("the index has no hash of a wheel of %s %s: choose another version", p.Name, p.Version)
		}
	}
	return nil
}

// listWheels finds the wheels of pinned versions, for all systems.
func (in *Installer) listWheels(ctx context.Context, dir string, l lock.Lock, lowest string) ([]release, error) {
	if err := os.WriteFile(filepath.Join(dir, "versions.in"), []byte(l.Versions()), 0o600); err != nil {
		return nil, err
	}

	_, err := in.fetch(ctx, dir, nil, "pip", "compile", "versions.in", "--output-file", "pylock.toml", "--format", "pylock.toml",
		"--no-deps", "--universal", "--python", in.python, "--python-version", lowest)
	if err != nil {
		return nil, err
	}

	text, err := os.ReadFile(filepath.Join(dir, "pylock.toml"))
	if err != nil {
		return nil, err
	}
	var listed struct{ Packages []release }
	err = toml.Unmarshal(text, &listed)
	return listed.Packages, err
}

// hashesOf returns the hashes of a version's wheels. It downloads wheels that have no strong hash. A version may have dozens,
// so it leaves out those of other platforms, unless there are no others.
func (in *Installer) hashesOf(ctx context.Context, wheels []wheel) (hashes []string, _ error) {
	isForeign := !slices.ContainsFunc(wheels, wheel.suitsPlatform)
	for _, w := range wheels {
		if hash := w.strongHash(); hash != "" {
			hashes = append(hashes, hash)
		} else if in.index.directory != "" || isForeign || w.suitsPlatform() {
			hash, err := in.hashOf(ctx, w)
			if err != nil {
				return nil, err
			}
			hashes = append(hashes, hash)
		}
	}
	return hashes, nil
}

func (w wheel) strongHash() string {
	for _, algorithm := range []string{"sha256", "sha384", "sha512"} {
		if digest := w.Hashes[algorithm]; digest != "" {
			return algorithm + ":" + digest
		}
	}
	return ""
}

// suitsPlatform says that the wheel may be for this system and processor, with any Python.
func (w wheel) suitsPlatform() bool {
	name, _, _ := strings.Cut(w.URL, "?")
	tags := name[strings.LastIndex(name, "-")+1:]
	if tags == "any.whl" {
		return true
	}
	if runtime.GOOS == "darwin" {
		return strings.Contains(tags, "macosx")
	}

	processor := map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[runtime.GOARCH]
	return strings.Contains(tags, runtime.GOOS) && strings.Contains(tags, processor)
}

// hashOf reads a wheel from the index. Earlier releases of uv list a directory without hashes.
func (in *Installer) hashOf(ctx context.Context, w wheel) (string, error) {
	if in.index.directory == "" {
		return in.download(ctx, w.URL)
	}

	name, err := url.PathUnescape(filepath.Base(cmp.Or(w.URL, w.Path)))
	if err != nil {
		return "", err
	}
	file, err := os.Open(filepath.Join(in.index.directory, name))
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // it was only read

	return sha256Of(file)
}

// download returns the hash of a file. Only the index's own server gets the password.
func (in *Installer) download(ctx context.Context, address string) (hash string, _ error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return "", errors.New("its URL is invalid")
	}
	request.Close = true
	if in.index.user != "" && originOf(request.URL) == in.index.origin {
		request.SetBasicAuth(in.index.user, in.password)
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", errors.Unwrap(err) // without the URL, which may contain a token
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}

	return sha256Of(response.Body)
}

func sha256Of(content io.Reader) (string, error) {
	sum := sha256.New()
	_, err := io.Copy(sum, content)
	return fmt.Sprintf("sha256:%x", sum.Sum(nil)), err
}

func originOf(u *url.URL) string { return strings.ToLower(u.Scheme + "://" + u.Host) }
