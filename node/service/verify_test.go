package service

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/memlog"
)

// noBus is a scheduler.Bus without executors.
type noBus struct{}

func (noBus) Publish(string, []byte) error { return nil }
func (noBus) Request(context.Context, string, []byte) ([]byte, error) {
	return nil, errors.New("there are no executors")
}
func (noBus) Subscribe(string, func(string, []byte)) (func(), error) { return func() {}, nil }

// startAlone starts the scheduler and the service of a node without a cluster. Requests read from a log with faults.
func startAlone(t *testing.T, log *memlog.Log, faults memlog.Faults, process string) (s *Service, stop func()) {
	t.Helper()
	sched := scheduler.New(scheduler.Config{
		Node: "local", Process: process, Version: "test", Log: log, Alone: true, Stream: "01STREAM", Bus: noBus{}, Logger: slog.New(slog.DiscardHandler),
	})
	if err := sched.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	s = New(Config{Scheduler: sched, Log: log.With(faults), Logger: slog.New(slog.DiscardHandler)})
	return s, func() { s.Stop(); sched.Stop() }
}

// createUsers creates n users, named by a prefix and a number.
func createUsers(t *testing.T, s *Service, prefix string, n int) {
	t.Helper()
	for k := range n {
		by := command.By{User: api.Admin, Now: eventlog.TimeOf(time.Now()), CauseIndex: -1}
		c, err := command.NewCreate(by, eventlog.EntityUser, asJSON(api.UserInput{ID: fmt.Sprint(prefix, k)}), "")
		if err == nil {
			_, err = s.cfg.Scheduler.Do(t.Context(), scheduler.Request{Commands: []command.Command{c}})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// verifyLog sends audit.verify as admin.
func verifyLog(t *testing.T, s *Service, body string) (api.AuditVerdict, error) {
	t.Helper()
	return verifyAs(t, s, api.Admin, body)
}

func verifyAs(t *testing.T, s *Service, user, body string) (v api.AuditVerdict, _ error) {
	t.Helper()
	answer, _, refusal := s.Ask(t.Context(), "audit.verify", user, "", []byte(body))
	if refusal != nil {
		return v, refusal
	}
	if err := json.Unmarshal(answer, &v); err != nil {
		t.Fatal(err)
	}
	return v, nil
}

// appendBadEvent appends an update of the user admin with a wrong revision, as if the node had written it. It returns
// the event's sequence.
func appendBadEvent(t *testing.T, log *memlog.Log, revision uint64) uint64 {
	t.Helper()
	info, err := log.Info(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	name := "planted"
	e := eventlog.Event{
		ID: "planted.0", Source: "/belfry/local", Subject: api.Admin, Time: eventlog.TimeOf(time.Now()), Entity: eventlog.EntityUser,
		Revision: revision, Actor: api.Admin, Cause: "~planted", CauseIndex: -1, Data: &eventlog.UserUpdated{Name: &name},
	}
	encoded, err := eventlog.Encode(&e)
	if err != nil {
		t.Fatal(err)
	}
	body := eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{1})
	if err := log.Append(t.Context(), "local", info.LastSeq, "planted", body); err != nil {
		t.Fatal(err)
	}
	return info.LastSeq + 1
}

func TestVerifyFindsNothingInAGoodLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, stop := startAlone(t, memlog.New(memlog.Faults{}), memlog.Faults{}, "A")
		defer stop()
		createUsers(t, s, "u", 20)
		v, err := verifyLog(t, s, `{"wait":"1m"}`)
		if err != nil {
			t.Fatal(err)
		}
		if v.Status != api.VerifyClean || v.ViolationCount != 0 || len(v.Violations) != 0 || v.Violations == nil {
			t.Errorf("the verdict is %+v, want a clean log", v)
		}
		if last := s.cfg.Scheduler.LastSeq(); v.Checked != last || v.LastSeq != last || v.FirstSeq != 1 || v.Commits != int(last) || v.Events < 20 {
			t.Errorf("the verdict is %+v, want one for all commits from 1 to %d", v, last)
		}
		if v.Sections == 0 || v.Compared != v.Sections {
			t.Errorf("%d of %d sections were compared, want all", v.Compared, v.Sections)
		}
		again, err := verifyLog(t, s, fmt.Sprintf(`{"id":%q}`, v.ID))
		if err != nil || fmt.Sprint(again) != fmt.Sprint(v) {
			t.Errorf("the same verification answers %+v, %v the second time, want %+v", again, err, v)
		}
	})
}

