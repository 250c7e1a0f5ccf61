//go:build !windows

package servercmd

import (
	"context"
	"io"
	"os"
	"os/exec"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/node/service/verify"
)

// ServeJudge runs the process that verifies the log: see JudgeWord.
func ServeJudge(ctx context.Context, in io.Reader, out io.Writer) error {
	return verify.Serve(ctx, in, out)
}

// judgeCommand makes the command of that process.
func judgeCommand() *exec.Cmd {
	program := "/proc/self/exe" // the same program, also after an upgrade has replaced its file
	if _, err := os.Stat(program); err != nil {
		if program, err = os.Executable(); err != nil {
			program = os.Args[0]
		}
	}
	cmd := exec.Command(program, JudgeWord)
	cmd.Args[0] = "belfry"
	return cmd
}

func verifyMemoryFlag(field *int64) bind.Flag {
	return sizeFlag(field, "verify-memory", "belfry audit verify may use this `SIZE` of memory, such as 4GiB").
		DefaultText("a quarter of the machine's memory")
}
