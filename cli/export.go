package cli

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/project"
)

func exportVerb() verb {
	return verb{
		name: "export", usage: "write the records of Belfry as a project, or bring changes back into one", argument: "DIR",
		notes: `If DIR has a belfry.toml, export writes the fields that were changed by hand into their files. It leaves out pauses.
Otherwise it writes a new project with all functions, triggers, rules, limits, calendars and automations.`,
		example: "belfry export shop\nbelfry export . --all",
		flags: []cli.Flag{
			textFlag("project", "the `NAME` of a new project; records of other projects are left out (default: that of DIR)"),
			boolFlag("all", "also add the records that have no project yet"),
			boolFlag("overwrite", "let changes that were made by hand win over those in the files"),
		},
		do: export,
	}
}

func export(ctx context.Context, s *session) error {
	belfry, err := s.conn.client(ctx)
	if err != nil {
		return err
	}
	flags := s.line.flags
	options := project.ExportOptions{User: belfry.User(), Project: flags.String("project"), All: flags.Bool("all"), Overwrite: flags.Bool("overwrite")}
	done, err := project.Export(ctx, belfry, s.line.arg(), toUTF8, options)
	switch {
	case err != nil:
		return s.reportFaults(err, "nothing was written")
	case s.line.json():
		return s.term.printAsJSON(done)
	}
	var lines []string
	for _, file := range done.Files {
		lines = append(lines, "wrote "+printable(file)+"\n")
	}
	for _, note := range done.Notes {
		s.term.note("%s", note)
	}
	return s.term.print(append(lines, fmt.Sprintf("project %s: %s written\n", done.Project, countOf(len(done.Files), "file")))...)
}
