# Written by make generate. Change the table of operations in node/api instead.
from collections.abc import AsyncIterator, Iterator, Sequence
from typing import Any, Literal, overload

from valstorm.client._values import _Duration, _Object, _String, _Time
from valstorm.client.types import *

class WrongFieldInEach:
    """A keyword of each is misspelled, or has the wrong type."""

class FunctionOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        code: _String,
        timeout: _Duration | None = ...,
        memory_limit: _String | None = ...,
        retry: RetryInput | _Object | None = ...,
        on_executor_loss: Literal["retry", "fail"] | _String | None = ...,
        pool: _String | None = ...,
        isolation: Literal["warm", "fresh", "shared"] | _String | None = ...,
        sandbox: Literal["none", "process", "restricted", "isolated", ""] | _String | None = ...,
        cpu_limit: _Duration | None = ...,
        process_limit: int | None = ...,
        file_limit: int | None = ...,
        file_size_limit: _String | None = ...,
        output_limit: _String | None = ...,
        env: Sequence[_String] | None = ...,
        slots: int | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Checks Python code, and stores it as a function.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            code: Python with `execute(current_user, **kwargs)`, at most 256 KiB
            timeout: for each attempt; at most `7d`
            memory_limit: resident memory of all processes of a run; at least `16MiB`
            retry: see retry
            on_executor_loss: `retry` or `fail`: what happens when the executor of a run is lost
            pool: name of the executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, `fresh` never
            sandbox: `none`, `process`, `restricted` or `isolated`: the lowest level that it accepts; `""` for the executor's default
            cpu_limit: processor time of a run; `0s` for no limit
            process_limit: most processes and threads of a run
            file_limit: most open files of a process
            file_size_limit: of each file that a run writes; `0B` for no limit
            output_limit: from `1KiB` to `1MiB`
            env: names of the environment variables that the code gets: stored secrets, or variables of the executor
            slots: most runs at once on each executor with automatic slots, up to 1000; absent or 0 for the executor's base slots
            files: modules and data beside the code: an object from path to text, see files; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements text with hashes; absent if empty, and in lists
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Returns a function.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> FunctionPage:
        """Returns a page of functions, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the functions that function.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        code: _String = ...,
        timeout: _Duration | None = ...,
        memory_limit: _String | None = ...,
        retry: RetryInput | _Object | None = ...,
        on_executor_loss: Literal["retry", "fail"] | _String | None = ...,
        pool: _String | None = ...,
        isolation: Literal["warm", "fresh", "shared"] | _String | None = ...,
        sandbox: Literal["none", "process", "restricted", "isolated", ""] | _String | None = ...,
        cpu_limit: _Duration | None = ...,
        process_limit: int | None = ...,
        file_limit: int | None = ...,
        file_size_limit: _String | None = ...,
        output_limit: _String | None = ...,
        env: Sequence[_String] | None = ...,
        slots: int | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        version: int | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Changes the given fields of a function; new code becomes a new version.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            code: Python with `execute(current_user, **kwargs)`, at most 256 KiB
            timeout: for each attempt; at most `7d`
            memory_limit: resident memory of all processes of a run; at least `16MiB`
            retry: see retry
            on_executor_loss: `retry` or `fail`: what happens when the executor of a run is lost
            pool: name of the executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, `fresh` never
            sandbox: `none`, `process`, `restricted` or `isolated`: the lowest level that it accepts; `""` for the executor's default
            cpu_limit: processor time of a run; `0s` for no limit
            process_limit: most processes and threads of a run
            file_limit: most open files of a process
            file_size_limit: of each file that a run writes; `0B` for no limit
            output_limit: from `1KiB` to `1MiB`
            env: names of the environment variables that the code gets: stored secrets, or variables of the executor
            slots: most runs at once on each executor with automatic slots, up to 1000; absent or 0 for the executor's base slots
            files: modules and data beside the code: an object from path to text, see files; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements text with hashes; absent if empty, and in lists
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
            version: read-only: only its current value is accepted
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a function that is not in use.

        Args:
            id: the id or the name of the function
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    def versions(
        self, id: _String = ..., *,
        name: _String = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionVersions:
        """Returns a page of the versions of a function's code, oldest first.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
        """
    def run(
        self, id: _String, *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs a function now.

        Args:
            id: the id or the name of the function
            data: the arguments; in run.retry they replace those of the old run
            wait: how long the response may wait for the end of the run, such as 30s
            try_: `try` marks a test run: run.failures leaves out its failure.
            key: `key` is your own name for the new run. In run.retry, it selects the old run in place of `id`.
            again: `again` says what happens while an open item or run has the same key. Defaults to refuse.
        """
    def run_draft(
        self, id: _String, *,
        code: _String,
        files: _Object | None = ...,
        lock: _String | None = ...,
        data: _Object | None = ...,
        with_retries: bool | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs unsaved code once with the settings of a function, whose saved version stays live.

        Args:
            id: the id or the name of the function
            code: the unsaved code
            files: `files` replaces the function's files for this run. Defaults to the saved ones.
            lock: `lock` names the packages for this run. Defaults to the lock that saving the code would give.
            data: the arguments
            with_retries: `with_retries` applies the function's retry. By default, the first failure ends the run.
            wait: how long the response may wait for the end of the run, such as 30s
        """
    def parameters(
        self, *,
        code: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionParameters:
        """Returns the parameters of code, without running or storing it.

        Args:
            code: the code, which need not compile
            strong: makes the read linearizable, also during a network split
        """
    def templates(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionTemplates:
        """Returns the templates of functions that send messages to people.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    def lock(
        self, *,
        code: _String | None = ...,
        name: _String | None = ...,
        pool: _String | None = ...,
        prefer: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Locked:
        """Resolves the dependencies of code, and returns the lock without storing it.

        Args:
            code: the code, with the block that lists its dependencies
            name: the name of the function, for error messages
            pool: the pool whose executor resolves the dependencies; default: "default"
            prefer: a lock whose versions stay if they can
            strong: makes the read linearizable, also during a network split
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Ends the snooze of a function, so that its runs start again.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
        """

class TriggerOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        cron_schedule: _String,
        time_zone: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        active: bool | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        catch_up: Literal["latest", "none", "all"] | _String | None = ...,
        catch_up_window: _Duration | None = ...,
        jitter: _Duration | None = ...,
        starts_at: _Time | None = ...,
        ends_at: _Time | None = ...,
        retry: RetryInput | _Object | None = ...,
        priority: int | None = ...,
        start_within: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", ""] | _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Creates a trigger, which runs a function or an automation on a cron schedule.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            cron_schedule: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: `skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs
            catch_up: `latest`, `all` or `none`: what runs after an outage
            catch_up_window: how old an occurrence may be to be caught up; `1m` to `366d`
            jitter: delays each occurrence by a random time up to this; at most `1d`
            starts_at: no occurrence before this time; without an offset, it is local in `time_zone`
            ends_at: no occurrence after this time; as `starts_at`
            retry: see retry; default: the function's
            priority: of its runs, as of items
            start_within: a run that has not begun this long after its time is canceled as `expired`
            calendar: a calendar, whose days are local in `time_zone`
            on_closed: `skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Returns a trigger.

        Args:
            id: the id or the name of the trigger
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        request_id: str | None = ...,
    ) -> TriggerPage:
        """Returns a page of triggers, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            active: selects the active or the paused triggers
            function: selects the triggers of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: such as Europe/Berlin, or UTC
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the triggers that trigger.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            active: selects the active or the paused triggers
            function: selects the triggers of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: such as Europe/Berlin, or UTC
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        cron_schedule: _String = ...,
        time_zone: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        active: bool = ...,
        running_user: _String | RefByID | _Object | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        catch_up: Literal["latest", "none", "all"] | _String | None = ...,
        catch_up_window: _Duration | None = ...,
        jitter: _Duration | None = ...,
        starts_at: _Time | None = ...,
        ends_at: _Time | None = ...,
        retry: RetryInput | _Object | None = ...,
        priority: int | None = ...,
        start_within: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", ""] | _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        anchor: _Time | None = ...,
        next_run: _Time | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Changes the given fields of a trigger.

        Args:
            id: the id or the name of the trigger
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            cron_schedule: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: `skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs
            catch_up: `latest`, `all` or `none`: what runs after an outage
            catch_up_window: how old an occurrence may be to be caught up; `1m` to `366d`
            jitter: delays each occurrence by a random time up to this; at most `1d`
            starts_at: no occurrence before this time; without an offset, it is local in `time_zone`
            ends_at: no occurrence after this time; as `starts_at`
            retry: see retry; default: the function's
            priority: of its runs, as of items
            start_within: a run that has not begun this long after its time is canceled as `expired`
            calendar: a calendar, whose days are local in `time_zone`
            on_closed: `skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
            anchor: read-only: only its current value is accepted
            next_run: read-only: only its current value is accepted
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a trigger, and cancels its queued runs.

        Args:
            id: the id or the name of the trigger
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        until: _String | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Pauses a trigger, until a given time or until it is resumed.

        Args:
            id: the id or the name of the trigger
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
            until: `until` is only for the pause of a trigger: Belfry resumes it at this time. Without an offset it is local to the trigger.
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Resumes a paused trigger.

        Args:
            id: the id or the name of the trigger
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
        """
    def run(
        self, id: _String, *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Starts a run of a trigger now, outside its schedule.

        Args:
            id: the id or the name of the trigger
            data: `data` replaces the trigger's data for this run.
            wait: how long the response may wait, such as `30s`
            overlap: `overlap` replaces the trigger's overlap for this run. With "skip" the request is refused while another run of the trigger has not ended.
        """
    def preview(
        self, id: _String = ..., *,
        cron_schedule: _String | None = ...,
        time_zone: _String | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", ""] | _String | None = ...,
        count: int | None = ...,
        from_: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Previewed:
        """Returns the next times of a trigger or of a cron schedule.

        Args:
            id: the id or the name of the trigger
            cron_schedule: a schedule, in place of `id`
            time_zone: default: UTC, or that of the trigger
            calendar: default: none, or that of the trigger
            on_closed: skips an occurrence on a closed day, or moves it to the next open day
            count: how many times to return, at most `1000`; default: `5`
            from_: only occurrences after this time, or from this date on; default: now
            strong: makes the read linearizable, also during a network split
        """
    def ledger(
        self, id: _String, *,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Ledger:
        """Lists what became of each time that a trigger was due in a period, with totals and all changes.

        Args:
            id: the id or the name of the trigger
            from_: the first time or day, inclusive; default: the first day of the month of `to`
            to: the last time or day, inclusive; default: now
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
        """
    def backfill(
        self, id: _String, *,
        from_: _String | None = ...,
        to: _String = ...,
        dry_run: bool | None = ...,
        cancel: bool | None = ...,
        if_missed: bool | None = ...,
        missing: bool | None = ...,
        ignore_other_runs: bool | None = ...,
        request_id: str | None = ...,
    ) -> Backfilled:
        """Runs a trigger for its times in a past period, or cancels such a backfill.

        Args:
            id: the id or the name of the trigger
            from_: the first time or day, inclusive
            to: the last time or day, inclusive; default: now
            dry_run: only count
            cancel: end the backfill that is under way, in place of `from` and `to`
            if_missed: `if_missed` refuses the request unless `from` and `to` are those of a current remedy in run.failures. So a duplicate runs nothing twice.
            missing: `missing` runs only the rows of trigger.ledger that have neither a success nor an open run. If there is none, the count is 0.
            ignore_other_runs: `ignore_other_runs` lets `missing` start although other runs, such as those by hand, may have done the work. A dry run names them.
        """

class ItemOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        run_date_time: _Time | None = ...,
        time_zone: _String | None = ...,
        after: _String | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        priority: int | None = ...,
        retry: RetryInput | _Object | None = ...,
        start_within: _Duration | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Schedules one run of a function or an automation.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            run_date_time: when to run; at once if it has passed. Or give `after`
            time_zone: the zone of a `run_date_time` without an offset; default: UTC
            after: a duration from now, in place of `run_date_time`
            key: your own name for it, at most 500 characters: no other open item or run has it. It never changes
            again: what a create does while an open item or run has its `key`
            status: see statuses. In an update, `Canceled` cancels the item
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: of the items that are due, those with the highest number run first
            retry: see retry; default: the function's
            start_within: a run that has not begun this long after its time is canceled as `expired`
            wait: `wait` is a duration. The answer to a create comes when the item has ended, or when the wait is over.
        """
    def create_many(
        self, *,
        items: Sequence[ItemCreateRequest | _Object],
        request_id: str | None = ...,
    ) -> ItemResults:
        """Schedules many items, and returns a record or an error for each.

        Args:
            items: without `wait`; each succeeds or fails on its own
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Returns an item, or waits for its end.

        Args:
            id: the id or the name of the item
            name: the whole name, in place of `id`
            key: of an item or a run: the open one, or else the newest
            strong: makes the read linearizable, also during a network split
            wait: how long the response may wait, such as `30s`
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        expired_since: _String | None = ...,
        request_id: str | None = ...,
    ) -> ItemPage:
        """Returns a page of the items that match the filters.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            order: `order` is `due`, or "" for the newest first.
            where: selects by values in the data, such as {"customer.id": 5}
            expired_since: `expired_since` selects those that Belfry has canceled since this time for missing their start_within, unless they were rerun.
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        expired_since: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the items that item.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            order: `order` is `due`, or "" for the newest first.
            where: selects by values in the data, such as {"customer.id": 5}
            expired_since: `expired_since` selects those that Belfry has canceled since this time for missing their start_within, unless they were rerun.
        """
    def update(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        run_date_time: _Time = ...,
        time_zone: _String | None = ...,
        after: _String | None = ...,
        key: _String = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        priority: int | None = ...,
        retry: RetryInput | _Object | None = ...,
        start_within: _Duration | None = ...,
        scheduled_by: _String | None = ...,
        count: int | None = ...,
        led_by: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Changes the given fields of a queued item.

        Args:
            id: the id or the name of the item
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            run_date_time: when to run; at once if it has passed. Or give `after`
            time_zone: the zone of a `run_date_time` without an offset; default: UTC
            after: a duration from now, in place of `run_date_time`
            key: your own name for it, at most 500 characters: no other open item or run has it. It never changes
            status: see statuses. In an update, `Canceled` cancels the item
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: of the items that are due, those with the highest number run first
            retry: see retry; default: the function's
            start_within: a run that has not begun this long after its time is canceled as `expired`
            scheduled_by: read-only: only its current value is accepted
            count: read-only: only its current value is accepted
            led_by: read-only: only its current value is accepted
        """
    def update_many(
        self, *,
        ids: Sequence[_String] = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        set: ItemMoveInput | _Object,
        dry_run: bool = ...,
        request_id: str | None = ...,
    ) -> UpdatedMany:
        """Moves all queued items that match the filters to another time.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            set: the new time
            dry_run: stores nothing, and shows what the request would do
        """
    def start(
        self, id: _String = ..., *,
        key: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Makes a queued item due now, and changes nothing else.

        Args:
            id: the id or the name of the item
            key: in place of `id`
        """
    def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Cancels a queued item.

        Args:
            id: the id or the name of the item
            key: in place of `id`
            reason: why, for people
        """
    def cancel_many(
        self, *,
        ids: Sequence[_String] = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        reason: _String = ...,
        dry_run: bool = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all queued items that match the filters.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            reason: why, for people
            dry_run: stores nothing, and shows what the request would do
        """

class RuleOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        subject: _String | Sequence[_String],
        when: _String | None = ...,
        key: _String | None = ...,
        after: _Duration | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        cancel_on: Sequence[CancelOnInput | _Object] | None = ...,
        again: Literal["replace", "keep", "add"] | _String | None = ...,
        at_most_every: _Duration | None = ...,
        one_at_a_time: bool | None = ...,
        start_within: _Duration | None = ...,
        active: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Creates a rule, which turns messages or events into items.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique; its items have it, too
            description: for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest
            when: a condition over `event` and `subject`; without it, each message matches
            key: the key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object whose texts may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key
            again: `replace`, `keep` or `add`: what a message does while an item with its key waits
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: each key is a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its time is canceled as `expired`
            active: `false` while it is paused
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Returns a rule.

        Args:
            id: the id or the name of the rule
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> RulePage:
        """Returns a page of rules, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the rules that rule.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        subject: _String | Sequence[_String] = ...,
        when: _String | None = ...,
        key: _String | None = ...,
        after: _Duration | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        cancel_on: Sequence[CancelOnInput | _Object] | None = ...,
        again: Literal["replace", "keep", "add"] | _String | None = ...,
        at_most_every: _Duration | None = ...,
        one_at_a_time: bool | None = ...,
        start_within: _Duration | None = ...,
        active: bool = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Changes the given fields of a rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique; its items have it, too
            description: for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest
            when: a condition over `event` and `subject`; without it, each message matches
            key: the key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object whose texts may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key
            again: `replace`, `keep` or `add`: what a message does while an item with its key waits
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: each key is a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its time is canceled as `expired`
            active: `false` while it is paused
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a rule, and cancels its queued items.

        Args:
            id: the id or the name of the rule
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        keep_messages: bool | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Pauses a rule, which then keeps or drops its messages.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
            keep_messages: `keep_messages` is only for the pause of a rule: it continues to make items, which wait for the resume. Defaults to false, which drops the messages. For a rule that is already paused, it defaults to the present value.
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Resumes a paused rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
        """
    def test(
        self, id: _String = ..., *,
        name: _String = ...,
        description: _String | None = ...,
        subject: _String | Sequence[_String] | None = ...,
        when: _String | None = ...,
        key: _String = ...,
        after: _Duration | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        cancel_on: Sequence[CancelOnInput | _Object] | None = ...,
        again: Literal["replace", "keep", "add"] | _String | None = ...,
        at_most_every: _Duration | None = ...,
        one_at_a_time: bool | None = ...,
        start_within: _Duration | None = ...,
        active: bool | None = ...,
        event: _Object | None = ...,
        event_subject: _String | None = ...,
        place: _String | None = ...,
        run: _String | None = ...,
        request_id: str | None = ...,
    ) -> RuleTested:
        """Shows what a stored or a new rule would do with a message.

        Args:
            id: the id or the name of the rule
            name: unique; its items have it, too
            description: for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest
            when: a condition over `event` and `subject`; without it, each message matches
            key: the key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object whose texts may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key
            again: `replace`, `keep` or `add`: what a message does while an item with its key waits
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: each key is a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its time is canceled as `expired`
            active: `false` while it is paused
            event: the data of the message
            event_subject: `event_subject` is the subject of the message. Defaults to the rule's first subject.
            place: tests with the past event at this place of audit.events, in place of `event`
            run: tests with the last event of the run or the item with this id
        """
    def messages(
        self, id: _String, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> RuleMessages:
        """Returns the latest messages of a rule, with their effects.

        Args:
            id: the id or the name of the rule
            strong: makes the read linearizable, also during a network split
        """

class HookOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        subject: _String | None = ...,
        subject_from: _String | None = ...,
        id_from: _String | None = ...,
        signature: Literal["github", "stripe", "standard", "slack", "shopify", ""] | _String | None = ...,
        secret: _String | None = ...,
        each: _String | None = ...,
        vendor: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Creates a hook, a URL that turns webhooks into messages; only this response shows the URL.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            subject: the subject of its messages, or its beginning; `vendor` gives a default
            subject_from: where the rest of the subject is: `body.a.b` or `header.NAME`
            id_from: where the vendor's id is, by which a repetition is recognised; `body` compares the whole body
            signature: `github`, `stripe`, `slack`, `shopify` or `standard`; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: where a list is whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options below that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Returns a hook.

        Args:
            id: the id or the name of the hook
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> HookPage:
        """Returns a page of hooks, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the hooks that hook.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        subject: _String | None = ...,
        subject_from: _String | None = ...,
        id_from: _String | None = ...,
        signature: Literal["github", "stripe", "standard", "slack", "shopify", ""] | _String | None = ...,
        secret: _String | None = ...,
        each: _String | None = ...,
        vendor: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Changes the given fields of a hook.

        Args:
            id: the id or the name of the hook
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            subject: the subject of its messages, or its beginning; `vendor` gives a default
            subject_from: where the rest of the subject is: `body.a.b` or `header.NAME`
            id_from: where the vendor's id is, by which a repetition is recognised; `body` compares the whole body
            signature: `github`, `stripe`, `slack`, `shopify` or `standard`; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: where a list is whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options below that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a hook, so that its URL stops working.

        Args:
            id: the id or the name of the hook
            if_revision: refuses the request if the record has changed since this revision
        """
    def renew(
        self, id: _String, *,
        request_id: str | None = ...,
    ) -> Hook:
        """Replaces the URL of a hook.

        Args:
            id: or the name
        """
    def deliveries(
        self, id: _String, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> HookDeliveries:
        """Returns the latest deliveries to a hook, accepted or refused.

        Args:
            id: or the name
            strong: makes the read linearizable, also during a network split
        """

class LimitOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        functions: Sequence[_String | RefByID | _Object],
        concurrency: int | None = ...,
        rate: _String | None = ...,
        burst: int | None = ...,
        group_by: _String | None = ...,
        group_concurrency: int | None = ...,
        group_rate: _String | None = ...,
        group_burst: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Creates a limit on the concurrency or the rate of some functions.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet time
            group_by: a path into `data` or `user`, such as `data.shop`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Returns a limit with its current use.

        Args:
            id: the id or the name of the limit
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> LimitPage:
        """Returns a page of limits, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the limits that limit.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        functions: Sequence[_String | RefByID | _Object] = ...,
        concurrency: int | None = ...,
        rate: _String | None = ...,
        burst: int | None = ...,
        group_by: _String | None = ...,
        group_concurrency: int | None = ...,
        group_rate: _String | None = ...,
        group_burst: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Changes the given fields of a limit.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet time
            group_by: a path into `data` or `user`, such as `data.shop`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a limit.

        Args:
            id: the id or the name of the limit
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String = ...,
        until: _String | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Keeps the runs of a limit, or of one of its groups, from starting.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            until: the time at which the pause ends; default: at limit.resume
            reason: why, for people
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Resumes a limit, or one of its groups.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            reason: why, for people
        """

class CalendarOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        closed: Sequence[_String] | None = ...,
        dates: Sequence[_String] | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Creates a calendar of closed days, for triggers.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            closed: closed weekdays, `mon` to `sun`
            dates: closed days, such as `2026-12-25`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Returns a calendar.

        Args:
            id: the id or the name of the calendar
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> CalendarPage:
        """Returns a page of calendars, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the calendars that calendar.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        closed: Sequence[_String] | None = ...,
        dates: Sequence[_String] | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Changes the given fields of a calendar.

        Args:
            id: the id or the name of the calendar
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            closed: closed weekdays, `mon` to `sun`
            dates: closed days, such as `2026-12-25`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a calendar that is not in use.

        Args:
            id: the id or the name of the calendar
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """

class SecretOperations:
    def set(
        self, *,
        name: _String,
        value: _String,
        request_id: str | None = ...,
    ) -> Secret:
        """Encrypts and stores the value of a secret, for the functions and hooks that name it.

        Args:
            name: that of an environment variable in capitals, such as STRIPE_KEY
            value: text without a zero byte; no operation returns it
        """
    def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Secrets:
        """Lists the secrets, without their values.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    def check(
        self, id: _String | None = ..., *,
        names: Sequence[_String] | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Variables:
        """Tells where the names that functions and hooks use get their values, and which have none.

        Args:
            id: the id of one function or hook
            names: in place of id: the env of a new function in the default pool
            strong: makes the read linearizable, also during a network split
        """
    def delete(
        self, *,
        name: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a secret.

        Args:
            name: of the secret
            force: `force` deletes the secret although functions or hooks name it.
        """

class AutomationOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        steps: Sequence[StepInput | _Object],
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Creates an automation, a sequence of steps.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            steps: 1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Returns an automation.

        Args:
            id: the id or the name of the automation
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AutomationPage:
        """Returns a page of automations, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the automations that automation.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        steps: Sequence[StepInput | _Object] = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Changes the given fields of an automation.

        Args:
            id: the id or the name of the automation
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            steps: 1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes an automation that is not in use.

        Args:
            id: the id or the name of the automation
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    def run(
        self, id: _String, *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs an automation now.

        Args:
            id: the id or the name of the automation
            data: the arguments; in run.retry they replace those of the old run
            wait: how long the response may wait for the end of the run, such as 30s
            try_: `try` marks a test run: run.failures leaves out its failure.
            key: `key` is your own name for the new run. In run.retry, it selects the old run in place of `id`.
            again: `again` says what happens while an open item or run has the same key. Defaults to refuse.
        """

class UserOperations:
    def create(
        self, id: _String, *,
        name: _String | None = ...,
        email: _String | None = ...,
        first_name: _String | None = ...,
        last_name: _String | None = ...,
        organization_id: _String | None = ...,
        organization_name: _String | None = ...,
        permissions: Sequence[_String] | None = ...,
        is_superuser: bool | None = ...,
        request_id: str | None = ...,
        **fields: Any,
    ) -> dict[str, Any]:
        """Creates a user, with the role editor until user.set_role changes it.

        Args:
            id: lower-case letters, digits, _ and -
            name: unique; default: the id
            email: code reads it as `current_user.email`
            first_name: an attribute of `current_user`
            last_name: an attribute of `current_user`
            organization_id: an attribute of `current_user`
            organization_name: an attribute of `current_user`
            permissions: strings; Belfry does not use them yet
            is_superuser: `true` if the user may do everything
        """
    def get(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> dict[str, Any]:
        """Returns a user.

        Args:
            id: the id of the user
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> UserPage:
        """Returns a page of users, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the users that user.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String | None = ...,
        email: _String | None = ...,
        first_name: _String | None = ...,
        last_name: _String | None = ...,
        organization_id: _String | None = ...,
        organization_name: _String | None = ...,
        permissions: Sequence[_String] | None = ...,
        is_superuser: bool | None = ...,
        request_id: str | None = ...,
        **fields: Any,
    ) -> dict[str, Any]:
        """Changes the given fields of a user.

        Args:
            id: lower-case letters, digits, _ and -
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique; default: the id
            email: code reads it as `current_user.email`
            first_name: an attribute of `current_user`
            last_name: an attribute of `current_user`
            organization_id: an attribute of `current_user`
            organization_name: an attribute of `current_user`
            permissions: strings; Belfry does not use them yet
            is_superuser: `true` if the user may do everything
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        hand_over_to: _String = ...,
        dry_run: bool | None = ...,
        request_id: str | None = ...,
    ) -> UserDeleted:
        """Deletes a user that is not in use, or first hands their work over to another user.

        Args:
            id: the id of the record
            if_revision: refuses the request if the record has changed since this revision
            hand_over_to: `hand_over_to` is the id of the user who gets the triggers, rules, hooks, open items and runs, and waiting approvals. With it, the user may already be deleted: the request then hands over what still names them.
            dry_run: checks the request, returns the user's work, and stores nothing
        """
    def token_create(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
        expires: _String | None = ...,
        only: Sequence[_String] = ...,
        request_id: str | None = ...,
    ) -> NewTokenInfo:
        """Creates a token; only this response shows it.

        Args:
            id: of the user; defaults to the caller
            name: a label that tells the tokens of a user apart
            expires: `expires` is a duration such as 90d, or a time. Defaults to never.
            only: `only` narrows the token to these operations, such as item.create. Defaults to all that the user's role allows.
        """
    def token_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Tokens:
        """Lists the tokens of a user, without their secrets.

        Args:
            id: of the user; defaults to the caller
            strong: makes the read linearizable, also during a network split
        """
    def token_delete(
        self, id: _String = ..., *,
        token: _String | None = ...,
        all: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Revokes one token of a user, or all of them.

        Args:
            id: of the user; defaults to the caller
            token: its id, or the token itself
            all: `all` deletes all tokens, links and sessions of the user at once, in place of `token`.
        """
    def link(
        self, id: _String | None = ..., *,
        request_id: str | None = ...,
    ) -> Link:
        """Creates a link that logs a user in to the web UI once.

        Args:
            id: of the user; defaults to the caller
        """
    def set_role(
        self, id: _String, *,
        role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"] | _String,
        request_id: str | None = ...,
    ) -> SetRole:
        """Sets the role of a user.

        Args:
            id: the id of the user
            role: the new role
        """
    def roles(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Roles:
        """Returns the roles of users.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    def identity_link(
        self, id: _String, *,
        identity: _String | None = ...,
        issuer: _String | None = ...,
        subject: _String | None = ...,
        request_id: str | None = ...,
    ) -> IdentityChange:
        """Lets a single sign-on account log in as an existing user.

        Args:
            id: of the user
            identity: `identity` is the code that a refused login shows, or the id of the user that the person's first login has created.
            issuer: `issuer` is the provider's URL, exactly as in --oidc-issuer. With subject, it takes the place of identity.
            subject: `subject` is the claim "sub" of the person. Belfry stores only a hash of it.
        """
    def identity_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Identities:
        """Lists the single sign-on accounts, each with the user that it logs in as.

        Args:
            id: of a user; defaults to all users
            strong: makes the read linearizable, also during a network split
        """
    def identity_unlink(
        self, id: _String, *,
        identity: _String,
        request_id: str | None = ...,
    ) -> IdentityChange:
        """Undoes the link of a single sign-on account, and ends the sessions that began with it.

        Args:
            id: of the user
            identity: from user.identity_list
        """
    def me(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> dict[str, Any]:
        """Returns the calling user, such as the owner of the token.

        Args:
            strong: makes the read linearizable, also during a network split
        """

class RunOperations:
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Returns a run with its steps and the beginning of its output, or waits for its end.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: of an item or a run: the open one, or else the newest
            strong: makes the read linearizable, also during a network split
            wait: how long the response may wait, such as `30s`
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        trigger: _String | None = ...,
        item: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        ended_since: _String | None = ...,
        ended_until: _String | None = ...,
        expired_since: _String | None = ...,
        unresolved: bool | None = ...,
        failure: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        batch: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        request_id: str | None = ...,
    ) -> RunPage:
        """Returns a page of the runs that match the filters, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            where: selects by values in the data; only for list and count
            data: show the input of each run, too
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        trigger: _String | None = ...,
        item: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        ended_since: _String | None = ...,
        ended_until: _String | None = ...,
        expired_since: _String | None = ...,
        unresolved: bool | None = ...,
        failure: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        batch: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the runs that run.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            where: selects by values in the data; only for list and count
            data: show the input of each run, too
        """
    def timeline(
        self, *,
        since: _String | None = ...,
        until: _String | None = ...,
        rows: int | None = ...,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> TimelineView:
        """Returns past runs and future starts, grouped for a chart.

        Args:
            since: default: `6h` ago
            until: default: in `6h`
            rows: at most; default: `30`
            trigger: only this one, by id or name
            function: only this function or automation
            strong: makes the read linearizable, also during a network split
        """
    def recent(
        self, *,
        triggers: Sequence[_String],
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> RecentRuns:
        """Returns the newest runs of some triggers.

        Args:
            triggers: ids, at most `100`
            limit: for each trigger; default: `12`
            strong: makes the read linearizable, also during a network split
        """
    def stats(
        self, *,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> StatsView:
        """Returns the counts and durations of the runs of a trigger or a function.

        Args:
            trigger: only its runs, by id or name
            function: only the runs of this function or automation
            since: runs that ended since then; default: `30` days, which begin at midnight UTC
            strong: makes the read linearizable, also during a network split
        """
    def failures(
        self, *,
        since: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        overdue_after: _String | None = ...,
        request_id: str | None = ...,
    ) -> FailuresView:
        """Returns failures, grouped by error, and other work that needs attention.

        Args:
            since: runs that failed since then; default: `168h` ago
            limit: at most so many; default: `100`
            strong: makes the read linearizable, also during a network split
            overdue_after: `overdue_after` is how late blocked work must be to need attention, such as "30s"; default: `5m`.
        """
    def resolve(
        self, id: _String = ..., *,
        key: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Marks a failure, or another entry of run.failures, as resolved.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
        """
    def reopen(
        self, id: _String = ..., *,
        key: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Reopens a resolved failure.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
        """
    def logs(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        attempt: int | None = ...,
        after: _String | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> RunLogs:
        """Returns the output of a run, or waits for more.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`
            strong: makes the read linearizable, also during a network split
            attempt: default: the last one, and those that follow
            after: the field next of the previous response
            wait: how long the response may wait, such as `30s`
        """
    def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Cancels a run, and stops its code.

        Args:
            id: the id or the name of the run
            key: in place of `id`
            reason: why, for people
        """
    def cancel_many(
        self, *,
        strong: bool = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        trigger: _String = ...,
        item: _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        since: _String = ...,
        until: _String = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        ended_since: _String = ...,
        ended_until: _String = ...,
        expired_since: _String = ...,
        unresolved: bool = ...,
        failure: _String = ...,
        called_by: _String = ...,
        waiting: bool = ...,
        approver: _String = ...,
        top_level: bool = ...,
        untriggered: bool = ...,
        in_stats: bool = ...,
        retry_of: _String = ...,
        batch: _String = ...,
        ids: Sequence[_String] = ...,
        runs_only: bool = ...,
        reason: _String = ...,
        dry_run: bool = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all open runs that match the filters.

        Args:
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            ids: selects these runs; an empty list selects none
            runs_only: `runs_only` spares the items that have not begun, so the request cancels only what run.list shows.
            reason: why, for people
            dry_run: stores nothing, and shows what the request would do
        """
    def signal(
        self, id: _String = ..., *,
        key: _String = ...,
        name: _String,
        data: Any = ...,
        step: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Sends a signal, such as an approval, to an open run; an approver needs no role to send it by id.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            name: the name of the signal, such as approved
            data: what the waiting code receives
            step: `step`, if given, must be the step in which the run waits for this signal. So a second click does not answer the next wait.
        """
    def skip(
        self, id: _String = ..., *,
        key: _String = ...,
        step: _String | None = ...,
        retry: bool | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Ends the current wait of a run early.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            step: `step`, if given, must be the step in which the run waits. So two people do not skip two waits.
            retry: `retry` ends only the wait for a retry, or the run's own snooze. So a duplicate cannot skip a later sleep or approval.
        """
    def retry(
        self, id: _String = ..., *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        once: bool | None = ...,
        key: _String = ...,
        keep_steps: bool | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Reruns a run that has ended, as a new run.

        Args:
            id: the id or the name of the run
            data: the arguments; in run.retry they replace those of the old run
            wait: how long the response may wait for the end of the run, such as 30s
            try_: `try` marks a test run: run.failures leaves out its failure.
            once: `once` makes run.retry refuse a run that already has a rerun. The error names that rerun.
            key: `key` is your own name for the new run. In run.retry, it selects the old run in place of `id`.
            keep_steps: `keep_steps` is for run.retry: the new run has the steps that the old one has finished, and the newest code.
        """
    def retry_many(
        self, *,
        strong: bool = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        trigger: _String = ...,
        item: _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        since: _String = ...,
        until: _String = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        ended_since: _String = ...,
        ended_until: _String = ...,
        expired_since: _String = ...,
        unresolved: bool = ...,
        failure: _String = ...,
        called_by: _String = ...,
        waiting: bool = ...,
        approver: _String = ...,
        top_level: bool = ...,
        untriggered: bool = ...,
        in_stats: bool = ...,
        retry_of: _String = ...,
        batch: _String = ...,
        ids: Sequence[_String] = ...,
        dry_run: bool = ...,
        keep_steps: bool = ...,
        seq: int = ...,
        request_id: str | None = ...,
    ) -> RetriedMany:
        """Reruns the matching runs: unresolved failures, or all with a given status.

        Args:
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            ids: selects these runs; an empty list selects none
            dry_run: stores nothing, and shows what the request would do
            keep_steps: each new run keeps the steps that the old one has finished
            seq: `seq` is that of a `dry_run`. With it, the request repeats only runs that the `dry_run` counted: neither what failed later, nor what somebody has repeated meanwhile.
        """

class MessageOperations:
    def send(
        self, id: _String | float | None = ..., *,
        subject: _String,
        data: _Object | None = ...,
        rule: _String | None = ...,
        request_id: str | None = ...,
    ) -> Sent:
        """Sends a message to the rules, and returns what they did.

        Args:
            subject: words with dots between them, such as crm.lead.created
            data: an object, which rules read as event
            id: `id` is the sender's own id of the message. A message with the subject and the id of a stored one is a repetition, at any age: it is answered like the first one, and does nothing. In JSON it may be a number.
            rule: `rule` is the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the message or would drop it, the message is refused.
        """
    def send_many(
        self, *,
        messages: Sequence[MessageSendRequest | _Object],
        request_id: str | None = ...,
    ) -> SentMany:
        """Sends many messages in order, and returns a result for each.

        Args:
            messages: each succeeds or fails on its own
        """
    def unmatched(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Unmatched:
        """Returns the subjects of recent messages that matched no rule.

        Args:
            strong: makes the read linearizable, also during a network split
        """

class ProjectOperations:
    def deploy(
        self, *,
        changes: Sequence[DeployChangeInput | _Object],
        allow: Sequence[Literal["release_paused", "break_waiting"] | _String] | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[AssumedInput | _Object] | None = ...,
        request_id: str | None = ...,
    ) -> Deployed:
        """Stores several changes of a project in one commit: all of them, or none.

        Args:
            changes: at most `1000`, one for each record
            allow: `allow` names the hazards that the caller accepts.
            dry_run: `dry_run` stores nothing. Its response has an error for each change that would be refused.
            assume: `assume` tells a dry run about records that will be stored before the deploy.
        """

class AuditOperations:
    def events(
        self, id: _String | None = ..., *,
        entity: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AuditPage:
        """Returns a page of events in the order of the log; its cursor is the field after.

        Args:
            entity: selects the events of one entity, such as item
            id: selects the events of one record
            actor: the id of the user who caused it
            by_users: `by_users` leaves out what Belfry did by itself, such as the runs of schedules.
            verbs: `verbs` are the last words of the types to show, such as "paused"; none means all.
            upkeep: `upkeep` includes the events that only keep a cut log complete, such as restated. `verbs` may name them, too.
            newest: lists the newest events first
            names: adds the names of the records to the response
            since: selects the events from this time on
            until: selects the events before this time
            after: the place of an event, or the field next of the previous page
            limit: the most entries in a page: 100 by default, at most 1,000
            strong: makes the read linearizable, also during a network split
        """
    def at(
        self, id: _String, *,
        entity: _String | None = ...,
        time: _String | None = ...,
        seq: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Any:
        """Returns a record as it was at a time or a sequence.

        Args:
            entity: the kind of the record, such as trigger
            id: the id of the record
            time: the time at which to show the record; give this or `seq`
            seq: the sequence of a commit, in place of `time`
            strong: makes the read linearizable, also during a network split
        """
    def verify(
        self, id: _String | None = ..., *,
        seal: _String | None = ...,
        wait: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AuditVerdict:
        """Starts a verification of the event log, or returns its progress and verdict.

        Args:
            id: the id of an earlier response, to get the progress of that verification
            seal: from audit.seal: also checks that the log up to there is unchanged
            wait: how long the response may wait, such as `30s`
            strong: makes the read linearizable, also during a network split
        """
    def seal(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Seal:
        """Returns the running hash of the event log, to prove later that it is unchanged.

        Args:
            strong: makes the read linearizable, also during a network split
        """

class HistoryOperations:
    def set(
        self, *,
        keep: _Duration | None = ...,
        keep_bytes: _String | None = ...,
        dry_run: bool | None = ...,
        request_id: str | None = ...,
    ) -> HistoryLimits:
        """Sets the retention of history, by age or by size.

        Args:
            keep: how long history is kept; "0" removes the limit
            keep_bytes: how much history is kept; "0" removes the limit
            dry_run: stores nothing, and shows what the limits would prune
        """
    def cut(
        self, *,
        request_id: str | None = ...,
    ) -> HistoryErasing:
        """Prunes all history up to now, and erases it from the disks."""

class ClusterOperations:
    def status(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> ClusterStatus:
        """Returns the nodes, executors, limits and problems of the cluster.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    def settings(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> ClusterSettings:
        """Returns the flags of a member whose settings most members share, without secrets.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    def remove(
        self, *,
        name: _String,
        request_id: str | None = ...,
    ) -> Removal:
        """Removes a node from the cluster, and returns the progress.

        Args:
            name: the name of the node
        """
    def transfer(
        self, *,
        to: _String | None = ...,
        request_id: str | None = ...,
    ) -> Transferred:
        """Makes another node the leader.

        Args:
            to: the name of the next leader; default: any other node
        """
    def drain(
        self, *,
        name: _String | None = ...,
        undo: bool | None = ...,
        request_id: str | None = ...,
    ) -> Drains:
        """Stops new runs on a node, an executor or the whole cluster, or undoes that.

        Args:
            name: the name of a node or an executor; default: the whole cluster
            undo: end the drain with this name
        """
    def drains(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Drains:
        """Returns the drains, and the runs for which they still wait.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    def resume(
        self, *,
        overdue: Literal["run", "skip"] | _String,
        request_id: str | None = ...,
    ) -> Resumed:
        """Ends the recovery mode that follows a restore.

        Args:
            overdue: whether overdue work runs or is skipped
        """
    def reload(
        self, *,
        request_id: str | None = ...,
    ) -> Reloaded:
        """Makes all nodes and executors read their secrets again."""
    def backup(
        self, *,
        stream: _String,
        to: _String | None = ...,
        request_id: str | None = ...,
    ) -> Backup:
        """Sends a stream to a NATS inbox, as a part of a backup.

        Args:
            stream: `events` or `output`
            to: it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response
        """
    def record_backup(
        self, *,
        seq: int,
        bytes: int | None = ...,
        request_id: str | None = ...,
    ) -> RecordBackup:
        """Records a complete backup, which cluster.status then shows.

        Args:
            seq: of the backup's last message
            bytes: of its file
        """

class Entities:
    function: FunctionOperations
    trigger: TriggerOperations
    item: ItemOperations
    rule: RuleOperations
    hook: HookOperations
    limit: LimitOperations
    calendar: CalendarOperations
    secret: SecretOperations
    automation: AutomationOperations
    user: UserOperations
    run: RunOperations
    message: MessageOperations
    project: ProjectOperations
    audit: AuditOperations
    history: HistoryOperations
    cluster: ClusterOperations
    @overload
    def each(  # type: ignore
        self, verb: Literal["function.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Function]:
        """Yields the records of all pages of function.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["function.versions"], /, *,
        id: _String = ...,
        name: _String = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[FunctionVersion]:
        """Yields the records of all pages of function.versions."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["trigger.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Trigger]:
        """Yields the records of all pages of trigger.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["trigger.ledger"], /, *,
        id: _String,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[LedgerRow]:
        """Yields the records of all pages of trigger.ledger."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["item.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        expired_since: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Item]:
        """Yields the records of all pages of item.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["rule.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Rule]:
        """Yields the records of all pages of rule.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["hook.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Hook]:
        """Yields the records of all pages of hook.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["limit.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Limit]:
        """Yields the records of all pages of limit.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["calendar.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Calendar]:
        """Yields the records of all pages of calendar.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["automation.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Automation]:
        """Yields the records of all pages of automation.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["user.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[dict[str, Any]]:
        """Yields the records of all pages of user.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["run.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        trigger: _String | None = ...,
        item: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        ended_since: _String | None = ...,
        ended_until: _String | None = ...,
        expired_since: _String | None = ...,
        unresolved: bool | None = ...,
        failure: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        batch: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Run]:
        """Yields the records of all pages of run.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["audit.events"], /, *,
        entity: _String | None = ...,
        id: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Iterator[Event]:
        """Yields the records of all pages of audit.events."""
    @overload
    def each(self, verb: Literal["function.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["function.versions"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["trigger.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["trigger.ledger"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["item.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["rule.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["hook.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["limit.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["calendar.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["automation.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["user.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["run.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["audit.events"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: str, /, **fields: Any) -> Iterator[Any]: ...

class AsyncFunctionOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        code: _String,
        timeout: _Duration | None = ...,
        memory_limit: _String | None = ...,
        retry: RetryInput | _Object | None = ...,
        on_executor_loss: Literal["retry", "fail"] | _String | None = ...,
        pool: _String | None = ...,
        isolation: Literal["warm", "fresh", "shared"] | _String | None = ...,
        sandbox: Literal["none", "process", "restricted", "isolated", ""] | _String | None = ...,
        cpu_limit: _Duration | None = ...,
        process_limit: int | None = ...,
        file_limit: int | None = ...,
        file_size_limit: _String | None = ...,
        output_limit: _String | None = ...,
        env: Sequence[_String] | None = ...,
        slots: int | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Checks Python code, and stores it as a function.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            code: Python with `execute(current_user, **kwargs)`, at most 256 KiB
            timeout: for each attempt; at most `7d`
            memory_limit: resident memory of all processes of a run; at least `16MiB`
            retry: see retry
            on_executor_loss: `retry` or `fail`: what happens when the executor of a run is lost
            pool: name of the executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, `fresh` never
            sandbox: `none`, `process`, `restricted` or `isolated`: the lowest level that it accepts; `""` for the executor's default
            cpu_limit: processor time of a run; `0s` for no limit
            process_limit: most processes and threads of a run
            file_limit: most open files of a process
            file_size_limit: of each file that a run writes; `0B` for no limit
            output_limit: from `1KiB` to `1MiB`
            env: names of the environment variables that the code gets: stored secrets, or variables of the executor
            slots: most runs at once on each executor with automatic slots, up to 1000; absent or 0 for the executor's base slots
            files: modules and data beside the code: an object from path to text, see files; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements text with hashes; absent if empty, and in lists
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Returns a function.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> FunctionPage:
        """Returns a page of functions, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the functions that function.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        code: _String = ...,
        timeout: _Duration | None = ...,
        memory_limit: _String | None = ...,
        retry: RetryInput | _Object | None = ...,
        on_executor_loss: Literal["retry", "fail"] | _String | None = ...,
        pool: _String | None = ...,
        isolation: Literal["warm", "fresh", "shared"] | _String | None = ...,
        sandbox: Literal["none", "process", "restricted", "isolated", ""] | _String | None = ...,
        cpu_limit: _Duration | None = ...,
        process_limit: int | None = ...,
        file_limit: int | None = ...,
        file_size_limit: _String | None = ...,
        output_limit: _String | None = ...,
        env: Sequence[_String] | None = ...,
        slots: int | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        version: int | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Changes the given fields of a function; new code becomes a new version.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            code: Python with `execute(current_user, **kwargs)`, at most 256 KiB
            timeout: for each attempt; at most `7d`
            memory_limit: resident memory of all processes of a run; at least `16MiB`
            retry: see retry
            on_executor_loss: `retry` or `fail`: what happens when the executor of a run is lost
            pool: name of the executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, `fresh` never
            sandbox: `none`, `process`, `restricted` or `isolated`: the lowest level that it accepts; `""` for the executor's default
            cpu_limit: processor time of a run; `0s` for no limit
            process_limit: most processes and threads of a run
            file_limit: most open files of a process
            file_size_limit: of each file that a run writes; `0B` for no limit
            output_limit: from `1KiB` to `1MiB`
            env: names of the environment variables that the code gets: stored secrets, or variables of the executor
            slots: most runs at once on each executor with automatic slots, up to 1000; absent or 0 for the executor's base slots
            files: modules and data beside the code: an object from path to text, see files; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements text with hashes; absent if empty, and in lists
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
            version: read-only: only its current value is accepted
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a function that is not in use.

        Args:
            id: the id or the name of the function
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    async def versions(
        self, id: _String = ..., *,
        name: _String = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionVersions:
        """Returns a page of the versions of a function's code, oldest first.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
        """
    async def run(
        self, id: _String, *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs a function now.

        Args:
            id: the id or the name of the function
            data: the arguments; in run.retry they replace those of the old run
            wait: how long the response may wait for the end of the run, such as 30s
            try_: `try` marks a test run: run.failures leaves out its failure.
            key: `key` is your own name for the new run. In run.retry, it selects the old run in place of `id`.
            again: `again` says what happens while an open item or run has the same key. Defaults to refuse.
        """
    async def run_draft(
        self, id: _String, *,
        code: _String,
        files: _Object | None = ...,
        lock: _String | None = ...,
        data: _Object | None = ...,
        with_retries: bool | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs unsaved code once with the settings of a function, whose saved version stays live.

        Args:
            id: the id or the name of the function
            code: the unsaved code
            files: `files` replaces the function's files for this run. Defaults to the saved ones.
            lock: `lock` names the packages for this run. Defaults to the lock that saving the code would give.
            data: the arguments
            with_retries: `with_retries` applies the function's retry. By default, the first failure ends the run.
            wait: how long the response may wait for the end of the run, such as 30s
        """
    async def parameters(
        self, *,
        code: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionParameters:
        """Returns the parameters of code, without running or storing it.

        Args:
            code: the code, which need not compile
            strong: makes the read linearizable, also during a network split
        """
    async def templates(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionTemplates:
        """Returns the templates of functions that send messages to people.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    async def lock(
        self, *,
        code: _String | None = ...,
        name: _String | None = ...,
        pool: _String | None = ...,
        prefer: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Locked:
        """Resolves the dependencies of code, and returns the lock without storing it.

        Args:
            code: the code, with the block that lists its dependencies
            name: the name of the function, for error messages
            pool: the pool whose executor resolves the dependencies; default: "default"
            prefer: a lock whose versions stay if they can
            strong: makes the read linearizable, also during a network split
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Ends the snooze of a function, so that its runs start again.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
        """

class AsyncTriggerOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        cron_schedule: _String,
        time_zone: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        active: bool | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        catch_up: Literal["latest", "none", "all"] | _String | None = ...,
        catch_up_window: _Duration | None = ...,
        jitter: _Duration | None = ...,
        starts_at: _Time | None = ...,
        ends_at: _Time | None = ...,
        retry: RetryInput | _Object | None = ...,
        priority: int | None = ...,
        start_within: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", ""] | _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Creates a trigger, which runs a function or an automation on a cron schedule.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            cron_schedule: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: `skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs
            catch_up: `latest`, `all` or `none`: what runs after an outage
            catch_up_window: how old an occurrence may be to be caught up; `1m` to `366d`
            jitter: delays each occurrence by a random time up to this; at most `1d`
            starts_at: no occurrence before this time; without an offset, it is local in `time_zone`
            ends_at: no occurrence after this time; as `starts_at`
            retry: see retry; default: the function's
            priority: of its runs, as of items
            start_within: a run that has not begun this long after its time is canceled as `expired`
            calendar: a calendar, whose days are local in `time_zone`
            on_closed: `skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Returns a trigger.

        Args:
            id: the id or the name of the trigger
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        request_id: str | None = ...,
    ) -> TriggerPage:
        """Returns a page of triggers, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            active: selects the active or the paused triggers
            function: selects the triggers of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: such as Europe/Berlin, or UTC
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the triggers that trigger.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            active: selects the active or the paused triggers
            function: selects the triggers of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: such as Europe/Berlin, or UTC
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        cron_schedule: _String = ...,
        time_zone: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        active: bool = ...,
        running_user: _String | RefByID | _Object | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        catch_up: Literal["latest", "none", "all"] | _String | None = ...,
        catch_up_window: _Duration | None = ...,
        jitter: _Duration | None = ...,
        starts_at: _Time | None = ...,
        ends_at: _Time | None = ...,
        retry: RetryInput | _Object | None = ...,
        priority: int | None = ...,
        start_within: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", ""] | _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        anchor: _Time | None = ...,
        next_run: _Time | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Changes the given fields of a trigger.

        Args:
            id: the id or the name of the trigger
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            cron_schedule: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: `skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs
            catch_up: `latest`, `all` or `none`: what runs after an outage
            catch_up_window: how old an occurrence may be to be caught up; `1m` to `366d`
            jitter: delays each occurrence by a random time up to this; at most `1d`
            starts_at: no occurrence before this time; without an offset, it is local in `time_zone`
            ends_at: no occurrence after this time; as `starts_at`
            retry: see retry; default: the function's
            priority: of its runs, as of items
            start_within: a run that has not begun this long after its time is canceled as `expired`
            calendar: a calendar, whose days are local in `time_zone`
            on_closed: `skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
            anchor: read-only: only its current value is accepted
            next_run: read-only: only its current value is accepted
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a trigger, and cancels its queued runs.

        Args:
            id: the id or the name of the trigger
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    async def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        until: _String | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Pauses a trigger, until a given time or until it is resumed.

        Args:
            id: the id or the name of the trigger
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
            until: `until` is only for the pause of a trigger: Belfry resumes it at this time. Without an offset it is local to the trigger.
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Resumes a paused trigger.

        Args:
            id: the id or the name of the trigger
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
        """
    async def run(
        self, id: _String, *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Starts a run of a trigger now, outside its schedule.

        Args:
            id: the id or the name of the trigger
            data: `data` replaces the trigger's data for this run.
            wait: how long the response may wait, such as `30s`
            overlap: `overlap` replaces the trigger's overlap for this run. With "skip" the request is refused while another run of the trigger has not ended.
        """
    async def preview(
        self, id: _String = ..., *,
        cron_schedule: _String | None = ...,
        time_zone: _String | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", ""] | _String | None = ...,
        count: int | None = ...,
        from_: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Previewed:
        """Returns the next times of a trigger or of a cron schedule.

        Args:
            id: the id or the name of the trigger
            cron_schedule: a schedule, in place of `id`
            time_zone: default: UTC, or that of the trigger
            calendar: default: none, or that of the trigger
            on_closed: skips an occurrence on a closed day, or moves it to the next open day
            count: how many times to return, at most `1000`; default: `5`
            from_: only occurrences after this time, or from this date on; default: now
            strong: makes the read linearizable, also during a network split
        """
    async def ledger(
        self, id: _String, *,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Ledger:
        """Lists what became of each time that a trigger was due in a period, with totals and all changes.

        Args:
            id: the id or the name of the trigger
            from_: the first time or day, inclusive; default: the first day of the month of `to`
            to: the last time or day, inclusive; default: now
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
        """
    async def backfill(
        self, id: _String, *,
        from_: _String | None = ...,
        to: _String = ...,
        dry_run: bool | None = ...,
        cancel: bool | None = ...,
        if_missed: bool | None = ...,
        missing: bool | None = ...,
        ignore_other_runs: bool | None = ...,
        request_id: str | None = ...,
    ) -> Backfilled:
        """Runs a trigger for its times in a past period, or cancels such a backfill.

        Args:
            id: the id or the name of the trigger
            from_: the first time or day, inclusive
            to: the last time or day, inclusive; default: now
            dry_run: only count
            cancel: end the backfill that is under way, in place of `from` and `to`
            if_missed: `if_missed` refuses the request unless `from` and `to` are those of a current remedy in run.failures. So a duplicate runs nothing twice.
            missing: `missing` runs only the rows of trigger.ledger that have neither a success nor an open run. If there is none, the count is 0.
            ignore_other_runs: `ignore_other_runs` lets `missing` start although other runs, such as those by hand, may have done the work. A dry run names them.
        """

class AsyncItemOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        run_date_time: _Time | None = ...,
        time_zone: _String | None = ...,
        after: _String | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        priority: int | None = ...,
        retry: RetryInput | _Object | None = ...,
        start_within: _Duration | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Schedules one run of a function or an automation.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            run_date_time: when to run; at once if it has passed. Or give `after`
            time_zone: the zone of a `run_date_time` without an offset; default: UTC
            after: a duration from now, in place of `run_date_time`
            key: your own name for it, at most 500 characters: no other open item or run has it. It never changes
            again: what a create does while an open item or run has its `key`
            status: see statuses. In an update, `Canceled` cancels the item
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: of the items that are due, those with the highest number run first
            retry: see retry; default: the function's
            start_within: a run that has not begun this long after its time is canceled as `expired`
            wait: `wait` is a duration. The answer to a create comes when the item has ended, or when the wait is over.
        """
    async def create_many(
        self, *,
        items: Sequence[ItemCreateRequest | _Object],
        request_id: str | None = ...,
    ) -> ItemResults:
        """Schedules many items, and returns a record or an error for each.

        Args:
            items: without `wait`; each succeeds or fails on its own
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Returns an item, or waits for its end.

        Args:
            id: the id or the name of the item
            name: the whole name, in place of `id`
            key: of an item or a run: the open one, or else the newest
            strong: makes the read linearizable, also during a network split
            wait: how long the response may wait, such as `30s`
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        expired_since: _String | None = ...,
        request_id: str | None = ...,
    ) -> ItemPage:
        """Returns a page of the items that match the filters.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            order: `order` is `due`, or "" for the newest first.
            where: selects by values in the data, such as {"customer.id": 5}
            expired_since: `expired_since` selects those that Belfry has canceled since this time for missing their start_within, unless they were rerun.
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        expired_since: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the items that item.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            order: `order` is `due`, or "" for the newest first.
            where: selects by values in the data, such as {"customer.id": 5}
            expired_since: `expired_since` selects those that Belfry has canceled since this time for missing their start_within, unless they were rerun.
        """
    async def update(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        run_date_time: _Time = ...,
        time_zone: _String | None = ...,
        after: _String | None = ...,
        key: _String = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        priority: int | None = ...,
        retry: RetryInput | _Object | None = ...,
        start_within: _Duration | None = ...,
        scheduled_by: _String | None = ...,
        count: int | None = ...,
        led_by: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Changes the given fields of a queued item.

        Args:
            id: the id or the name of the item
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: at most 200 characters; need not be unique
            description: for people, at most 10,000 characters
            run_date_time: when to run; at once if it has passed. Or give `after`
            time_zone: the zone of a `run_date_time` without an offset; default: UTC
            after: a duration from now, in place of `run_date_time`
            key: your own name for it, at most 500 characters: no other open item or run has it. It never changes
            status: see statuses. In an update, `Canceled` cancels the item
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: of the items that are due, those with the highest number run first
            retry: see retry; default: the function's
            start_within: a run that has not begun this long after its time is canceled as `expired`
            scheduled_by: read-only: only its current value is accepted
            count: read-only: only its current value is accepted
            led_by: read-only: only its current value is accepted
        """
    async def update_many(
        self, *,
        ids: Sequence[_String] = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        set: ItemMoveInput | _Object,
        dry_run: bool = ...,
        request_id: str | None = ...,
    ) -> UpdatedMany:
        """Moves all queued items that match the filters to another time.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            set: the new time
            dry_run: stores nothing, and shows what the request would do
        """
    async def start(
        self, id: _String = ..., *,
        key: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Makes a queued item due now, and changes nothing else.

        Args:
            id: the id or the name of the item
            key: in place of `id`
        """
    async def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Cancels a queued item.

        Args:
            id: the id or the name of the item
            key: in place of `id`
            reason: why, for people
        """
    async def cancel_many(
        self, *,
        ids: Sequence[_String] = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        reason: _String = ...,
        dry_run: bool = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all queued items that match the filters.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: `running_user` selects items that run as this user.
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the items that this rule has made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            reason: why, for people
            dry_run: stores nothing, and shows what the request would do
        """

class AsyncRuleOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        subject: _String | Sequence[_String],
        when: _String | None = ...,
        key: _String | None = ...,
        after: _Duration | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        cancel_on: Sequence[CancelOnInput | _Object] | None = ...,
        again: Literal["replace", "keep", "add"] | _String | None = ...,
        at_most_every: _Duration | None = ...,
        one_at_a_time: bool | None = ...,
        start_within: _Duration | None = ...,
        active: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Creates a rule, which turns messages or events into items.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique; its items have it, too
            description: for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest
            when: a condition over `event` and `subject`; without it, each message matches
            key: the key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object whose texts may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key
            again: `replace`, `keep` or `add`: what a message does while an item with its key waits
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: each key is a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its time is canceled as `expired`
            active: `false` while it is paused
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Returns a rule.

        Args:
            id: the id or the name of the rule
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> RulePage:
        """Returns a page of rules, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the rules that rule.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        subject: _String | Sequence[_String] = ...,
        when: _String | None = ...,
        key: _String | None = ...,
        after: _Duration | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        cancel_on: Sequence[CancelOnInput | _Object] | None = ...,
        again: Literal["replace", "keep", "add"] | _String | None = ...,
        at_most_every: _Duration | None = ...,
        one_at_a_time: bool | None = ...,
        start_within: _Duration | None = ...,
        active: bool = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Changes the given fields of a rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique; its items have it, too
            description: for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest
            when: a condition over `event` and `subject`; without it, each message matches
            key: the key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object whose texts may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key
            again: `replace`, `keep` or `add`: what a message does while an item with its key waits
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: each key is a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its time is canceled as `expired`
            active: `false` while it is paused
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a rule, and cancels its queued items.

        Args:
            id: the id or the name of the rule
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    async def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        keep_messages: bool | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Pauses a rule, which then keeps or drops its messages.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
            keep_messages: `keep_messages` is only for the pause of a rule: it continues to make items, which wait for the resume. Defaults to false, which drops the messages. For a rule that is already paused, it defaults to the present value.
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Resumes a paused rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: why, for people
        """
    async def test(
        self, id: _String = ..., *,
        name: _String = ...,
        description: _String | None = ...,
        subject: _String | Sequence[_String] | None = ...,
        when: _String | None = ...,
        key: _String = ...,
        after: _Duration | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        cancel_on: Sequence[CancelOnInput | _Object] | None = ...,
        again: Literal["replace", "keep", "add"] | _String | None = ...,
        at_most_every: _Duration | None = ...,
        one_at_a_time: bool | None = ...,
        start_within: _Duration | None = ...,
        active: bool | None = ...,
        event: _Object | None = ...,
        event_subject: _String | None = ...,
        place: _String | None = ...,
        run: _String | None = ...,
        request_id: str | None = ...,
    ) -> RuleTested:
        """Shows what a stored or a new rule would do with a message.

        Args:
            id: the id or the name of the rule
            name: unique; its items have it, too
            description: for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest
            when: a condition over `event` and `subject`; without it, each message matches
            key: the key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function that it runs; or give `automation`
            automation: in place of `function`
            data: an object whose texts may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key
            again: `replace`, `keep` or `add`: what a message does while an item with its key waits
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: each key is a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its time is canceled as `expired`
            active: `false` while it is paused
            event: the data of the message
            event_subject: `event_subject` is the subject of the message. Defaults to the rule's first subject.
            place: tests with the past event at this place of audit.events, in place of `event`
            run: tests with the last event of the run or the item with this id
        """
    async def messages(
        self, id: _String, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> RuleMessages:
        """Returns the latest messages of a rule, with their effects.

        Args:
            id: the id or the name of the rule
            strong: makes the read linearizable, also during a network split
        """

class AsyncHookOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        subject: _String | None = ...,
        subject_from: _String | None = ...,
        id_from: _String | None = ...,
        signature: Literal["github", "stripe", "standard", "slack", "shopify", ""] | _String | None = ...,
        secret: _String | None = ...,
        each: _String | None = ...,
        vendor: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Creates a hook, a URL that turns webhooks into messages; only this response shows the URL.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            subject: the subject of its messages, or its beginning; `vendor` gives a default
            subject_from: where the rest of the subject is: `body.a.b` or `header.NAME`
            id_from: where the vendor's id is, by which a repetition is recognised; `body` compares the whole body
            signature: `github`, `stripe`, `slack`, `shopify` or `standard`; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: where a list is whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options below that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Returns a hook.

        Args:
            id: the id or the name of the hook
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> HookPage:
        """Returns a page of hooks, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the hooks that hook.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        subject: _String | None = ...,
        subject_from: _String | None = ...,
        id_from: _String | None = ...,
        signature: Literal["github", "stripe", "standard", "slack", "shopify", ""] | _String | None = ...,
        secret: _String | None = ...,
        each: _String | None = ...,
        vendor: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Changes the given fields of a hook.

        Args:
            id: the id or the name of the hook
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            subject: the subject of its messages, or its beginning; `vendor` gives a default
            subject_from: where the rest of the subject is: `body.a.b` or `header.NAME`
            id_from: where the vendor's id is, by which a repetition is recognised; `body` compares the whole body
            signature: `github`, `stripe`, `slack`, `shopify` or `standard`; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: where a list is whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options below that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a hook, so that its URL stops working.

        Args:
            id: the id or the name of the hook
            if_revision: refuses the request if the record has changed since this revision
        """
    async def renew(
        self, id: _String, *,
        request_id: str | None = ...,
    ) -> Hook:
        """Replaces the URL of a hook.

        Args:
            id: or the name
        """
    async def deliveries(
        self, id: _String, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> HookDeliveries:
        """Returns the latest deliveries to a hook, accepted or refused.

        Args:
            id: or the name
            strong: makes the read linearizable, also during a network split
        """

class AsyncLimitOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        functions: Sequence[_String | RefByID | _Object],
        concurrency: int | None = ...,
        rate: _String | None = ...,
        burst: int | None = ...,
        group_by: _String | None = ...,
        group_concurrency: int | None = ...,
        group_rate: _String | None = ...,
        group_burst: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Creates a limit on the concurrency or the rate of some functions.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet time
            group_by: a path into `data` or `user`, such as `data.shop`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Returns a limit with its current use.

        Args:
            id: the id or the name of the limit
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> LimitPage:
        """Returns a page of limits, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the limits that limit.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        functions: Sequence[_String | RefByID | _Object] = ...,
        concurrency: int | None = ...,
        rate: _String | None = ...,
        burst: int | None = ...,
        group_by: _String | None = ...,
        group_concurrency: int | None = ...,
        group_rate: _String | None = ...,
        group_burst: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Changes the given fields of a limit.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet time
            group_by: a path into `data` or `user`, such as `data.shop`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a limit.

        Args:
            id: the id or the name of the limit
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    async def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String = ...,
        until: _String | None = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Keeps the runs of a limit, or of one of its groups, from starting.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            until: the time at which the pause ends; default: at limit.resume
            reason: why, for people
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Resumes a limit, or one of its groups.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            reason: why, for people
        """

class AsyncCalendarOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        closed: Sequence[_String] | None = ...,
        dates: Sequence[_String] | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Creates a calendar of closed days, for triggers.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            closed: closed weekdays, `mon` to `sun`
            dates: closed days, such as `2026-12-25`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Returns a calendar.

        Args:
            id: the id or the name of the calendar
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> CalendarPage:
        """Returns a page of calendars, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the calendars that calendar.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        closed: Sequence[_String] | None = ...,
        dates: Sequence[_String] | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Changes the given fields of a calendar.

        Args:
            id: the id or the name of the calendar
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            closed: closed weekdays, `mon` to `sun`
            dates: closed days, such as `2026-12-25`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a calendar that is not in use.

        Args:
            id: the id or the name of the calendar
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """

class AsyncSecretOperations:
    async def set(
        self, *,
        name: _String,
        value: _String,
        request_id: str | None = ...,
    ) -> Secret:
        """Encrypts and stores the value of a secret, for the functions and hooks that name it.

        Args:
            name: that of an environment variable in capitals, such as STRIPE_KEY
            value: text without a zero byte; no operation returns it
        """
    async def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Secrets:
        """Lists the secrets, without their values.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    async def check(
        self, id: _String | None = ..., *,
        names: Sequence[_String] | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Variables:
        """Tells where the names that functions and hooks use get their values, and which have none.

        Args:
            id: the id of one function or hook
            names: in place of id: the env of a new function in the default pool
            strong: makes the read linearizable, also during a network split
        """
    async def delete(
        self, *,
        name: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a secret.

        Args:
            name: of the secret
            force: `force` deletes the secret although functions or hooks name it.
        """

class AsyncAutomationOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        steps: Sequence[StepInput | _Object],
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Creates an automation, a sequence of steps.

        Args:
            id: Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits
            name: unique
            description: for people, at most 10,000 characters
            steps: 1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Returns an automation.

        Args:
            id: the id or the name of the automation
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AutomationPage:
        """Returns a page of automations, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the automations that automation.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String = ...,
        description: _String | None = ...,
        steps: Sequence[StepInput | _Object] = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Changes the given fields of an automation.

        Args:
            id: the id or the name of the automation
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique
            description: for people, at most 10,000 characters
            steps: 1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`
            dry_run: `dry_run` checks the request and stores nothing. The response is the record as it would be.
            assume: `assume` lists ids of functions, automations and calendars that a dry run treats as existing.
            applied: `project` and `file` that own it, and hashes of its fields; `null` sets it free
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes an automation that is not in use.

        Args:
            id: the id or the name of the automation
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: as in a create
        """
    async def run(
        self, id: _String, *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs an automation now.

        Args:
            id: the id or the name of the automation
            data: the arguments; in run.retry they replace those of the old run
            wait: how long the response may wait for the end of the run, such as 30s
            try_: `try` marks a test run: run.failures leaves out its failure.
            key: `key` is your own name for the new run. In run.retry, it selects the old run in place of `id`.
            again: `again` says what happens while an open item or run has the same key. Defaults to refuse.
        """

class AsyncUserOperations:
    async def create(
        self, id: _String, *,
        name: _String | None = ...,
        email: _String | None = ...,
        first_name: _String | None = ...,
        last_name: _String | None = ...,
        organization_id: _String | None = ...,
        organization_name: _String | None = ...,
        permissions: Sequence[_String] | None = ...,
        is_superuser: bool | None = ...,
        request_id: str | None = ...,
        **fields: Any,
    ) -> dict[str, Any]:
        """Creates a user, with the role editor until user.set_role changes it.

        Args:
            id: lower-case letters, digits, _ and -
            name: unique; default: the id
            email: code reads it as `current_user.email`
            first_name: an attribute of `current_user`
            last_name: an attribute of `current_user`
            organization_id: an attribute of `current_user`
            organization_name: an attribute of `current_user`
            permissions: strings; Belfry does not use them yet
            is_superuser: `true` if the user may do everything
        """
    async def get(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> dict[str, Any]:
        """Returns a user.

        Args:
            id: the id of the user
            name: the whole name, in place of `id`
            strong: makes the read linearizable, also during a network split
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> UserPage:
        """Returns a page of users, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the users that user.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String | None = ...,
        email: _String | None = ...,
        first_name: _String | None = ...,
        last_name: _String | None = ...,
        organization_id: _String | None = ...,
        organization_name: _String | None = ...,
        permissions: Sequence[_String] | None = ...,
        is_superuser: bool | None = ...,
        request_id: str | None = ...,
        **fields: Any,
    ) -> dict[str, Any]:
        """Changes the given fields of a user.

        Args:
            id: lower-case letters, digits, _ and -
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: unique; default: the id
            email: code reads it as `current_user.email`
            first_name: an attribute of `current_user`
            last_name: an attribute of `current_user`
            organization_id: an attribute of `current_user`
            organization_name: an attribute of `current_user`
            permissions: strings; Belfry does not use them yet
            is_superuser: `true` if the user may do everything
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        hand_over_to: _String = ...,
        dry_run: bool | None = ...,
        request_id: str | None = ...,
    ) -> UserDeleted:
        """Deletes a user that is not in use, or first hands their work over to another user.

        Args:
            id: the id of the record
            if_revision: refuses the request if the record has changed since this revision
            hand_over_to: `hand_over_to` is the id of the user who gets the triggers, rules, hooks, open items and runs, and waiting approvals. With it, the user may already be deleted: the request then hands over what still names them.
            dry_run: checks the request, returns the user's work, and stores nothing
        """
    async def token_create(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
        expires: _String | None = ...,
        only: Sequence[_String] = ...,
        request_id: str | None = ...,
    ) -> NewTokenInfo:
        """Creates a token; only this response shows it.

        Args:
            id: of the user; defaults to the caller
            name: a label that tells the tokens of a user apart
            expires: `expires` is a duration such as 90d, or a time. Defaults to never.
            only: `only` narrows the token to these operations, such as item.create. Defaults to all that the user's role allows.
        """
    async def token_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Tokens:
        """Lists the tokens of a user, without their secrets.

        Args:
            id: of the user; defaults to the caller
            strong: makes the read linearizable, also during a network split
        """
    async def token_delete(
        self, id: _String = ..., *,
        token: _String | None = ...,
        all: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Revokes one token of a user, or all of them.

        Args:
            id: of the user; defaults to the caller
            token: its id, or the token itself
            all: `all` deletes all tokens, links and sessions of the user at once, in place of `token`.
        """
    async def link(
        self, id: _String | None = ..., *,
        request_id: str | None = ...,
    ) -> Link:
        """Creates a link that logs a user in to the web UI once.

        Args:
            id: of the user; defaults to the caller
        """
    async def set_role(
        self, id: _String, *,
        role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"] | _String,
        request_id: str | None = ...,
    ) -> SetRole:
        """Sets the role of a user.

        Args:
            id: the id of the user
            role: the new role
        """
    async def roles(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Roles:
        """Returns the roles of users.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    async def identity_link(
        self, id: _String, *,
        identity: _String | None = ...,
        issuer: _String | None = ...,
        subject: _String | None = ...,
        request_id: str | None = ...,
    ) -> IdentityChange:
        """Lets a single sign-on account log in as an existing user.

        Args:
            id: of the user
            identity: `identity` is the code that a refused login shows, or the id of the user that the person's first login has created.
            issuer: `issuer` is the provider's URL, exactly as in --oidc-issuer. With subject, it takes the place of identity.
            subject: `subject` is the claim "sub" of the person. Belfry stores only a hash of it.
        """
    async def identity_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Identities:
        """Lists the single sign-on accounts, each with the user that it logs in as.

        Args:
            id: of a user; defaults to all users
            strong: makes the read linearizable, also during a network split
        """
    async def identity_unlink(
        self, id: _String, *,
        identity: _String,
        request_id: str | None = ...,
    ) -> IdentityChange:
        """Undoes the link of a single sign-on account, and ends the sessions that began with it.

        Args:
            id: of the user
            identity: from user.identity_list
        """
    async def me(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> dict[str, Any]:
        """Returns the calling user, such as the owner of the token.

        Args:
            strong: makes the read linearizable, also during a network split
        """

class AsyncRunOperations:
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Returns a run with its steps and the beginning of its output, or waits for its end.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: of an item or a run: the open one, or else the newest
            strong: makes the read linearizable, also during a network split
            wait: how long the response may wait, such as `30s`
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        trigger: _String | None = ...,
        item: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        ended_since: _String | None = ...,
        ended_until: _String | None = ...,
        expired_since: _String | None = ...,
        unresolved: bool | None = ...,
        failure: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        batch: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        request_id: str | None = ...,
    ) -> RunPage:
        """Returns a page of the runs that match the filters, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            where: selects by values in the data; only for list and count
            data: show the input of each run, too
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        trigger: _String | None = ...,
        item: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        ended_since: _String | None = ...,
        ended_until: _String | None = ...,
        expired_since: _String | None = ...,
        unresolved: bool | None = ...,
        failure: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        batch: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the runs that run.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            where: selects by values in the data; only for list and count
            data: show the input of each run, too
        """
    async def timeline(
        self, *,
        since: _String | None = ...,
        until: _String | None = ...,
        rows: int | None = ...,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> TimelineView:
        """Returns past runs and future starts, grouped for a chart.

        Args:
            since: default: `6h` ago
            until: default: in `6h`
            rows: at most; default: `30`
            trigger: only this one, by id or name
            function: only this function or automation
            strong: makes the read linearizable, also during a network split
        """
    async def recent(
        self, *,
        triggers: Sequence[_String],
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> RecentRuns:
        """Returns the newest runs of some triggers.

        Args:
            triggers: ids, at most `100`
            limit: for each trigger; default: `12`
            strong: makes the read linearizable, also during a network split
        """
    async def stats(
        self, *,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> StatsView:
        """Returns the counts and durations of the runs of a trigger or a function.

        Args:
            trigger: only its runs, by id or name
            function: only the runs of this function or automation
            since: runs that ended since then; default: `30` days, which begin at midnight UTC
            strong: makes the read linearizable, also during a network split
        """
    async def failures(
        self, *,
        since: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        overdue_after: _String | None = ...,
        request_id: str | None = ...,
    ) -> FailuresView:
        """Returns failures, grouped by error, and other work that needs attention.

        Args:
            since: runs that failed since then; default: `168h` ago
            limit: at most so many; default: `100`
            strong: makes the read linearizable, also during a network split
            overdue_after: `overdue_after` is how late blocked work must be to need attention, such as "30s"; default: `5m`.
        """
    async def resolve(
        self, id: _String = ..., *,
        key: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Marks a failure, or another entry of run.failures, as resolved.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
        """
    async def reopen(
        self, id: _String = ..., *,
        key: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Reopens a resolved failure.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
        """
    async def logs(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        attempt: int | None = ...,
        after: _String | None = ...,
        wait: _String | None = ...,
        request_id: str | None = ...,
    ) -> RunLogs:
        """Returns the output of a run, or waits for more.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`
            strong: makes the read linearizable, also during a network split
            attempt: default: the last one, and those that follow
            after: the field next of the previous response
            wait: how long the response may wait, such as `30s`
        """
    async def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Cancels a run, and stops its code.

        Args:
            id: the id or the name of the run
            key: in place of `id`
            reason: why, for people
        """
    async def cancel_many(
        self, *,
        strong: bool = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        trigger: _String = ...,
        item: _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        since: _String = ...,
        until: _String = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        ended_since: _String = ...,
        ended_until: _String = ...,
        expired_since: _String = ...,
        unresolved: bool = ...,
        failure: _String = ...,
        called_by: _String = ...,
        waiting: bool = ...,
        approver: _String = ...,
        top_level: bool = ...,
        untriggered: bool = ...,
        in_stats: bool = ...,
        retry_of: _String = ...,
        batch: _String = ...,
        ids: Sequence[_String] = ...,
        runs_only: bool = ...,
        reason: _String = ...,
        dry_run: bool = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all open runs that match the filters.

        Args:
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            ids: selects these runs; an empty list selects none
            runs_only: `runs_only` spares the items that have not begun, so the request cancels only what run.list shows.
            reason: why, for people
            dry_run: stores nothing, and shows what the request would do
        """
    async def signal(
        self, id: _String = ..., *,
        key: _String = ...,
        name: _String,
        data: Any = ...,
        step: _String | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Sends a signal, such as an approval, to an open run; an approver needs no role to send it by id.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            name: the name of the signal, such as approved
            data: what the waiting code receives
            step: `step`, if given, must be the step in which the run waits for this signal. So a second click does not answer the next wait.
        """
    async def skip(
        self, id: _String = ..., *,
        key: _String = ...,
        step: _String | None = ...,
        retry: bool | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Ends the current wait of a run early.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            step: `step`, if given, must be the step in which the run waits. So two people do not skip two waits.
            retry: `retry` ends only the wait for a retry, or the run's own snooze. So a duplicate cannot skip a later sleep or approval.
        """
    async def retry(
        self, id: _String = ..., *,
        data: _Object | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        once: bool | None = ...,
        key: _String = ...,
        keep_steps: bool | None = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Reruns a run that has ended, as a new run.

        Args:
            id: the id or the name of the run
            data: the arguments; in run.retry they replace those of the old run
            wait: how long the response may wait for the end of the run, such as 30s
            try_: `try` marks a test run: run.failures leaves out its failure.
            once: `once` makes run.retry refuse a run that already has a rerun. The error names that rerun.
            key: `key` is your own name for the new run. In run.retry, it selects the old run in place of `id`.
            keep_steps: `keep_steps` is for run.retry: the new run has the steps that the old one has finished, and the newest code.
        """
    async def retry_many(
        self, *,
        strong: bool = ...,
        name: _String = ...,
        key: _String = ...,
        rule: _String | RefByID | _Object = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String = ...,
        trigger: _String = ...,
        item: _String = ...,
        function: _String | RefByID | _Object = ...,
        running_user: _String | RefByID | _Object = ...,
        since: _String = ...,
        until: _String = ...,
        due_after: _String = ...,
        due_before: _String = ...,
        ended_since: _String = ...,
        ended_until: _String = ...,
        expired_since: _String = ...,
        unresolved: bool = ...,
        failure: _String = ...,
        called_by: _String = ...,
        waiting: bool = ...,
        approver: _String = ...,
        top_level: bool = ...,
        untriggered: bool = ...,
        in_stats: bool = ...,
        retry_of: _String = ...,
        batch: _String = ...,
        ids: Sequence[_String] = ...,
        dry_run: bool = ...,
        keep_steps: bool = ...,
        seq: int = ...,
        request_id: str | None = ...,
    ) -> RetriedMany:
        """Reruns the matching runs: unresolved failures, or all with a given status.

        Args:
            strong: makes the read linearizable, also during a network split
            name: a part of the name, in upper or lower case
            key: a key, or its beginning and a *
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this trigger, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: `running_user` selects runs as this user.
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun
            unresolved: `unresolved` selects failed runs that still need attention: no rerun has completed, and no run of the same trigger that began after the failure.
            failure: `failure` is the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `168h`.
            called_by: selects the runs that steps of the one with this id have started
            waiting: selects the runs that wait in a step
            approver: `approver` selects the runs that wait for a signal from the user with this id.
            top_level: `top_level` leaves out the runs that steps have started. Their callers count them in the field called.
            untriggered: `untriggered` selects the runs of items and calls.
            in_stats: selects the runs that run.stats counts
            retry_of: selects the runs that repeat the one with this id
            batch: `batch` selects the runs that one `run.retry_many` started: see RetriedMany.
            ids: selects these runs; an empty list selects none
            dry_run: stores nothing, and shows what the request would do
            keep_steps: each new run keeps the steps that the old one has finished
            seq: `seq` is that of a `dry_run`. With it, the request repeats only runs that the `dry_run` counted: neither what failed later, nor what somebody has repeated meanwhile.
        """

class AsyncMessageOperations:
    async def send(
        self, id: _String | float | None = ..., *,
        subject: _String,
        data: _Object | None = ...,
        rule: _String | None = ...,
        request_id: str | None = ...,
    ) -> Sent:
        """Sends a message to the rules, and returns what they did.

        Args:
            subject: words with dots between them, such as crm.lead.created
            data: an object, which rules read as event
            id: `id` is the sender's own id of the message. A message with the subject and the id of a stored one is a repetition, at any age: it is answered like the first one, and does nothing. In JSON it may be a number.
            rule: `rule` is the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the message or would drop it, the message is refused.
        """
    async def send_many(
        self, *,
        messages: Sequence[MessageSendRequest | _Object],
        request_id: str | None = ...,
    ) -> SentMany:
        """Sends many messages in order, and returns a result for each.

        Args:
            messages: each succeeds or fails on its own
        """
    async def unmatched(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Unmatched:
        """Returns the subjects of recent messages that matched no rule.

        Args:
            strong: makes the read linearizable, also during a network split
        """

class AsyncProjectOperations:
    async def deploy(
        self, *,
        changes: Sequence[DeployChangeInput | _Object],
        allow: Sequence[Literal["release_paused", "break_waiting"] | _String] | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[AssumedInput | _Object] | None = ...,
        request_id: str | None = ...,
    ) -> Deployed:
        """Stores several changes of a project in one commit: all of them, or none.

        Args:
            changes: at most `1000`, one for each record
            allow: `allow` names the hazards that the caller accepts.
            dry_run: `dry_run` stores nothing. Its response has an error for each change that would be refused.
            assume: `assume` tells a dry run about records that will be stored before the deploy.
        """

class AsyncAuditOperations:
    async def events(
        self, id: _String | None = ..., *,
        entity: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AuditPage:
        """Returns a page of events in the order of the log; its cursor is the field after.

        Args:
            entity: selects the events of one entity, such as item
            id: selects the events of one record
            actor: the id of the user who caused it
            by_users: `by_users` leaves out what Belfry did by itself, such as the runs of schedules.
            verbs: `verbs` are the last words of the types to show, such as "paused"; none means all.
            upkeep: `upkeep` includes the events that only keep a cut log complete, such as restated. `verbs` may name them, too.
            newest: lists the newest events first
            names: adds the names of the records to the response
            since: selects the events from this time on
            until: selects the events before this time
            after: the place of an event, or the field next of the previous page
            limit: the most entries in a page: 100 by default, at most 1,000
            strong: makes the read linearizable, also during a network split
        """
    async def at(
        self, id: _String, *,
        entity: _String | None = ...,
        time: _String | None = ...,
        seq: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Any:
        """Returns a record as it was at a time or a sequence.

        Args:
            entity: the kind of the record, such as trigger
            id: the id of the record
            time: the time at which to show the record; give this or `seq`
            seq: the sequence of a commit, in place of `time`
            strong: makes the read linearizable, also during a network split
        """
    async def verify(
        self, id: _String | None = ..., *,
        seal: _String | None = ...,
        wait: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AuditVerdict:
        """Starts a verification of the event log, or returns its progress and verdict.

        Args:
            id: the id of an earlier response, to get the progress of that verification
            seal: from audit.seal: also checks that the log up to there is unchanged
            wait: how long the response may wait, such as `30s`
            strong: makes the read linearizable, also during a network split
        """
    async def seal(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Seal:
        """Returns the running hash of the event log, to prove later that it is unchanged.

        Args:
            strong: makes the read linearizable, also during a network split
        """

class AsyncHistoryOperations:
    async def set(
        self, *,
        keep: _Duration | None = ...,
        keep_bytes: _String | None = ...,
        dry_run: bool | None = ...,
        request_id: str | None = ...,
    ) -> HistoryLimits:
        """Sets the retention of history, by age or by size.

        Args:
            keep: how long history is kept; "0" removes the limit
            keep_bytes: how much history is kept; "0" removes the limit
            dry_run: stores nothing, and shows what the limits would prune
        """
    async def cut(
        self, *,
        request_id: str | None = ...,
    ) -> HistoryErasing:
        """Prunes all history up to now, and erases it from the disks."""

class AsyncClusterOperations:
    async def status(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> ClusterStatus:
        """Returns the nodes, executors, limits and problems of the cluster.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    async def settings(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> ClusterSettings:
        """Returns the flags of a member whose settings most members share, without secrets.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    async def remove(
        self, *,
        name: _String,
        request_id: str | None = ...,
    ) -> Removal:
        """Removes a node from the cluster, and returns the progress.

        Args:
            name: the name of the node
        """
    async def transfer(
        self, *,
        to: _String | None = ...,
        request_id: str | None = ...,
    ) -> Transferred:
        """Makes another node the leader.

        Args:
            to: the name of the next leader; default: any other node
        """
    async def drain(
        self, *,
        name: _String | None = ...,
        undo: bool | None = ...,
        request_id: str | None = ...,
    ) -> Drains:
        """Stops new runs on a node, an executor or the whole cluster, or undoes that.

        Args:
            name: the name of a node or an executor; default: the whole cluster
            undo: end the drain with this name
        """
    async def drains(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Drains:
        """Returns the drains, and the runs for which they still wait.

        Args:
            strong: makes the read linearizable, also during a network split
        """
    async def resume(
        self, *,
        overdue: Literal["run", "skip"] | _String,
        request_id: str | None = ...,
    ) -> Resumed:
        """Ends the recovery mode that follows a restore.

        Args:
            overdue: whether overdue work runs or is skipped
        """
    async def reload(
        self, *,
        request_id: str | None = ...,
    ) -> Reloaded:
        """Makes all nodes and executors read their secrets again."""
    async def backup(
        self, *,
        stream: _String,
        to: _String | None = ...,
        request_id: str | None = ...,
    ) -> Backup:
        """Sends a stream to a NATS inbox, as a part of a backup.

        Args:
            stream: `events` or `output`
            to: it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response
        """
    async def record_backup(
        self, *,
        seq: int,
        bytes: int | None = ...,
        request_id: str | None = ...,
    ) -> RecordBackup:
        """Records a complete backup, which cluster.status then shows.

        Args:
            seq: of the backup's last message
            bytes: of its file
        """

class AsyncEntities:
    function: AsyncFunctionOperations
    trigger: AsyncTriggerOperations
    item: AsyncItemOperations
    rule: AsyncRuleOperations
    hook: AsyncHookOperations
    limit: AsyncLimitOperations
    calendar: AsyncCalendarOperations
    secret: AsyncSecretOperations
    automation: AsyncAutomationOperations
    user: AsyncUserOperations
    run: AsyncRunOperations
    message: AsyncMessageOperations
    project: AsyncProjectOperations
    audit: AsyncAuditOperations
    history: AsyncHistoryOperations
    cluster: AsyncClusterOperations
    @overload
    def each(  # type: ignore
        self, verb: Literal["function.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Function]:
        """Yields the records of all pages of function.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["function.versions"], /, *,
        id: _String = ...,
        name: _String = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[FunctionVersion]:
        """Yields the records of all pages of function.versions."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["trigger.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Trigger]:
        """Yields the records of all pages of trigger.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["trigger.ledger"], /, *,
        id: _String,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[LedgerRow]:
        """Yields the records of all pages of trigger.ledger."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["item.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        expired_since: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Item]:
        """Yields the records of all pages of item.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["rule.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Rule]:
        """Yields the records of all pages of rule.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["hook.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Hook]:
        """Yields the records of all pages of hook.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["limit.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Limit]:
        """Yields the records of all pages of limit.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["calendar.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Calendar]:
        """Yields the records of all pages of calendar.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["automation.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Automation]:
        """Yields the records of all pages of automation.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["user.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[dict[str, Any]]:
        """Yields the records of all pages of user.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["run.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        trigger: _String | None = ...,
        item: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        ended_since: _String | None = ...,
        ended_until: _String | None = ...,
        expired_since: _String | None = ...,
        unresolved: bool | None = ...,
        failure: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        batch: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Run]:
        """Yields the records of all pages of run.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["audit.events"], /, *,
        entity: _String | None = ...,
        id: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Event]:
        """Yields the records of all pages of audit.events."""
    @overload
    def each(self, verb: Literal["function.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["function.versions"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["trigger.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["trigger.ledger"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["item.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["rule.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["hook.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["limit.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["calendar.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["automation.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["user.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["run.list"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["audit.events"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: str, /, **fields: Any) -> AsyncIterator[Any]: ...
