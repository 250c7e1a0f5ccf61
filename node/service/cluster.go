package service

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/projection"
)

// Members changes the members of the cluster. Only the leader can: other nodes return an error
// whose Owner is the leader.
type Members interface {
	Remove(ctx context.Context, name string) (api.Removal, error)
	Transfer(ctx context.Context, to string) (api.Transferred, error)
}

// cluster carries out the verbs of the cluster.
type cluster struct {
	reader    *query.Reader
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	members   Members // nil for a single node
	addStatus func(context.Context, *api.ClusterStatus)
	logins    *login.Gate // may be nil
	peers     *peers
	keys      *memberKeys

	ownSettings func() MemberSettings
}

func newCluster(cfg Config, reader *query.Reader, peers *peers) *cluster {
	return &cluster{
		reader: reader, scheduler: cfg.Scheduler, log: cfg.Log, members: cfg.Members, addStatus: cfg.Status, logins: cfg.Logins, peers: peers, ownSettings: cfg.ownSettings,
		keys: &memberKeys{scheduler: cfg.Scheduler, peers: peers, members: cfg.MemberStatus},
	}
}

func (h *cluster) verbs() map[string]verb {
	return map[string]verb{
		"status": decoded(h.reader, h.status), "remove": decoded(h.reader, h.remove), "transfer": decoded(h.reader, h.transfer),
		"settings": decoded(h.reader, h.showSettings), "executors": queries(h.reader, h.reader.Executors),
	}
}

func (h *cluster) remove(ctx context.Context, r *request, in api.ClusterRemove) (any, error) {
	if err := h.checkChange(ctx, r); err != nil {
		return nil, err
	}
	return h.members.Remove(ctx, in.Name)
}

func (h *cluster) transfer(ctx context.Context, r *request, in api.ClusterTransfer) (any, error) {
	if err := h.checkChange(ctx, r); err != nil {
		return nil, err
	}
	return h.members.Transfer(ctx, in.To)
}

// checkChange returns an error unless the caller may change the cluster, and the node is in one.
func (h *cluster) checkChange(ctx context.Context, r *request) error {
	if err := h.reader.CatchUp(ctx, r.caller()); err != nil {
		return err
	}
	if h.members == nil {
		return api.Errorf(api.IllegalTransition, "", "this node is not in a cluster: start three nodes with \"belfry node\" to form one")
	}
	return nil
}

func schedulerStatus(ctx context.Context, of *scheduler.Scheduler) (scheduler.Status, error) {
	st := of.Status(ctx)
	if st.Items == nil {
		return st, api.Errorf(api.Unavailable, "", "the node is stopping or overloaded: try again")
	}
	return st, nil
}

const (
	// streamTimeout is how long cluster.status waits for the event stream. Then it answers with
	// what this node knows.
	streamTimeout = deadline / 2
	// partTimeout bounds the wait for each part of the status.
	partTimeout = deadline / 5
)

func (h *cluster) status(ctx context.Context, r *request, in api.ReadInput) (any, error) {
	reading, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	err := h.reader.CatchUp(reading, r.caller())
	if api.Is(err, api.Unavailable) && !in.Strong {
		err = h.reader.Check(r.caller())
	}
	if err != nil {
		return nil, err
	}
	return h.current(ctx), nil
}

