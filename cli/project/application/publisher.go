package application

import (
	"bufio"
	"bytes"
	"context"
	_ "embed" // for the script
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// interruptGrace is how long Python may finish its batch after an interrupt. A batch without a response is sent twice.
const interruptGrace = 10 * time.Second

const responsePrefix = "belfry-response " // see publish.py

//go:embed publish.py
var publishScript []byte

var passwordInURL = regexp.MustCompile(`(://[^/:@\s]*:)\S*@`)

// Publisher is a Python with a Celery application, which sends jobs to the broker of that application.
type Publisher struct {
	App   string   // Celery's name of the application
	Tasks []string // its Celery tasks, with those that valstorm adds

	cmd       *exec.Cmd
	temp      string
	requests  io.WriteCloser
	responses *bufio.Reader
}

// Job is a queued item or run. valstorm/celery/_publisher.py makes its message.
type Job struct {
	Run          string            `json:"run"` // the id that its run has or will have
	Task         string            `json:"task"`
	Pool         string            `json:"pool"`
	Priority     int               `json:"priority"`
	Data         jsontext.Value    `json:"data"`
	DataFrom     string            `json:"data_from"`
	ScheduledFor eventlog.Time     `json:"scheduled_for"`
	Due          eventlog.Time     `json:"due"` // of its next attempt
	IsRerun      bool              `json:"is_rerun"`
	Steps        []api.RunStep     `json:"steps"`
	Files        map[string][]byte `json:"files"` // its large values, by id
}

type publishRequest struct {
	Connect bool  `json:"connect,omitzero"`
	Jobs    []Job `json:"jobs,omitzero"`
	DryRun  bool  `json:"dry_run"`
}

type publishResponse struct {
	App      string   `json:"app"`
	Tasks    []string `json:"tasks"`
	Broker   string   `json:"broker"`
	Refusals []string `json:"refusals"`
	Error    string   `json:"error"`
}

// StartPublisher imports the application. The lines after the first one of an error are Python's output. Call Close.
func StartPublisher(ctx context.Context, cfg Config) (*Publisher, error) {
	temp, err := os.MkdirTemp("", "belfry-move-")
	if err != nil {
		return nil, fmt.Errorf("the application cannot be imported: %w: set TMPDIR to a writable directory", err)
	}

	p := &Publisher{temp: temp}
	if err := p.start(ctx, cfg); err != nil {
		return nil, errors.Join(err, os.RemoveAll(temp))
	}

	described, err := p.receive(ctx)
	if err != nil {
		p.Close()
		return nil, err
	}

	p.App = described.App
	p.Tasks = described.Tasks
	return p, nil
}

func (p *Publisher) start(ctx context.Context, cfg Config) error {
	cmd, err := cfg.command(context.WithoutCancel(ctx), p.temp) // see interruptGrace
	if err != nil {
		return err
	}

	output, err := unpack(p.temp, publishScript)
	if err != nil {
		return err
	}
	defer func() { _ = output.Close() }()
	cmd.Stderr = output

	p.requests, err = cmd.StdinPipe()
	if err != nil {
		return err
	}
	responses, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}

	p.responses = bufio.NewReader(responses)
	p.cmd = cmd
	return cmd.Start()
}

// Connect reaches the broker, and returns its address without credentials.
func (p *Publisher) Connect(ctx context.Context) (string, error) {
	response, err := p.ask(ctx, publishRequest{Connect: true})
	return response.Broker, err
}

// Publish sends jobs in their order. For each, it returns "" if the broker has it, or else why it cannot move.
// With an error, it returns the outcomes of only the first jobs, and the broker may have the others.
func (p *Publisher) Publish(ctx context.Context, jobs []Job, dryRun bool) (refusals []string, _ error) {
	response, err := p.ask(ctx, publishRequest{Jobs: jobs, DryRun: dryRun})
	return response.Refusals, err
}

// Close ends Python.
func (p *Publisher) Close() {
	_ = p.cmd.Process.Kill() // the broker has confirmed all that counts as sent
	_ = p.cmd.Wait()
	_ = os.RemoveAll(p.temp)
}

func (p *Publisher) ask(ctx context.Context, request publishRequest) (publishResponse, error) {
	line, err := json.Marshal(request, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	if err != nil {
		return publishResponse{}, err
	}

	_, _ = p.requests.Write(append(line, '\n')) // if Python has ended, receive says why
	return p.receive(ctx)
}

func (p *Publisher) receive(ctx context.Context) (response publishResponse, _ error) {
	received := make(chan struct{})
	defer close(received)

	stop := context.AfterFunc(ctx, func() {
		select {
		case <-received:
		case <-time.After(interruptGrace):
			_ = p.cmd.Process.Kill()
		}
	})
	defer stop()

	for {
		line, err := p.responses.ReadBytes('\n')
		if err != nil {
			return response, fmt.Errorf("%s has ended without a response: check that it is Python 3.9 or later\n%s", p.cmd.Path, withoutPasswords(lastOutput(p.temp)))
		}

		if text, isResponse := bytes.CutPrefix(line, []byte(responsePrefix)); isResponse {
			err = json.Unmarshal(text, &response, jsontext.AllowInvalidUTF8(true))
			if err == nil && response.Error != "" {
				err = errors.New(withoutPasswords(response.Error))
			}
			return response, err
		}
	}
}

func withoutPasswords(text string) string { return passwordInURL.ReplaceAllString(text, "${1}**@") }
