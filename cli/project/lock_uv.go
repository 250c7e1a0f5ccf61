package project

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/packages/script"
)

// uvLockEnding makes the name of the file that uv lock --script writes: job.py.lock for job.py. That file cannot serve as a
// function's lock, as it may have no hashes. So belfry lock takes its versions, and apply warns if the files differ.
const uvLockEnding = ".lock"

// uvLock is the part of uv's lock that Belfry reads.
type uvLock struct {
	Version int
	Package []struct {
		Name, Version string
		Source        struct{ Registry string }
		Markers       []string `toml:"resolution-markers"`
		Wheels        []struct{ Hash string }
	}
}

func parseUVLock(text string) (pins []lock.Pin, _ error) {
	var file uvLock
	if err := toml.Unmarshal([]byte(text), &file); err != nil || file.Version != 1 {
		return nil, errors.New("it is not a lock of uv in format 1: make it again with uv lock --script, or remove it")
	}

	for _, p := range file.Package {
		if p.Source.Registry == "" {
			return nil, fmt.Errorf("it takes %q from a path, a URL or git, and executors install only from their --package-index: put the wheel there, and lock again", p.Name)
		}

		pin := lock.Pin{Name: p.Name, Version: p.Version, Marker: strings.Join(p.Markers, " or ")}
		for _, wheel := range p.Wheels {
			pin.Hashes = append(pin.Hashes, wheel.Hash)
		}
		pins = append(pins, pin)
	}
	return pins, nil
}

// readUVLock reads uv's lock of a function, if it has one.
func (p *Project) readUVLock(f *Function) {
	file := f.File + uvLockEnding
	block, _ := script.Parse(f.Code) // it was read before
	if file == f.LockFile || len(block.Dependencies) == 0 || !p.tree.has(file) {
		return
	}

	f.uvPins, f.uvErr = parseUVLock(p.readLockFile(file))
}

// warningOnUVLock says why the function may get other versions than those in uv's lock. It is "" if it gets the same.
func (f *Function) warningOnUVLock() string {
	difference := f.DifferenceToUV(f.Lock)

	switch {
	case f.uvErr != nil:
		return "Belfry ignores this file, as " + f.uvErr.Error()
	case f.Lock == "" && len(f.uvPins) > 0:
		return fmt.Sprintf("its versions are pinned only once %s exists: run belfry lock", f.LockFile)
	case difference != "":
		return fmt.Sprintf("%s %s: run belfry lock, which takes the versions of this file", f.LockFile, difference)
	}
	return ""
}

// VersionsOfUV returns the versions in uv's lock of the function, as api.LockInput.Prefer takes them. It is "" without that file.
func (f *Function) VersionsOfUV() string {
	l := lock.Lock{Packages: slices.Clone(f.uvPins)}
	for n := range l.Packages {
		l.Packages[n].Hashes = []string{"sha256:" + strings.Repeat("0", 64)} // the format needs one, and a resolution ignores it
	}
	return l.Pins()
}

// DifferenceToUV says how a lock departs from uv's lock of the function, such as "has greet 2.0 in place of 1.0". It is "" if
// they agree. uv's lock may have more packages, for other machines.
func (f *Function) DifferenceToUV(text string) string {
	l, _ := lock.Parse(text) // Belfry says what is wrong with it
	for _, ours := range l.Packages {
		same := slices.IndexFunc(f.uvPins, ours.SameVersion)
		named := slices.IndexFunc(f.uvPins, func(p lock.Pin) bool { return p.Name == ours.Name })
		switch {
		case same >= 0 && haveOtherWheels(ours, f.uvPins[same]):
			return fmt.Sprintf("has other wheels of %s %s", ours.Name, ours.Version)
		case same < 0 && named >= 0:
			return fmt.Sprintf("has %s %s in place of %s", ours.Name, ours.Version, f.uvPins[named].Version)
		}
	}
	return ""
}

// haveOtherWheels says that two pins have comparable hashes, and none in common. They then come from different indexes.
func haveOtherWheels(a, b lock.Pin) bool {
	isSHA256 := func(hash string) bool { return strings.HasPrefix(hash, "sha256:") }
	isShared := func(hash string) bool { return slices.Contains(b.Hashes, hash) }
	return slices.ContainsFunc(a.Hashes, isSHA256) && slices.ContainsFunc(b.Hashes, isSHA256) && !slices.ContainsFunc(a.Hashes, isShared)
}
