package effects_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// appService is an application with its own pool.
type appService struct {
	node      *node
	live      appRelease // of the last complete deploy
	project   string     // "" until Belfry asks for --project
	usesLink  bool       // each release has its own directory, behind the link "current"
	executors []*appExecutor
	output    strings.Builder // of the applies and of stopped executors
}

// appExecutor has its own copy of the code, as on its own machine.
type appExecutor struct {
	name    string
	current string // its working directory
	process *cluster.Process
}

func (s *appService) projectName() string { return cmp.Or(s.project, "app") }

// register applies the first release, and follows the remedies for its collisions with another service.
func (s *appService) register() {
	err := s.apply(s.live)
	if err != nil && strings.Contains(err.Error(), "--project") {
		s.project = s.live.Service
		err = s.apply(s.live)
	}

	if err != nil && strings.Contains(err.Error(), appModule+".mail") {
		s.live.Tasks[mailTask].Name = s.live.Service + "_mail"
		err = s.apply(s.live)
	}
	s.node.must(err)
}

func (s *appService) apply(r appRelease) error {
	cmd := exec.CommandContext(wait.Context(s.node.t), s.node.process.Program, "apply", "--app", appModule, "--prune")
	cmd.Env = s.node.shellEnv()
	cmd.Dir = s.node.t.TempDir()
	if s.project != "" {
		cmd.Args = append(cmd.Args, "--project", s.project)
	}
	r.install(s.node, cmd.Dir, s.projectName())

	output, err := cmd.CombinedOutput()
	fmt.Fprintf(&s.output, "apply of %s %d:\n%s\n", r.Service, r.Number, output)
	if err != nil {
		return fmt.Errorf("%w: %s", err, output)
	}
	return nil
}

// addExecutor starts an executor, and does not wait for it.
func (s *appService) addExecutor() {
	n := s.node
	dir := n.t.TempDir()
	e := &appExecutor{name: fmt.Sprint(s.live.Service, "-", len(s.executors)+1), current: filepath.Join(dir, "current")}
	s.executors = append(s.executors, e)

	// The script ignores the arguments of cluster.Process, whose --sandbox does not fit --app.
	const script = `#!/bin/sh
export EXECUTOR=%s JOURNAL=%q
cd %q && exec %q exec --name $EXECUTOR --nats %s --data %q --app %s --slots 2
`
	e.process = n.process.Executor(e.name)
	e.process.Program = filepath.Join(dir, "start")
	cluster.WriteProgram(n.t, e.process.Program,
		fmt.Sprintf(script, e.name, n.journalPath(), e.current, n.process.Program, n.process.URL, n.process.Dir, appModule))

	s.install(e, s.live)
	n.must(e.process.Begin())
}

func (s *appService) install(e *appExecutor, r appRelease) {
	if !s.usesLink {
		r.install(s.node, e.current, s.projectName())
		return
	}

	dir := filepath.Join(filepath.Dir(e.current), fmt.Sprint("release-", r.Number))
	r.install(s.node, dir, s.projectName())
	s.node.must(os.Symlink(dir, e.current+".next"))
	s.node.must(os.Rename(e.current+".next", e.current))
}

func (s *appService) restart(e *appExecutor, r appRelease) error {
	s.install(e, r)
	s.node.must(e.process.Stop())
	fmt.Fprintf(&s.output, "log of %s:\n%s\n", e.name, e.process.Stderr())

	return e.process.Try()
}

var reloadOutcome = regexp.MustCompile(`msg=(reloaded|"the reload has failed).*\n`)

// reload sends SIGHUP, because belfry cluster reload would reach all executors at once.
func (s *appService) reload(e *appExecutor, r appRelease) error {
	s.install(e, r)
	logged := len(e.process.Stderr())
	s.node.must(syscall.Kill(e.process.Pid(), syscall.SIGHUP))

	var outcome string
	wait.Until(s.node.t, e.name+" has logged the outcome of its reload", func() bool {
		outcome = reloadOutcome.FindString(e.process.Stderr()[logged:])
		return outcome != ""
	})

	if !strings.HasPrefix(outcome, "msg=reloaded") {
		return errors.New(outcome)
	}
	return nil
}
