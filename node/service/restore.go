package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
)

// restores carries out the verbs that the log keeps of backups and restores.
type restores struct {
	scheduler *scheduler.Scheduler
	reader    *reader
	changer   *changer
}

func (h *restores) verbs() map[string]verb {
	return map[string]verb{"record_backup": decoded(h.reader, h.recordBackup)}
}

func (h *restores) recordBackup(ctx context.Context, r *request, in api.RecordBackup) (any, error) {
	return in, h.do(ctx, r, nil, command.RecordBackup{By: h.changer.by(r), ID: h.scheduler.NewID(""), Backup: in})
}

// do decides a command, unless the request is a repetition.
func (h *restores) do(ctx context.Context, r *request, view scheduler.View, c command.Command) error {
	answer, past, err := h.changer.do(ctx, r, view, c)
	if err != nil || len(past) > 0 {
		return err
	}
	return answer.Results[0].Err
}
