package service

import "github.com/belfryhq/belfry/node/command"

// limitVerbs returns the verbs that limits have besides those of all definitions.
func limitVerbs(changer *changer) map[string]verb {
	return map[string]verb{"pause": changes(changer, command.NewPauseLimit), "resume": changes(changer, command.NewResumeLimit)}
}
