//go:build !windows

package servercmd

import (
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/server"
)

// fileFlags limit the files that runs attach.
func fileFlags(cfg *server.Config) bind.Flags {
	return bind.Flags{
		sizeFlag(&cfg.MaxFileSize, "max-file-size", "largest `SIZE` of a file that a run attaches").DefaultText("100MiB"),
		sizeFlag(&cfg.MaxFilesTotal, "max-files-total", "largest `SIZE` of all attached files together").DefaultText("a quarter of the disk, at most 10GiB"),
		bind.Parsed(&cfg.KeepFiles, "keep-files", "keep an attached file for this `DURATION`, and while its run is unfinished", readKeepFiles).Default("30d"),
	}
}

// sizeFlag refuses 0, which server.Config would replace with its default.
func sizeFlag(field *int64, name, usage string) bind.Flag {
	return bind.Parsed(field, name, usage, func(v bind.Value) (int64, error) {
		if v.Text == "" {
			return 0, nil
		}

		size, err := eventlog.ParseSize(v.Text)
		if err != nil || size == 0 {
			return 0, input.Usagef("--%s %q is not a size: write it like 4GiB", name, v.Text)
		}
		return int64(size), nil
	})
}

func readKeepFiles(v bind.Value) (time.Duration, error) {
	keep, err := v.Duration()
	if err == nil && keep <= 0 {
		return 0, input.Usagef("--keep-files %s is too short: use a duration such as 7d", v.Text)
	}
	return keep, err
}
