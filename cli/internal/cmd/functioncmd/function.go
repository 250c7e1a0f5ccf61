package functioncmd

import (
	"context"
	"maps"
	"os"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry function. rehearse comes from servercmd, since it runs Python.
func Command(rehearse cmdkit.Command) cmdkit.Command {
	n := crud.Of[api.Function](eventlog.EntityFunction, limitCells())
	opts := bindForm(n.Form)
	n.InWords = inWords
	n.ModuleOf = func(f api.Function) string { return f.Task.Module }
	n.AfterRow = notePause
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, f api.Function) {
		cmdkit.NoteWarnings(s, f.Note)
		opts.noteUnusedLocks(s)
		opts.noteTemplate(s, f)
		notePause(s.Term, f)
	}

	create := n.Create(opts.applyTemplate)
	create.Flags = append(create.Flags,
		bind.String(&opts.template, "template", "start from the template `NAME`: slack, teams, pagerduty, email, email-to, webhook, http or nats. Other flags replace its fields"))

	return n.Group(create,
		functionVersions(n.Argument, n.Example("versions")),
		functionCallers(n),
		functionHealth(),
		runFunction(n),
		runDraft(n),
		rehearse,
		functionTemplates(n.Example("templates")),
		n.PauseOrResume("pause", "keep the runs of a function queued until it is resumed; running attempts continue", new(api.Pause)),
		n.PauseOrResume("resume", "end the pause of a function, or the snooze of one that has no rate or concurrency limit", new(api.Pause)),
	)
}

func notePause(term *terminal.Terminal, f api.Function) {
	if f.Paused != nil {
		term.Note("the function %q is paused, so its runs stay queued: to start them, run belfry function resume %s", f.Name, f.ID)
	}
}

func inWords(f api.Function) map[string]string {
	shown := map[string]string{}
	maps.Copy(shown, filesInWords(f))
	maps.Copy(shown, taskInWords(f))

	if p := f.Paused; p != nil {
		shown["paused"] = strings.TrimSuffix("since "+render.Time(p.Since)+" by "+render.Printable(p.By+": "+p.Reason), ": ")
	}
	return shown
}

// formOptions are the flags of create and update.
type formOptions struct {
	form     *crud.Form
	file     string
	template string

	serviceSecrets []string // those of a template that runs jobs in another service; else nil
}

func bindForm(form *crud.Form) *formOptions {
	opts := &formOptions{form: form}
	form.Required = nil // a template may have them

	form.Parse("code", bind.StringFlag("file", "the `FILE` with the code; - for standard input"), opts.readCode)
	form.Parse("lock", bind.StringFlag("lock", "the `FILE` with the exact versions of its packages; '' for the newest ones (default: Belfry keeps or makes one)"), readLock)
	form.Parse("env", bind.StringsFlag("env", "`NAME` of a secret or a variable that the code gets in its environment, 'NAME?' if it is optional, or 'PREFIX*'; repeat it for more; '' for none"),
		readNames)
	form.Repeat("retry_on", readList)
	form.Repeat("no_retry_on", readList)
	form.Repeat("confidential", readList)
	return opts
}

func readNames(v bind.Value) (any, error) { return v.Names(), nil }

// readList also takes several names in one flag, with commas between them.
func readList(v bind.Value) (any, error) {
	list := []string{}
	for _, names := range v.Names() {
		for name := range strings.SplitSeq(names, ",") {
			list = append(list, strings.TrimSpace(name))
		}
	}
	return list, nil
}

func (o *formOptions) readCode(v bind.Value) (any, error) {
	o.file = v.Text
	return v.File()
}

func readLock(v bind.Value) (any, error) {
	if v.Text == "" {
		return "", nil
	}
	return v.File()
}

// noteUnusedLocks names the lock files beside the code of function create or update, which read only --lock.
func (o *formOptions) noteUnusedLocks(s *cmdkit.Session) {
	stem, isScript := strings.CutSuffix(o.file, ".py")
	if !isScript || o.form.HasAny("lock") {
		return
	}

	if _, err := os.Stat(stem + ".lock"); err == nil {
		s.Term.Note("%[1]s.lock was not used: add --lock %[1]s.lock for its versions", stem)
	} else if _, err := os.Stat(o.file + ".lock"); err == nil {
		s.Term.Note("%[1]s.lock was not used: for its versions, use belfry lock and belfry apply, or give --lock the output of uv export --script %[1]s", o.file)
	}
}
