package projectcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/cli/project/crontab"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
)

// crontabBytesMax bounds a crontab. One of a thousand lines has about 100 kB.
const crontabBytesMax = 4e6

type importOptions struct {
	dir         string
	system      bool
	systemGiven bool
	zone        string
	zoneGiven   bool
}

// Import is belfry import.
func Import() cmdkit.Command {
	var opts importOptions
	return cmdkit.Group("import", "turn the schedules of another system into the files of a project", cmdkit.Command{
		Name: "crontab", Usage: "write a function with a paused schedule for each line of a crontab", Argument: "FILE",
		Example: "crontab -l | belfry import crontab - --to jobs\nbelfry import crontab /etc/crontab --system --to jobs",
		Notes:   "This command needs no node and overwrites no file. Read the files, then store them with belfry apply. FILE may be - for standard input.",
		Flags: bind.Flags{
			bind.String(&opts.dir, "to", "the `DIR` of the project; it is created if it is missing").Required(),
			bind.Bool(&opts.system, "system", "each line names a user before its command, as in /etc/crontab and /etc/cron.d; --system=false says that no line does").Given(&opts.systemGiven),
			bind.String(&opts.zone, "time-zone", "the `ZONE` of the machine on which cron runs, such as Europe/Berlin (default: that of this machine)").
				Given(&opts.zoneGiven),
		},
		Run: opts.run,
	})
}

func (o *importOptions) run(_ context.Context, s *cmdkit.Session) error {
	info, err := os.Stat(o.dir)
	if o.dir == "" || err == nil && !info.IsDir() {
		return input.Usagef("--to %q is not a directory: name the directory of the project", o.dir)
	}

	options, err := o.crontabOptions(s.Arg())
	if err != nil {
		return err
	}
	content, err := s.Files.Read(s.Arg(), crontabBytesMax, "give a crontab, or split it")
	if err != nil {
		return input.Usagef("%v", err)
	}
	imported, err := crontab.Read(string(content), options)
	if err != nil {
		return input.Usagef("%v", err)
	}

	if err := writeImport(o.dir, imported.Jobs); err != nil {
		return fmt.Errorf("nothing is written: %w", err)
	}

	if s.JSON {
		return s.Term.PrintAsJSON(imported)
	}
	return printImport(s.Term, o.dir, imported)
}

// crontabOptions says how to read a file. The file's path and this machine stand in for absent flags.
func (o *importOptions) crontabOptions(file string) (crontab.Options, error) {
	zones := command.Zones(new(zone.Database).Load)
	checkZone := func(name string) error {
		if _, _, err := zones.LocalTime("", "2000-01-01 00:00", name); err != nil {
			return errors.New(api.AsError(err).Message)
		}
		return nil
	}

	cronZone := cmp.Or(strings.TrimSpace(o.zone), machineZone())
	err := checkZone(cronZone)
	if err != nil && o.zoneGiven {
		return crontab.Options{}, input.Usagef("--time-zone: %v", err)
	}
	if err != nil || cronZone == "" {
		return crontab.Options{}, input.Usagef("the time zone of this machine is unknown: add --time-zone, such as Europe/Berlin")
	}

	isSystemFile := strings.HasSuffix(filepath.ToSlash(file), "etc/crontab") || filepath.Base(filepath.Dir(file)) == "cron.d"
	owner := ""
	if strings.Contains(filepath.ToSlash(file), "var/spool/cron/") { // cron names these files after their users
		owner = filepath.Base(file)
	}
	if file == "-" {
		file = "standard input"
	}
	return crontab.Options{
		File:      file,
		System:    isSystemFile || o.system,
		NoUsers:   o.systemGiven && !o.system,
		Zone:      cmp.Or(command.ReadZone(cronZone), "UTC"),
		CheckZone: checkZone,
		HomeOf:    homes(owner),
		Existing:  pythonFiles(o.dir),
	}, nil
}

