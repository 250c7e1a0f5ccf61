package clustercmd

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// Cluster is belfry cluster. key and initialize come from servercmd, since they work on a data directory.
func Cluster(key, secrets, initialize cmdkit.Command) cmdkit.Command {
	return cmdkit.Group("cluster", "show and manage nodes and executors",
		statusCommand(), executorsCommand(), key, secrets, initialize, joinCommand(), removeCommand(), transferCommand(), drainCommand(), resumeCommand(), reloadCommand())
}

type statusOptions struct {
	httpAddr string
	dataDir  *string
	check    bool
}

func statusCommand() cmdkit.Command {
	var opts statusOptions
	return cmdkit.Command{
		Name: "status", Usage: "show nodes, executors, the event stream and limits",
		Example: "belfry cluster status",
		Flags: bind.Flags{
			bind.String(&opts.httpAddr, "http", "HTTP `ADDRESS` of the node to ask, for example while it starts (default: use NATS and, unless --nats is given, fall back to "+connection.DefaultHTTPAddr+")"),
			bind.LocalNode(&opts.dataDir),
			bind.Bool(&opts.check, "check", "exit with status 1 if the cluster has a problem, or the status is incomplete"),
		},
		Run: opts.run,
	}
}

func (o *statusOptions) run(ctx context.Context, s *cmdkit.Session) error {
	raw, err := o.fetch(ctx, s)
	if err != nil {
		return err
	}

	err = cmdkit.PrintResponse(s, raw, func(status api.ClusterStatus) error {
		if err := s.Term.PrintColoured(insecureLine(status)); err != nil {
			return err
		}
		return s.Term.Print(statusText(status, s.Term.Now()))
	})
	if err != nil || !o.check {
		return err
	}

	status, err := render.Decode[api.ClusterStatus](raw)
	if err != nil {
		return err
	}
	if status.Partial || len(status.Problems) > 0 {
		return errors.New("the cluster has a problem: see the problems and notes in its status")
	}
	return nil
}

// insecureLine warns of --insecure, in red on a terminal. It is no problem for --check, because the operator has chosen it.
func insecureLine(status api.ClusterStatus) string {
	if !status.Insecure {
		return ""
	}
	return "\x1b[31minsecure  authentication is off, so anyone who can connect has full access, and nothing is encrypted: enable authentication with \"belfry cluster key\"\x1b[0m\n\n"
}

// problems shows what is wrong and what goes on, before the tables.
func problems(status api.ClusterStatus) string {
	var rows [][]string
	if status.Partial {
		rows = append(rows, []string{"note", fmt.Sprintf("only node %s has responded: its view of the other nodes may be out of date", status.Node)})
	}
	for _, problem := range status.Problems {
		rows = append(rows, []string{"problem", problem})
	}
	for _, note := range status.Notes {
		rows = append(rows, []string{"note", note})
	}
	if len(rows) == 0 {
		return ""
	}
	return render.Align(rows) + "\n"
}

func statusText(status api.ClusterStatus, now time.Time) string {
	stream, limits := status.Stream, status.Limits
	rows := [][]string{
		{"stream", "messages", strconv.FormatUint(stream.Messages, 10)},
		{"", "bytes before compression", strconv.FormatUint(stream.Bytes, 10)},
		{"", "last sequence", strconv.FormatUint(stream.LastSeq, 10)},
		{"", "replicas", strconv.Itoa(stream.Replicas)},
		{"", "leader", render.Truncate(stream.Leader, render.CellWidthMax)},
	}
	if stream.MetaLeader != "" {
		rows = append(rows, []string{"", "meta leader", render.Truncate(stream.MetaLeader, render.CellWidthMax)})
	}
	rows = append(rows, historyRows(status.History, now)...)
	rows = append(rows, restoreRows(status, now)...)
	rows = append(rows, tokenlessRows(status.WithoutToken, now)...)
	head := "items"
	for _, itemStatus := range []api.Status{api.Queued, api.Processing, api.Completed, api.Failed, api.Canceled} {
		rows = append(rows, []string{head, string(itemStatus), strconv.Itoa(status.Items[itemStatus])})
		head = ""
	}
	rows = append(rows,
		[]string{"limits", "bytes of a request", strconv.Itoa(limits.RequestBytes)},
		[]string{"", "bytes of data", strconv.Itoa(limits.DataBytes)},
		[]string{"", "bytes of code", strconv.Itoa(limits.CodeBytes)},
		[]string{"", "bytes of a result", strconv.Itoa(limits.ResultBytes)},
		[]string{"", "bytes of output", strconv.Itoa(limits.OutputBytes)},
		[]string{"", "items of create-many", strconv.Itoa(limits.CreateMany)},
		[]string{"", "records of a page", strconv.Itoa(limits.PageRecords)},
		[]string{"", "bytes of a page", strconv.Itoa(limits.PageBytes)},
	)
	return problems(status) + "leader  " + render.Truncate(status.Leader, render.CellWidthMax) + "\n\n" +
		render.Table(nodeColumns(), status.Nodes, true) + "\n" + render.Table(executorColumns(status.Executors), status.Executors, true) + "\n" + render.Align(rows)
}

