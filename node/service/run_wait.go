package service

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

const (
	// waitSlotsMax bounds the requests that wait for the end of a run.
	waitSlotsMax = requestsMax / 2
	// slotKept is how long a request keeps its slot at least, even if the same user needs it for
	// another request. Evicted callers ask again, and would otherwise evict each other without a
	// pause.
	slotKept = 2 * time.Second
)

// untilEnd makes a verb that answers with an item or a run wait: the answer comes when the run has ended, or when the wait
// is over. The node that received the request waits, also if it forwards the request.
func (s *Service) untilEnd(wait time.Duration, do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		if err := s.changer.authorize(ctx, r); err != nil { // before it takes another caller's slot
			return nil, err
		}
		if !r.operation().Has(api.TraitRead) {
			if err := refuseHeld(ctx, s.cfg.Scheduler, ""); err != nil {
				return nil, err
			}
		}
		over, leave, err := s.waits.take(r) // before anything is stored
		if err != nil {
			return nil, err
		}
		defer leave()
		answer, err := s.peers.route(ctx, r, do)
		if err != nil {
			return nil, err
		}
		id, err := idOf(answer)
		if err == nil { // catch up: another node may have created the run
			err = s.cfg.Scheduler.Read(ctx, func(*projection.State) {})
		}
		if err == nil {
			err = refuseHeld(ctx, s.cfg.Scheduler, id)
		}
		if err != nil {
			return nil, r.callerError(err)
		}

		r.memory.Release()
		waiting, end := context.WithTimeout(over, wait)
		s.cfg.Scheduler.WaitRun(waiting, eventlog.PrefixRun+eventlog.Suffix(id))
		end()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deadline)
		defer cancel()
		show := *r
		show.verb = "run.get" // so a caller whose role was lowered meanwhile gets the record without contents
		if strings.HasPrefix(id, eventlog.PrefixItem) {
			show.verb = "item.get"
		}
		get, _ := json.Marshal(api.ItemGet{GetEnded: api.GetEnded{Get: api.Get{ID: id}}, Decrypt: r.body.Kind("decrypt") == jsontext.KindTrue}) // strings only
		show.body = command.ReadBody(get)
		ended, err := s.verbs[show.verb](ctx, &show)
		first := remarksOf(answer)
		if run, ok := ended.(*api.Run); ok && err == nil {
			run.Note = first.Note
		}
		return withWarning(ended, first.Warning), r.callerError(err)
	}
}

// remarks are what only the first response about a job has.
type remarks struct {
	Note    string `json:"note"`
	Warning string `json:"warning"`
}

// remarksOf takes an item or a run, which may be the JSON of another node.
func remarksOf(answer any) (found remarks) {
	switch answer := answer.(type) {
	case *api.Item:
		return remarks{answer.Note, answer.Warning}
	case *api.Run:
		return remarks{answer.Note, answer.Warning}
	case jsontext.Value:
		_ = json.Unmarshal(answer, &found) // idOf has read it
	}
	return found
}

// waitsForRun reports whether the field wait of an operation is that of untilEnd. Other handlers wait by themselves.
func waitsForRun(operation api.Operation) bool {
	response := operation.Response
	return operation.Has(api.TraitWaits) && (response == reflect.TypeFor[api.Run]() || response == reflect.TypeFor[api.Item]())
}

// withoutWait takes the field wait out of the body of a request.
func withoutWait(body command.Body) (rest command.Body, wait time.Duration, err error) {
	text, ok := body.Text("wait")
	if !ok || body.MalformedWith(`"wait"`) { // the decoder says what is wrong
		_, err = command.Decode[struct {
			Wait string                    `json:"wait"`
			Rest map[string]jsontext.Value `json:",embed"`
		}](body.JSON)
	}
	if err != nil || !body.Has("wait") {
		return body, 0, err
	}
	wait, err = parseWait(text)
	return body.With(nil, "wait"), wait, err
}

// idOf returns the id of an answer, which is a record or the JSON of another node.
func idOf(answer any) (string, error) {
	if rec, ok := answer.(record.Record); ok {
		return rec.Header().ID, nil
	}
	var rec api.Meta
	if err := json.Unmarshal(answer.(jsontext.Value), &rec); err != nil {
		return "", encodeError(err)
	}
	return rec.ID, nil
}

func parseWait(wait string) (time.Duration, error) {
	if wait == "" {
		return 0, nil
	}
	d, err := eventlog.ParseDuration(wait)
	if err != nil || d < 0 || time.Duration(d) > api.WaitMax {
		return 0, api.Errorf(api.Invalid, "wait", "%q is not a duration that wait takes: use a duration up to %v, such as 30s", wait, api.WaitMax)
	}
	return time.Duration(d), nil
}

// waitSlots are requests that wait, as for the end of a run. When all slots are taken, a new request
// evicts another, which is then answered at once. So callers that are gone, or that send too much, do
// not keep others from waiting.
type waitSlots struct {
	life *lifecycle.Life // ends all waits
	most int             // slots

	mu    sync.Mutex
	slots []*waitSlot // the longest wait first
}

// waitSlot is the slot of one request.
type waitSlot struct {
	user   string
	isGone func() bool // see request.isGone
	since  time.Time
	evict  context.CancelFunc // another request needs the slot
}

// take gives a slot to a request until it calls leave, or until over ends because another request
// evicts it or the service stops. It fails only if all slots were taken a moment ago.
func (w *waitSlots) take(r *request) (over context.Context, leave func(), err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.slots) >= w.most {
		n := w.evictable(r.user)
		if n < 0 {
			return nil, nil, api.Errorf(api.Unavailable, "wait", "%d requests wait already: leave wait out, or try again; nothing was stored", w.most)
		}
		w.slots[n].evict()
		w.slots = slices.Delete(w.slots, n, n+1)
	}
	p := &waitSlot{user: r.user, isGone: r.isGone, since: time.Now()}
	over, p.evict = context.WithCancel(w.life.Context())
	w.slots = append(w.slots, p)
	return over, func() { w.leave(p) }, nil
}

// evictable returns the slot to evict for a request of user: that of a caller that is gone, else of the
// user with the most slots; -1 if there is none.
func (w *waitSlots) evictable(user string) int {
	held := map[string]int{}
	for n, p := range w.slots {
		if p.isGone != nil && p.isGone() {
			return n
		}
		held[p.user]++
	}
	held[user]++ // with the new one
	most := user
	for _, p := range w.slots {
		if held[p.user] > held[most] {
			most = p.user
		}
	}
	n := slices.IndexFunc(w.slots, func(p *waitSlot) bool { return p.user == most })
	if n >= 0 && most == user && time.Since(w.slots[n].since) < slotKept {
		return -1
	}
	return n
}

// leave frees the slot, unless it was evicted.
func (w *waitSlots) leave(p *waitSlot) {
	p.evict()
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := slices.Index(w.slots, p); n >= 0 {
		w.slots = slices.Delete(w.slots, n, n+1)
	}
}
