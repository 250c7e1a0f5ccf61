package packages

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// Config says where packages come from, and where they are kept.
type Config struct {
	// Index is the URL of a package index, or a directory with wheels. Defaults to PyPI.
	Index string
	// Password is that of the user in Index.
	Password string
	// Cache is the directory for environments. Defaults to /var/cache/belfry for root, and else to belfry in the user's cache.
	Cache string
	// UV is the program: a path, or a name to look up in PATH and beside Python. Defaults to "uv".
	UV string
}

// WithDefaults returns c with its empty fields set.
func (c Config) WithDefaults() Config {
	c.UV = cmp.Or(c.UV, "uv")
	c.Cache = cmp.Or(c.Cache, os.Getenv("CACHE_DIRECTORY")) // of a systemd service
	if c.Cache == "" {
		base, err := os.UserCacheDir()
		if err != nil || os.Geteuid() == 0 { // the workers of root have other users, and cannot enter its home
			base = "/var/cache"
		}
		c.Cache = filepath.Join(base, "belfry")
	}
	return c
}

// Validate returns the first mistake in c. It never repeats Index, which may hold a password.
func (c Config) Validate() error {
	_, err := c.index()
	return err
}

// index is how uv learns of the index.
type index struct {
	args, env          []string
	directory          string // "" for a URL
	origin, path, user string // of a URL
}

func (c Config) index() (index, error) {
	u, err := url.Parse(c.Index)
	if c.Password != "" && (err != nil || u.User == nil) {
		return index{}, errors.New("--package-password-file needs a user: write --package-index like https://USER@example.com/simple")
	}
	if c.Index == "" {
		return index{}, nil
	}
	if info, err := os.Stat(c.Index); err == nil && info.IsDir() {
		dir, err := filepath.Abs(c.Index)
		return index{args: []string{"--no-index", "--find-links", (&url.URL{Scheme: "file", Path: dir}).String()}, directory: dir}, err
	}
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || strings.ContainsAny(c.Index, "?# ") {
		return index{}, errors.New("--package-index is neither a directory nor the URL of an index: write it like https://example.com/simple, or create the directory")
	}
	var env []string
	user := u.User.Username()
	if u.User != nil {
		_, given := u.User.Password()
		if !given && c.Password == "" {
			return index{}, errors.New("the user in --package-index needs a password: add --package-password-file FILE")
		}
		if given {
			return index{}, fmt.Errorf("the password of --package-index belongs in a file, as all users can read command lines: write --package-index %s://USER@%s%s --package-password-file FILE", u.Scheme, u.Host, u.Path)
		}
		// Not in the URL, which uv writes into messages and files.
		env, u.User = []string{"UV_INDEX_BELFRY_USERNAME=" + u.User.Username(), "UV_INDEX_BELFRY_PASSWORD=" + c.Password}, nil
	}
	return index{args: []string{"--default-index", "belfry=" + u.String()}, env: env, origin: originOf(u), path: u.EscapedPath(), user: user}, nil
}

// warningsOn names the indexes of a block that are not this one. They may have other packages of the same names.
func (x index) warningsOn(addresses []string) (warnings []string) {
	own := cmp.Or(x.directory, x.origin+strings.TrimRight(x.path, "/"), "https://pypi.org/simple")

	for _, address := range addresses {
		if address != own {
			warnings = append(warnings, fmt.Sprintf("tool.uv names the index %s, but the packages come from the executor's --package-index, "+
				"where the same names may belong to other authors: give that flag this URL, or remove the index from the block", address))
		}
	}
	return warnings
}
