package credential

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func makeSecret(t *testing.T, path string) Secret {
	t.Helper()
	s, err := Make(path)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func publicKey(t *testing.T, s Secret, name string) string {
	t.Helper()
	key, err := s.Key(name)
	if err != nil {
		t.Fatal(err)
	}
	text, err := key.PublicKey()
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestMakeCreatesASecretOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), File)
	first := makeSecret(t, path)
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("got mode %v and error %v, want 0600", info.Mode(), err)
	}
	if again := makeSecret(t, path); again != first {
		t.Error("a second Make returned another secret")
	}
	read, err := Read(path)
	if err != nil || read != first {
		t.Errorf("Read returned another secret, or the error %v", err)
	}
	if other := makeSecret(t, filepath.Join(t.TempDir(), File)); other == first {
		t.Error("two files have the same secret")
	}
	left, err := filepath.Glob(path + "*")
	if err != nil || len(left) != 1 {
		t.Errorf("got files %v and error %v, want only the secret", left, err)
	}
}

func TestEachNameHasItsOwnKey(t *testing.T) {
	dir := t.TempDir()
	s, other := makeSecret(t, filepath.Join(dir, "a")), makeSecret(t, filepath.Join(dir, "b"))
	if first, again := publicKey(t, s, "one"), publicKey(t, s, "one"); first != again {
		t.Error("the same name got two keys")
	}
	if publicKey(t, s, "one") == publicKey(t, s, "two") || publicKey(t, s, "one") == publicKey(t, other, "one") {
		t.Error("two names or two secrets have the same key")
	}
}

func TestTheSecretIsNotPrinted(t *testing.T) {
	path := filepath.Join(t.TempDir(), File)
	s := makeSecret(t, path)
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, format := range []string{"%v", "%+v", "%#v", "%s"} {
		if shown := fmt.Sprintf(format, s); strings.Contains(shown, strings.TrimSpace(string(raw))) || shown != "(secret)" {
			t.Errorf("%s: got %s, want (secret)", format, shown)
		}
	}
}

func TestAnInvalidSecretIsRejected(t *testing.T) {
	good := strings.Repeat("ab", secretBytes)
	for name, content := range map[string]string{
		"empty":           "",
		"too short":       good[2:],
		"too long":        good + "ab",
		"not hexadecimal": strings.Repeat("zz", secretBytes),
		"only zeros":      strings.Repeat("00", secretBytes),
		"a large file":    strings.Repeat("x", fileBytesMax+1),
	} {
		path := filepath.Join(t.TempDir(), File)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Read(path)
		if err == nil || !strings.Contains(err.Error(), "contain no secret") || strings.Contains(err.Error(), "\n") || strings.Contains(err.Error(), good) {
			t.Errorf("%s: got error %v, want one line that says \"contain no secret\"", name, err)
		}
		if _, err := Make(path); err == nil {
			t.Errorf("%s: Make replaced the file, which locks out executors that have the old secret", name)
		}
	}
	missing := filepath.Join(t.TempDir(), File)
	if _, err := Read(missing); !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), "--credentials") {
		t.Errorf("a missing file: got error %v, want a hint to use --credentials", err)
	}
	if _, err := Read(t.TempDir()); err == nil || !strings.Contains(err.Error(), "contain no secret") {
		t.Errorf("a directory: got error %v", err)
	}
	if _, err := Make(filepath.Join(t.TempDir(), "none", File)); err == nil || !strings.Contains(err.Error(), "cannot be written") {
		t.Errorf("a missing directory: got error %v", err)
	}
}

// Protect lets only the owner of the file read the secret. Kubernetes opens the files of a volume to a group at each
// mount.
func TestProtectClosesTheSecretToOthers(t *testing.T) {
	for _, mode := range []os.FileMode{0o640, 0o660, 0o644, 0o600} {
		path := filepath.Join(t.TempDir(), File)
		before := makeSecret(t, path)
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		var output strings.Builder
		log := slog.New(slog.NewTextHandler(&output, nil))
		Protect(path, log)
		Protect(path, log)
		after, err := Read(path)
		if err != nil || after != before {
			t.Errorf("%v: the secret has changed or cannot be read: %v", mode, err)
		}
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%v: got mode %v and error %v, want 0600", mode, info.Mode(), err)
		}
		if lines := strings.Count(output.String(), "\n"); lines != 1 && mode != 0o600 || lines != 0 && mode == 0o600 {
			t.Errorf("%v: got log %q, want one line for a changed mode", mode, &output)
		}
	}
	Protect(filepath.Join(t.TempDir(), File), nil) // a missing file is ignored
}

// Make does not replace a damaged secret, because an operator may restore it from the copy of an executor.
func TestMakeKeepsADamagedSecret(t *testing.T) {
	path := filepath.Join(t.TempDir(), File)
	const damaged = "no secret"
	if err := os.WriteFile(path, []byte(damaged), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Make(path); err == nil || !strings.Contains(err.Error(), "restore it") || !strings.Contains(err.Error(), "remove it") {
		t.Errorf("got error %v, want one that says to restore or remove the file", err)
	}
	if raw, err := os.ReadFile(path); err != nil || string(raw) != damaged {
		t.Errorf("got the file %q and error %v, want it unchanged", raw, err)
	}
}

// Windows PowerShell writes UTF-16 with ">".
func TestASecretInUTF16IsRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), File)
	want := makeSecret(t, path)

	saved := []byte{0xff, 0xfe}
	for _, c := range fmt.Appendf(nil, "%x\r\n", want.bytes) {
		saved = append(saved, c, 0)
	}
	if err := os.WriteFile(path, saved, 0o600); err != nil {
		t.Fatal(err)
	}

	if got, err := Read(path); err != nil || got != want {
		t.Errorf("Read returned another secret, or the error %v", err)
	}
}
