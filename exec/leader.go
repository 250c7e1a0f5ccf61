package exec

import "time"

// leader is the node that decides, as its last messages described it.
type leader struct {
	incarnation string        // of this executor
	silentMax   time.Duration // see Config.LeaderSilence

	stream      string // "" until a leader has introduced itself
	name        string // "" until the leader of this epoch has introduced itself
	epoch       uint64 // a later leader has a higher one
	lastMessage time.Time
}

func (l *leader) lives(now time.Time) bool {
	return !l.lastMessage.IsZero() && now.Sub(l.lastMessage) < l.silentMax
}

// hear returns nil if a message comes from the present leader, and is meant for this incarnation. Otherwise it returns
// why to ignore the message.
func (l *leader) hear(stream, incarnation string, epoch uint64, now time.Time) error {
	switch {
	case stream == "" || stream != l.stream:
		return errOtherStream
	case incarnation != l.incarnation:
		return errIncarnation
	case epoch < l.epoch:
		return errEpoch
	case epoch > l.epoch:
		l.name, l.epoch = "", epoch
	}
	l.lastMessage = now
	return nil
}

// introduction is what a node says of itself as the leader.
type introduction struct {
	name, stream    string
	epoch, replaces uint64 // see wire.Ask
}

// introduce notes who leads. Once the leader is silent, the executor follows that of another stream, or of a restored older
// copy. Then restored is true. It never follows a former leader: it would forget its attempts, and run them a second time.
func (l *leader) introduce(next introduction, now time.Time) (restored bool, err error) {
	switch {
	case next.stream == "" || next.stream != l.stream && l.lives(now):
		return false, errOtherStream
	case next.stream == l.stream && next.epoch < l.epoch && (l.lives(now) || next.replaces != l.epoch):
		return false, errEpoch
	}
	restored = next.stream != l.stream || next.epoch < l.epoch
	l.name, l.stream, l.epoch, l.lastMessage = next.name, next.stream, next.epoch, now
	return restored, nil
}
