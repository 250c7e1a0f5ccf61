package reference_test

import (
	"encoding/json/v2"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
)

// Some blocks cannot run in a test, because they are fragments or need a vendor. Their syntax is still checked.
func TestTheCodeInTheGuidesIsWellFormed(t *testing.T) {
	setting.Long(t)
	for _, name := range examples.Guides(t) {
		for _, block := range examples.Blocks(examples.Page(t, name)) {
			if err := checkSyntax(block); err != nil {
				t.Errorf("%s: %v in\n%s", name, err, block.Text)
			}
		}
	}
}

func checkSyntax(block examples.Block) error {
	var value any

	switch block.Language {
	case "python":
		return pipeInto(block.Text, "python3", "-c", "import ast, sys; ast.parse(sys.stdin.buffer.read())")
	case "sh":
		return pipeInto(block.Text, "bash", "-n")
	case "json":
		return json.Unmarshal([]byte(block.Text), &value)
	case "toml":
		return toml.Unmarshal([]byte(block.Text), &value)
	}
	return nil
}

func pipeInto(text, program string, args ...string) error {
	cmd := exec.Command(program, args...)
	cmd.Stdin = strings.NewReader(text)

	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}