// tokenlessRows name the clients that closing this Belfry would lock out.
func tokenlessRows(clients []api.Tokenless, now time.Time) (rows [][]string) {
	head := "no token"
	for _, c := range clients {
		when := render.Span(max(0, now.Sub(c.Last.Std()))) + " ago"
		if c.Connected {
			when = "connected"
		}
		rows = append(rows, []string{head, render.Truncate(cmp.Or(c.Name, "without a name"), render.CellWidthMax), fmt.Sprintf("%s from %s to %s, %s", c.Door, c.Host, c.Node, when)})
		head = ""
	}
	return rows
}

func nodeColumns() []render.Column[api.NodeStatus] {
	return []render.Column[api.NodeStatus]{
		{Head: "NODE", Cell: func(n api.NodeStatus) string { return n.Name }},
		{Head: "ROLE", Cell: func(n api.NodeStatus) string { return n.Role }},
		{Head: "ALIVE", Cell: func(n api.NodeStatus) string { return render.YesNo(n.Alive) }},
		{Head: "PARTITIONS", Cell: func(n api.NodeStatus) string { return strconv.Itoa(n.Partitions) }},
		{Head: "NATS", Cell: func(n api.NodeStatus) string { return n.NATS }},
		{Head: "RAFT", Cell: func(n api.NodeStatus) string { return n.Raft }},
		{Head: "HTTP", Cell: func(n api.NodeStatus) string { return n.HTTP }},
		{Head: "VERSION", Cell: func(n api.NodeStatus) string { return n.Version }},
		{Head: "TZDATA", Cell: func(n api.NodeStatus) string { return n.TZData }},
	}
}

func executorColumns(all []api.ExecStatus) []render.Column[api.ExecStatus] {
	columns := []render.Column[api.ExecStatus]{
		{Head: "EXECUTOR", Cell: func(e api.ExecStatus) string { return e.Name }},
		{Head: "POOL", Cell: func(e api.ExecStatus) string { return e.Pool }},
		{Head: "ALIVE", Cell: func(e api.ExecStatus) string { return render.YesNo(e.Alive) }},
		{Head: "BUSY", Cell: func(e api.ExecStatus) string { return strconv.Itoa(e.Busy) + "/" + strconv.Itoa(e.Slots) }},
		{Head: "PYTHON", Cell: func(e api.ExecStatus) string { return e.Python }},
	}

	if slices.ContainsFunc(all, func(e api.ExecStatus) bool { return e.AsyncRuns > 0 }) {
		columns = append(columns, render.Column[api.ExecStatus]{Head: "ASYNC RUNS", Cell: func(e api.ExecStatus) string { return strconv.Itoa(e.AsyncRuns) }})
	}
	if slices.ContainsFunc(all, func(e api.ExecStatus) bool { return e.App != "" }) {
		columns = append(columns, render.Column[api.ExecStatus]{Head: "APP", Cell: func(e api.ExecStatus) string { return e.App }})
	}
	return columns
}

// fetch asks the node of --data or --http. Without these flags it asks over NATS and, if the default one does not
// answer, over HTTP: a node that starts and waits for others answers only there.
func (o *statusOptions) fetch(ctx context.Context, s *cmdkit.Session) (jsontext.Value, error) {
	if o.dataDir != nil {
		local, err := connection.FindLocalNode(*o.dataDir)
		if err != nil {
			return nil, err
		}
		return local.Status(ctx)
	}
	if o.httpAddr != "" {
		return s.Conn.StatusOverHTTP(ctx, o.httpAddr)
	}

	raw, err := s.Conn.Ask(ctx, "cluster", "status", struct{}{})
	if !api.Is(err, api.Unavailable) {
		return raw, err
	}

	cfg, _ := s.Conn.Config()                                    // Ask has checked it
	if s.Conn.Options.URLGiven || cfg.URL != client.DefaultURL { // the default address may be that of another Belfry
		return nil, fmt.Errorf("%w; to ask a node that is starting, name it with --http", err)
	}
	if raw, err := s.Conn.StatusOverHTTP(ctx, connection.DefaultHTTPAddr); err == nil {
		return raw, nil
	}
	return nil, fmt.Errorf("%w; no node responds over HTTP at %s either: name one with --http", err, connection.DefaultHTTPAddr)
}
