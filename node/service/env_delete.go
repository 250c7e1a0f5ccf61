package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// envWarningsMax bounds the functions that the note of a deleted value names.
const envWarningsMax = 10

// deleteEnvValue deletes a secret or a variable, and warns of the waiting runs that lose it.
func (ch *changer) deleteEnvValue(ctx context.Context, r *request, name string, deletion command.Command) (any, error) {
	if err := ch.store(ctx, r, deletion); err != nil {
		return nil, err
	}

	deleted := api.Deleted{ID: name, Deleted: true}
	_ = ch.scheduler.Look(func(st *projection.State) { deleted.Note = earlierEnvNote(st, name) }) // it is stored, with or without a note
	return deleted, nil
}

func earlierEnvNote(st *projection.State, name string) string {
	if st.Secret(name) != nil || st.Variable(name) != nil {
		return ""
	}

	earlier := st.EarlierEnv()
	needs := func(entry string) bool { return entry == name || wire.MatchesEnv(entry, name) }

	var lines []string
	for _, r := range st.Records(eventlog.EntityFunction) {
		if f := r.Header(); slices.ContainsFunc(earlier[f.ID], needs) {
			lines = append(lines, fmt.Sprintf("unfinished runs of the function %q got %s from an earlier version: set it again if they still need it", f.Name, name))
		}
	}

	if more := len(lines) - envWarningsMax; more > 0 {
		lines = append(lines[:envWarningsMax], fmt.Sprintf("further functions with such runs: %d", more))
	}
	return strings.Join(lines, "\n")
}
