package service

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/projection"
)

// A rekey encrypts stored values again, with the first key of secrets.key.
//
// It works in portions, each on a snapshot of the store, and the client carries the cursor between them. Meanwhile a rerun
// may copy an old ciphertext to a row behind the cursor. So passes follow each other until one has replaced nothing.

const (
	// rekeyReadBytesMax bounds the rows that a portion visits outside the loop: some 50,000 runs, and well under a second.
	rekeyReadBytesMax = 32 << 20
	// rekeyOldRowsMax and rekeyOldBytesMax bound those with another key, which the loop loads: some milliseconds of work.
	rekeyOldRowsMax  = 200
	rekeyOldBytesMax = 512 << 10
	// rekeyEventBytesMax bounds the ciphertexts of an event. A larger one has an event to itself.
	rekeyEventBytesMax = 96 << 10
)

// rekeyPortion is the work of one request. Progress is true once all Events are stored.
type rekeyPortion struct {
	Events   []eventlog.ClusterRekeyed
	Progress api.RekeyProgress

	ring       *secretkey.Ring
	key        secretkey.Key
	eventBytes int // of the last event
}

// nextRekeyPortion encrypts the portion that follows a cursor with a key. It stores nothing.
func nextRekeyPortion(v *projection.Snapshot, after string, ring *secretkey.Ring, key secretkey.Key) (*rekeyPortion, error) {
	c, err := parseRekeyCursor(after, key.ID)
	if err != nil {
		return nil, err
	}

	if c.Position == "" {
		c.LastRekey = v.LastRekey()
		c.Progress.Pass++
		c.Progress.Checked = 0
		c.Progress.UnreadableCount = 0
	}

	p := &rekeyPortion{Progress: c.Progress, ring: ring, key: key}
	c.Position = p.visit(v, c.Position)
	c.Progress = p.Progress

	hasReplaced := len(p.Events) > 0 || v.LastRekey() != c.LastRekey
	if c.Position != "" || hasReplaced {
		p.Progress.Next = c.String()
	}
	return p, nil
}

// visit returns the position of the next portion; "" after the last row.
func (p *rekeyPortion) visit(v *projection.Snapshot, from string) string {
	var readBytes, oldRows, oldBytes int
	for position, row := range v.Ciphertexts(from) {
		if readBytes >= rekeyReadBytesMax || oldRows >= rekeyOldRowsMax || oldBytes >= rekeyOldBytesMax {
			return position
		}
		p.Progress.Checked++
		readBytes += row.Bytes

		row.Values = slices.DeleteFunc(row.Values, func(value eventlog.EncryptedValue) bool { return value.KeyID == p.key.ID })
		if len(row.Values) > 0 {
			oldRows++
			oldBytes += row.Bytes
			p.encrypt(row)
		}
	}
	return ""
}

func (p *rekeyPortion) encrypt(row projection.Ciphertexts) {
	name := secretkey.AssociatedData
	count := &p.Progress.Results
	encrypt := p.key.EncryptAlike // equal data stays equal, also to data that arrives later

	owner := api.UnreadableValue{Record: row.Record}
	if strings.HasPrefix(row.Record, eventlog.PrefixItem) || strings.HasPrefix(row.Record, eventlog.PrefixRun) {
		owner = api.UnreadableValue{Run: eventlog.RunOfItem(row.Record), Step: row.Step}
	}

	if secret, isSecret := strings.CutPrefix(row.Record, eventlog.PrefixSecret); isSecret {
		name = secret
		encrypt = p.key.Encrypt
		count = &p.Progress.Secrets
		owner = api.UnreadableValue{Secret: secret}
	}

	for _, old := range row.Values {
		plaintext, err := p.ring.Decrypt(name, old)
		if err != nil {
			p.noteUnreadable(owner, old.KeyID)
			continue
		}

		*count++
		p.add(eventlog.RekeyedValue{Record: row.Record, Step: row.Step, Call: row.Call, Replaces: old.Digest(), Ciphertext: encrypt(name, plaintext).Ciphertext})
	}
}

func (p *rekeyPortion) noteUnreadable(value api.UnreadableValue, keyID string) {
	value.KeyID = keyID
	value.Damaged = !p.ring.Misses(keyID)

	if !slices.Contains(p.Progress.Unreadable, value) { // the calls of a step share an entry
		p.Progress.Unreadable = append(p.Progress.Unreadable, value)
		p.Progress.UnreadableCount++
	}
}

func (p *rekeyPortion) add(value eventlog.RekeyedValue) {
	if len(p.Events) == 0 || p.eventBytes+len(value.Ciphertext) > rekeyEventBytesMax {
		p.Events = append(p.Events, eventlog.ClusterRekeyed{KeyID: p.key.ID})
		p.eventBytes = 0
	}

	last := &p.Events[len(p.Events)-1]
	last.Values = append(last.Values, value)
	p.eventBytes += len(value.Ciphertext)
}
