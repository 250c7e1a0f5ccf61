package service

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// subscriptions receive requests for unknown verbs. Without them, NATS would report that no service
// is running.
type subscriptions []*nats.Subscription

// unknownQueue is the queue group of these subscriptions.
const unknownQueue = "unknown"

// KnownSubjects returns the subjects of verbs, as permissions to deny to Config.Callers. So NATS does
// not send each request a second time, to the subscriptions for unknown verbs.
func KnownSubjects(prefix wire.Prefix, name string) (deny []string) {
	subjects := api.SubjectPrefix(prefix)
	for entity, verbs := range api.Verbs() {
		for _, verb := range verbs {
			subject := subjects.Subject("*", entity, verb)
			if name != "" { // its server sends it there; the other is for all nodes
				subject = subjects.LocalSubject(name, "*", entity, verb)
			}
			deny = append(deny, subject+" "+unknownQueue)
		}
	}
	return deny
}

// subscribeUnknown subscribes to all subjects of the API. answerUnknown ignores known requests.
func (s *Service) subscribeUnknown() error {
	prefix := s.subjects().Service() + ".api."
	shared := []string{prefix + ">"}
	if s.cfg.Name != "" {
		// These leave out subjects with four words, which belong to one node: see api.LocalSubject.
		shared = []string{prefix + "*", prefix + "*.*", prefix + "*.*.*", prefix + "*.*.*.*.>"}
		own, err := s.cfg.Callers.QueueSubscribe(s.subjects().LocalSubject(s.cfg.Name, "*", "*", "*"), unknownQueue, s.answerUnknown(false))
		if err != nil {
			return err
		}
		s.unknown = append(s.unknown, own)
	}
	for _, subject := range shared {
		sub, err := s.cfg.Callers.QueueSubscribe(subject, unknownQueue, s.answerUnknown(true))
		if err != nil {
			return err
		}
		s.unknown = append(s.unknown, sub)
	}
	return nil
}

// end must be called before the verbs stop. Then NATS tells callers to ask another node.
func (all subscriptions) end() {
	for _, sub := range all {
		_ = sub.Unsubscribe() // the connection has ended
	}
}

// answerUnknown answers requests for unknown verbs. shared: another node may know the verb.
func (s *Service) answerUnknown(shared bool) nats.MsgHandler {
	prefix := s.subjects().Service() + ".api."
	return func(m *nats.Msg) {
		words := strings.Split(strings.TrimPrefix(m.Subject, prefix), ".")
		if !shared {
			words = words[:len(words)-1] // without the node's name
		}
		if m.Reply == "" || len(words) == 3 && s.verbs[words[1]+"."+words[2]] != nil || !s.mayReply(m.Subject, m.Reply) {
			return
		}

		m = &nats.Msg{Subject: m.Subject, Reply: m.Reply} // the queue need not keep the body
		s.callers.take(call{
			caller: callerOf(m.Reply),
			do: func() {
				err := cmp.Or(s.cfg.Scheduler.CheckRelease(), unknownVerb(words))
				if shared && s.mixedReleases() {
					err = api.Errorf(api.Timeout, "", "this node does not know the request, and nodes of another release may: ask again when all run the same release")
				}
				s.reply(m.Subject, m.Reply, nil, err)
			},
			refuse: func(stopping bool) { s.reply(m.Subject, m.Reply, nil, s.refusal(m.Subject, stopping)) },
		})
	}
}

// mixedReleases reports whether another node runs a different release.
func (s *Service) mixedReleases() bool {
	if s.cfg.Name == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var status api.ClusterStatus
	s.cfg.Status(ctx, &status)
	return slices.ContainsFunc(status.Nodes, func(n api.NodeStatus) bool { return n.Alive && n.Version != s.cfg.Version })
}

// unknownVerb is the error for an unknown subject. words are user, entity and verb.
func unknownVerb(words []string) error {
	table := api.Verbs()
	switch {
	case len(words) != 3:
		return api.Errorf(api.NotFound, "", "the subject has %d words after api: it needs a user, an entity and an operation, such as api.admin.item.list", len(words))
	case table[words[1]] == nil:
		return api.Errorf(api.NotFound, "", "there is no entity %q: use %s", words[1], strings.Join(slices.Sorted(maps.Keys(table)), ", "))
	}
	return api.Errorf(api.NotFound, "", "%s has no operation %q: use %s", words[1], words[2], strings.Join(table[words[1]], ", "))
}

// unknownName is unknownVerb for entity.verb.
func unknownName(name string) error {
	entity, verb := split(name)
	return unknownVerb([]string{"", entity, verb})
}
