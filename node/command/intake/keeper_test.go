package intake_test

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command/intake"
	"github.com/belfryhq/belfry/projection"
)

const plainItem = `{"name":"mail","function":"send","after":"1d","data":{"to":"ann@example.com","order":1042,"link":"https://shop.example/orders?id=1042&tab=2"}}`

func secretValue(n int) string { return fmt.Sprintf("%03d-4f9a27c1e8b3d6a0", n) }

func newKeeper(t testing.TB, secrets int) *intake.Keeper {
	ring := &secretkey.Ring{Path: filepath.Join(t.TempDir(), secretkey.File), Own: true}
	ring.Ensure()

	state := projection.NewState()
	for n := range secrets {
		name := fmt.Sprint("KEY_", n)
		value := ring.KeyAmong(nil).Encrypt(name, secretValue(n))

		created := &eventlog.Created[eventlog.EncryptedValue]{Name: name, Spec: value}
		state.Evolve(&eventlog.Event{Subject: eventlog.PrefixSecret + name, Entity: eventlog.EntitySecret, Revision: 1, Data: created}, projection.At{Seq: 1})
	}

	keeper := &intake.Keeper{Ring: ring}
	keeper.Follow(state)
	return keeper
}

func TestEachOfManySecretsIsFoundInEachForm(t *testing.T) {
	in := newKeeper(t, 100).Intake(nil, nil)
	if in.Concerns([]byte(plainItem)) {
		t.Error("a plain item has a secret")
	}

	for n := range 100 {
		value := secretValue(n)
		escaped := fmt.Sprintf("%%%x%s", value[0], value[1:])

		for _, text := range []string{value, "a" + value + "b", escaped, base64.StdEncoding.EncodeToString([]byte("me:" + value))} {
			if !in.Concerns([]byte(text)) {
				t.Errorf("%s has no secret", text)
			}
		}
	}
}

func BenchmarkPlainItem(b *testing.B) {
	for _, secrets := range []int{0, 100} {
		b.Run(fmt.Sprint(secrets, " secrets"), func(b *testing.B) {
			keeper := newKeeper(b, secrets)
			item := []byte(plainItem)

			b.ReportAllocs()
			for b.Loop() {
				keeper.Intake(nil, nil).Concerns(item)
			}
		})
	}
}
