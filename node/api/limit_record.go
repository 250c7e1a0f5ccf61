package api

import "github.com/belfryhq/belfry/eventlog"

// Limit is a concurrency limit or a rate limit on the runs of some functions.
type Limit struct {
	Meta
	eventlog.LimitSpec
	Edits
	// Paused is the pause of the whole limit, and PausedGroups are those of its groups.
	Paused       *LimitPaused  `json:"paused,omitzero"`
	PausedGroups []LimitPaused `json:"paused_groups,omitzero"`
	Use          *LimitUse     `json:"use,omitzero"` // only in the responses of get and list, and not in recovery mode

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// LimitPaused is a pause that has not ended.
type LimitPaused struct {
	Group  *string       `json:"group,omitzero"`  // the paused group; absent for the whole limit
	Since  eventlog.Time `json:"since"`           // when the pause began
	Until  eventlog.Time `json:"until,omitzero"`  // when the pause ends by itself
	Reason string        `json:"reason,omitzero"` // why it was paused
}

// LimitUse is what the runs of a limit do now.
type LimitUse struct {
	Running int `json:"running"` // how many attempts are in progress
	Waiting int `json:"waiting"` // how many due runs have not started
	Groups  int `json:"groups"`  // how many groups have running or waiting runs
	// Unsorted is how many of the waiting runs the leader has yet to sort into groups.
	Unsorted     int           `json:"unsorted,omitzero"`
	SnoozedUntil eventlog.Time `json:"snoozed_until,omitzero"` // when the snooze of the limit ends
	// DoneAt estimates when the limit lets the last waiting run start. It is absent if nothing waits, if the limit blocks
	// nothing, during a pause without an end, and under a concurrency until a run has ended.
	DoneAt eventlog.Time `json:"done_at,omitzero"`
	// Longest are the groups with the most waiting runs.
	Longest []GroupUse `json:"longest,omitzero"`
}

// GroupUse is what the runs of a group do now.
type GroupUse struct {
	Group   *string `json:"group,omitzero"` // the name of the group; "" for the runs without the value
	Running int     `json:"running"`        // how many of its runs are in progress
	Waiting int     `json:"waiting"`        // how many of its due runs have not started
	Held    *Held   `json:"held,omitzero"`  // why they are blocked
}

// LimitInput creates or updates a limit. Functions is given as a whole.
type LimitInput struct {
	ID               string     `json:"id,omitzero"`
	IfRevision       *uint64    `json:"if_revision,omitzero"`
	Name             *string    `json:"name,omitzero"`
	Description      *string    `json:"description,omitzero"`
	Functions        []RefInput `json:"functions,omitzero"`
	Concurrency      *int       `json:"concurrency,omitzero"`
	Rate             *string    `json:"rate,omitzero"`
	Burst            *int       `json:"burst,omitzero"`
	GroupBy          *string    `json:"group_by,omitzero"`
	GroupConcurrency *int       `json:"group_concurrency,omitzero"`
	GroupRate        *string    `json:"group_rate,omitzero"`
	GroupBurst       *int       `json:"group_burst,omitzero"`
	Options
}

// LimitPause names the limit, or one of its groups, to pause or to resume.
type LimitPause struct {
	ID         string  `json:"id,omitzero"`
	IfRevision *uint64 `json:"if_revision,omitzero"`
	Group      *string `json:"group,omitzero"` // one group; default: the whole limit
	Until      string  `json:"until,omitzero"` // the time at which the pause ends; default: at limit.resume
	Reason     string  `json:"reason,omitzero"`
}

// Held says why a run that is due is blocked.
type Held struct {
	Reason HeldReason   `json:"reason"`         // what blocks the run
	Limit  eventlog.Ref `json:"limit,omitzero"` // the limit that blocks it
	Group  *string      `json:"group,omitzero"` // the run's group, unless a longer pause or snooze blocks all groups
	// Until is when this reason ends, if that is known. Under a rate, another run may be the one that starts then.
	Until eventlog.Time `json:"until,omitzero"`
	// Error says why the packages cannot be installed, which secret cannot be decrypted, or which task is missing.
	Error string `json:"error,omitzero"`
	// Behind is the id of the item or the run for which one_at_a_time or again: follow waits. If that has ended, its calls have not.
	Behind string `json:"behind,omitzero"`
}

// HeldReason says what blocks a run.
type HeldReason string

// The reasons.
const (
	HeldConcurrency      HeldReason = "concurrency"
	HeldRate             HeldReason = "rate"
	HeldGroupConcurrency HeldReason = "group_concurrency"
	HeldGroupRate        HeldReason = "group_rate"
	HeldSnoozed          HeldReason = "snoozed"
	HeldPaused           HeldReason = "paused" // its limit or its group; without a limit, its rule
	HeldOneAtATime       HeldReason = "one_at_a_time"
	HeldOldExecutor      HeldReason = "old_executor" // all executors of its pool run a release that is too old
	HeldRestored         HeldReason = "restored"     // Belfry is in recovery mode
	HeldSlots            HeldReason = "slots"        // it waits for a free slot, or its function uses all its slots
	HeldNoExecutor       HeldReason = "no_executor"
	HeldPreparing        HeldReason = "preparing"   // the executors install the packages of its function
	HeldDrained          HeldReason = "drained"     // the cluster is drained, or all executors of its pool are
	HeldSecretsKey       HeldReason = "secrets_key" // a secret of its function cannot be decrypted
	HeldFunctionPaused   HeldReason = "function_paused"
)

func heldField() Field {
	return Field{Name: "held", Means: "why it is blocked although it is due: see [rate limits](../rate-limits.md)"}
}

func startWithinField(of string) Field {
	return Field{
		Name: "start_within", Means: "a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit",
		Help: "cancel " + of + " that has not begun this `DURATION` after its time; '' removes it",
	}
}

func limitKind() Kind {
	return Kind{
		Entity: eventlog.EntityLimit, About: "concurrency and rate limits: how many runs of some functions run at once, and how often they start",
		Record: Limit{}, Input: LimitInput{},
		Create: `{"name":"x","functions":["x"]}`, CreateHelp: "limit the concurrency or the rate of functions",
		Columns: []Column{
			{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"FUNCTIONS", []string{"functions"}}, {"CONCURRENCY", []string{"concurrency"}},
			{"RATE", []string{"rate"}}, {"GROUP BY", []string{"group_by"}}, {"USE", []string{"use"}}, {"PAUSED", []string{"paused"}},
		},
		Fields: []Field{
			{Name: "name", Means: "a name that no other limit has", Help: "its `NAME`, which no other limit has"},
			descriptionField(),
			{
				Name: "functions", Means: "the functions whose runs count together; a function is in at most one limit", Flag: "function",
				Help: "a function, by `NAME_OR_ID`; repeat it for several", Example: `["hello"]`,
			},
			{Name: "concurrency", Means: "how many attempts may run at once", Help: "at most this `NUMBER` of runs at once"},
			{Name: "rate", Means: "how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced", Help: "at most this `RATE` of starts, such as 10/1s or 100/1m; '' removes it"},
			{Name: "burst", Means: "how many starts beyond `rate` may come at once after a quiet period", Help: "a `NUMBER` of starts beyond --rate that may come at once", Default: "0"},
			{Name: "group_by", Means: "the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group", Help: "the `PATH` of the value that puts runs into groups, such as data.shop or user.id; '' removes it"},
			{Name: "group_concurrency", Means: "`concurrency` for each group", Help: "at most this `NUMBER` of runs at once in each group"},
			{Name: "group_rate", Means: "`rate` for each group", Help: "at most this `RATE` of starts in each group; '' removes it"},
			{Name: "group_burst", Means: "`burst` for each group", Help: "a `NUMBER` of starts beyond --group-rate that may come at once", Default: "0"},
			{Name: "paused", Means: "set while the whole limit is paused"},
			{Name: "paused_groups", Means: "the groups that are paused"},
			{Name: "use", Means: "what the runs of the limit do now; only in `limit.get` and `limit.list`"},
		},
		Examples: []string{
			`belfry limit create --name "shop api" --function hello --rate 10/1s`,
			"belfry limit create --name shops --function sync --function refund --concurrency 20 --group-by data.shop --group-concurrency 2",
			`belfry limit get "shop api"`,
			"belfry limit list",
			"belfry limit count --name shop",
			`belfry limit update "shop api" --rate 100/1m`,
			`belfry limit delete "shop api"`,
			`belfry limit pause "shop api" --until +2h --reason "their maintenance"`,
			"belfry limit pause shops --group acme",
			`belfry limit resume "shop api"`,
		},
	}
}
