package openapi

import (
	"errors"
	"strings"
	"testing"
)

func TestNotesBelowTheSameHeadingAreJoined(t *testing.T) {
	parsed := parseNotes("item", "## item.get\n- One.\n\n## item.list\n- Other.\n## item.get\n- Two.\n")

	if got, want := parsed.text("item", "item.get"), "- One.\n- Two."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestANoteThatNoPageUsesIsAnError(t *testing.T) {
	parsed := parseNotes("fields", "stray\n## Ref\n- id: its id\n- gone: a former field\n## Unknown\nText.\n")
	parsed.meaning("fields", "Ref", "id")

	faults := parsed.unused()
	if len(faults) != 3 || !strings.Contains(errors.Join(faults...).Error(), `"Ref gone"`) {
		t.Errorf("got %v, want the stray line, the former field and the unknown heading", faults)
	}
}
