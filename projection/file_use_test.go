package projection_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func TestTheStoreKnowsWhichJobsReferToAFile(t *testing.T) {
	var files, references []string
	for n := range 100 {
		files = append(files, eventlog.FileID("run_a", fmt.Sprint(n), ""))
		references = append(references, `{"belfry_file":"`+files[n]+`"}`)
	}

	s := newStored(t)
	queue := func(id string, references []string) {
		e := created(id, 1<<40, "fun_a")
		e.Data.(*eventlog.ItemCreated).Data = []byte(`{"files":[` + strings.Join(references, ",") + `]}`)
		s.add(e)
	}
	want := func(file string, want projection.FileUse) {
		t.Helper()
		s.save()
		s.restart()

		if got := s.FileUses([]string{file})[file]; got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}

	want(files[0], projection.FileUse{})

	queue("sci_all", references)
	queue("sci_one", references[:1])
	want(files[99], projection.FileUse{Open: true})

	s.add(event(eventlog.EntityItem, "sci_all", 2, 5000, &eventlog.Canceled{}))
	want(files[99], projection.FileUse{Ended: 5000})
	want(files[0], projection.FileUse{Open: true})

	s.add(event(eventlog.EntityItem, "sci_one", 2, 7000, &eventlog.Canceled{}))
	want(files[0], projection.FileUse{Ended: 7000})
}
