package eventlog_test

import "github.com/belfryhq/belfry/eventlog"

func handOverSamples(head eventlog.RunAttempt) []payloadOf {
	step := eventlog.RunStep{Name: "approval", Kind: eventlog.StepWaitFor, InPlaceOf: []string{"ada"}}
	wait := eventlog.Wait{Step: step.Name, Kind: step.Kind, By: []string{"bob"}, InPlaceOf: step.InPlaceOf}

	all := []payloadOf{
		{eventlog.EntityUser, &eventlog.HandOverStarted{To: "bob"}},
		{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_11", Steps: []eventlog.RunStep{step}}},
	}
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.HandedOver{From: "ada", To: "bob", Approval: true}},
			payloadOf{entity, &eventlog.Suspended{RunAttempt: head, Wait: wait}},
			payloadOf{entity, &eventlog.StepEnded{RunAttempt: head, RunStep: step}})
	}
	return all
}

func formerUserSamples() []payloadOf {
	former := &eventlog.FormerUser{Meta: eventlog.Meta{ID: "ada", Name: "Ada"}, Fields: eventlog.UserFields{"team": []byte(`"sales"`)}}
	handed := &eventlog.HandedOver{From: "ada", To: "bob", CurrentUser: former}
	return []payloadOf{{eventlog.EntityItem, handed}, {eventlog.EntityRun, handed}}
}

func inheritedUserSamples() []payloadOf {
	former := &eventlog.FormerUser{Meta: eventlog.Meta{ID: "ada", Name: "Ada"}, Fields: eventlog.UserFields{"team": []byte(`"sales"`)}}
	handed := &eventlog.HandedOver{From: "ada", To: "bob", InheritedUser: former}
	created := &eventlog.RunCreated{Run: "run_11", RunningUser: "bob", InheritedUser: former}
	return []payloadOf{{eventlog.EntityItem, handed}, {eventlog.EntityRun, handed}, {eventlog.EntityRun, created}}
}