func TestVerifyNamesAWrongRevision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s, stop := startAlone(t, log, memlog.Faults{}, "A")
		createUsers(t, s, "u", 3)
		stop()
		seq := appendBadEvent(t, log, 7)
		s, stop = startAlone(t, log, memlog.Faults{}, "B")
		defer stop()
		v, err := verifyLog(t, s, `{"wait":"1m"}`)
		if err != nil {
			t.Fatal(err)
		}
		if v.Status != api.VerifyBroken || v.ViolationCount != 1 || len(v.Violations) != 1 {
			t.Fatalf("the verdict is %+v, want one violation", v)
		}
		if x := v.Violations[0]; x.Property != "L6" || x.Seq != seq || x.Subject != api.Admin || !strings.Contains(x.Text, "revision 7 after 1") {
			t.Errorf("the violation is %+v, want L6 at sequence %d", x, seq)
		}
		if a := v.Around; a == nil || len(a.At) != 1 || !strings.Contains(a.At[0], "belfry.user.updated admin r7") || len(a.Before) == 0 || len(a.After) == 0 {
			t.Errorf("the context is %+v, want the wrong event and those before and after it", a)
		}
	})
}

// slowReads makes a log deliver ten commits a second.
func slowReads() memlog.Faults {
	return memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 100 * time.Millisecond }}
}

// Requests for the same log share one verification. A request for a longer log starts a second one, which waits for
// the first.
func TestRequestsShareVerifications(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s, stop := startAlone(t, log, slowReads(), "A")
		defer stop()
		createUsers(t, s, "u", 30)
		first, _ := verifyLog(t, s, `{"wait":"1s"}`)
		if first.Status != api.VerifyRunning || first.Checked == 0 || first.Checked >= first.LastSeq || first.TookMS != 1000 {
			t.Errorf("after a second the verdict is %+v, want a running verification", first)
		}
		if same, _ := verifyLog(t, s, ``); same.ID != first.ID {
			t.Errorf("a request for the same log gets %+v, want the verification %s", same, first.ID)
		}
		createUsers(t, s, "v", 1)
		second, _ := verifyLog(t, s, ``)
		createUsers(t, s, "w", 1)
		third, _ := verifyLog(t, s, ``)
		if second.ID == first.ID || third.ID != second.ID || third.LastSeq != first.LastSeq+2 || third.Checked != 0 || third.Status != api.VerifyRunning {
			t.Errorf("requests for a longer log get %+v and %+v, want one new verification that waits", second, third)
		}
		if end, _ := verifyLog(t, s, fmt.Sprintf(`{"id":%q,"wait":"1m"}`, third.ID)); end.Status != api.VerifyClean || end.LastSeq != third.LastSeq {
			t.Errorf("the second verification ends with %+v, want a clean log up to %d", end, third.LastSeq)
		}
		if end, _ := verifyLog(t, s, fmt.Sprintf(`{"id":%q}`, first.ID)); end.Status != api.VerifyClean || end.LastSeq != first.LastSeq {
			t.Errorf("the first verification ends with %+v, want a clean log up to %d", end, first.LastSeq)
		}
	})
}

func TestOldVerificationsAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, stop := startAlone(t, memlog.New(memlog.Faults{}), memlog.Faults{}, "A")
		defer stop()
		var ids []string
		for range 3 * verificationsMax {
			v, err := verifyLog(t, s, `{"wait":"1m"}`)
			if err != nil {
				t.Fatal(err)
			}
			ids = append(ids, v.ID)
		}
		for n, id := range ids {
			_, err := verifyLog(t, s, fmt.Sprintf(`{"id":%q}`, id))
			if kept := n >= len(ids)-verificationsMax; kept != (err == nil) || !kept && api.AsError(err).Code != api.NotFound {
				t.Errorf("verification %d of %d: error %v, want only the last %d to be kept", n+1, len(ids), err, verificationsMax)
			}
		}
	})
}

func TestANodeStopsDuringAVerification(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s, stop := startAlone(t, log, slowReads(), "A")
		createUsers(t, s, "u", 50)
		all := newVerifications(s.cfg, s.changer.reader, s.waits, s.life)
		first, err := all.find("", nil)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		began := time.Now()
		stop()
		if took := time.Since(began); took > time.Second {
			t.Errorf("the stop took %v, want at most 1s", took)
		}
		if _, err := all.answer(first); !api.Is(err, api.Unavailable) {
			t.Errorf("the verification ended with the error %v, want %s", err, api.Unavailable)
		}
	})
}

// After a restart, the id of an earlier verification is unknown, and the error says to start a new one.
func TestARestartForgetsVerifications(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s, stop := startAlone(t, log, slowReads(), "A")
		createUsers(t, s, "u", 50)
		first, _ := verifyLog(t, s, `{"wait":"1s"}`)
		stop()
		s, stop = startAlone(t, log, memlog.Faults{}, "B")
		defer stop()
		if _, err := verifyLog(t, s, fmt.Sprintf(`{"id":%q,"wait":"1s"}`, first.ID)); !api.Is(err, api.NotFound) || !strings.Contains(api.AsError(err).Message, "leave the id out") {
			t.Errorf("the verification of before the restart: error %v, want %s with advice", err, api.NotFound)
		}
		if v, err := verifyLog(t, s, `{"wait":"1m"}`); err != nil || v.Status != api.VerifyClean || v.LastSeq <= first.LastSeq {
			t.Errorf("a new verification answers %+v, %v, want a clean log", v, err)
		}
	})
}

func TestAnyUserMayVerify(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, stop := startAlone(t, memlog.New(memlog.Faults{}), memlog.Faults{}, "A")
		defer stop()
		createUsers(t, s, "u", 1)
		if v, err := verifyAs(t, s, "u0", `{"wait":"1m"}`); err != nil || v.Status != api.VerifyClean {
			t.Errorf("audit.verify as u0 answers %+v, %v, want a clean log", v, err)
		}
	})
}

func TestInvalidVerifyRequestsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, stop := startAlone(t, memlog.New(memlog.Faults{}), memlog.Faults{}, "A")
		defer stop()
		all := newVerifications(s.cfg, s.changer.reader, s.waits, s.life)
		s.verbs["audit.verify"] = all.verbs()["verify"]
		for body, want := range map[string]api.Code{
			`{"id":"ver_1"}`: api.NotFound, `{"wait":"11m"}`: api.Invalid, `{"wait":"-1s"}`: api.Invalid, `{"wait":"soon"}`: api.Invalid,
			`{"wait":5}`: api.Invalid, `{"from":1}`: api.Invalid, `[]`: api.Invalid, `{"id":7}`: api.Invalid,
		} {
			if _, err := verifyLog(t, s, body); err == nil || api.AsError(err).Code != want {
				t.Errorf("audit.verify %s: error %v, want %s", body, err, want)
			}
		}
		if _, err := verifyAs(t, s, "nobody", ""); !api.Is(err, api.UnknownUser) {
			t.Errorf("an unknown user: error %v, want %s", err, api.UnknownUser)
		}
		if len(all.all) != 0 {
			t.Error("a refused request started a verification")
		}
	})
}

func asJSON(in any) jsontext.Value {
	b, err := json.Marshal(in)
	if err != nil {
		panic(err)
	}
	return b
}
