package projectcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/crontab"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/zone"
)

// crontabBytesMax bounds a crontab. One of a thousand lines has about 100 kB.
const crontabBytesMax = 4e6

// Import is belfry import.
func Import() cmdkit.Command {
	return cmdkit.Group("import", "turn the schedules of another system into the files of a project", cmdkit.Command{
		Name: "crontab", Usage: "write a function with a paused trigger for each line of a crontab", Argument: "FILE",
		Example: "crontab -l | belfry import crontab - --to jobs\nbelfry import crontab /etc/crontab --system --to jobs",
		Notes:   "It needs no Belfry and overwrites no file. Read the files, then store them with belfry apply. FILE may be - for standard input.",
		Unbound: []cli.Flag{
			cmdkit.TextFlag("to", "the `DIR` of the project; it is created if it is missing"),
			cmdkit.BoolFlag("system", "a user stands before each command, as in /etc/crontab and /etc/cron.d; --system=false says that none does"),
			cmdkit.TextFlag("time-zone", "the `ZONE` of the machine on which cron runs, such as Europe/Berlin (default: that of this machine)"),
		},
		Required: []string{"to"},
		Run:      importCrontab,
	})
}

func importCrontab(_ context.Context, s *cmdkit.Session) error {
	file, dir := s.Arg(), s.Line.Flags.String("to")
	if info, err := os.Stat(dir); dir == "" || err == nil && !info.IsDir() {
		return cmderr.Usagef("--to %q is not a directory: name the directory of the project", dir)
	}
	zones := command.Zones(new(zone.Database).Load)
	checkZone := func(name string) error {
		if _, _, err := zones.LocalTime("", "2000-01-01 00:00", name); err != nil {
			return errors.New(api.AsError(err).Message)
		}
		return nil
	}
	own := cmp.Or(strings.TrimSpace(s.Line.Flags.String("time-zone")), machineZone())
	if err := checkZone(own); err != nil && s.Line.Flags.IsSet("time-zone") {
		return cmderr.Usagef("--time-zone: %v", err)
	} else if err != nil || own == "" {
		return cmderr.Usagef("the time zone of this machine is unknown: add --time-zone, such as Europe/Berlin")
	}
	content, err := s.Files.Read(file, crontabBytesMax, "give a crontab, or split it")
	if err != nil {
		return cmderr.Usagef("%v", err)
	}
	system := strings.HasSuffix(filepath.ToSlash(file), "etc/crontab") || filepath.Base(filepath.Dir(file)) == "cron.d"
	if file == "-" {
		file = "standard input"
	}
	imported, err := crontab.Read(string(content), crontab.Options{
		File: file, System: system || s.Line.Flags.Bool("system"), Zone: cmp.Or(command.ReadZone(own), "UTC"), CheckZone: checkZone,
		Existing: pythonFiles(dir), NoUsers: s.Line.Flags.IsSet("system") && !s.Line.Flags.Bool("system"),
	})
	if err != nil {
		return cmderr.Usagef("%v", err)
	}
	if err := writeImport(dir, imported.Jobs); err != nil {
		return fmt.Errorf("nothing is written: %w", err)
	}
	if s.JSON {
		return s.Term.PrintAsJSON(imported)
	}
	return printImport(s.Term, dir, imported)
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
	if p, err := project.Open(dir, textfile.ToUTF8); err == nil { // else apply will name its faults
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
	quoted := func(path string) string {
		if strings.Contains(path, " ") {
			return "'" + path + "'"
		}
		return path
	}
	var paths strings.Builder
	for _, path := range imported.Read {
		paths.WriteString(" --read " + quoted(path))
	}
	for _, path := range imported.Write {
		paths.WriteString(" --write " + quoted(path))
	}
	if paths.Len() > 0 {
		term.Note("the commands likely need these paths, and their scripts may need more: belfry up%s", &paths)
	}
	term.Note("nothing is stored yet, and new triggers are paused: look for passwords in the files, then run belfry apply %s", quoted(dir))
	return err
}