// current returns the status of the cluster within seconds. If the event stream or other nodes do
// not answer, it sets Partial.
func (h *cluster) current(ctx context.Context) api.ClusterStatus {
	part, cancel := context.WithTimeout(ctx, partTimeout)
	st, busy := schedulerStatus(part, h.scheduler)
	cancel()
	answer := api.ClusterStatus{
		Partial: busy != nil, Nodes: []api.NodeStatus{}, Executors: []api.ExecStatus{}, Items: st.Items,
		Limits: api.ListLimits(wire.ResultBytesMax, wire.OutputBytesMax),
	}
	var drained, notes []string
	if busy == nil { // else the loop may hold the lock
		_ = h.scheduler.Look(func(st *projection.State) { // a defect is logged
			addRestores(st, &answer)
			answer.History = historyStatus(st.History(), h.scheduler.CutGrace())
			answer.Drained = st.Cluster().Drains.All()
			drained, notes = drainAdvice(st.Cluster().Drains)
			notes = append(notes, calendarNotes(st)...)
			notes = append(notes, h.scheduler.Live().ApplicationNotes()...)
		})
		notes = append(notes, h.reader.BacklogNotes()...)
	}
	size := 0
	for n, e := range st.Executors { // executors choose their names, so the list may be long
		size += query.ExecutorBytes(e)
		if size > api.PageBytesMax {
			answer.MoreExecutors = len(st.Executors) - n
			break
		}
		answer.Executors = append(answer.Executors, e)
	}
	if answer.Items == nil {
		answer.Items = map[api.Status]int{}
	}
	part, cancel = context.WithTimeout(ctx, partTimeout)
	info, err := h.log.Info(part)
	cancel()
	if err != nil {
		answer.Partial = true
		stats := h.scheduler.Stats()
		info.LastSeq, info.Messages, info.Bytes = stats.LastSeq.Load(), stats.Messages.Load(), stats.Bytes.Load()
	}
	answer.Stream = api.StreamStatus{
		Messages: info.Messages, Bytes: info.Bytes, LastSeq: info.LastSeq,
		Replicas: info.Replicas, CurrentReplicas: info.Current, Leader: info.Leader,
	}
	h.addStatus(ctx, &answer)
	problem.Add(&answer, problem.Drained, drained...)
	problem.Add(&answer, problem.ReloadFailed, failedReloads(st))
	answer.Notes = append(answer.Notes, silentNotes(st)...)
	answer.Notes = append(answer.Notes, notes...)
	answer.Notes = append(answer.Notes, sandboxNotes(st)...)
	if known := answer.History.FirstSeq; known != 0 && info.FirstSeq > known && h.lacksCut(ctx, info.FirstSeq) {
		problem.AddWorst(&answer, problem.StreamPurged, fmt.Sprintf("another program has purged the event stream up to sequence %d, so no node can start on it: "+
			"keep the nodes running, and write their state into the log again with belfry history cut --now; or restore a backup", info.FirstSeq-1))
	}
	h.compareSettings(ctx, &answer)
	if busy == nil {
		problem.Add(&answer, problem.SecretsKey, h.keys.problems(ctx, answer.Nodes)...)
	}
	if h.logins != nil && !h.logins.Closed() {
		answer.WithoutToken = h.peers.tokenless(ctx, h.logins.Tokenless(), answer.Nodes)
	}
	for n := range answer.Nodes {
		if answer.Nodes[n].Name == h.scheduler.Leader() {
			answer.Nodes[n].Partitions = eventlog.Partitions
		}
	}
	return answer
}

// silentNotesMax bounds the silent executors that the status names.
const silentNotesMax = 10

func silentNotes(st scheduler.Status) (notes []string) {
	for n, name := range slices.Sorted(maps.Keys(st.Silent)) {
		if n == silentNotesMax {
			return append(notes, fmt.Sprintf("%d more executors with runs are silent", len(st.Silent)-n))
		}
		notes = append(notes, st.Silent[name])
	}
	return notes
}

// lacksCut reports whether no cut explains that the stream begins at first. This node may not have folded the last one yet.
func (h *cluster) lacksCut(ctx context.Context, first uint64) (lacks bool) {
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	err := h.scheduler.Read(ctx, func(st *projection.State) { lacks = first > st.History().First.Seq })
	return err == nil && lacks
}

// calendarNotes warns of the calendars in use whose dates run out.
func calendarNotes(st *projection.State) (notes []string) {
	for _, r := range st.Records(eventlog.EntityCalendar) {
		c := r.(*projection.Calendar)
		if note := command.CalendarNote(c.Name, c.Spec.Dates, eventlog.TimeOf(time.Now())); note != "" && len(st.TriggersOn(c.ID)) > 0 {
			notes = append(notes, note)
		}
	}
	return notes
}

// historyStatus has what the log says of its history. The node adds its disk, and the members that have erased.
func historyStatus(h *projection.History, grace time.Duration) api.HistoryStatus {
	st := api.HistoryStatus{FirstSeq: max(h.First.Seq, 1), Since: h.First.Time, Bytes: h.Kept(), HistoryLimits: h.Limits, LimitedBy: h.CutBy}
	if h.Asked == 0 {
		return st
	}
	st.Erasure = &api.Erasure{Seq: h.Asked}
	if h.Erased < h.Asked {
		marked := time.Now() // the mark follows the request within seconds
		if n := slices.IndexFunc(h.Marks, func(m projection.Mark) bool { return m.Seq > h.Asked }); n >= 0 {
			marked = h.Marks[n].Time.Std()
		}
		st.Erasure.CutAt = eventlog.TimeOf(marked.Add(grace))
	}
	return st
}