// homes returns a crontab.Options.HomeOf. owner is "" for the caller. A crontab may come from another machine, so an unknown user
// gets the usual path. If that is wrong, a command that needs its home fails.
func homes(owner string) func(name string) string {
	return func(name string) string {
		name = cmp.Or(name, owner)
		if name == "" {
			home, _ := os.UserHomeDir() // "" without HOME
			return cmp.Or(home, "/nonexistent")
		}

		if known, err := user.Lookup(name); err == nil {
			return known.HomeDir
		}
		return "/home/" + name
	}
}

// pythonFiles returns the texts of the Python files in a directory. A file that cannot be read still has its name, and so has
// each record of the project: a new file must not take it.
func pythonFiles(dir string) map[string]string {
	texts := map[string]string{}
	entries, _ := os.ReadDir(dir) // it may be missing
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), ".py") {
			text, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
			texts[entry.Name()] = string(text)
		}
	}
	if p, err := project.Open(dir, input.Decode); err == nil { // else apply will name its faults
		for _, name := range p.Names() {
			texts[name+".py"] += ""
		}
	}
	return texts
}

// machineZone returns the name of this machine's time zone; "" if it is unknown.
func machineZone() string {
	link, _ := os.Readlink("/etc/localtime") // some systems have a copy there, and the name in /etc/timezone
	named, _ := os.ReadFile("/etc/timezone")
	name := cmp.Or(strings.TrimPrefix(os.Getenv("TZ"), ":"), link, strings.TrimSpace(string(named)))
	if _, err := os.Stat("/etc/localtime"); name == "" && err != nil && runtime.GOOS != "windows" {
		return "UTC"
	}
	if _, inDatabase, found := strings.Cut(name, "zoneinfo/"); found {
		return inDatabase
	}
	return name
}

// writeImport writes all new files, or takes back those that it has written.
func writeImport(dir string, jobs []crontab.Job) (err error) {
	absolute, err := filepath.Abs(dir)
	if err = cmp.Or(err, os.MkdirAll(dir, 0o777)); err != nil {
		return err
	}
	var written []string
	create := func(name, text string) error {
		f, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err != nil {
			return err
		}
		written = append(written, f.Name())
		_, err = f.WriteString(text)
		return errors.Join(err, f.Close())
	}
	if err = create("belfry.toml", fmt.Sprintf("project = %q\n", crontab.Slug(filepath.Base(absolute)))); errors.Is(err, fs.ErrExist) {
		err = nil
	}
	for _, job := range jobs {
		if err == nil && !job.Exists {
			err = create(job.File, job.Code)
		}
	}
	if err != nil {
		for _, path := range written {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}

func printImport(term *terminal.Terminal, dir string, imported crontab.Import) error {
	err := term.Print(render.Table([]render.Column[crontab.Job]{
		{Head: "LINE", Cell: func(j crontab.Job) string { return strconv.Itoa(j.Line) }},
		{Head: "FILE", Cell: func(j crontab.Job) string { return j.File }},
		{Head: "SCHEDULE", Cell: func(j crontab.Job) string { return j.Schedule }},
		{Head: "ZONE", Cell: func(j crontab.Job) string { return j.Zone }},
		{Head: "NEW", Cell: func(j crontab.Job) string { return render.YesNo(!j.Exists) }},
	}, imported.Jobs, true))
	for _, warning := range imported.Warnings {
		term.Note("%s", warning)
	}

	var paths strings.Builder
	for _, path := range imported.Read {
		paths.WriteString(" --read " + render.ShellWord(path))
	}
	for _, path := range imported.Write {
		paths.WriteString(" --write " + render.ShellWord(path))
	}
	if paths.Len() > 0 {
		term.Note("the commands likely need these paths, and their scripts may need more: belfry up%s", &paths)
	}
	term.Note("nothing is stored yet, and new schedules are paused: look for passwords in the files, then run belfry apply %s", render.ShellWord(dir))
	return err
}
