package jetstream

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	js "github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
)

// The server's codes for what is not there.
const (
	noMessage = 10037
	noStream  = 10059
)

type getResponse struct {
	answer
	Message *struct {
		Subject string `json:"subject"`
		Seq     uint64 `json:"seq"`
		Header  []byte `json:"hdrs"`
		Data    []byte `json:"data"`
	} `json:"message"`
}

// infoResponse is a part of the server's answer.
type infoResponse struct {
	answer
	Created time.Time `json:"created"`
	Config  struct {
		Replicas int               `json:"num_replicas"`
		Metadata map[string]string `json:"metadata"`
	} `json:"config"`
	State struct {
		Messages uint64 `json:"messages"`
		Bytes    uint64 `json:"bytes"`
		FirstSeq uint64 `json:"first_seq"`
		LastSeq  uint64 `json:"last_seq"`
		Deleted  uint64 `json:"num_deleted"`
	} `json:"state"`
	Cluster struct {
		Leader string `json:"leader"`
		// LeaderSince is set only by the leader.
		LeaderSince time.Time `json:"leader_since"`
		Replicas    []struct {
			Name    string `json:"name"`
			Offline bool   `json:"offline"`
			Active  int64  `json:"active"` // nanoseconds since its last heartbeat
			Lag     uint64 `json:"lag"`
		} `json:"replicas"`
	} `json:"cluster"`
}

// heardWithin is how old a replica's last heartbeat may be. They come each second.
const heardWithin = 2 * time.Second

// currentLagMax is how many messages a current replica may lack. Under load, each one is a few behind.
const currentLagMax = 100

// reachable counts the leader, and the replicas with a recent heartbeat that lack at most lagMax messages. Active is 0
// if there never was a heartbeat.
func (r *infoResponse) reachable(lagMax uint64) int {
	n := 1
	for _, replica := range r.Cluster.Replicas {
		if !replica.Offline && 0 < replica.Active && replica.Active < int64(heardWithin) && replica.Lag <= lagMax {
			n++
		}
	}
	return n
}

// ofFollower reports whether a follower has answered. A server lists only the other replicas.
func (r *infoResponse) ofFollower() bool {
	for _, replica := range r.Cluster.Replicas {
		if replica.Name != "" && replica.Name == r.Cluster.Leader {
			return true
		}
	}
	return false
}

// Why there is no answer.
var (
	// ErrNoLeader: the stream has no leader just now.
	ErrNoLeader = errors.New("the event stream has no leader")
	// ErrNoMajority: the leader hears no majority of the replicas, so its data may be old.
	ErrNoMajority = errors.New("the event stream's leader does not hear a majority of its replicas")
)

// Get implements eventlog.Log. The stream's leader answers.
func (l *Log) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	if seq == 0 {
		return eventlog.Message{}, eventlog.ErrNotFound
	}
	var resp getResponse
	if err := l.ask(ctx, "$JS.API.STREAM.MSG.GET."+l.stream, map[string]uint64{"seq": seq}, &resp); err != nil {
		return eventlog.Message{}, err
	}
	if resp.Message == nil {
		return eventlog.Message{}, fmt.Errorf("read %s: the server's response contains no message", l.stream)
	}
	h, err := nats.DecodeHeadersMsg(resp.Message.Header)
	if err != nil {
		return eventlog.Message{}, fmt.Errorf("headers of sequence %d: %w", resp.Message.Seq, err)
	}
	return l.message(resp.Message.Subject, resp.Message.Seq, h, resp.Message.Data), nil
}

func (l *Log) message(subject string, seq uint64, h nats.Header, body []byte) eventlog.Message {
	return eventlog.Message{
		Seq:  seq,
		Node: strings.TrimPrefix(subject, l.subjects),
		ID:   h.Get(js.MsgIDHeader),
		Body: body,
	}
}

