package scheduler_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const (
	siteValue = "shop.example"
	siteData  = `{"url":"https://` + siteValue + `/7"}`
)

// removeKey returns the function that brings secrets.key back.
func (h *harness) removeKey() (restore func()) {
	ring := h.SecretsKey()
	os.Rename(ring.Path, ring.Path+".away")
	ring.Read()

	return func() { os.Rename(ring.Path+".away", ring.Path) }
}

func (h *harness) wantHeldByKey(item string) {
	h.t.Helper()
	_ = h.Look(func(state *projection.State) {
		job := state.Job(eventlog.PrefixItem + item)
		if held := h.Live().HeldByKey(job); held == nil || job.Status != projection.Queued {
			h.t.Errorf("%s is %s, and is blocked by %+v", item, job.Status, held)
		}
	})
}

func TestCodeGetsTheTrueDataOfItsRunAndOfItsSignals(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, e *executor) {
		h.setSecret("SITE", siteValue)
		h.begin("valstorm.wait_for go", h.withSiteData)
		time.Sleep(time.Second)

		signal, _ := command.NewSignalRun(h.by("admin"), api.Signal{ID: "sci_one", Name: "go", Data: h.encryptedSiteData()})
		h.do(signal)
		h.after(time.Second, "Completed: wait 1 Completed")

		last := e.runs()["run_one"][1]
		secrets := []wire.Secret{{Name: "SITE", Value: siteValue}}
		if string(last.Data) != siteData || !slices.Equal(last.DataSecrets, secrets) {
			t.Errorf("the attempt has the data %s with %v", last.Data, last.DataSecrets)
		}
		if step := last.Steps[0]; !strings.Contains(string(step.Result), siteData) || !slices.Equal(step.Secrets, secrets) {
			t.Errorf("the attempt has the signal %s with %v", step.Result, step.Secrets)
		}
	})
}

func TestOnlyRunsWithEncryptedDataWaitForTheKey(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, e *executor) {
		h.setSecret("SITE", siteValue)
		h.createFunction("f", "1s")
		h.do(h.newItem("one", "f", time.Second, h.withSiteData))
		h.do(h.newItem("two", "f", 5*time.Second, h.withSiteData))
		h.do(h.newItem("plain", "f", 9*time.Second))

		restore := h.removeKey()
		time.Sleep(time.Minute)

		h.wantHeldByKey("one")
		h.wantHeldByKey("two")
		if runs := e.runs(); len(runs) != 1 || h.job("sci_plain").Status != projection.Completed {
			t.Errorf("the executor has got %+v", runs)
		}

		restore()
		h.after(5*time.Second, "Completed:")

		for id, claims := range map[string]int{"run_one": 2, "run_two": 1} {
			run := e.runs()[id][0]
			if string(run.Data) != siteData || run.Attempt != claims || run.UnstartedClaims != claims-1 {
				t.Errorf("%s has the data %s in claim %d, after %d unstarted ones", id, run.Data, run.Attempt, run.UnstartedClaims)
			}
		}
	})
}

func TestARunWaitsForTheKeyOfItsResults(t *testing.T) {
	withMaskedCall(t, func(h *harness, _ *executor) {
		restore := h.removeKey()
		time.Sleep(2 * time.Minute)
		h.wantHeldByKey("one")

		restore()
		h.after(5*time.Second, "Completed: link Completed, nap Completed")
	})
}

func (h *harness) withSiteData(item *api.ItemInput) { item.Data = h.encryptedSiteData() }

func (h *harness) encryptedSiteData() []byte {
	encrypter := secretkey.Encrypter{
		Secrets: secretmask.New(map[string]string{"SITE": siteValue}),
		Key:     func() (secretkey.Key, error) { return *h.SecretsKey().KeyAmong(nil), nil },
	}

	data, err := encrypter.Arguments([]byte(siteData), nil)
	if err != nil {
		h.t.Fatal(err)
	}
	return data
}
