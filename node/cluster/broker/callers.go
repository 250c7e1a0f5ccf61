package broker

import (
	"fmt"
	"time"
)

// A server whose node has a service changes the subject of a request from subjectCalls to subjectLocal,
// which ends with the name of the node. The server checks permissions for the new subject. So the
// permission of a caller to send requests as one user, on belfry.api.<user>.>, still applies.
const (
	subjectCalls = ".api.*.*.*"
	subjectLocal = ".api.{{wildcard(1)}}.{{wildcard(2)}}.{{wildcard(3)}}."
)

// mappingPause is how long after its removal a mapping may still change the subject of a message.
const mappingPause = 100 * time.Millisecond

// ServeLocally sends the requests of this server's callers to this node's service, on
// belfry.api.<user>.<entity>.<verb>.<name>. Otherwise the server picks any service of the cluster. That
// may have been killed a moment ago, and the caller would wait for a timeout. Call ServeLocally after
// the service has subscribed. It does nothing on a single server.
func (b *Broker) ServeLocally() error {
	if b.cfg.Cluster == nil {
		return nil
	}
	callers, err := serverOf(b.server).LookupAccount(accountCallers)
	if err == nil {
		err = callers.AddMapping(b.cfg.Prefix+subjectCalls, b.cfg.Prefix+subjectLocal+b.cfg.Name)
	}
	if err != nil {
		return fmt.Errorf("send requests of this nats server's callers to this node: %w", err)
	}
	return nil
}

// StopServing undoes ServeLocally, so that any service of the cluster can answer callers. After it has
// returned, this node's service receives no more requests. It may stop when it has answered the ones
// that it has.
func (b *Broker) StopServing() {
	if b.cfg.Cluster == nil {
		return
	}
	if callers, err := serverOf(b.server).LookupAccount(accountCallers); err == nil && callers.RemoveMapping(b.cfg.Prefix+subjectCalls) {
		time.Sleep(mappingPause)
	}
}

// HasListener tells whether any caller of the cluster subscribes to a subject, such as that of a reply.
// It returns true if that is unknown.
func (b *Broker) HasListener(subject string) bool {
	callers, err := serverOf(b.server).LookupAccount(accountCallers)
	return err != nil || callers.SubscriptionInterest(subject)
}
