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
        code: _String | None = ...,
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
        keep_worker: bool | None = ...,
        runs_per_worker: int | None = ...,
        kill_after: _Duration | None = ...,
        retry_on: Sequence[_String] | None = ...,
        no_retry_on: Sequence[_String] | None = ...,
        on_failure: _String | RefByID | _Object | None = ...,
        confidential: Sequence[_String] | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        task: TaskInput | _Object | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Checks Python code, and stores it as a function.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other function has
            description: a description for people, at most 10,000 characters
            code: Python code that defines `execute(current_user, **kwargs)`, at most 256 KiB; a create needs this or `task`
            timeout: how long each attempt may take; at most `7d`. A task may have `0s` for no limit, which is its default
            memory_limit: the most resident memory of each process of a run; at least `16MiB`. A task may have `0B` for no limit, which is its default
            retry: how failed attempts are retried
            on_executor_loss: whether a run is retried or fails when its executor is lost
            pool: the pool of executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, and `fresh` never reuses one
            sandbox: the lowest sandbox level that it accepts; `""` for the executor's default
            cpu_limit: the most processor time of a run; `0s` for no limit
            process_limit: the most processes and threads of a run
            file_limit: the most open files of each process
            file_size_limit: the largest file that a run may write; `0B` for no limit
            output_limit: how much Belfry keeps of the beginning of a long output, from `1KiB` to `1MiB`
            env: the secrets and variables that the code gets, stored or in files of the executor: `NAME`, `NAME?` if it is optional, or a pattern such as `SHOP_*`
            slots: the most runs at once on each executor with automatic slots, up to 1,000; multiplied by `runs_per_worker`; absent or 0 for the executor's base slots
            keep_worker: `true` keeps a worker after exceptions, and undoes nothing between runs; not with the isolation `fresh`; absent if `false`
            runs_per_worker: how many runs of an `async def` share one worker, up to 10,000; it implies `keep_worker`; absent or 0 for one run at a time
            kill_after: how long the code may take to end after the exception of a timeout or a cancel, before it is killed; from `100ms` to `1h`; absent or `0s` for one second
            retry_on: the only exception classes that are retried, with their subclasses; absent or empty for all
            no_retry_on: the exception classes that are never retried, with their subclasses; it wins over `retry_on`
            on_failure: the function that runs once after a run has failed, with that run's data; absent for none
            confidential: the names of the arguments that are treated like secrets; absent for none
            files: modules and data beside the code, as an object from path to content; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements file with hashes; absent if empty, and in lists
            task: the task of an application that it runs, in place of `code`; absent for stored code
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Returns a function.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FunctionPage:
        """Returns a page of functions, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the functions that function.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        keep_worker: bool | None = ...,
        runs_per_worker: int | None = ...,
        kill_after: _Duration | None = ...,
        retry_on: Sequence[_String] | None = ...,
        no_retry_on: Sequence[_String] | None = ...,
        on_failure: _String | RefByID | _Object | None = ...,
        confidential: Sequence[_String] | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        task: TaskInput | _Object | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        version: int | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Changes the given fields of a function; new code becomes a new version.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other function has
            description: a description for people, at most 10,000 characters
            code: Python code that defines `execute(current_user, **kwargs)`, at most 256 KiB; a create needs this or `task`
            timeout: how long each attempt may take; at most `7d`. A task may have `0s` for no limit, which is its default
            memory_limit: the most resident memory of each process of a run; at least `16MiB`. A task may have `0B` for no limit, which is its default
            retry: how failed attempts are retried
            on_executor_loss: whether a run is retried or fails when its executor is lost
            pool: the pool of executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, and `fresh` never reuses one
            sandbox: the lowest sandbox level that it accepts; `""` for the executor's default
            cpu_limit: the most processor time of a run; `0s` for no limit
            process_limit: the most processes and threads of a run
            file_limit: the most open files of each process
            file_size_limit: the largest file that a run may write; `0B` for no limit
            output_limit: how much Belfry keeps of the beginning of a long output, from `1KiB` to `1MiB`
            env: the secrets and variables that the code gets, stored or in files of the executor: `NAME`, `NAME?` if it is optional, or a pattern such as `SHOP_*`
            slots: the most runs at once on each executor with automatic slots, up to 1,000; multiplied by `runs_per_worker`; absent or 0 for the executor's base slots
            keep_worker: `true` keeps a worker after exceptions, and undoes nothing between runs; not with the isolation `fresh`; absent if `false`
            runs_per_worker: how many runs of an `async def` share one worker, up to 10,000; it implies `keep_worker`; absent or 0 for one run at a time
            kill_after: how long the code may take to end after the exception of a timeout or a cancel, before it is killed; from `100ms` to `1h`; absent or `0s` for one second
            retry_on: the only exception classes that are retried, with their subclasses; absent or empty for all
            no_retry_on: the exception classes that are never retried, with their subclasses; it wins over `retry_on`
            on_failure: the function that runs once after a run has failed, with that run's data; absent for none
            confidential: the names of the arguments that are treated like secrets; absent for none
            files: modules and data beside the code, as an object from path to content; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements file with hashes; absent if empty, and in lists
            task: the task of an application that it runs, in place of `code`; absent for stored code
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            version: read-only: only its current value is accepted
            project: limits the request to this project
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a function that is not in use.

        Args:
            id: the id or the name of the function
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    def callers(
        self, *,
        function: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionCallers:
        """Returns the functions whose code may call or schedule a function or an automation.

        Args:
            function: the id or the name of a function or an automation; absent for all
            strong: makes the read linearizable, even during a network partition
        """
    def health(
        self, *,
        since: _String | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> HealthView:
        """Returns the runs, failures and durations of each function, in a period and in the one before.

        Args:
            since: the start of the period, which ends now; default: 24 hours ago
            cursor: the next of the previous response
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def versions(
        self, id: _String = ..., *,
        name: _String = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FunctionVersions:
        """Returns a page of the versions of a function's code, oldest first.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def run(
        self, id: _String, *,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs a function now.

        Args:
            id: the id or the name of the function
            data: the arguments; in run.retry they replace those of the old run
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            wait: how long the response may wait for the end of the run, such as 30s
            try_: marks a test run: run.failures leaves out its failure
            key: the idempotency key of the new run. In run.retry, it selects the old run in place of `id`
            again: says what happens while an unfinished item or run has the same key. Defaults to refuse
            project: limits the request to this project
        """
    def run_draft(
        self, id: _String, *,
        code: _String,
        files: _Object | None = ...,
        lock: _String | None = ...,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        settings: _Object | None = ...,
        with_retries: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs unsaved code once with the settings of a function, whose saved version stays live.

        Args:
            id: the id or the name of the function
            code: the unsaved code
            files: replaces the function's files for this run. Defaults to the saved ones
            lock: names the packages for this run. Defaults to the lock that saving the code would give
            data: the arguments
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            settings: changes fields such as env and timeout for this run, as function.update would. Defaults to the saved ones
            with_retries: applies the function's retry. By default, the first failure ends the run
            wait: how long the response may wait for the end of the run, such as 30s
            project: limits the request to this project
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
            strong: makes the read linearizable, even during a network partition
        """
    def templates(
        self, *,
        function: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionTemplates:
        """Returns the templates of functions, which send notifications or run jobs in other services.

        Args:
            function: the name that the new function will have. The secrets of the templates http and nats are named after it
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
        """
    def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Pauses a function, so that its runs stay queued.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            project: limits the request to this project
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Ends the pause or the snooze of a function, so that its runs start again.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            project: limits the request to this project
        """

class TriggerOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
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
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", "previous", ""] | _String | None = ...,
        key: _String | None = ...,
        again: _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Creates a schedule, which runs a function or an automation at the times of a cron expression.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function
            description: a description for people, at most 10,000 characters
            cron_schedule: the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: whether a due time is skipped, waits or runs while another run is unfinished
            catch_up: which missed due times run after an outage
            catch_up_window: how old a missed due time may be and still run, from `1m` to `366d`
            jitter: delays each run by a random time up to this; at most `1d`
            starts_at: no due time comes before this time; without an offset, it is local in `time_zone`
            ends_at: no due time comes after this time; without an offset, it is local in `time_zone`
            retry: how failed attempts are retried; default: as the function says
            priority: the priority of its runs: among the runs that are due, those with the highest number run first
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool of its runs; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            calendar: a calendar of closed days, which are local in `time_zone`
            on_closed: whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`
            key: your own identifier, at most 500 characters: no other schedule has it. It never changes
            again: what a create does if a schedule has its `key`: refuse it, keep the old one, or replace its fields
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Returns a schedule.

        Args:
            id: the id or the name of the schedule
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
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
        key: _String | None = ...,
        where: _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> TriggerPage:
        """Returns a page of schedules, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            where: selects by values in the data, such as {"customer.id": 5}
            project: limits the request to this project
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
        key: _String | None = ...,
        where: _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the schedules that trigger.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            where: selects by values in the data, such as {"customer.id": 5}
            project: limits the request to this project
        """
    def update(
        self, id: _String = ..., *,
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
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", "previous", ""] | _String | None = ...,
        key: _String = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        anchor: _Time | None = ...,
        served_until: _Time | None = ...,
        next_run: _Time | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Changes the given fields of a schedule.

        Args:
            id: the id or the name of the schedule
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function
            description: a description for people, at most 10,000 characters
            cron_schedule: the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: whether a due time is skipped, waits or runs while another run is unfinished
            catch_up: which missed due times run after an outage
            catch_up_window: how old a missed due time may be and still run, from `1m` to `366d`
            jitter: delays each run by a random time up to this; at most `1d`
            starts_at: no due time comes before this time; without an offset, it is local in `time_zone`
            ends_at: no due time comes after this time; without an offset, it is local in `time_zone`
            retry: how failed attempts are retried; default: as the function says
            priority: the priority of its runs: among the runs that are due, those with the highest number run first
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool of its runs; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            calendar: a calendar of closed days, which are local in `time_zone`
            on_closed: whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`
            key: your own identifier, at most 500 characters: no other schedule has it. It never changes
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            anchor: read-only: only its current value is accepted
            served_until: read-only: only its current value is accepted
            next_run: read-only: only its current value is accepted
            project: limits the request to this project
        """
    def delete(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        key: _String = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a schedule, and cancels its queued runs.

        Args:
            id: the id or the name of the schedule
            if_revision: refuses the request if the record has changed since this revision
            key: in place of `id`
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    def pause(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        until: _String | None = ...,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Pauses a schedule, until a given time or until it is resumed.

        Args:
            id: the id or the name of the schedule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            until: when Belfry resumes a paused schedule. Without an offset it is local to the schedule
            key: in place of `id`
            project: limits the request to this project
        """
    def resume(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Resumes a paused schedule.

        Args:
            id: the id or the name of the schedule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            key: in place of `id`
            project: limits the request to this project
        """
    def pause_many(
        self, *,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        key: _String | None = ...,
        reason: _String | None = ...,
        until: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ChangedTriggers:
        """Pauses all schedules that match the filters.

        Args:
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            reason: the reason, for people
            until: when Belfry resumes them. Without an offset it is local to each schedule
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    def resume_many(
        self, *,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        key: _String | None = ...,
        reason: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ChangedTriggers:
        """Resumes all paused schedules that match the filters.

        Args:
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            reason: the reason, for people
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    def delete_many(
        self, *,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        key: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ChangedTriggers:
        """Deletes all schedules that match the filters, and cancels their queued runs.

        Args:
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    def run(
        self, id: _String = ..., *,
        key: _String = ...,
        data: _Object | None = ...,
        wait: _String | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Starts a manual run of a schedule now.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            data: replaces the schedule's data for this run
            wait: how long the response may wait, such as `30s`
            overlap: replaces the schedule's overlap for this run. With "skip" the request is refused while another run of the schedule has not ended
            project: limits the request to this project
        """
    def preview(
        self, id: _String = ..., *,
        key: _String = ...,
        cron_schedule: _String | None = ...,
        time_zone: _String | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", "previous", ""] | _String | None = ...,
        count: int | None = ...,
        from_: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Previewed:
        """Returns the next due times of a schedule or of a cron expression.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            cron_schedule: a cron expression, in place of `id`
            time_zone: the time zone; default: UTC, or that of the schedule
            calendar: the calendar; default: none, or that of the schedule
            on_closed: skips a due time on a closed day, or moves it to the next or the previous open day
            count: how many times to return, at most `1000`; default: `5`
            from_: only due times after this time, or from this date on; default: now
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def ledger(
        self, id: _String = ..., *,
        key: _String = ...,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Ledger:
        """Lists what became of each due time of a schedule in a period, with totals and all changes.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            from_: the first time or day, inclusive; default: the first day of the month of `to`
            to: the last time or day, inclusive; default: now
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def backfill(
        self, id: _String = ..., *,
        key: _String = ...,
        from_: _String | None = ...,
        to: _String | None = ...,
        dry_run: bool | None = ...,
        cancel: bool | None = ...,
        if_missed: bool | None = ...,
        missing: bool | None = ...,
        repeat: bool | None = ...,
        ignore_other_runs: bool | None = ...,
        restart: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Backfilled:
        """Runs a schedule for the due times of a past period that are not done, or cancels such a backfill.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            from_: the first time or day, inclusive
            to: the last time or day, inclusive; default: now
            dry_run: counts the due times, and starts nothing
            cancel: ends the backfill that is in progress, in place of `from` and `to`
            if_missed: refuses the request unless `from` and `to` name exactly the latest expired times, or the rest of a backfill that a change has ended. So a duplicate runs nothing twice
            missing: runs only the rows of trigger.ledger that are neither done, open nor waived, and keeps their finished steps. If there is none, the count is 0
            repeat: runs all due times from their beginning, even those that are done. With `missing`, it starts although runs, such as manual or timed-out ones, may have done the work. A dry run names them
            ignore_other_runs: needs `missing`, and then means the same as `repeat`
            restart: runs each time from its beginning, without its finished steps. With `missing`, such steps need `repeat` too
            project: limits the request to this project
        """
    def settle(
        self, id: _String = ..., *,
        key: _String = ...,
        time: _String,
        run: _String | None = ...,
        reason: _String | None = ...,
        undo: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> LedgerRow:
        """Assigns a completed run to a due time of a schedule, or waives that time with a reason.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            time: the time of a row of trigger.ledger, or a day with one row; local to the schedule without an offset
            run: the id of a completed run that has done the work, such as a manual one
            reason: why the due time needs no run; optional beside `run`
            undo: takes the settlement back, in place of `run` and `reason`
            project: limits the request to this project
        """

class ItemOperations:
    def create(
        self, id: _String | None = ..., *,
        name: _String = ...,
        description: _String | None = ...,
        run_date_time: _Time | None = ...,
        time_zone: _String | None = ...,
        after: _String | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace", "follow"] | _String | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        priority: int | None = ...,
        retry: RetryInput | _Object | None = ...,
        start_within: _Duration | None = ...,
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        trace: TraceInput | _Object | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Schedules one run of a function or an automation.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function
            description: a description for people, at most 10,000 characters
            run_date_time: the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now
            time_zone: the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset
            after: a duration from now, in place of `run_date_time`
            key: the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes
            again: what a create does while an unfinished item or run has its `key`: refuse it, keep the old one, replace it, or follow it if it has begun
            status: the state of the item. In an update, `Canceled` cancels it
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: among the items that are due, those with the highest number run first
            retry: how failed attempts are retried; default: as the function says
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool that runs it; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            trace: its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes
            wait: how long the response to a create may wait for the end of the item, such as 30s
            project: limits the request to this project
        """
    def create_many(
        self, *,
        items: Sequence[ItemCreateRequest | _Object],
        stop_at_error: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemResults:
        """Schedules many items, and returns a record or an error for each.

        Args:
            items: with a `name` and a time, and without `wait` and `project`; each succeeds or fails on its own, unless `stop_at_error` is set
            stop_at_error: stores no item after the first refused one, whose error is then the last of the results
            project: limits the request to this project
        """
    def replace_many(
        self, *,
        items: Sequence[Any],
        replaces: Sequence[_String],
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemResults:
        """Schedules many items, each in place of a queued one that has not started.

        Args:
            items: as for create_many
            replaces: has the id of a queued item for each of `items`, or "" for one that replaces none
            project: limits the request to this project
        """
    def upload(
        self, *,
        function: _String,
        size: int,
        sha256: _String,
        offset: int | None = ...,
        data: _String,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Uploaded:
        """Stores a part of a value that is too large for the data of an item.

        Args:
            function: the name of the item's function
            size: the size of the value's JSON, in bytes
            sha256: the hash of that JSON, in lowercase hexadecimal
            offset: 0 at first, and then next of the last response
            data: 512 KiB from the offset on, or the rest, in base64
            project: limits the request to this project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        decrypt: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Returns an item, or waits for its end.

        Args:
            id: the id or the name of the item
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            wait: how long the response may wait, such as `30s`
            decrypt: asks for the true data and result of a task. Only the user who has created the item gets them
            project: limits the request to this project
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemPage:
        """Returns a page of the items that match the filters.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            order: sorts by due time if it is `due`. Defaults to the newest first
            where: selects by values in the data, such as {"customer.id": 5}
            partial: lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next
            expired_since: selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            project: limits the request to this project
        """
    def search(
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemPage:
        """Finds items by a text in their name, key, data, result, error or output.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            order: sorts by due time if it is `due`. Defaults to the newest first
            where: selects by values in the data, such as {"customer.id": 5}
            partial: lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next
            expired_since: selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            text: the text to find, in upper or lower case
            argument: finds only those with an argument that equals `text`, as a whole string or number
            project: limits the request to this project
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the items that item.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            order: sorts by due time if it is `due`. Defaults to the newest first
            where: selects by values in the data, such as {"customer.id": 5}
            partial: lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next
            expired_since: selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun
            project: limits the request to this project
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
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        trace: TraceInput | _Object | None = ...,
        scheduled_by: _String | None = ...,
        count: int | None = ...,
        led_by: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Changes the given fields of a queued item.

        Args:
            id: the id or the name of the item
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function
            description: a description for people, at most 10,000 characters
            run_date_time: the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now
            time_zone: the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset
            after: a duration from now, in place of `run_date_time`
            key: the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes
            status: the state of the item. In an update, `Canceled` cancels it
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: among the items that are due, those with the highest number run first
            retry: how failed attempts are retried; default: as the function says
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool that runs it; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            trace: its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes
            scheduled_by: read-only: only its current value is accepted
            count: read-only: only its current value is accepted
            led_by: read-only: only its current value is accepted
            project: limits the request to this project
        """
    def update_many(
        self, *,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        set: ItemMoveInput | _Object,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> UpdatedMany:
        """Moves all queued items that match the filters to another time.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            set: the new time
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    def start(
        self, id: _String = ..., *,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Makes a queued item due now, and changes nothing else.

        Args:
            id: the id or the name of the item
            key: in place of `id`
            project: limits the request to this project
        """
    def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Cancels a queued item.

        Args:
            id: the id or the name of the item
            key: in place of `id`
            reason: the reason, for people
            project: limits the request to this project
        """
    def cancel_many(
        self, *,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        reason: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all queued items that match the filters.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            reason: the reason, for people
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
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
        signal: _String | None = ...,
        cancel_on_prune: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Creates a rule, which turns messages or events into items.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other rule has; its items get this name, too
            description: a description for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest
            when: a condition over `event`, `subject` and `delivery`; without it, each message matches
            key: the idempotency key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 kinds of messages that cancel the items of a key
            again: what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            active: `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages
            signal: in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`
            cancel_on_prune: makes a deploy that prunes the rule cancel its items, such as alerts on missing messages
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Returns a rule.

        Args:
            id: the id or the name of the rule
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RulePage:
        """Returns a page of rules, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the rules that rule.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        signal: _String | None = ...,
        cancel_on_prune: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Changes the given fields of a rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other rule has; its items get this name, too
            description: a description for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest
            when: a condition over `event`, `subject` and `delivery`; without it, each message matches
            key: the idempotency key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 kinds of messages that cancel the items of a key
            again: what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            active: `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages
            signal: in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`
            cancel_on_prune: makes a deploy that prunes the rule cancel its items, such as alerts on missing messages
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        cancel_items: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a rule that is not in use, or cancels its queued items on request.

        Args:
            id: the id or the name of the rule
            if_revision: refuses the request if the record has changed since this revision
            cancel_items: cancels the rule's items that have not begun. Without it, a rule with such items is in use
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        keep_messages: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Pauses a rule, which keeps its messages until it is resumed.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            keep_messages: lets a paused rule continue to create items, which wait for the resume. Defaults to true, and false drops the messages. For a rule that is already paused, it defaults to the present value
            project: limits the request to this project
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Resumes a paused rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            project: limits the request to this project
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
        signal: _String | None = ...,
        cancel_on_prune: bool | None = ...,
        event: _Object | None = ...,
        delivery: Any = ...,
        event_subject: _String | None = ...,
        place: _String | None = ...,
        run: _String | None = ...,
        request_id: str | None = ...,
    ) -> RuleTested:
        """Shows what a stored or a new rule would do with a message.

        Args:
            id: the id or the name of the rule
            name: a name that no other rule has; its items get this name, too
            description: a description for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest
            when: a condition over `event`, `subject` and `delivery`; without it, each message matches
            key: the idempotency key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 kinds of messages that cancel the items of a key
            again: what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            active: `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages
            signal: in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`
            cancel_on_prune: makes a deploy that prunes the rule cancel its items, such as alerts on missing messages
            event: the data of the message
            delivery: what a webhook would add to `event`: an object with headers and body, such as {"headers": {"x-shop": "a"}}
            event_subject: the subject of the message. Defaults to the rule's first subject
            place: tests with the past event at this position of audit.events, in place of `event`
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
            strong: makes the read linearizable, even during a network partition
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
        headers: _String | None = ...,
        body_fields: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Creates a webhook, a URL that turns a vendor's requests into messages; only this response shows the URL.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other webhook has
            description: a description for people, at most 10,000 characters
            subject: the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default
            subject_from: the path of the rest of the subject: `body.a.b` or `header.NAME`
            id_from: the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body
            signature: the kind of signature to check; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: the path of a list whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
            headers: the headers that rules read in `delivery.headers`, with commas between their names; never credentials
            body_fields: the fields around a batch that rules read in `delivery.body`, with commas between their names
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Returns a webhook.

        Args:
            id: the id or the name of the webhook
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> HookPage:
        """Returns a page of webhooks, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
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
        """Counts the webhooks that hook.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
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
        headers: _String | None = ...,
        body_fields: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Changes the given fields of a webhook.

        Args:
            id: the id or the name of the webhook
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other webhook has
            description: a description for people, at most 10,000 characters
            subject: the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default
            subject_from: the path of the rest of the subject: `body.a.b` or `header.NAME`
            id_from: the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body
            signature: the kind of signature to check; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: the path of a list whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
            headers: the headers that rules read in `delivery.headers`, with commas between their names; never credentials
            body_fields: the fields around a batch that rules read in `delivery.body`, with commas between their names
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a webhook, so that its URL stops working.

        Args:
            id: the id or the name of the webhook
            if_revision: refuses the request if the record has changed since this revision
        """
    def renew(
        self, id: _String, *,
        request_id: str | None = ...,
    ) -> Hook:
        """Replaces the URL of a webhook.

        Args:
            id: the id or the name of the webhook
        """
    def deliveries(
        self, id: _String, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> HookDeliveries:
        """Returns the latest deliveries to a webhook, accepted or refused.

        Args:
            id: the id or the name of the webhook
            strong: makes the read linearizable, even during a network partition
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
        """Creates a concurrency limit or a rate limit for some functions.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other limit has
            description: a description for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet period
            group_by: the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Returns a limit with its current use.

        Args:
            id: the id or the name of the limit
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> LimitPage:
        """Returns a page of limits, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the limits that limit.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Changes the given fields of a limit.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other limit has
            description: a description for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet period
            group_by: the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a limit.

        Args:
            id: the id or the name of the limit
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String | None = ...,
        until: _String | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Keeps the runs of a limit, or of one of its groups, from starting.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            until: the time at which the pause ends; default: at limit.resume
            reason: the reason, for people
            project: limits the request to this project
        """
    def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Resumes a limit, or one of its groups.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            reason: the reason, for people
            project: limits the request to this project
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
        """Creates a calendar of closed days, for schedules.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other calendar has
            description: a description for people, at most 10,000 characters
            closed: the closed weekdays, `mon` to `sun`
            dates: the closed dates, such as `2026-12-25`
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Returns a calendar.

        Args:
            id: the id or the name of the calendar
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> CalendarPage:
        """Returns a page of calendars, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the calendars that calendar.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Changes the given fields of a calendar.

        Args:
            id: the id or the name of the calendar
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other calendar has
            description: a description for people, at most 10,000 characters
            closed: the closed weekdays, `mon` to `sun`
            dates: the closed dates, such as `2026-12-25`
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a calendar that is not in use.

        Args:
            id: the id or the name of the calendar
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """

class SecretOperations:
    def set(
        self, *,
        name: _String,
        value: _String,
        request_id: str | None = ...,
    ) -> Secret:
        """Encrypts and stores the value of a secret, for the functions and webhooks that name it.

        Args:
            name: the name of an environment variable in capitals, such as STRIPE_KEY
            value: a string without a zero byte; no operation returns it
        """
    def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Secrets:
        """Lists the secrets, without their values.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
    def check(
        self, id: _String | None = ..., *,
        names: Sequence[_String] | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Variables:
        """Tells where the names that functions and webhooks use get their values, and which have none.

        Args:
            id: the id of one function or webhook
            names: in place of id: the env of a new function in the default pool
            strong: makes the read linearizable, even during a network partition
        """
    def delete(
        self, *,
        name: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a secret.

        Args:
            name: the name of the secret
            force: deletes the secret although functions or webhooks name it
        """
    def rekey(
        self, *,
        cursor: _String | None = ...,
        request_id: str | None = ...,
    ) -> RekeyProgress:
        """Encrypts a portion of the secrets and stored results with the first key of secrets.key.

        Args:
            cursor: the field next of the previous response
        """

class VariableOperations:
    def set(
        self, *,
        name: _String,
        value: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> StoredVariable:
        """Stores a plain variable, for the functions that name it.

        Args:
            name: the name of an environment variable in capitals, such as SHOP_URL
            value: a string without a zero byte, which may be empty; the audit log keeps it in plain text
            force: stores the variable although a secret has this name. The secret wins until it is deleted
        """
    def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> StoredVariables:
        """Lists the variables with their values.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
    def delete(
        self, *,
        name: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a variable.

        Args:
            name: the name of the variable
            force: deletes the variable although functions need it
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
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other automation has
            description: a description for people, at most 10,000 characters
            steps: the steps in their order, from 1 to 100
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Returns an automation.

        Args:
            id: the id or the name of the automation
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AutomationPage:
        """Returns a page of automations, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the automations that automation.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Changes the given fields of an automation.

        Args:
            id: the id or the name of the automation
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other automation has
            description: a description for people, at most 10,000 characters
            steps: the steps in their order, from 1 to 100
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes an automation that is not in use.

        Args:
            id: the id or the name of the automation
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    def run(
        self, id: _String, *,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs an automation now.

        Args:
            id: the id or the name of the automation
            data: the arguments; in run.retry they replace those of the old run
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            wait: how long the response may wait for the end of the run, such as 30s
            try_: marks a test run: run.failures leaves out its failure
            key: the idempotency key of the new run. In run.retry, it selects the old run in place of `id`
            again: says what happens while an unfinished item or run has the same key. Defaults to refuse
            project: limits the request to this project
        """

class UserOperations:
    def create(
        self, id: _String, *,
        name: _String | None = ...,
        access_role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"] | _String | None = ...,
        restore: bool | None = ...,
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
        """Creates a user, with the role in access_role, or else as an editor.

        Args:
            id: lower-case letters, digits, _ and -
            name: unique; default: the id
            access_role: the role, which is stored in the same commit. A new user without one is an editor
            restore: true if the new user is the deleted user with this id, and answers the approvals that name it
            email: the e-mail address; code reads it as `current_user.email`
            first_name: code reads it as `current_user.first_name`
            last_name: code reads it as `current_user.last_name`
            organization_id: code reads it as `current_user.organization_id`
            organization_name: code reads it as `current_user.organization_name`
            permissions: strings for your code to read; Belfry itself does not use them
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
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
        """
    def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String | None = ...,
        access_role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"] | _String | None = ...,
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
            access_role: the role, which is stored in the same commit. A new user without one is an editor
            email: the e-mail address; code reads it as `current_user.email`
            first_name: code reads it as `current_user.first_name`
            last_name: code reads it as `current_user.last_name`
            organization_id: code reads it as `current_user.organization_id`
            organization_name: code reads it as `current_user.organization_name`
            permissions: strings for your code to read; Belfry itself does not use them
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
            hand_over_to: the id of the user who gets the schedules, rules, webhooks, unfinished items and runs, and waiting approvals. With it, the user may already be deleted: the request then hands over what still names them
            dry_run: checks the request, returns the user's work, and stores nothing
        """
    def token_create(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
        expires: _String | None = ...,
        only: Sequence[_String] = ...,
        functions: Sequence[_String] = ...,
        project: _String | None = ...,
        also: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> NewTokenInfo:
        """Creates a token; only this response shows it.

        Args:
            id: the id of the user; defaults to the caller
            name: a label that tells the tokens of a user apart
            expires: a duration such as 90d, or a time. Defaults to never
            only: narrows the token to these operations, such as item.create. Defaults to all that the user's role allows
            functions: limits the token to the items and runs of these functions. Each is a name, or a pattern such as shop.*. Defaults to all functions
            project: limits the token to the items and runs of this project. Together with functions, both limits apply
            also: adds operations to a token with functions or a project: run.signal, those of schedules, or all of them as trigger.*
        """
    def token_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Tokens:
        """Lists the tokens of a user, without their secrets.

        Args:
            id: the id of the user; defaults to the caller
            strong: makes the read linearizable, even during a network partition
        """
    def token_delete(
        self, id: _String = ..., *,
        token: _String | None = ...,
        all: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Revokes one token of a user, or all of them.

        Args:
            id: the id of the user; defaults to the caller
            token: the id of the token, or the token itself
            all: deletes all tokens, links and sessions of the user at once, in place of `token`
        """
    def link(
        self, id: _String | None = ..., *,
        request_id: str | None = ...,
    ) -> Link:
        """Creates a link that logs a user in to the web UI once.

        Args:
            id: the id of the user; defaults to the caller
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
            strong: makes the read linearizable, even during a network partition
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
            id: the id of the user
            identity: the code that a refused login shows, or the id of the user that the person's first login has created
            issuer: the provider's URL, exactly as in --oidc-issuer. With subject, it takes the place of identity
            subject: the claim "sub" of the person. Belfry stores only a hash of it
        """
    def identity_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Identities:
        """Lists the single sign-on accounts, each with the user that it logs in as.

        Args:
            id: the id of a user; defaults to all users
            strong: makes the read linearizable, even during a network partition
        """
    def identity_unlink(
        self, id: _String, *,
        identity: _String,
        request_id: str | None = ...,
    ) -> IdentityChange:
        """Undoes the link of a single sign-on account, and ends the sessions that began with it.

        Args:
            id: the id of the user
            identity: the identity, as user.identity_list shows it
        """
    def me(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> dict[str, Any]:
        """Returns the calling user, such as the owner of the token.

        Args:
            strong: makes the read linearizable, even during a network partition
        """

class RunOperations:
    def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Returns a run with its steps and the beginning of its output, or waits for its end.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            wait: how long the response may wait, such as `30s`
            project: limits the request to this project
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunPage:
        """Returns a page of the runs that match the filters, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            order: oldest lists the oldest first; defaults to the newest first
            where: selects by values in the data; only for list and count
            data: adds the data of each run to the response
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            project: limits the request to this project
        """
    def search(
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunPage:
        """Finds runs by a text in their name, key, data, result, error or output, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            order: oldest lists the oldest first; defaults to the newest first
            where: selects by values in the data; only for list and count
            data: adds the data of each run to the response
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            text: the text to find, in upper or lower case
            argument: finds only those with an argument that equals `text`, as a whole string or number
            project: limits the request to this project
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the runs that run.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            order: oldest lists the oldest first; defaults to the newest first
            where: selects by values in the data; only for list and count
            data: adds the data of each run to the response
            project: limits the request to this project
        """
    def family(
        self, id: _String, *,
        pages: _Object | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> LineageView:
        """Returns the relatives of a run as a tree: what has started it, and what it has called or enqueued.

        Args:
            id: that of a run or an item, a task id, or the id of a Celery group or of the result of a chain or a chord
            pages: opens folded rows. It has the number of a page, from 1, by the id of the row
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def timeline(
        self, *,
        since: _String | None = ...,
        until: _String | None = ...,
        rows: int | None = ...,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> TimelineView:
        """Returns past runs and future starts, grouped for a chart.

        Args:
            since: the start of the period; default: `6h` ago
            until: the end of the period; default: in `6h`
            rows: the most rows to return, up to `50`; default: `30`
            trigger: selects the row of this schedule, by id or name
            function: selects the rows of this function or automation
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def recent(
        self, *,
        triggers: Sequence[_String],
        limit: int | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RecentRuns:
        """Returns the newest runs of some schedules.

        Args:
            triggers: the ids of the schedules, at most `100`
            limit: the most runs for each schedule, up to `50`; default: `12`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def queues(
        self, *,
        strong: bool | None = ...,
        pool: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Queues:
        """Returns the due, blocked, running and retrying runs of each pool, with its slots and a forecast.

        Args:
            strong: makes the read linearizable, even during a network partition
            pool: selects the queues of one pool, as in run.list, and adds their functions and executors. The pool belfry, in which applications hear of their aborted tasks, counts only if it is named
            project: limits the request to this project
        """
    def queue_history(
        self, *,
        pool: _String | None = ...,
        since: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> QueueHistoryView:
        """Returns the arrivals, completions, backlog and delay of a queue over time.

        Args:
            pool: selects the work of this pool; default: all work
            since: the start of the period, at most `31d` ago; default: `1h` ago
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def stats(
        self, *,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> StatsView:
        """Returns the counts and durations of the runs of a schedule or a function.

        Args:
            trigger: selects the runs of this schedule, by id or name
            function: selects the runs of this function or automation
            since: selects the runs that ended since this time; default: `30` days, which begin at midnight UTC
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def failures(
        self, *,
        since: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        overdue_after: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FailuresView:
        """Returns failures, grouped by error, and other work that needs attention.

        Args:
            since: selects the runs that failed since this time; default: `7d` ago
            limit: the most failures to return; default: `100`
            strong: makes the read linearizable, even during a network partition
            overdue_after: how late blocked work must be to need attention, such as "30s"; default: `5m`
            project: limits the request to this project
        """
    def resolve(
        self, id: _String = ..., *,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Marks a failure, or another entry of run.failures, as resolved.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
            project: limits the request to this project
        """
    def reopen(
        self, id: _String = ..., *,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Reopens a resolved failure.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
            project: limits the request to this project
        """
    def logs(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        attempt: int | None = ...,
        after: _String | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunLogs:
        """Returns the output of a run, or waits for more.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`
            strong: makes the read linearizable, even during a network partition
            attempt: the number of the attempt; default: the last one, and those that follow
            after: the field next of the previous response
            wait: how long the response may wait, such as `30s`
            project: limits the request to this project
        """
    def files(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunFiles:
        """Returns the files that a run has attached or returned.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def read_file(
        self, *,
        file: _String,
        offset: int | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FilePart:
        """Returns a part of an attached file.

        Args:
            file: the id of the file, which is the field belfry_file of a reference
            offset: the position of the first byte, from 0
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Cancels a run, and stops its code.

        Args:
            id: the id or the name of the run
            key: in place of `id`
            reason: the reason, for people
            project: limits the request to this project
        """
    def cancel_many(
        self, *,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        runs_only: bool | None = ...,
        moved: bool | None = ...,
        reason: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all unfinished runs that match the filters.

        Args:
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            ids: selects these runs; an empty list selects none
            runs_only: spares the items that have not begun, so the request cancels only what run.list shows
            moved: true if another broker now has these tasks, so their application is not told of a revoke. It needs the status Queued
            reason: the reason, for people
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    def signal(
        self, id: _String = ..., *,
        key: _String = ...,
        name: _String,
        data: Any = ...,
        step: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Sends a signal, such as an approval, to an unfinished run; an approver needs no role to send it by id.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            name: the name of the signal, such as approved
            data: what the waiting code receives
            step: `step`, if given, must be the step in which the run waits for this signal. So a second click does not answer the next wait
            project: limits the request to this project
        """
    def skip(
        self, id: _String = ..., *,
        key: _String = ...,
        step: _String | None = ...,
        retry: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Ends the current wait of a run early.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            step: `step`, if given, must be the step in which the run waits. So two people do not skip two waits
            retry: ends only the wait for a retry, or the run's own snooze. So a duplicate cannot skip a later sleep or approval
            project: limits the request to this project
        """
    def retry(
        self, id: _String = ..., *,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        once: bool | None = ...,
        key: _String = ...,
        keep_steps: bool | None = ...,
        restart: bool | None = ...,
        repeat: bool | None = ...,
        run_as: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Reruns a run that has ended, as a new run.

        Args:
            id: the id or the name of the run
            data: the arguments; in run.retry they replace those of the old run
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            wait: how long the response may wait for the end of the run, such as 30s
            try_: marks a test run: run.failures leaves out its failure
            once: the opposite of `repeat`, and so the default
            key: the idempotency key of the new run. In run.retry, it selects the old run in place of `id`
            keep_steps: lets a rerun keep the steps that the old run has finished
            restart: lets a rerun do the finished steps again. After such steps, run.retry needs `keep_steps`, `restart` or `repeat`
            repeat: lets run.retry repeat work that is done, or that another run or a user has taken care of. Without `keep_steps`, all steps run again
            run_as: the id or the name of the user as whom a rerun runs. Defaults to the user of the old run
            project: limits the request to this project
        """
    def retry_many(
        self, *,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        ids: Sequence[_String] | None = ...,
        dry_run: bool | None = ...,
        keep_steps: bool | None = ...,
        restart: bool | None = ...,
        repeat: bool | None = ...,
        run_as: _String | None = ...,
        seq: int | None = ...,
        skip_doubtful: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RetriedMany:
        """Reruns the matching runs: unresolved failures, or all with a given status.

        Args:
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            ids: selects these runs; an empty list selects none
            dry_run: stores nothing, and shows what the request would do
            keep_steps: each new run keeps the steps that the old one has finished
            restart: lets each new run do the finished steps again. If a run has such steps, the request needs `keep_steps`, `restart` or `repeat`
            repeat: also reruns the runs whose work is done or may have been done, such as after a timeout. Without `keep_steps`, all steps run again
            run_as: the id or the name of the user as whom the new runs run. Defaults to the user of each old run
            seq: comes from the response to a dry run. With it, the request reruns only runs that the dry run counted, and leaves out those that another request has rerun meanwhile
            skip_doubtful: also leaves out completed runs and those with finished steps, where the request would otherwise be refused
            project: limits the request to this project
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
            id: the sender's own id of the message. A message with the subject and the id of a stored one is a duplicate, at any age: it gets the first response again, and does nothing, unless a rule that missed the first one acts now. In JSON it may be a number
            rule: the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the message or would drop it, the message is refused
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
            strong: makes the read linearizable, even during a network partition
        """

class ProjectOperations:
    def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Projects:
        """Lists the names of the projects.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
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
            allow: names the hazards that the caller accepts
            dry_run: stores nothing. Its response has an error for each change that would be refused
            assume: tells a dry run about records that will be stored before the deploy
        """

class AuditOperations:
    def events(
        self, id: _String | None = ..., *,
        entity: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        function: _String | RefByID | _Object | None = ...,
        key: _String | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AuditPage:
        """Returns a page of events in the order of the log; its cursor is the field after.

        Args:
            entity: selects the events of one entity, such as item
            id: selects the events of one record
            actor: the id of the user who caused it
            by_users: leaves out deliveries to webhooks, and what Belfry did by itself, such as the runs of schedules
            verbs: selects events by the last word of their type, such as "paused". Defaults to all
            function: selects the outcomes of this function or automation
            key: selects the outcomes with this key, or of the schedule with this key. A final * matches any rest
            upkeep: includes the events that only keep a pruned log complete, such as restated. `verbs` may name them, too
            newest: lists the newest events first
            names: adds the names of the records to the response
            since: selects the events from this time on
            until: selects the events before this time
            after: the position of an event, or the field next of the previous page
            limit: the most entries in a page: 100 by default, at most 1,000
            strong: makes the read linearizable, even during a network partition
            wait: how long to wait for an event that matches, such as 30s. With it, the field next of the response is never empty
            project: limits the request to this project
        """
    def records(
        self, *,
        text: _String | None = ...,
        entity: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AuditedRecords:
        """Finds records by name or id, including deleted ones, but no items or runs.

        Args:
            text: a part of the name or of a user's id, or a whole id, in any case; defaults to all records
            entity: selects one kind of record, such as trigger or secret
            limit: the most entries in a page: 100 by default, at most 1,000
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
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
            id: the id of a verification from an earlier response, to get its progress
            seal: a log checksum from audit.seal: also checks that the log up to there is unchanged
            wait: how long the response may wait, such as `30s`
            strong: makes the read linearizable, even during a network partition
        """
    def seal(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Seal:
        """Returns the log checksum, a running hash of all events, to prove later that it is unchanged.

        Args:
            strong: makes the read linearizable, even during a network partition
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
        """Returns the nodes, executors, size limits and problems of the cluster.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
    def executors(
        self, *,
        name: _String | None = ...,
        limit: int | None = ...,
        per_executor: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Executors:
        """Returns the executors, each with the runs that it executes now, the longest first.

        Args:
            name: only the executor with this name
            limit: the most runs in the response, up to 1,000; default: 1,000. The longest come first
            per_executor: the most runs of each executor; default: no other bound than limit
            strong: makes the read linearizable, even during a network partition
        """
    def settings(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> ClusterSettings:
        """Returns the flags of a member whose settings most members share, without secrets.

        Args:
            strong: makes the read linearizable, even during a network partition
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
            undo: ends the drain with this name
        """
    def drains(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Drains:
        """Returns the drains, and the runs for which they still wait.

        Args:
            strong: makes the read linearizable, even during a network partition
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
        wait: _String | None = ...,
        executors: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Reloaded:
        """Makes all nodes and executors read their secrets again.

        Args:
            wait: how long executors may take to import their applications; default: 3 seconds
            executors: a name or a pattern, such as shop-*. Only these executors reload then, and no node
            project: limits the request to this project
        """
    def backup(
        self, *,
        stream: _String,
        to: _String | None = ...,
        request_id: str | None = ...,
    ) -> Backup:
        """Sends a stream to a NATS inbox, as a part of a backup.

        Args:
            stream: `events`, `output` or `files`
            to: the subject that gets the chunks; it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response
        """
    def record_backup(
        self, *,
        seq: int,
        bytes: int | None = ...,
        request_id: str | None = ...,
    ) -> RecordBackup:
        """Records a complete backup, which cluster.status then shows.

        Args:
            seq: the sequence of the backup's last commit
            bytes: the size of its file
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
    variable: VariableOperations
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
        project: _String = ...,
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
        project: _String = ...,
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
        key: _String | None = ...,
        where: _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Iterator[Trigger]:
        """Yields the records of all pages of trigger.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["trigger.ledger"], /, *,
        id: _String = ...,
        key: _String = ...,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Iterator[Item]:
        """Yields the records of all pages of item.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["item.search"], /, *,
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Iterator[Item]:
        """Yields the records of all pages of item.search."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["rule.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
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
        project: _String = ...,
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
        project: _String = ...,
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
        project: _String = ...,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Iterator[Run]:
        """Yields the records of all pages of run.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["run.search"], /, *,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Iterator[Run]:
        """Yields the records of all pages of run.search."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["audit.events"], /, *,
        entity: _String | None = ...,
        id: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        function: _String | RefByID | _Object | None = ...,
        key: _String | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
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
    def each(self, verb: Literal["item.search"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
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
    def each(self, verb: Literal["run.search"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["audit.events"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: str, /, **fields: Any) -> Iterator[Any]: ...

class AsyncFunctionOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String,
        description: _String | None = ...,
        code: _String | None = ...,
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
        keep_worker: bool | None = ...,
        runs_per_worker: int | None = ...,
        kill_after: _Duration | None = ...,
        retry_on: Sequence[_String] | None = ...,
        no_retry_on: Sequence[_String] | None = ...,
        on_failure: _String | RefByID | _Object | None = ...,
        confidential: Sequence[_String] | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        task: TaskInput | _Object | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Checks Python code, and stores it as a function.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other function has
            description: a description for people, at most 10,000 characters
            code: Python code that defines `execute(current_user, **kwargs)`, at most 256 KiB; a create needs this or `task`
            timeout: how long each attempt may take; at most `7d`. A task may have `0s` for no limit, which is its default
            memory_limit: the most resident memory of each process of a run; at least `16MiB`. A task may have `0B` for no limit, which is its default
            retry: how failed attempts are retried
            on_executor_loss: whether a run is retried or fails when its executor is lost
            pool: the pool of executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, and `fresh` never reuses one
            sandbox: the lowest sandbox level that it accepts; `""` for the executor's default
            cpu_limit: the most processor time of a run; `0s` for no limit
            process_limit: the most processes and threads of a run
            file_limit: the most open files of each process
            file_size_limit: the largest file that a run may write; `0B` for no limit
            output_limit: how much Belfry keeps of the beginning of a long output, from `1KiB` to `1MiB`
            env: the secrets and variables that the code gets, stored or in files of the executor: `NAME`, `NAME?` if it is optional, or a pattern such as `SHOP_*`
            slots: the most runs at once on each executor with automatic slots, up to 1,000; multiplied by `runs_per_worker`; absent or 0 for the executor's base slots
            keep_worker: `true` keeps a worker after exceptions, and undoes nothing between runs; not with the isolation `fresh`; absent if `false`
            runs_per_worker: how many runs of an `async def` share one worker, up to 10,000; it implies `keep_worker`; absent or 0 for one run at a time
            kill_after: how long the code may take to end after the exception of a timeout or a cancel, before it is killed; from `100ms` to `1h`; absent or `0s` for one second
            retry_on: the only exception classes that are retried, with their subclasses; absent or empty for all
            no_retry_on: the exception classes that are never retried, with their subclasses; it wins over `retry_on`
            on_failure: the function that runs once after a run has failed, with that run's data; absent for none
            confidential: the names of the arguments that are treated like secrets; absent for none
            files: modules and data beside the code, as an object from path to content; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements file with hashes; absent if empty, and in lists
            task: the task of an application that it runs, in place of `code`; absent for stored code
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Returns a function.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FunctionPage:
        """Returns a page of functions, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the functions that function.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        keep_worker: bool | None = ...,
        runs_per_worker: int | None = ...,
        kill_after: _Duration | None = ...,
        retry_on: Sequence[_String] | None = ...,
        no_retry_on: Sequence[_String] | None = ...,
        on_failure: _String | RefByID | _Object | None = ...,
        confidential: Sequence[_String] | None = ...,
        files: _Object | None = ...,
        lock: _String | None = ...,
        task: TaskInput | _Object | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        version: int | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Changes the given fields of a function; new code becomes a new version.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other function has
            description: a description for people, at most 10,000 characters
            code: Python code that defines `execute(current_user, **kwargs)`, at most 256 KiB; a create needs this or `task`
            timeout: how long each attempt may take; at most `7d`. A task may have `0s` for no limit, which is its default
            memory_limit: the most resident memory of each process of a run; at least `16MiB`. A task may have `0B` for no limit, which is its default
            retry: how failed attempts are retried
            on_executor_loss: whether a run is retried or fails when its executor is lost
            pool: the pool of executors that may run it
            isolation: `warm` reuses a process for one version and user, `shared` also across users and shared functions, and `fresh` never reuses one
            sandbox: the lowest sandbox level that it accepts; `""` for the executor's default
            cpu_limit: the most processor time of a run; `0s` for no limit
            process_limit: the most processes and threads of a run
            file_limit: the most open files of each process
            file_size_limit: the largest file that a run may write; `0B` for no limit
            output_limit: how much Belfry keeps of the beginning of a long output, from `1KiB` to `1MiB`
            env: the secrets and variables that the code gets, stored or in files of the executor: `NAME`, `NAME?` if it is optional, or a pattern such as `SHOP_*`
            slots: the most runs at once on each executor with automatic slots, up to 1,000; multiplied by `runs_per_worker`; absent or 0 for the executor's base slots
            keep_worker: `true` keeps a worker after exceptions, and undoes nothing between runs; not with the isolation `fresh`; absent if `false`
            runs_per_worker: how many runs of an `async def` share one worker, up to 10,000; it implies `keep_worker`; absent or 0 for one run at a time
            kill_after: how long the code may take to end after the exception of a timeout or a cancel, before it is killed; from `100ms` to `1h`; absent or `0s` for one second
            retry_on: the only exception classes that are retried, with their subclasses; absent or empty for all
            no_retry_on: the exception classes that are never retried, with their subclasses; it wins over `retry_on`
            on_failure: the function that runs once after a run has failed, with that run's data; absent for none
            confidential: the names of the arguments that are treated like secrets; absent for none
            files: modules and data beside the code, as an object from path to content; absent if empty, and in lists
            lock: the packages that the code needs, as a requirements file with hashes; absent if empty, and in lists
            task: the task of an application that it runs, in place of `code`; absent for stored code
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            version: read-only: only its current value is accepted
            project: limits the request to this project
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a function that is not in use.

        Args:
            id: the id or the name of the function
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    async def callers(
        self, *,
        function: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionCallers:
        """Returns the functions whose code may call or schedule a function or an automation.

        Args:
            function: the id or the name of a function or an automation; absent for all
            strong: makes the read linearizable, even during a network partition
        """
    async def health(
        self, *,
        since: _String | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> HealthView:
        """Returns the runs, failures and durations of each function, in a period and in the one before.

        Args:
            since: the start of the period, which ends now; default: 24 hours ago
            cursor: the next of the previous response
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def versions(
        self, id: _String = ..., *,
        name: _String = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FunctionVersions:
        """Returns a page of the versions of a function's code, oldest first.

        Args:
            id: the id or the name of the function
            name: the whole name, in place of `id`
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def run(
        self, id: _String, *,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs a function now.

        Args:
            id: the id or the name of the function
            data: the arguments; in run.retry they replace those of the old run
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            wait: how long the response may wait for the end of the run, such as 30s
            try_: marks a test run: run.failures leaves out its failure
            key: the idempotency key of the new run. In run.retry, it selects the old run in place of `id`
            again: says what happens while an unfinished item or run has the same key. Defaults to refuse
            project: limits the request to this project
        """
    async def run_draft(
        self, id: _String, *,
        code: _String,
        files: _Object | None = ...,
        lock: _String | None = ...,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        settings: _Object | None = ...,
        with_retries: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs unsaved code once with the settings of a function, whose saved version stays live.

        Args:
            id: the id or the name of the function
            code: the unsaved code
            files: replaces the function's files for this run. Defaults to the saved ones
            lock: names the packages for this run. Defaults to the lock that saving the code would give
            data: the arguments
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            settings: changes fields such as env and timeout for this run, as function.update would. Defaults to the saved ones
            with_retries: applies the function's retry. By default, the first failure ends the run
            wait: how long the response may wait for the end of the run, such as 30s
            project: limits the request to this project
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
            strong: makes the read linearizable, even during a network partition
        """
    async def templates(
        self, *,
        function: _String | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> FunctionTemplates:
        """Returns the templates of functions, which send notifications or run jobs in other services.

        Args:
            function: the name that the new function will have. The secrets of the templates http and nats are named after it
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
        """
    async def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Pauses a function, so that its runs stay queued.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            project: limits the request to this project
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Function:
        """Ends the pause or the snooze of a function, so that its runs start again.

        Args:
            id: the id or the name of the function
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            project: limits the request to this project
        """

class AsyncTriggerOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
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
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", "previous", ""] | _String | None = ...,
        key: _String | None = ...,
        again: _String | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Creates a schedule, which runs a function or an automation at the times of a cron expression.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function
            description: a description for people, at most 10,000 characters
            cron_schedule: the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: whether a due time is skipped, waits or runs while another run is unfinished
            catch_up: which missed due times run after an outage
            catch_up_window: how old a missed due time may be and still run, from `1m` to `366d`
            jitter: delays each run by a random time up to this; at most `1d`
            starts_at: no due time comes before this time; without an offset, it is local in `time_zone`
            ends_at: no due time comes after this time; without an offset, it is local in `time_zone`
            retry: how failed attempts are retried; default: as the function says
            priority: the priority of its runs: among the runs that are due, those with the highest number run first
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool of its runs; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            calendar: a calendar of closed days, which are local in `time_zone`
            on_closed: whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`
            key: your own identifier, at most 500 characters: no other schedule has it. It never changes
            again: what a create does if a schedule has its `key`: refuse it, keep the old one, or replace its fields
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Returns a schedule.

        Args:
            id: the id or the name of the schedule
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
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
        key: _String | None = ...,
        where: _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> TriggerPage:
        """Returns a page of schedules, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            where: selects by values in the data, such as {"customer.id": 5}
            project: limits the request to this project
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
        key: _String | None = ...,
        where: _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the schedules that trigger.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            where: selects by values in the data, such as {"customer.id": 5}
            project: limits the request to this project
        """
    async def update(
        self, id: _String = ..., *,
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
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", "previous", ""] | _String | None = ...,
        key: _String = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        anchor: _Time | None = ...,
        served_until: _Time | None = ...,
        next_run: _Time | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Changes the given fields of a schedule.

        Args:
            id: the id or the name of the schedule
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function
            description: a description for people, at most 10,000 characters
            cron_schedule: the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`
            time_zone: the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            active: `false` while it is paused
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            overlap: whether a due time is skipped, waits or runs while another run is unfinished
            catch_up: which missed due times run after an outage
            catch_up_window: how old a missed due time may be and still run, from `1m` to `366d`
            jitter: delays each run by a random time up to this; at most `1d`
            starts_at: no due time comes before this time; without an offset, it is local in `time_zone`
            ends_at: no due time comes after this time; without an offset, it is local in `time_zone`
            retry: how failed attempts are retried; default: as the function says
            priority: the priority of its runs: among the runs that are due, those with the highest number run first
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool of its runs; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            calendar: a calendar of closed days, which are local in `time_zone`
            on_closed: whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`
            key: your own identifier, at most 500 characters: no other schedule has it. It never changes
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            anchor: read-only: only its current value is accepted
            served_until: read-only: only its current value is accepted
            next_run: read-only: only its current value is accepted
            project: limits the request to this project
        """
    async def delete(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        key: _String = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a schedule, and cancels its queued runs.

        Args:
            id: the id or the name of the schedule
            if_revision: refuses the request if the record has changed since this revision
            key: in place of `id`
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    async def pause(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        until: _String | None = ...,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Pauses a schedule, until a given time or until it is resumed.

        Args:
            id: the id or the name of the schedule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            until: when Belfry resumes a paused schedule. Without an offset it is local to the schedule
            key: in place of `id`
            project: limits the request to this project
        """
    async def resume(
        self, id: _String = ..., *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Trigger:
        """Resumes a paused schedule.

        Args:
            id: the id or the name of the schedule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            key: in place of `id`
            project: limits the request to this project
        """
    async def pause_many(
        self, *,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        key: _String | None = ...,
        reason: _String | None = ...,
        until: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ChangedTriggers:
        """Pauses all schedules that match the filters.

        Args:
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            reason: the reason, for people
            until: when Belfry resumes them. Without an offset it is local to each schedule
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    async def resume_many(
        self, *,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        key: _String | None = ...,
        reason: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ChangedTriggers:
        """Resumes all paused schedules that match the filters.

        Args:
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            reason: the reason, for people
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    async def delete_many(
        self, *,
        strong: bool | None = ...,
        active: bool | None = ...,
        function: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        time_zone: _String | None = ...,
        key: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ChangedTriggers:
        """Deletes all schedules that match the filters, and cancels their queued runs.

        Args:
            strong: makes the read linearizable, even during a network partition
            active: selects the active or the paused schedules
            function: selects the schedules of this function or automation
            name: a part of the name, in upper or lower case
            time_zone: selects the schedules in this time zone, such as Europe/Berlin or UTC
            key: selects by key; with * at its end, by the beginning of the key
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    async def run(
        self, id: _String = ..., *,
        key: _String = ...,
        data: _Object | None = ...,
        wait: _String | None = ...,
        overlap: Literal["skip", "allow", "queue"] | _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Starts a manual run of a schedule now.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            data: replaces the schedule's data for this run
            wait: how long the response may wait, such as `30s`
            overlap: replaces the schedule's overlap for this run. With "skip" the request is refused while another run of the schedule has not ended
            project: limits the request to this project
        """
    async def preview(
        self, id: _String = ..., *,
        key: _String = ...,
        cron_schedule: _String | None = ...,
        time_zone: _String | None = ...,
        calendar: _String | RefByID | _Object | None = ...,
        on_closed: Literal["skip", "next", "previous", ""] | _String | None = ...,
        count: int | None = ...,
        from_: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Previewed:
        """Returns the next due times of a schedule or of a cron expression.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            cron_schedule: a cron expression, in place of `id`
            time_zone: the time zone; default: UTC, or that of the schedule
            calendar: the calendar; default: none, or that of the schedule
            on_closed: skips a due time on a closed day, or moves it to the next or the previous open day
            count: how many times to return, at most `1000`; default: `5`
            from_: only due times after this time, or from this date on; default: now
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def ledger(
        self, id: _String = ..., *,
        key: _String = ...,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Ledger:
        """Lists what became of each due time of a schedule in a period, with totals and all changes.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            from_: the first time or day, inclusive; default: the first day of the month of `to`
            to: the last time or day, inclusive; default: now
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def backfill(
        self, id: _String = ..., *,
        key: _String = ...,
        from_: _String | None = ...,
        to: _String | None = ...,
        dry_run: bool | None = ...,
        cancel: bool | None = ...,
        if_missed: bool | None = ...,
        missing: bool | None = ...,
        repeat: bool | None = ...,
        ignore_other_runs: bool | None = ...,
        restart: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Backfilled:
        """Runs a schedule for the due times of a past period that are not done, or cancels such a backfill.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            from_: the first time or day, inclusive
            to: the last time or day, inclusive; default: now
            dry_run: counts the due times, and starts nothing
            cancel: ends the backfill that is in progress, in place of `from` and `to`
            if_missed: refuses the request unless `from` and `to` name exactly the latest expired times, or the rest of a backfill that a change has ended. So a duplicate runs nothing twice
            missing: runs only the rows of trigger.ledger that are neither done, open nor waived, and keeps their finished steps. If there is none, the count is 0
            repeat: runs all due times from their beginning, even those that are done. With `missing`, it starts although runs, such as manual or timed-out ones, may have done the work. A dry run names them
            ignore_other_runs: needs `missing`, and then means the same as `repeat`
            restart: runs each time from its beginning, without its finished steps. With `missing`, such steps need `repeat` too
            project: limits the request to this project
        """
    async def settle(
        self, id: _String = ..., *,
        key: _String = ...,
        time: _String,
        run: _String | None = ...,
        reason: _String | None = ...,
        undo: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> LedgerRow:
        """Assigns a completed run to a due time of a schedule, or waives that time with a reason.

        Args:
            id: the id or the name of the schedule
            key: in place of `id`
            time: the time of a row of trigger.ledger, or a day with one row; local to the schedule without an offset
            run: the id of a completed run that has done the work, such as a manual one
            reason: why the due time needs no run; optional beside `run`
            undo: takes the settlement back, in place of `run` and `reason`
            project: limits the request to this project
        """

class AsyncItemOperations:
    async def create(
        self, id: _String | None = ..., *,
        name: _String = ...,
        description: _String | None = ...,
        run_date_time: _Time | None = ...,
        time_zone: _String | None = ...,
        after: _String | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace", "follow"] | _String | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        automation: _String | RefByID | _Object | None = ...,
        data: _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        priority: int | None = ...,
        retry: RetryInput | _Object | None = ...,
        start_within: _Duration | None = ...,
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        trace: TraceInput | _Object | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Schedules one run of a function or an automation.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function
            description: a description for people, at most 10,000 characters
            run_date_time: the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now
            time_zone: the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset
            after: a duration from now, in place of `run_date_time`
            key: the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes
            again: what a create does while an unfinished item or run has its `key`: refuse it, keep the old one, replace it, or follow it if it has begun
            status: the state of the item. In an update, `Canceled` cancels it
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: among the items that are due, those with the highest number run first
            retry: how failed attempts are retried; default: as the function says
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool that runs it; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            trace: its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes
            wait: how long the response to a create may wait for the end of the item, such as 30s
            project: limits the request to this project
        """
    async def create_many(
        self, *,
        items: Sequence[ItemCreateRequest | _Object],
        stop_at_error: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemResults:
        """Schedules many items, and returns a record or an error for each.

        Args:
            items: with a `name` and a time, and without `wait` and `project`; each succeeds or fails on its own, unless `stop_at_error` is set
            stop_at_error: stores no item after the first refused one, whose error is then the last of the results
            project: limits the request to this project
        """
    async def replace_many(
        self, *,
        items: Sequence[Any],
        replaces: Sequence[_String],
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemResults:
        """Schedules many items, each in place of a queued one that has not started.

        Args:
            items: as for create_many
            replaces: has the id of a queued item for each of `items`, or "" for one that replaces none
            project: limits the request to this project
        """
    async def upload(
        self, *,
        function: _String,
        size: int,
        sha256: _String,
        offset: int | None = ...,
        data: _String,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Uploaded:
        """Stores a part of a value that is too large for the data of an item.

        Args:
            function: the name of the item's function
            size: the size of the value's JSON, in bytes
            sha256: the hash of that JSON, in lowercase hexadecimal
            offset: 0 at first, and then next of the last response
            data: 512 KiB from the offset on, or the rest, in base64
            project: limits the request to this project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        decrypt: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Returns an item, or waits for its end.

        Args:
            id: the id or the name of the item
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            wait: how long the response may wait, such as `30s`
            decrypt: asks for the true data and result of a task. Only the user who has created the item gets them
            project: limits the request to this project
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemPage:
        """Returns a page of the items that match the filters.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            order: sorts by due time if it is `due`. Defaults to the newest first
            where: selects by values in the data, such as {"customer.id": 5}
            partial: lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next
            expired_since: selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            project: limits the request to this project
        """
    async def search(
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ItemPage:
        """Finds items by a text in their name, key, data, result, error or output.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            order: sorts by due time if it is `due`. Defaults to the newest first
            where: selects by values in the data, such as {"customer.id": 5}
            partial: lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next
            expired_since: selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            text: the text to find, in upper or lower case
            argument: finds only those with an argument that equals `text`, as a whole string or number
            project: limits the request to this project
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the items that item.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            order: sorts by due time if it is `due`. Defaults to the newest first
            where: selects by values in the data, such as {"customer.id": 5}
            partial: lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next
            expired_since: selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun
            project: limits the request to this project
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
        pool: _String | None = ...,
        timeout: _Duration | None = ...,
        trace: TraceInput | _Object | None = ...,
        scheduled_by: _String | None = ...,
        count: int | None = ...,
        led_by: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Changes the given fields of a queued item.

        Args:
            id: the id or the name of the item
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function
            description: a description for people, at most 10,000 characters
            run_date_time: the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now
            time_zone: the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset
            after: a duration from now, in place of `run_date_time`
            key: the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes
            status: the state of the item. In an update, `Canceled` cancels it
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, at most 256 KiB
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            priority: among the items that are due, those with the highest number run first
            retry: how failed attempts are retried; default: as the function says
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            pool: the pool that runs it; absent for that of the function. Only for the task of an application
            timeout: how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application
            trace: its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes
            scheduled_by: read-only: only its current value is accepted
            count: read-only: only its current value is accepted
            led_by: read-only: only its current value is accepted
            project: limits the request to this project
        """
    async def update_many(
        self, *,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        set: ItemMoveInput | _Object,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> UpdatedMany:
        """Moves all queued items that match the filters to another time.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            set: the new time
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    async def start(
        self, id: _String = ..., *,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Makes a queued item due now, and changes nothing else.

        Args:
            id: the id or the name of the item
            key: in place of `id`
            project: limits the request to this project
        """
    async def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Item:
        """Cancels a queued item.

        Args:
            id: the id or the name of the item
            key: in place of `id`
            reason: the reason, for people
            project: limits the request to this project
        """
    async def cancel_many(
        self, *,
        ids: Sequence[_String] | None = ...,
        status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        running_user: _String | RefByID | _Object | None = ...,
        name: _String | None = ...,
        key: _String | None = ...,
        rule: _String | RefByID | _Object | None = ...,
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        reason: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all queued items that match the filters.

        Args:
            ids: at most `1000` ids; an empty list selects no item
            status: selects the items with this status
            function: selects the items of this function or automation
            running_user: selects items that run as this user
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the items that this rule has made
            list: selects the items that imports of the list with this name have made
            due_after: selects the items that are due at or after this time
            due_before: selects the items that are due before this time
            without_built_in: leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed
            reason: the reason, for people
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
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
        signal: _String | None = ...,
        cancel_on_prune: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Creates a rule, which turns messages or events into items.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other rule has; its items get this name, too
            description: a description for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest
            when: a condition over `event`, `subject` and `delivery`; without it, each message matches
            key: the idempotency key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 kinds of messages that cancel the items of a key
            again: what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            active: `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages
            signal: in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`
            cancel_on_prune: makes a deploy that prunes the rule cancel its items, such as alerts on missing messages
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Returns a rule.

        Args:
            id: the id or the name of the rule
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RulePage:
        """Returns a page of rules, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the rules that rule.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        signal: _String | None = ...,
        cancel_on_prune: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        applied: AppliedInput | _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Changes the given fields of a rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other rule has; its items get this name, too
            description: a description for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest
            when: a condition over `event`, `subject` and `delivery`; without it, each message matches
            key: the idempotency key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 kinds of messages that cancel the items of a key
            again: what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            active: `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages
            signal: in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`
            cancel_on_prune: makes a deploy that prunes the rule cancel its items, such as alerts on missing messages
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        cancel_items: bool | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a rule that is not in use, or cancels its queued items on request.

        Args:
            id: the id or the name of the rule
            if_revision: refuses the request if the record has changed since this revision
            cancel_items: cancels the rule's items that have not begun. Without it, a rule with such items is in use
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    async def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        keep_messages: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Pauses a rule, which keeps its messages until it is resumed.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            keep_messages: lets a paused rule continue to create items, which wait for the resume. Defaults to true, and false drops the messages. For a rule that is already paused, it defaults to the present value
            project: limits the request to this project
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Rule:
        """Resumes a paused rule.

        Args:
            id: the id or the name of the rule
            if_revision: the request is a `conflict` if the record has changed since this revision
            reason: the reason, for people
            project: limits the request to this project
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
        signal: _String | None = ...,
        cancel_on_prune: bool | None = ...,
        event: _Object | None = ...,
        delivery: Any = ...,
        event_subject: _String | None = ...,
        place: _String | None = ...,
        run: _String | None = ...,
        request_id: str | None = ...,
    ) -> RuleTested:
        """Shows what a stored or a new rule would do with a message.

        Args:
            id: the id or the name of the rule
            name: a name that no other rule has; its items get this name, too
            description: a description for people, at most 10,000 characters
            subject: the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest
            when: a condition over `event`, `subject` and `delivery`; without it, each message matches
            key: the idempotency key of its items, with `{{ expressions }}`
            after: how long after the message the item is due
            function: the function to run; give this or `automation`
            automation: the automation to run, in place of `function`
            data: the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message
            running_user: the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user
            cancel_on: up to 20 kinds of messages that cancel the items of a key
            again: what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it
            at_most_every: the least time between the starts of two items with the same key
            one_at_a_time: makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended
            start_within: a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit
            active: `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages
            signal: in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`
            cancel_on_prune: makes a deploy that prunes the rule cancel its items, such as alerts on missing messages
            event: the data of the message
            delivery: what a webhook would add to `event`: an object with headers and body, such as {"headers": {"x-shop": "a"}}
            event_subject: the subject of the message. Defaults to the rule's first subject
            place: tests with the past event at this position of audit.events, in place of `event`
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
            strong: makes the read linearizable, even during a network partition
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
        headers: _String | None = ...,
        body_fields: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Creates a webhook, a URL that turns a vendor's requests into messages; only this response shows the URL.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other webhook has
            description: a description for people, at most 10,000 characters
            subject: the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default
            subject_from: the path of the rest of the subject: `body.a.b` or `header.NAME`
            id_from: the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body
            signature: the kind of signature to check; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: the path of a list whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
            headers: the headers that rules read in `delivery.headers`, with commas between their names; never credentials
            body_fields: the fields around a batch that rules read in `delivery.body`, with commas between their names
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Returns a webhook.

        Args:
            id: the id or the name of the webhook
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        request_id: str | None = ...,
    ) -> HookPage:
        """Returns a page of webhooks, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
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
        """Counts the webhooks that hook.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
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
        headers: _String | None = ...,
        body_fields: _String | None = ...,
        request_id: str | None = ...,
    ) -> Hook:
        """Changes the given fields of a webhook.

        Args:
            id: the id or the name of the webhook
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other webhook has
            description: a description for people, at most 10,000 characters
            subject: the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default
            subject_from: the path of the rest of the subject: `body.a.b` or `header.NAME`
            id_from: the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body
            signature: the kind of signature to check; default: no check
            secret: the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes
            each: the path of a list whose elements each become a message: `body` or `body.a.b`
            vendor: sets the options that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio
            headers: the headers that rules read in `delivery.headers`, with commas between their names; never credentials
            body_fields: the fields around a batch that rules read in `delivery.body`, with commas between their names
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a webhook, so that its URL stops working.

        Args:
            id: the id or the name of the webhook
            if_revision: refuses the request if the record has changed since this revision
        """
    async def renew(
        self, id: _String, *,
        request_id: str | None = ...,
    ) -> Hook:
        """Replaces the URL of a webhook.

        Args:
            id: the id or the name of the webhook
        """
    async def deliveries(
        self, id: _String, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> HookDeliveries:
        """Returns the latest deliveries to a webhook, accepted or refused.

        Args:
            id: the id or the name of the webhook
            strong: makes the read linearizable, even during a network partition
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
        """Creates a concurrency limit or a rate limit for some functions.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other limit has
            description: a description for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet period
            group_by: the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Returns a limit with its current use.

        Args:
            id: the id or the name of the limit
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> LimitPage:
        """Returns a page of limits, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the limits that limit.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Changes the given fields of a limit.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other limit has
            description: a description for people, at most 10,000 characters
            functions: the functions whose runs count together; a function is in at most one limit
            concurrency: how many attempts may run at once
            rate: how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced
            burst: how many starts beyond `rate` may come at once after a quiet period
            group_by: the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group
            group_concurrency: `concurrency` for each group
            group_rate: `rate` for each group
            group_burst: `burst` for each group
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a limit.

        Args:
            id: the id or the name of the limit
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    async def pause(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String | None = ...,
        until: _String | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Keeps the runs of a limit, or of one of its groups, from starting.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            until: the time at which the pause ends; default: at limit.resume
            reason: the reason, for people
            project: limits the request to this project
        """
    async def resume(
        self, id: _String, *,
        if_revision: int | None = ...,
        group: _String | None = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Limit:
        """Resumes a limit, or one of its groups.

        Args:
            id: the id or the name of the limit
            if_revision: the request is a `conflict` if the record has changed since this revision
            group: one group; default: the whole limit
            reason: the reason, for people
            project: limits the request to this project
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
        """Creates a calendar of closed days, for schedules.

        Args:
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other calendar has
            description: a description for people, at most 10,000 characters
            closed: the closed weekdays, `mon` to `sun`
            dates: the closed dates, such as `2026-12-25`
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Returns a calendar.

        Args:
            id: the id or the name of the calendar
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> CalendarPage:
        """Returns a page of calendars, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the calendars that calendar.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Calendar:
        """Changes the given fields of a calendar.

        Args:
            id: the id or the name of the calendar
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other calendar has
            description: a description for people, at most 10,000 characters
            closed: the closed weekdays, `mon` to `sun`
            dates: the closed dates, such as `2026-12-25`
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a calendar that is not in use.

        Args:
            id: the id or the name of the calendar
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """

class AsyncSecretOperations:
    async def set(
        self, *,
        name: _String,
        value: _String,
        request_id: str | None = ...,
    ) -> Secret:
        """Encrypts and stores the value of a secret, for the functions and webhooks that name it.

        Args:
            name: the name of an environment variable in capitals, such as STRIPE_KEY
            value: a string without a zero byte; no operation returns it
        """
    async def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Secrets:
        """Lists the secrets, without their values.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
    async def check(
        self, id: _String | None = ..., *,
        names: Sequence[_String] | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Variables:
        """Tells where the names that functions and webhooks use get their values, and which have none.

        Args:
            id: the id of one function or webhook
            names: in place of id: the env of a new function in the default pool
            strong: makes the read linearizable, even during a network partition
        """
    async def delete(
        self, *,
        name: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a secret.

        Args:
            name: the name of the secret
            force: deletes the secret although functions or webhooks name it
        """
    async def rekey(
        self, *,
        cursor: _String | None = ...,
        request_id: str | None = ...,
    ) -> RekeyProgress:
        """Encrypts a portion of the secrets and stored results with the first key of secrets.key.

        Args:
            cursor: the field next of the previous response
        """

class AsyncVariableOperations:
    async def set(
        self, *,
        name: _String,
        value: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> StoredVariable:
        """Stores a plain variable, for the functions that name it.

        Args:
            name: the name of an environment variable in capitals, such as SHOP_URL
            value: a string without a zero byte, which may be empty; the audit log keeps it in plain text
            force: stores the variable although a secret has this name. The secret wins until it is deleted
        """
    async def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> StoredVariables:
        """Lists the variables with their values.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
    async def delete(
        self, *,
        name: _String,
        force: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes a variable.

        Args:
            name: the name of the variable
            force: deletes the variable although functions need it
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
            id: the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits
            name: a name that no other automation has
            description: a description for people, at most 10,000 characters
            steps: the steps in their order, from 1 to 100
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
        """
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Returns an automation.

        Args:
            id: the id or the name of the automation
            name: the whole name, in place of `id`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def list(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AutomationPage:
        """Returns a page of automations, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
        """
    async def count(
        self, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the automations that automation.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            project: limits the request to this project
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
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Automation:
        """Changes the given fields of an automation.

        Args:
            id: the id or the name of the automation
            if_revision: the request is a `conflict` if the record has changed since this revision
            name: a name that no other automation has
            description: a description for people, at most 10,000 characters
            steps: the steps in their order, from 1 to 100
            dry_run: checks the request and stores nothing. The response is the record as it would be
            assume: lists ids of functions, automations and calendars that a dry run treats as existing
            applied: the project and the file that own the record; `null` detaches it from the project
            project: limits the request to this project
        """
    async def delete(
        self, id: _String, *,
        if_revision: int | None = ...,
        dry_run: bool | None = ...,
        assume: Sequence[_String] | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Deletes an automation that is not in use.

        Args:
            id: the id or the name of the automation
            if_revision: refuses the request if the record has changed since this revision
            dry_run: checks the request, and stores nothing
            assume: ids of functions, automations and calendars that a dry run treats as existing
            project: limits the request to this project
        """
    async def run(
        self, id: _String, *,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        key: _String | None = ...,
        again: Literal["refuse", "keep", "replace"] | _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Runs an automation now.

        Args:
            id: the id or the name of the automation
            data: the arguments; in run.retry they replace those of the old run
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            wait: how long the response may wait for the end of the run, such as 30s
            try_: marks a test run: run.failures leaves out its failure
            key: the idempotency key of the new run. In run.retry, it selects the old run in place of `id`
            again: says what happens while an unfinished item or run has the same key. Defaults to refuse
            project: limits the request to this project
        """

class AsyncUserOperations:
    async def create(
        self, id: _String, *,
        name: _String | None = ...,
        access_role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"] | _String | None = ...,
        restore: bool | None = ...,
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
        """Creates a user, with the role in access_role, or else as an editor.

        Args:
            id: lower-case letters, digits, _ and -
            name: unique; default: the id
            access_role: the role, which is stored in the same commit. A new user without one is an editor
            restore: true if the new user is the deleted user with this id, and answers the approvals that name it
            email: the e-mail address; code reads it as `current_user.email`
            first_name: code reads it as `current_user.first_name`
            last_name: code reads it as `current_user.last_name`
            organization_id: code reads it as `current_user.organization_id`
            organization_name: code reads it as `current_user.organization_name`
            permissions: strings for your code to read; Belfry itself does not use them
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
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
        """
    async def update(
        self, id: _String, *,
        if_revision: int | None = ...,
        name: _String | None = ...,
        access_role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"] | _String | None = ...,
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
            access_role: the role, which is stored in the same commit. A new user without one is an editor
            email: the e-mail address; code reads it as `current_user.email`
            first_name: code reads it as `current_user.first_name`
            last_name: code reads it as `current_user.last_name`
            organization_id: code reads it as `current_user.organization_id`
            organization_name: code reads it as `current_user.organization_name`
            permissions: strings for your code to read; Belfry itself does not use them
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
            hand_over_to: the id of the user who gets the schedules, rules, webhooks, unfinished items and runs, and waiting approvals. With it, the user may already be deleted: the request then hands over what still names them
            dry_run: checks the request, returns the user's work, and stores nothing
        """
    async def token_create(
        self, id: _String | None = ..., *,
        name: _String | None = ...,
        expires: _String | None = ...,
        only: Sequence[_String] = ...,
        functions: Sequence[_String] = ...,
        project: _String | None = ...,
        also: Sequence[_String] | None = ...,
        request_id: str | None = ...,
    ) -> NewTokenInfo:
        """Creates a token; only this response shows it.

        Args:
            id: the id of the user; defaults to the caller
            name: a label that tells the tokens of a user apart
            expires: a duration such as 90d, or a time. Defaults to never
            only: narrows the token to these operations, such as item.create. Defaults to all that the user's role allows
            functions: limits the token to the items and runs of these functions. Each is a name, or a pattern such as shop.*. Defaults to all functions
            project: limits the token to the items and runs of this project. Together with functions, both limits apply
            also: adds operations to a token with functions or a project: run.signal, those of schedules, or all of them as trigger.*
        """
    async def token_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Tokens:
        """Lists the tokens of a user, without their secrets.

        Args:
            id: the id of the user; defaults to the caller
            strong: makes the read linearizable, even during a network partition
        """
    async def token_delete(
        self, id: _String = ..., *,
        token: _String | None = ...,
        all: bool | None = ...,
        request_id: str | None = ...,
    ) -> Deleted:
        """Revokes one token of a user, or all of them.

        Args:
            id: the id of the user; defaults to the caller
            token: the id of the token, or the token itself
            all: deletes all tokens, links and sessions of the user at once, in place of `token`
        """
    async def link(
        self, id: _String | None = ..., *,
        request_id: str | None = ...,
    ) -> Link:
        """Creates a link that logs a user in to the web UI once.

        Args:
            id: the id of the user; defaults to the caller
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
            strong: makes the read linearizable, even during a network partition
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
            id: the id of the user
            identity: the code that a refused login shows, or the id of the user that the person's first login has created
            issuer: the provider's URL, exactly as in --oidc-issuer. With subject, it takes the place of identity
            subject: the claim "sub" of the person. Belfry stores only a hash of it
        """
    async def identity_list(
        self, id: _String | None = ..., *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Identities:
        """Lists the single sign-on accounts, each with the user that it logs in as.

        Args:
            id: the id of a user; defaults to all users
            strong: makes the read linearizable, even during a network partition
        """
    async def identity_unlink(
        self, id: _String, *,
        identity: _String,
        request_id: str | None = ...,
    ) -> IdentityChange:
        """Undoes the link of a single sign-on account, and ends the sessions that began with it.

        Args:
            id: the id of the user
            identity: the identity, as user.identity_list shows it
        """
    async def me(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> dict[str, Any]:
        """Returns the calling user, such as the owner of the token.

        Args:
            strong: makes the read linearizable, even during a network partition
        """

class AsyncRunOperations:
    async def get(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Returns a run with its steps and the beginning of its output, or waits for its end.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            wait: how long the response may wait, such as `30s`
            project: limits the request to this project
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunPage:
        """Returns a page of the runs that match the filters, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            order: oldest lists the oldest first; defaults to the newest first
            where: selects by values in the data; only for list and count
            data: adds the data of each run to the response
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            project: limits the request to this project
        """
    async def search(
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunPage:
        """Finds runs by a text in their name, key, data, result, error or output, newest first.

        Args:
            limit: the most entries in a page: 100 by default, at most 1,000
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            order: oldest lists the oldest first; defaults to the newest first
            where: selects by values in the data; only for list and count
            data: adds the data of each run to the response
            brief: leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted
            text: the text to find, in upper or lower case
            argument: finds only those with an argument that equals `text`, as a whole string or number
            project: limits the request to this project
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Counted:
        """Counts the runs that run.list would return.

        Args:
            limit: a count ignores it
            cursor: the `next` of the previous page
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            order: oldest lists the oldest first; defaults to the newest first
            where: selects by values in the data; only for list and count
            data: adds the data of each run to the response
            project: limits the request to this project
        """
    async def family(
        self, id: _String, *,
        pages: _Object | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> LineageView:
        """Returns the relatives of a run as a tree: what has started it, and what it has called or enqueued.

        Args:
            id: that of a run or an item, a task id, or the id of a Celery group or of the result of a chain or a chord
            pages: opens folded rows. It has the number of a page, from 1, by the id of the row
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def timeline(
        self, *,
        since: _String | None = ...,
        until: _String | None = ...,
        rows: int | None = ...,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> TimelineView:
        """Returns past runs and future starts, grouped for a chart.

        Args:
            since: the start of the period; default: `6h` ago
            until: the end of the period; default: in `6h`
            rows: the most rows to return, up to `50`; default: `30`
            trigger: selects the row of this schedule, by id or name
            function: selects the rows of this function or automation
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def recent(
        self, *,
        triggers: Sequence[_String],
        limit: int | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RecentRuns:
        """Returns the newest runs of some schedules.

        Args:
            triggers: the ids of the schedules, at most `100`
            limit: the most runs for each schedule, up to `50`; default: `12`
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def queues(
        self, *,
        strong: bool | None = ...,
        pool: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Queues:
        """Returns the due, blocked, running and retrying runs of each pool, with its slots and a forecast.

        Args:
            strong: makes the read linearizable, even during a network partition
            pool: selects the queues of one pool, as in run.list, and adds their functions and executors. The pool belfry, in which applications hear of their aborted tasks, counts only if it is named
            project: limits the request to this project
        """
    async def queue_history(
        self, *,
        pool: _String | None = ...,
        since: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> QueueHistoryView:
        """Returns the arrivals, completions, backlog and delay of a queue over time.

        Args:
            pool: selects the work of this pool; default: all work
            since: the start of the period, at most `31d` ago; default: `1h` ago
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def stats(
        self, *,
        trigger: _String | None = ...,
        function: _String | RefByID | _Object | None = ...,
        since: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> StatsView:
        """Returns the counts and durations of the runs of a schedule or a function.

        Args:
            trigger: selects the runs of this schedule, by id or name
            function: selects the runs of this function or automation
            since: selects the runs that ended since this time; default: `30` days, which begin at midnight UTC
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def failures(
        self, *,
        since: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        overdue_after: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FailuresView:
        """Returns failures, grouped by error, and other work that needs attention.

        Args:
            since: selects the runs that failed since this time; default: `7d` ago
            limit: the most failures to return; default: `100`
            strong: makes the read linearizable, even during a network partition
            overdue_after: how late blocked work must be to need attention, such as "30s"; default: `5m`
            project: limits the request to this project
        """
    async def resolve(
        self, id: _String = ..., *,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Marks a failure, or another entry of run.failures, as resolved.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
            project: limits the request to this project
        """
    async def reopen(
        self, id: _String = ..., *,
        key: _String = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> ResolvedFailure:
        """Reopens a resolved failure.

        Args:
            id: the id of a failed run, or of an entry of attention in run.failures
            key: in place of `id`
            project: limits the request to this project
        """
    async def logs(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        attempt: int | None = ...,
        after: _String | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunLogs:
        """Returns the output of a run, or waits for more.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`
            strong: makes the read linearizable, even during a network partition
            attempt: the number of the attempt; default: the last one, and those that follow
            after: the field next of the previous response
            wait: how long the response may wait, such as `30s`
            project: limits the request to this project
        """
    async def files(
        self, id: _String = ..., *,
        name: _String = ...,
        key: _String = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RunFiles:
        """Returns the files that a run has attached or returned.

        Args:
            id: the id or the name of the run
            name: the whole name, in place of `id`
            key: in place of `id`: selects the schedule with this key, or the unfinished item or run, or else the newest
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def read_file(
        self, *,
        file: _String,
        offset: int | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> FilePart:
        """Returns a part of an attached file.

        Args:
            file: the id of the file, which is the field belfry_file of a reference
            offset: the position of the first byte, from 0
            strong: makes the read linearizable, even during a network partition
            project: limits the request to this project
        """
    async def cancel(
        self, id: _String = ..., *,
        key: _String = ...,
        reason: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Cancels a run, and stops its code.

        Args:
            id: the id or the name of the run
            key: in place of `id`
            reason: the reason, for people
            project: limits the request to this project
        """
    async def cancel_many(
        self, *,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        ids: Sequence[_String] | None = ...,
        runs_only: bool | None = ...,
        moved: bool | None = ...,
        reason: _String | None = ...,
        dry_run: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> CanceledMany:
        """Cancels all unfinished runs that match the filters.

        Args:
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            state: selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked, and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as `unstarted` does
            unstarted: adds the items that have no run: those that are queued, and those that were canceled before their start. Each appears as a run with the id and the created_date of its item
            ids: selects these runs; an empty list selects none
            runs_only: spares the items that have not begun, so the request cancels only what run.list shows
            moved: true if another broker now has these tasks, so their application is not told of a revoke. It needs the status Queued
            reason: the reason, for people
            dry_run: stores nothing, and shows what the request would do
            project: limits the request to this project
        """
    async def signal(
        self, id: _String = ..., *,
        key: _String = ...,
        name: _String,
        data: Any = ...,
        step: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Sends a signal, such as an approval, to an unfinished run; an approver needs no role to send it by id.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            name: the name of the signal, such as approved
            data: what the waiting code receives
            step: `step`, if given, must be the step in which the run waits for this signal. So a second click does not answer the next wait
            project: limits the request to this project
        """
    async def skip(
        self, id: _String = ..., *,
        key: _String = ...,
        step: _String | None = ...,
        retry: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Ends the current wait of a run early.

        Args:
            id: the id or the name of the run, or the id of its item
            key: in place of `id`
            step: `step`, if given, must be the step in which the run waits. So two people do not skip two waits
            retry: ends only the wait for a retry, or the run's own snooze. So a duplicate cannot skip a later sleep or approval
            project: limits the request to this project
        """
    async def retry(
        self, id: _String = ..., *,
        data: _Object | None = ...,
        data_of: _String | None = ...,
        wait: _String | None = ...,
        try_: bool | None = ...,
        once: bool | None = ...,
        key: _String = ...,
        keep_steps: bool | None = ...,
        restart: bool | None = ...,
        repeat: bool | None = ...,
        run_as: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Run:
        """Reruns a run that has ended, as a new run.

        Args:
            id: the id or the name of the run
            data: the arguments; in run.retry they replace those of the old run
            data_of: names a run of the same function from which `data` was copied. Its masked values keep their true values
            wait: how long the response may wait for the end of the run, such as 30s
            try_: marks a test run: run.failures leaves out its failure
            once: the opposite of `repeat`, and so the default
            key: the idempotency key of the new run. In run.retry, it selects the old run in place of `id`
            keep_steps: lets a rerun keep the steps that the old run has finished
            restart: lets a rerun do the finished steps again. After such steps, run.retry needs `keep_steps`, `restart` or `repeat`
            repeat: lets run.retry repeat work that is done, or that another run or a user has taken care of. Without `keep_steps`, all steps run again
            run_as: the id or the name of the user as whom a rerun runs. Defaults to the user of the old run
            project: limits the request to this project
        """
    async def retry_many(
        self, *,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        ids: Sequence[_String] | None = ...,
        dry_run: bool | None = ...,
        keep_steps: bool | None = ...,
        restart: bool | None = ...,
        repeat: bool | None = ...,
        run_as: _String | None = ...,
        seq: int | None = ...,
        skip_doubtful: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> RetriedMany:
        """Reruns the matching runs: unresolved failures, or all with a given status.

        Args:
            strong: makes the read linearizable, even during a network partition
            name: a part of the name, in upper or lower case
            key: selects by key; with * at its end, by the beginning of the key
            rule: selects the runs whose items this rule has made
            status: selects the runs with this status
            trigger: selects the runs of this schedule, by id or name
            item: selects the run of this item, by id or name
            function: selects the runs of this function or automation
            running_user: selects runs as this user
            since: selects the runs that were created at or after this time
            until: selects the runs that were created before this time
            due_after: selects the runs whose scheduled_for is at or after this time
            due_before: selects the runs whose scheduled_for is before this time
            ended_since: selects the runs that ended at or after this time
            ended_until: selects the runs that ended before this time
            expired_since: selects the runs that missed their start_within since this time, and have no rerun or backfill
            unresolved: selects failed runs that still need attention: their work is neither done nor waived, and no run of the same schedule that began after the failure has completed
            failure: the id of a failed run. It selects the unresolved runs that failed with the same function and the same error. Without `since` and `ended_since`, it selects those that failed within `7d`
            same_message: narrows `failure` to the runs whose error has exactly the message of that run
            except_messages: narrows `failure`. It has ids of failed runs, separated by commas, and leaves out the runs with their messages
            called_by: selects the runs that steps of the run with this id have started
            waiting: selects the runs that wait in a step
            approver: selects the runs that wait for a signal from the user with this id
            top_level: leaves out the runs that steps have started. Their callers count them in the field called
            without_built_in: leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed
            untriggered: selects the runs of items and calls
            in_stats: selects the runs that run.stats counts
            retry_of: selects the reruns of the run with this id
            in_timeline: selects the ended runs that run.timeline has in past. `since` and `until` then bound the end of a failed run
            batch: selects the runs that one `run.retry_many` started, by the value in its response
            pool: selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects only tasks, and code:POOL only stored code. It adds the queued items, as `unstarted` does
            executor: selects the runs whose last attempt the executor of this name has or had
            ids: selects these runs; an empty list selects none
            dry_run: stores nothing, and shows what the request would do
            keep_steps: each new run keeps the steps that the old one has finished
            restart: lets each new run do the finished steps again. If a run has such steps, the request needs `keep_steps`, `restart` or `repeat`
            repeat: also reruns the runs whose work is done or may have been done, such as after a timeout. Without `keep_steps`, all steps run again
            run_as: the id or the name of the user as whom the new runs run. Defaults to the user of each old run
            seq: comes from the response to a dry run. With it, the request reruns only runs that the dry run counted, and leaves out those that another request has rerun meanwhile
            skip_doubtful: also leaves out completed runs and those with finished steps, where the request would otherwise be refused
            project: limits the request to this project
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
            id: the sender's own id of the message. A message with the subject and the id of a stored one is a duplicate, at any age: it gets the first response again, and does nothing, unless a rule that missed the first one acts now. In JSON it may be a number
            rule: the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the message or would drop it, the message is refused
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
            strong: makes the read linearizable, even during a network partition
        """

class AsyncProjectOperations:
    async def list(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Projects:
        """Lists the names of the projects.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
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
            allow: names the hazards that the caller accepts
            dry_run: stores nothing. Its response has an error for each change that would be refused
            assume: tells a dry run about records that will be stored before the deploy
        """

class AsyncAuditOperations:
    async def events(
        self, id: _String | None = ..., *,
        entity: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        function: _String | RefByID | _Object | None = ...,
        key: _String | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AuditPage:
        """Returns a page of events in the order of the log; its cursor is the field after.

        Args:
            entity: selects the events of one entity, such as item
            id: selects the events of one record
            actor: the id of the user who caused it
            by_users: leaves out deliveries to webhooks, and what Belfry did by itself, such as the runs of schedules
            verbs: selects events by the last word of their type, such as "paused". Defaults to all
            function: selects the outcomes of this function or automation
            key: selects the outcomes with this key, or of the schedule with this key. A final * matches any rest
            upkeep: includes the events that only keep a pruned log complete, such as restated. `verbs` may name them, too
            newest: lists the newest events first
            names: adds the names of the records to the response
            since: selects the events from this time on
            until: selects the events before this time
            after: the position of an event, or the field next of the previous page
            limit: the most entries in a page: 100 by default, at most 1,000
            strong: makes the read linearizable, even during a network partition
            wait: how long to wait for an event that matches, such as 30s. With it, the field next of the response is never empty
            project: limits the request to this project
        """
    async def records(
        self, *,
        text: _String | None = ...,
        entity: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> AuditedRecords:
        """Finds records by name or id, including deleted ones, but no items or runs.

        Args:
            text: a part of the name or of a user's id, or a whole id, in any case; defaults to all records
            entity: selects one kind of record, such as trigger or secret
            limit: the most entries in a page: 100 by default, at most 1,000
            strong: makes the read linearizable, even during a network partition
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
            strong: makes the read linearizable, even during a network partition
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
            id: the id of a verification from an earlier response, to get its progress
            seal: a log checksum from audit.seal: also checks that the log up to there is unchanged
            wait: how long the response may wait, such as `30s`
            strong: makes the read linearizable, even during a network partition
        """
    async def seal(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Seal:
        """Returns the log checksum, a running hash of all events, to prove later that it is unchanged.

        Args:
            strong: makes the read linearizable, even during a network partition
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
        """Returns the nodes, executors, size limits and problems of the cluster.

        Args:
            strong: makes the read linearizable, even during a network partition
        """
    async def executors(
        self, *,
        name: _String | None = ...,
        limit: int | None = ...,
        per_executor: int | None = ...,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Executors:
        """Returns the executors, each with the runs that it executes now, the longest first.

        Args:
            name: only the executor with this name
            limit: the most runs in the response, up to 1,000; default: 1,000. The longest come first
            per_executor: the most runs of each executor; default: no other bound than limit
            strong: makes the read linearizable, even during a network partition
        """
    async def settings(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> ClusterSettings:
        """Returns the flags of a member whose settings most members share, without secrets.

        Args:
            strong: makes the read linearizable, even during a network partition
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
            undo: ends the drain with this name
        """
    async def drains(
        self, *,
        strong: bool | None = ...,
        request_id: str | None = ...,
    ) -> Drains:
        """Returns the drains, and the runs for which they still wait.

        Args:
            strong: makes the read linearizable, even during a network partition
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
        wait: _String | None = ...,
        executors: _String | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> Reloaded:
        """Makes all nodes and executors read their secrets again.

        Args:
            wait: how long executors may take to import their applications; default: 3 seconds
            executors: a name or a pattern, such as shop-*. Only these executors reload then, and no node
            project: limits the request to this project
        """
    async def backup(
        self, *,
        stream: _String,
        to: _String | None = ...,
        request_id: str | None = ...,
    ) -> Backup:
        """Sends a stream to a NATS inbox, as a part of a backup.

        Args:
            stream: `events`, `output` or `files`
            to: the subject that gets the chunks; it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response
        """
    async def record_backup(
        self, *,
        seq: int,
        bytes: int | None = ...,
        request_id: str | None = ...,
    ) -> RecordBackup:
        """Records a complete backup, which cluster.status then shows.

        Args:
            seq: the sequence of the backup's last commit
            bytes: the size of its file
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
    variable: AsyncVariableOperations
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
        project: _String = ...,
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
        project: _String = ...,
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
        key: _String | None = ...,
        where: _Object | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Trigger]:
        """Yields the records of all pages of trigger.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["trigger.ledger"], /, *,
        id: _String = ...,
        key: _String = ...,
        from_: _String | None = ...,
        to: _String | None = ...,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        project: _String = ...,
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Item]:
        """Yields the records of all pages of item.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["item.search"], /, *,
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
        list: _String | None = ...,
        due_after: _String | None = ...,
        due_before: _String | None = ...,
        without_built_in: bool | None = ...,
        order: Literal["due", ""] | _String | None = ...,
        where: _Object | None = ...,
        partial: bool | None = ...,
        expired_since: _String | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Item]:
        """Yields the records of all pages of item.search."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["rule.list"], /, *,
        limit: int | None = ...,
        cursor: _String | None = ...,
        strong: bool | None = ...,
        name: _String | None = ...,
        project: _String = ...,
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
        project: _String = ...,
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
        project: _String = ...,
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
        project: _String = ...,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Run]:
        """Yields the records of all pages of run.list."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["run.search"], /, *,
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
        same_message: bool | None = ...,
        except_messages: _String | None = ...,
        called_by: _String | None = ...,
        waiting: bool | None = ...,
        approver: _String | None = ...,
        top_level: bool | None = ...,
        without_built_in: bool | None = ...,
        untriggered: bool | None = ...,
        in_stats: bool | None = ...,
        retry_of: _String | None = ...,
        in_timeline: bool | None = ...,
        batch: _String | None = ...,
        pool: _String | None = ...,
        executor: _String | None = ...,
        state: Literal["due", "blocked", "retrying", "later", "late"] | _String | None = ...,
        unstarted: bool | None = ...,
        order: _String | None = ...,
        where: _Object | None = ...,
        data: bool | None = ...,
        brief: bool | None = ...,
        text: _String,
        argument: bool | None = ...,
        project: _String = ...,
        request_id: str | None = ...,
    ) -> AsyncIterator[Run]:
        """Yields the records of all pages of run.search."""
    @overload
    def each(  # type: ignore
        self, verb: Literal["audit.events"], /, *,
        entity: _String | None = ...,
        id: _String | None = ...,
        actor: _String | None = ...,
        by_users: bool | None = ...,
        verbs: Sequence[_String] | None = ...,
        function: _String | RefByID | _Object | None = ...,
        key: _String | None = ...,
        upkeep: bool | None = ...,
        newest: bool | None = ...,
        names: bool | None = ...,
        since: _String | None = ...,
        until: _String | None = ...,
        after: _String | None = ...,
        limit: int | None = ...,
        strong: bool | None = ...,
        wait: _String | None = ...,
        project: _String = ...,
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
    def each(self, verb: Literal["item.search"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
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
    def each(self, verb: Literal["run.search"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: Literal["audit.events"], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
    @overload
    def each(self, verb: str, /, **fields: Any) -> AsyncIterator[Any]: ...
