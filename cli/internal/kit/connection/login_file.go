package connection

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// KeptLogin is the content of the file that belfry login writes.
type KeptLogin struct {
	URL              string   `json:"url"`           // of NATS or HTTP; several have commas between them
	HTTP             []string `json:"http,omitzero"` // the nodes' HTTP addresses at the time of the login
	Prefix           string   `json:"prefix"`
	Token            string   `json:"token"`
	Fingerprint      string   `json:"fingerprint,omitzero"`
	AllowUnencrypted bool     `json:"allow_unencrypted,omitzero"`
}

// LoginPath returns the path of the kept login.
func LoginPath() (string, error) {
	if path := os.Getenv("BELFRY_LOGIN_FILE"); path != "" {
		return path, nil
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", fmt.Errorf("there is no place for a login (%w): name a file in BELFRY_LOGIN_FILE", err)
	}
	return filepath.Join(dir, "belfry", "login.json"), nil
}

// ReadLogin returns the kept login, or an empty one. Services often have no home directory that they can read, so only
// a damaged file is an error.
func ReadLogin() (kept KeptLogin, _ error) {
	path, _ := LoginPath()
	text, _ := os.ReadFile(path)
	if len(text) > 0 && json.Unmarshal(text, &kept) != nil { // the parser's error could quote the token
		return KeptLogin{}, fmt.Errorf(`the login in %s is damaged: run "belfry logout", then "belfry login"`, path)
	}
	return kept, nil
}

// Write replaces the file in one step. Only its owner can read it.
func (k KeptLogin) Write(path string) error {
	text, err := json.Marshal(k)
	if err != nil {
		return err
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", path)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".login-*") // it has mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) //nolint:errcheck // it is gone after the rename
	_, err = f.Write(text)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// covers reports whether the login was kept for each of these addresses.
func (k KeptLogin) covers(addresses string) bool {
	kept := Servers(k.URL)
	return k.URL != "" && !slices.ContainsFunc(Servers(addresses), func(s string) bool { return !slices.Contains(kept, s) })
}

// Servers splits a list of addresses, and removes the schemes of NATS and final slashes.
func Servers(addresses string) (list []string) {
	for server := range strings.SplitSeq(addresses, ",") {
		server = strings.TrimPrefix(strings.TrimSpace(server), "nats://")
		server = strings.TrimRight(server, "/")
		list = append(list, strings.TrimPrefix(server, "tls://"))
	}
	return list
}

// SplitAddress splits an address, which may have a scheme; an invalid port is returned as 0.
func SplitAddress(addr string) (host string, port int) {
	if _, rest, found := strings.Cut(addr, "://"); found {
		addr = rest
	}
	host, text, _ := net.SplitHostPort(addr)
	port, _ = strconv.Atoi(text)
	return host, port
}
