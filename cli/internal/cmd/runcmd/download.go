package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

type downloadOptions struct {
	which     crud.Selector
	files     []string
	dir       string
	overwrite bool
	stdout    bool
}

// savedFile is what run download prints as JSON.
type savedFile struct {
	api.RunFile
	Path string `json:"path"`
}

func downloadFiles(argument string) cmdkit.Command {
	var opts downloadOptions
	return opts.which.OrKey(cmdkit.Command{
		Name: "download", Usage: "save the files of one run, and print their paths", Argument: argument,
		Notes: `A file appears only when it is complete and matches its SHA-256. Only you can read it.
If a run has attached a name twice, you get the later file. Equal names from several runs get a number.
Unsafe characters in a name, such as a leading dot, become underscores.`,
		Example: "belfry run download run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --dir reports\nbelfry run download --key report/2026-12 --file report.csv --stdout > december.csv",
		Flags: bind.Flags{
			bind.Strings(&opts.files, "file", "save only the file with this `NAME_OR_ID`; may be repeated"),
			bind.String(&opts.dir, "dir", "save into `DIR`, and create it if needed").DefaultText("the current directory"),
			bind.Bool(&opts.overwrite, "overwrite", "replace existing files"),
			bind.Bool(&opts.stdout, "stdout", "write one file to standard output"),
		},
		Run: opts.run,
	})
}

func (o *downloadOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if o.stdout && (o.dir != "" || o.overwrite) {
		return input.Usagef("--stdout saves no file: leave --dir and --overwrite out")
	}
	if o.stdout && s.Term.IsTerminal(s.Term.Out) {
		return input.Usagef("a file may be binary data: redirect standard output, or leave --stdout out")
	}

	listed, err := listFiles(ctx, s, o.which)
	if err != nil {
		return err
	}
	files, err := chooseFiles(listed.Files, o.files)
	if err != nil {
		return err
	}

	if !o.stdout {
		return o.saveAll(ctx, s, files)
	}
	if len(files) > 1 {
		return input.Usagef("--stdout writes one file, and %d match: give --file a name or an id from belfry run files", len(files))
	}
	return download(ctx, s, files[0], s.Term.DataOut())
}

// chooseFiles returns the wanted files, or all: at least one. Only its id selects a file whose run has attached the name again.
func chooseFiles(all []api.RunFile, wanted []string) ([]api.RunFile, error) {
	if len(all) == 0 {
		return nil, api.Errorf(api.NotFound, "", "the run has no files: a function stores one with valstorm.attach")
	}
	for _, name := range wanted {
		if !slices.ContainsFunc(all, func(file api.RunFile) bool { return file.Name == name || file.ID == name }) {
			return nil, api.Errorf(api.NotFound, "", "the run has no file %q: see belfry run files", name)
		}
	}

	var chosen []api.RunFile
	for n, file := range all {
		replaced := slices.ContainsFunc(all[n+1:], func(later api.RunFile) bool { return later.Run == file.Run && later.Name == file.Name })
		named := len(wanted) == 0 || slices.Contains(wanted, file.Name)
		if named && !replaced || slices.Contains(wanted, file.ID) {
			chosen = append(chosen, file)
		}
	}
	return chosen, nil
}

// saveAll saves nothing if a path is taken. Expired files are an error after it has saved the others.
func (o *downloadOptions) saveAll(ctx context.Context, s *cmdkit.Session, files []api.RunFile) error {
	var targets []savedFile
	names := localNames{}

	for _, file := range files {
		if file.Gone {
			s.Term.Note("%q has expired or was deleted", file.Name)
			continue
		}

		path := filepath.Join(o.dir, names.take(file.Name))
		if err := checkTarget(path, o.overwrite); err != nil {
			return err
		}
		targets = append(targets, savedFile{RunFile: file, Path: path})
	}

	for _, target := range targets {
		if err := o.save(ctx, s, target); err != nil {
			return err
		}
	}

	if gone := len(files) - len(targets); gone > 0 {
		return api.Errorf(api.NotFound, "", "%s can no longer be downloaded: rerun the run, or restore a backup", render.Count(gone, "file"))
	}
	return nil
}

func (o *downloadOptions) save(ctx context.Context, s *cmdkit.Session, target savedFile) error {
	err := writeWhole(target.Path, o.overwrite, func(to io.Writer) error { return download(ctx, s, target.RunFile, to) })
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("interrupted: %s was not saved", target.Path)
	case err != nil:
		return err
	case s.JSON:
		return s.Term.PrintAsJSON(target)
	}
	return s.Term.Print(target.Path, "\n")
}

func download(ctx context.Context, s *cmdkit.Session, file api.RunFile, to io.Writer) error {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}
	defer s.Term.EndProgress()

	_, err = c.DownloadFile(ctx, file.ID, io.MultiWriter(to, &downloadProgress{session: s, file: file}))
	return err
}

// downloadProgress shows on a terminal how much of a file is written.
type downloadProgress struct {
	session *cmdkit.Session
	file    api.RunFile
	done    int64
}

func (p *downloadProgress) Write(part []byte) (int, error) {
	const nameWidth = 40 // the line must not wrap

	p.done += int64(len(part))
	p.session.Term.Progress("%s: %s of %s", render.Truncate(p.file.Name, nameWidth), render.Bytes(p.done), render.Bytes(p.file.Size))
	return len(part), nil
}
