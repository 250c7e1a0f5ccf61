package cmdkit

import (
	"errors"
	"os"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
)

// projectVariable stands in for --project, but only in the requests that take a project.
const projectVariable = "BELFRY_PROJECT"

// chooseProject decides which project the requests of a command have.
func (cmd Command) chooseProject(s *Session) error {
	options := &s.Conn.Options
	usual, isSet := os.LookupEnv(projectVariable)

	switch {
	case options.Project != "" && cmd.AllProjects:
		return input.Usagef("%s cannot be limited to a project: see %[1]s --help", s.Command)
	case options.Project != "", cmd.AllProjects, cmd.ProjectByFlag, !isSet:
		return nil
	}

	options.Project = strings.TrimSpace(usual)
	options.ProjectIsDefault = true
	if cmd.ChangesMany {
		return s.RefuseEmptyProject()
	}
	return nil
}

// RefuseEmptyProject keeps a bulk change from reaching all projects after BELFRY_PROJECT=$UNSET.
func (s *Session) RefuseEmptyProject() error {
	if options := s.Conn.Options; options.ProjectIsDefault && options.Project == "" {
		return input.Usagef("%s is empty, so the change could reach all projects: set it to a project, or unset it", projectVariable)
	}
	return nil
}

// withSourceOfProject explains a refusal for a project that the command line does not name. Other errors stay as they are.
func (s *Session) withSourceOfProject(err error) error {
	refusal, isRefusal := errors.AsType[*api.Error](err)
	if options := s.Conn.Options; !isRefusal || refusal.Field != api.FieldProject || !options.ProjectIsDefault || options.Project == "" {
		return err
	}
	return &input.NotedError{Err: err, Note: "the project comes from " + projectVariable + ": unset it to reach all records"}
}
