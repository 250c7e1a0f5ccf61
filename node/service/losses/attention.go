package losses

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// idPrefix begins the id of an entry. The reason, a dot and the record follow.
const idPrefix = api.AttentionPrefix + "lost_"

// ParseID returns the key of an entry. ok is false for another id.
func ParseID(id string) (key Key, ok bool) {
	rest, ok := strings.CutPrefix(id, idPrefix)
	reason, record, _ := strings.Cut(rest, ".")
	return Key{Record: record, Reason: Reason(reason)}, ok
}

// Entries sums the tallies of all nodes. It leaves out deleted records, and keys without an open loss since a time.
func Entries(st *projection.State, tallies []Tally, since eventlog.Time) (entries []api.Attention) {
	sums := map[Key]Span{}
	for _, t := range tallies {
		sums[t.Key] = sums[t.Key].Plus(t.Open)
	}

	for key, sum := range sums {
		if a, ok := Entry(st, key, sum); ok && sum.Count > 0 && sum.Last >= since {
			entries = append(entries, a)
		}
	}

	slices.SortFunc(entries, func(a, b api.Attention) int { // refused comes before dropped
		return cmp.Or(cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Since, b.Since), cmp.Compare(a.ID, b.ID))
	})
	return entries
}

// Entry explains losses, with their cause and their remedy. ok is false for an unknown record or reason.
func Entry(st *projection.State, key Key, lost Span) (a api.Attention, ok bool) {
	a = api.Attention{
		ID: idPrefix + string(key.Reason) + "." + key.Record, Reason: string(key.Reason),
		Count: lost.Count, Since: lost.First, Detail: "last at " + lost.Last.String(),
	}

	if h := st.Hook(key.Record); h != nil && slices.Contains(OfHooks(), key.Reason) {
		explainRefused(&a, h)
	}
	if h := st.Hook(key.Record); h != nil && key.Reason == Unsplit {
		explainUnsplit(&a, h)
	}
	if h := st.Hook(key.Record); h != nil && key.Reason == Identical {
		explainIdentical(&a, h)
	}
	if h := st.Hook(key.Record); h != nil && key.Reason == Unmatched {
		explainUnmatched(&a, h)
	}
	if r := st.Rule(key.Record); r != nil && slices.Contains(OfRules(), key.Reason) {
		explainDropped(&a, r)
	}
	return a, a.Kind != ""
}

func explainRefused(a *api.Attention, h *projection.Hook) {
	a.Kind = api.AttentionRefused
	a.Hook = eventlog.Ref{ID: h.ID, Name: h.Name}
	a.Remedy = "belfry hook deliveries " + h.ID

	var cause string
	switch Reason(a.Reason) {
	case Invalid:
		cause = "with an invalid method, body, subject or id: correct the webhook's options, then resend from the vendor"
	case Signature:
		cause = "with a missing, wrong or old signature: check the secret and the clock, then resend from the vendor"
	case Forbidden:
		cause = "because its sender has lost the role: give the role back or renew the webhook, then resend from the vendor"
		a.Remedy = "belfry hook get " + h.ID
	case WrongURL:
		cause = "at a wrong or former URL: give the vendor the present URL, then resend from there"
		a.Remedy = "belfry hook get " + h.ID
	case TooLarge:
		cause = "as too large: set --each for batches, or pick fields with the rules' data, then resend from the vendor"
	default:
		cause = "because a leader, the secret, disk space, time or room in a key was missing: resend what the vendor has not retried"
		a.Remedy = "belfry cluster status; " + a.Remedy
	}

	a.Message = fmt.Sprintf("the webhook %q has refused %s %s", h.Name, counted(a.Count, "delivery", "deliveries"), cause)
}

func explainUnsplit(a *api.Attention, h *projection.Hook) {
	a.Kind = api.AttentionDropped
	a.Hook = eventlog.Ref{ID: h.ID, Name: h.Name}
	a.Remedy = "belfry hook deliveries " + h.ID

	advice := "resend what is still needed"
	if h.Spec.Each == "" {
		advice = "set --each, then " + advice
	}
	a.Message = fmt.Sprintf("the webhook %q did not split %s into messages, so rules may have missed events: %s", h.Name, counted(a.Count, "batch", "batches"), advice)
}

func explainIdentical(a *api.Attention, h *projection.Hook) {
	a.Kind = api.AttentionDropped
	a.Hook = eventlog.Ref{ID: h.ID, Name: h.Name}
	a.Remedy = "belfry hook deliveries " + h.ID
	a.Message = fmt.Sprintf("the webhook %q skipped %s with no id and the body of an earlier one: unless the vendor has retried, set --id-from to its id or to '', then resend",
		h.Name, counted(a.Count, "delivery", "deliveries"))
}

func explainUnmatched(a *api.Attention, h *projection.Hook) {
	a.Kind = api.AttentionDropped
	a.Hook = eventlog.Ref{ID: h.ID, Name: h.Name}
	a.Remedy = "belfry hook deliveries " + h.ID + "; belfry rule list"
	a.Message = fmt.Sprintf("the webhook %q dropped %s whose subject used to have a rule: correct the subject and resend from the vendor, or resolve this entry if that is intended",
		h.Name, counted(a.Count, "message", "messages"))
}

func explainDropped(a *api.Attention, r *projection.Rule) {
	a.Kind = api.AttentionDropped
	a.Rule = eventlog.Ref{ID: r.ID, Name: r.Name}
	messages := counted(a.Count, "message", "messages")
	resolve := "; if this entry stays, end it with belfry run resolve " + a.ID // see Ledger.Recover

	omission := "made no item of"
	if r.Signal != "" {
		omission = "sent no signal for"
	}

	switch {
	case Reason(a.Reason) == Failed:
		a.Message = fmt.Sprintf("the rule %q %s %s because of an error: fix the rule, then use belfry rule replay", r.Name, omission, messages) + resolve
		a.Remedy = fmt.Sprintf("belfry rule replay %s --since %s --dry-run", r.ID, a.Since-decisionMillisMax)
	case r.MakesItems():
		a.Message = fmt.Sprintf("the rule %q dropped %s during a pause: replay those that other rules took, and resend the rest if still needed", r.Name, messages) + resolve
		a.Remedy = fmt.Sprintf("belfry audit events --id %s; belfry rule replay %[1]s --dropped --since %s --dry-run", r.ID, a.Since-decisionMillisMax)
	default:
		a.Message = fmt.Sprintf("the rule %q is paused and has dropped %s: resume it or keep its messages, then replay those that other rules took, and resend the rest", r.Name, messages)
		a.Remedy = fmt.Sprintf("belfry rule pause %s --keep-messages --if-revision %d", r.ID, r.Revision) // a late paste must not pause it again
	}
}

// decisionMillisMax is how long before its count a message may have been decided: more than the deadline of a request.
const decisionMillisMax = 10_000

func counted(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
