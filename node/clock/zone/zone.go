// Package zone loads time zones.
//
// The database of the machine counts, so that its updates reach Belfry. A machine without one gets
// the database that is built into the program.
package zone

import (
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"
	_ "time/tzdata" // the database for machines without one
)

// Database keeps the zones that it has loaded, so a name means the same zone until the process
// ends. The zero Database is ready for use, also by several goroutines.
type Database struct{ loaded sync.Map }

// Load finds a zone by its name, such as Europe/Berlin. It returns nil for an unknown name.
func (d *Database) Load(name string) *time.Location {
	if zone, ok := d.loaded.Load(name); ok {
		return zone.(*time.Location)
	}
	// All names of zones begin with a capital. Others are "", and files such as localtime. Some disks
	// ignore the case, and would find europe/berlin, too.
	if name == "" || name[0] < 'A' || name[0] > 'Z' || name == "Local" {
		return nil
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	known, _ := d.loaded.LoadOrStore(name, zone)
	return known.(*time.Location)
}

// Version names the release of the database that Load reads first, such as 2025b. It is "unknown" if the files do
// not say, and "built-in" on a machine without them.
func Version() string {
	// The places of package time, in its order.
	for _, place := range []string{os.Getenv("ZONEINFO"), "/usr/share/zoneinfo", "/usr/share/lib/zoneinfo", "/usr/lib/locale/TZ", "/etc/zoneinfo"} {
		_, err := os.Stat(filepath.Join(place, "America"))
		if place == "" || err != nil && filepath.Ext(place) != ".zip" {
			continue
		}
		for _, name := range []string{"tzdata.zi", "+VERSION"} { // of Linux, and of macOS
			text, _ := os.ReadFile(filepath.Join(place, name)) // a missing file has no release
			if found := release.FindSubmatch(text); found != nil {
				return string(found[1])
			}
		}
		return "unknown"
	}
	return "built-in"
}

var release = regexp.MustCompile(`^(?:# version )?(\d{4}[a-z]+)`)
