package service

import (
	"context"
	"regexp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
)

// verbBackedUp tells the leader of a node's scheduled backup. Only nodes can send it.
const verbBackedUp = "node.backed_up"

// inboxPattern matches the subjects to which a backup may go. On an external NATS, others could be those of events.
var inboxPattern = regexp.MustCompile(`^_INBOX(_LOCAL|_[a-z0-9][a-z0-9_-]*)?(\.[\w-]{1,64}){1,8}$`)

// backupVerb makes cluster.backup.
func backupVerb(reader *query.Reader, send func(user string, in api.Backup) error, offer func(user, stream string) (string, error)) verb {
	return decoded(reader, func(ctx context.Context, r *request, in api.Backup) (any, error) {
		switch err := reader.CatchUp(ctx, r.caller()); {
		case err != nil:
			return nil, err
		case in.Stream != api.BackupEvents && in.Stream != api.BackupOutput && in.Stream != api.BackupFiles:
			return nil, api.Errorf(api.Invalid, "stream", "there is no stream %q: use %s, %s or %s", in.Stream, api.BackupEvents, api.BackupOutput, api.BackupFiles)
		case in.To == "" && offer != nil:
			in.To, err = offer(r.user, in.Stream)
			return in, err
		case !inboxPattern.MatchString(in.To):
			return nil, api.Errorf(api.Invalid, "to", "a backup goes only to an inbox: subscribe to a subject that begins with _INBOX, and name it")
		}
		return in, send(r.user, in)
	})
}

// RecordBackup stores that this node has made a scheduled backup. A retry may store that twice, which does no harm.
func (s *Service) RecordBackup(ctx context.Context, made api.RecordBackup) error {
	_, _, err := s.Ask(ctx, verbBackedUp, "", "", api.JSON(made))
	return err
}

func backedUpVerb(changer *changer) verb {
	return decoded(changer.reader, func(ctx context.Context, r *request, in api.RecordBackup) (any, error) {
		record := command.RecordScheduledBackup(changer.by(r).Now, changer.scheduler.NewID(""), in)

		answer, err := changer.decide(ctx, r, scheduler.Request{Commands: []command.Command{record}})
		if err != nil {
			return nil, err
		}
		return in, answer.Results[0].Err
	})
}