// Info implements eventlog.Log. A leader that was cut off answers with old data for about two seconds; then the error is
// ErrNoMajority. If the stream was deleted or replaced since Open, the error is eventlog.ErrDamaged, once that is confirmed.
func (l *Log) Info(ctx context.Context) (eventlog.Info, error) {
	info, err := l.info(ctx)
	if err == nil && !info.Majority() {
		return eventlog.Info{}, fmt.Errorf("%w: %d of %d", ErrNoMajority, info.Heard, info.Replicas)
	}
	return info, err
}

// info is Info without the condition that the leader hears a majority.
func (l *Log) info(ctx context.Context) (eventlog.Info, error) {
	var resp infoResponse
	if err := l.ask(ctx, "$JS.API.STREAM.INFO."+l.stream, nil, &resp); err != nil {
		return eventlog.Info{}, err
	}
	// A server of an earlier release that joined a running cluster does not know its own name.
	if resp.Config.Replicas > 1 && resp.Cluster.Leader == "" && resp.Cluster.LeaderSince.IsZero() {
		return eventlog.Info{}, ErrNoLeader
	}
	if made := identityOf(resp.Created, resp.Config.Metadata); made != l.createdAs {
		return eventlog.Info{}, l.confirmIdentity(fmt.Errorf("%w: it is another one, %s: restore its files or a backup",
			eventlog.ErrDamaged, made))
	}
	if err := l.confirmIdentity(nil); err != nil {
		return eventlog.Info{}, err
	}
	if resp.ofFollower() {
		if err := l.addUnapplied(ctx, &resp); err != nil {
			return eventlog.Info{}, err
		}
	}
	return eventlog.Info{
		FirstSeq: max(resp.State.FirstSeq, 1), // the server says 0 of a stream that never held anything
		LastSeq:  resp.State.LastSeq,
		Messages: resp.State.Messages,
		Deleted:  resp.State.Deleted,
		Bytes:    resp.State.Bytes,
		Replicas: resp.Config.Replicas,
		Heard:    resp.reachable(math.MaxUint64),
		Current:  resp.reachable(currentLagMax),
		Leader:   resp.Cluster.Leader,
	}, nil
}

// addUnapplied adds to a follower's answer the messages that only the leader has applied yet. For ten seconds after a stream's
// start, the server that was to lead it answers too, also as a follower. Its last sequence may lack acknowledged commits.
func (l *Log) addUnapplied(ctx context.Context, resp *infoResponse) error {
	var last getResponse // only the leader answers this request
	err := l.ask(ctx, "$JS.API.STREAM.MSG.GET."+l.stream, map[string]string{"last_by_subj": l.subjects + ">"}, &last)
	if errors.Is(err, eventlog.ErrNotFound) {
		return nil
	}
	if state := &resp.State; err == nil && last.Message != nil && last.Message.Seq > state.LastSeq {
		state.Messages, state.LastSeq = state.Messages+last.Message.Seq-state.LastSeq, last.Message.Seq
	}
	return err
}

// identity takes a finding about whether the stream is the one of Open.
func (l *Log) confirmIdentity(found error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.identity.Confirm(found, l.replicas, time.Now())
}

// ask sends a request to the server's API and reads the answer into resp. It may send the request several times.
func (l *Log) ask(ctx context.Context, subject string, req any, resp refusable) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.ReadTimeout)
	defer cancel()
	var body []byte
	if req != nil {
		var err error
		if body, err = json.Marshal(req); err != nil {
			return err
		}
	}
	reply, err := l.request(ctx, subject, body)
	if err != nil {
		return fmt.Errorf("read %s: %w", l.stream, err)
	}
	if err := json.Unmarshal(reply.Data, resp); err != nil {
		return fmt.Errorf("read %s: the server's response is not understood: %w", l.stream, err)
	}
	err = resp.refusal()
	switch {
	case err == nil:
		return nil
	case hasCode(err, noMessage):
		return eventlog.ErrNotFound
	case hasCode(err, noStream):
		return l.confirmIdentity(fmt.Errorf("%w: %w: restore its files or a backup", eventlog.ErrDamaged, ErrNoStream))
	}
	return fmt.Errorf("read %s: %w", l.stream, err)
}
