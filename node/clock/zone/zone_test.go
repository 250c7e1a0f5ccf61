package zone_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/node/clock/zone"
)

// Load finds zones by their names in the IANA database, and nothing else: no files beside them, and not the zone of the
// machine.
func TestLoad(t *testing.T) {
	var zones zone.Database
	for name, known := range map[string]bool{
		"Europe/Berlin": true, "America/Argentina/Buenos_Aires": true, "Asia/Calcutta": true, "CET": true, "Etc/GMT-2": true,
		"": false, "Local": false, "localtime": false, "europe/berlin": false, "Europe": false, "Europe/Bonn": false,
		"../zoneinfo/Europe/Berlin": false, "/usr/share/zoneinfo/Europe/Berlin": false, "Europe/../Europe/Berlin": false, "posix/Europe/Berlin": false,
	} {
		found := zones.Load(name)
		if (found != nil) != known || known && (found.String() != name || zones.Load(name) != found) {
			t.Errorf("%q: found is %v, want %v, and the same zone each time", name, found, known)
		}
	}
}

func TestVersion(t *testing.T) {
	for file, c := range map[string]struct{ text, want string }{
		"tzdata.zi": {"# version 2031c\n# This zic input file is in the public domain.\n", "2031c"},
		"+VERSION":  {"2031d\n", "2031d"},
		"zone.tab":  {"2031e\n", "unknown"},
	} {
		dir := t.TempDir()
		if err := errors.Join(os.Mkdir(filepath.Join(dir, "America"), 0o700), os.WriteFile(filepath.Join(dir, file), []byte(c.text), 0o600)); err != nil {
			t.Fatal(err)
		}
		t.Setenv("ZONEINFO", dir)
		if got := zone.Version(); got != c.want {
			t.Errorf("with %s: got %s, want %s", file, got, c.want)
		}
	}
}
