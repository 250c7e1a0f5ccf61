package intake

import (
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/projection"
)

// ErrNoKey refuses data that this node cannot encrypt.
var ErrNoKey = api.Errorf(api.IllegalTransition, "data", "the data has a secret or a confidential argument, and the leader has no valid secrets.key: "+
	`give all nodes the same file; if no copy exists, make one with "belfry cluster key --secrets"; no restart is needed; nothing was stored`)

// Keeper knows what must be encrypted. It is safe for concurrent use, and a request takes no lock to ask it.
type Keeper struct {
	Ring *secretkey.Ring
	// Alone lets the node make a missing key. The members of a cluster would each make another.
	Alone  bool
	Logger *slog.Logger
	// NewTask describes a task that has no function yet, or returns nil. It is called within a Look.
	NewTask func(name string) *eventlog.FunctionSpec

	secrets  atomic.Pointer[storedSecrets]
	declared atomic.Bool // some function has confidential arguments
	expected atomic.Bool // so has a task of some executor

	restored  atomic.Bool // the state is from a backup, which has no key
	searched  atomic.Bool // it has no ciphertext either
	missedKey atomic.Bool // Key has returned nil

	// Only Follow uses these.
	state         *projection.State
	secretChanges uint64
}

// storedSecrets are those of one moment.
type storedSecrets struct {
	all    []*projection.Secret
	keyIDs []string

	decrypting sync.Mutex
	decrypted  atomic.Pointer[decryptedSecrets]
}

type decryptedSecrets struct {
	mask        secretmask.Mask
	missingKeys []string // the mask is without their secrets
}

// Follow takes over the changes of a state. The scheduler's loop calls it in each turn, so it only compares counters.
func (k *Keeper) Follow(state *projection.State) {
	isNew := state != k.state
	k.state = state

	if state.Restored() != 0 && !k.restored.Load() {
		k.restored.Store(true)
	}

	if isNew || state.SecretChanges() != k.secretChanges {
		k.secretChanges = state.SecretChanges()
		k.secrets.Store(&storedSecrets{all: state.Secrets(), keyIDs: state.SecretKeys()})
	}

	k.declared.Store(state.HasConfidential())
}

// ExpectConfidential notes that an executor has a task with confidential arguments, which may be sent before it has a function.
func (k *Keeper) ExpectConfidential() { k.expected.Store(true) }

// mask returns the stored secrets that this node can decrypt. The first caller after a change decrypts them.
func (k *Keeper) mask() secretmask.Mask {
	stored := k.secrets.Load()
	if stored == nil || len(stored.all) == 0 {
		return secretmask.Mask{}
	}
	if known := stored.decrypted.Load(); known.isCurrent(k.Ring) {
		return known.mask
	}

	stored.decrypting.Lock()
	defer stored.decrypting.Unlock()

	known := stored.decrypted.Load()
	if !known.isCurrent(k.Ring) {
		known = decryptAll(stored.all, k.Ring)
		stored.decrypted.Store(known)
	}
	return known.mask
}

func (d *decryptedSecrets) isCurrent(ring *secretkey.Ring) bool {
	isFound := func(id string) bool { return !ring.Misses(id) }
	return d != nil && !slices.ContainsFunc(d.missingKeys, isFound)
}

func decryptAll(secrets []*projection.Secret, ring *secretkey.Ring) *decryptedSecrets {
	var d decryptedSecrets
	for _, secret := range secrets {
		value, err := ring.Decrypt(secret.Name, secret.Spec)
		switch {
		case err == nil:
			d.mask.AddGuarded(secret.Name, value)
		case ring.Misses(secret.Spec.KeyID):
			d.missingKeys = append(d.missingKeys, secret.Spec.KeyID)
		}
	}

	d.mask = d.mask.Indexed()
	return &d
}

// Key returns the key for new data and results, or nil. It prefers one that a stored secret uses, since all members have had that.
func (k *Keeper) Key() *secretkey.Key {
	var inUse []string
	if stored := k.secrets.Load(); stored != nil {
		inUse = stored.keyIDs
	}

	// If anything is encrypted, the file is lost for now. Its copy would replace a new key, and with it all that was encrypted.
	mayBeLost := len(inUse) > 0 || k.restored.Load() && !k.searched.Load()

	key := k.Ring.KeyAmong(inUse)
	if key == nil && k.Alone && !mayBeLost {
		key = k.makeKey()
	}

	if key == nil {
		k.missedKey.Store(true)
	}
	return key
}

func (k *Keeper) makeKey() *secretkey.Key {
	created, _ := k.Ring.Ensure() // the caller reports the missing key
	if created {
		k.Logger.Info("made the key of secrets: keep a copy, because no backup has it", "file", k.Ring.Path)
	}
	return k.Ring.KeyAmong(nil)
}

// AllowNewKey notes that a search of the restored data has found no ciphertext.
func (k *Keeper) AllowNewKey() { k.searched.Store(true) }

// NeedsAnyKey says that this node has had something to encrypt, and still has no key.
func (k *Keeper) NeedsAnyKey() bool { return k.missedKey.Load() && len(k.Ring.LastIDs()) == 0 }
