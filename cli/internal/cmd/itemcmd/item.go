package itemcmd

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry item. moveToBroker imports an application, as apply does, so it comes from that package.
func Command(moveToBroker cmdkit.Command) cmdkit.Command {
	n := Entity()
	n.CheckUpdate = checkZoneOfUpdate
	bindForm(n.Form)

	return cmdkit.Group("item", n.Kind.About,
		createItem(n),
		createItems(),
		n.Get(),
		n.List(listFilter()),
		n.Search(searchFilter(), func(i api.Item) *api.TextMatch { return i.Match }),
		n.Count(listFilter()),
		n.Update(),
		startItem(n),
		n.Cancel("cancel one item before its run starts"),
		cancelItems(),
		moveItems(),
		moveToBroker,
	)
}

// filterFlags lacks --status, whose help differs between the commands.
func filterFlags(in *api.ItemFilter) bind.Flags {
	return bind.Flags{
		crud.FunctionFilter(&in.Function),
		bind.Ref(&in.RunningUser, "running-user", "only items that run as the user `NAME_OR_ID`"),
		crud.NameFilter(&in.Name),
		crud.KeyFilter(&in.Key),
		bind.Ref(&in.Rule, "rule", "only items that the rule `NAME_OR_ID` has created").NotEmpty(),
		bind.String(&in.ListName, "list", "only items that imports of the list `NAME` have created"),
		bind.Time(&in.DueAfter, "due-after", "only items due at `TIME` or later; 12h is 12 hours ago, +12h in 12 hours"),
		bind.Time(&in.DueBefore, "due-before", "only items due before `TIME`; 12h is 12 hours ago, +12h in 12 hours"),
		bind.Bool(&in.WithoutBuiltIn, "without-built-in", "no items of built-in tasks, such as celery.chord_unlock, unless they have failed"),
	}
}

func listFilter() crud.Filter {
	filter := filterOf(new(api.ItemList))
	filter.ShowsData = new(bool)
	filter.ListFlags = append(filter.ListFlags, bind.Bool(filter.ShowsData, "data", "show a summary of the data of each item"))
	return filter
}

func searchFilter() crud.Filter {
	var in api.ItemSearch
	filter := filterOf(&in.ItemList)
	filter.Request = &in
	filter.Text = &in.Text
	filter.Flags = append(filter.Flags, crud.ArgumentFilter(&in.Argument))
	return filter
}

func filterOf(in *api.ItemList) crud.Filter {
	return crud.Filter{
		Request: in, Page: &in.List, Where: &in.Where, Brief: &in.Brief,
		Flags:     slices.Concat(bind.Flags{crud.StatusFilter(&in.Status)}, filterFlags(&in.ItemFilter), bind.Flags{crud.ExpiredFilter(&in.ExpiredSince)}),
		ListFlags: bind.Flags{bind.String(&in.Order, "order", "`due` lists the items that run next first, instead of the newest")},
	}
}

// Entity describes how items are shown.
func Entity() crud.Entity[api.Item] {
	n := crud.Of(eventlog.EntityItem, crud.Cells[api.Item]{
		"ERROR": func(i api.Item) string {
			return render.OrHidden(describe.Why(i.Error, i.CanceledBy, i.CancelReason), "error", i.Hidden)
		},
	})
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, i api.Item) { cmdkit.NoteWarnings(s, i.Note) }

	n.KeyOf = func(i api.Item) string { return i.Key }
	n.WaitOf = func(i api.Item) *api.Wait { return i.Waiting }
	n.HeldOf = func(i api.Item) *api.Held { return i.Held }
	n.RerunOf = func(i api.Item) *api.Rerun { return i.LatestRerun }
	n.InWords = func(i api.Item) map[string]string {
		shown := describe.WaitFields(i.Waiting, i.Held)
		shown["cold_start"] = describe.ColdStart(i.ColdStart)
		shown["progress"] = describe.Progress(i.Progress)
		shown["latest_rerun"] = describe.Rerun(i.LatestRerun)
		return shown
	}
	n.Hint = func(i api.Item) string {
		if i.Waiting == nil {
			return ""
		}
		return "to see its steps: belfry run get " + i.Run
	}
	return n
}

func startItem(n crud.Entity[api.Item]) cmdkit.Command {
	var which crud.Selector
	cmd := n.Command("start", "run one queued item now, instead of at its due time")
	cmd.Example = "belfry item start greet"

	return which.OrKey(n.Change(cmd, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, err := which.ID(ctx, s, "item")
		return api.ItemStart{ID: id, Key: which.Key}, err
	}))
}
