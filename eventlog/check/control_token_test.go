package check

import "testing"

func tokenControls() []control {
	return []control{{"U2", "a token that has all rights until a later commit", func(g *validLog) {
		log := g.addIdentities()
		log.put("token", "user.token_created", "ann", fields{"hash": "2c26b46b68ffc68f"})
		log.put("narrowed", "user.token_narrowed", "ann", fields{"token": "2c26b46b68ff", "only": []string{"item.get"}})
	}}, {"U2", "a token that gets its functions in a later commit", func(g *validLog) {
		log := g.addIdentities()
		log.put("token", "user.token_created", "ann", fields{"hash": "2c26b46b68ffc68f"})
		log.put("scoped", "user.token_scoped", "ann", fields{"token": "2c26b46b68ff", "patterns": []string{"shop.*"}})
	}}}
}

func withNarrowedToken() *Verdict {
	v := New()
	v.tokens.event(&Event{Subject: "ann", Seq: 1, verb: "token_created", Data: Facts{Hash: "a"}})
	v.tokens.event(&Event{Subject: "ann", Seq: 1, verb: "token_narrowed", Data: Facts{Token: "a", Only: []string{"item.get"}}})
	return v
}

func TestANarrowedTokenMustGiveNoSession(t *testing.T) {
	for from, want := range map[string]int{"a": 1, "other": 0} {
		v := withNarrowedToken()
		session := &Event{Subject: "ann", Seq: 2, verb: "token_created"}
		session.Data.From = from

		v.tokens.event(session)

		if got := v.Violations; len(got) != want {
			t.Errorf("from %s: got %v, want %d violations", from, got, want)
		}
	}
}

func TestARestatementMustKeepATokenNarrowed(t *testing.T) {
	for state, want := range map[string]int{`{"tokens":[{"hash":"a","only":["item.get"]}]}`: 0, `{}`: 0, `{"tokens":[{"hash":"a"}]}`: 1} {
		v := withNarrowedToken()

		v.tokens.restated(&Event{}, "ann", []byte(state))

		if got := v.Violations; len(got) != want {
			t.Errorf("%s: got %v, want %d violations", state, got, want)
		}
	}
}

func TestARestatementMustKeepTheFunctionsOfAToken(t *testing.T) {
	for functions, want := range map[string]int{`["shop.*"]`: 0, `["*"]`: 1, `null`: 1} {
		v := withNarrowedToken()
		v.tokens.event(&Event{Subject: "ann", Seq: 1, verb: "token_scoped", Data: Facts{Token: "a", Patterns: []string{"shop.*"}}})

		v.tokens.restated(&Event{}, "ann", []byte(`{"tokens":[{"hash":"a","only":["item.get"],"functions":`+functions+`}]}`))

		if got := v.Violations; len(got) != want {
			t.Errorf("%s: got %v, want %d violations", functions, got, want)
		}
	}
}

func TestARestatementMustKeepTheProjectOfAToken(t *testing.T) {
	for project, want := range map[string]int{"crm": 0, "shop": 1, "": 1} {
		v := withNarrowedToken()
		v.tokens.event(&Event{Subject: "ann", Seq: 1, verb: "token_scoped", Data: Facts{Token: "a", Project: "crm"}})

		v.tokens.restated(&Event{}, "ann", []byte(`{"tokens":[{"hash":"a","only":["item.get"],"project":"`+project+`"}]}`))

		if got := v.Violations; len(got) != want {
			t.Errorf("%q: got %v, want %d violations", project, got, want)
		}
	}
}
