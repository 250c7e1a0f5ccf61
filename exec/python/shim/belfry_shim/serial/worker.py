"""A worker: serves one request after the other, until the runtime closes the channel."""

import os
import signal
import sys
import threading
from _thread import _count as thread_count
from time import time_ns

from valstorm import _attempt, _host, _json, _large, _sentry_support
from valstorm._hooks import Hooks, registered
from valstorm._replay.steps import Leave, Steps
from valstorm._replay.storage import flush
from valstorm._run import run
from valstorm._steps import is_failed_step
from valstorm._stop import Canceled, TimedOut
from valstorm._threads import wait_while

from belfry_shim.code.kinds import Declined, take_user
from belfry_shim.code.scope import Scope
from belfry_shim.process import outcome
from belfry_shim.process.imported import now
from belfry_shim.process.service_signals import ServiceSignals
from belfry_shim.process.shutdown import await_threads, shut_down
from belfry_shim.reporting import tracing
from belfry_shim.reporting.capture import NoInput
from belfry_shim.reporting.progress import Reporter, Timer
from belfry_shim.reset import spawned
from belfry_shim.serial.dropped import watched
from belfry_shim.serial.enqueuer import Enqueuer
from belfry_shim.serial.event_loop import loop_is_busy

# The runtime asks a run to end with one of these signals. The code then gets the exception.
STOPS = {signal.SIGUSR1: TimedOut, signal.SIGUSR2: Canceled}

# How long before its timeout a run stops waiting for its threads, in seconds, so that its result arrives in time.
ANSWER_MARGIN = 1.0


class Worker:
    """Serves runs or checks, one at a time. `code` is a Code of kinds.py, and `life` says what lasts between runs."""

    def __init__(self, channel, last_stacks, life, code):
        self.channel = channel
        self.last_stacks = last_stacks
        self.life = life
        self.code = code
        self.threads = self.life.threads
        self.capture = self.life.capture
        self.loads = 0  # how many functions it has begun to load
        self.exiting = threading.Lock()  # held for good by the thread that ends the worker
        self.exit_thread = None

        self.function = None  # of the run: a Job of kinds.py
        self.hooks = None  # of that function
        self.scope = None  # the same; each run opens it
        self.context = self.life.new_context()  # of the run
        self.span = None  # of the attempt, if OpenTelemetry is loaded
        self.errors = []  # the exceptions with which the run or its steps have failed
        self.stderr = ""  # of the program that has failed last, if the code has captured it
        self.unreported = None  # the outcome of the attempt, until its scope has reported it
        self.stopped_in_step = False
        self.calling = False  # the code of the run is executing, so a signal may end it
        self.stop = None  # the exception for a run that was told to end
        self.running = False  # the code of the run may schedule items
        self.asking = threading.Lock()  # held while a thread waits for an answer about an item
        self.unanswered = False  # a question was sent, and its answer was not read yet
        self.signals = ServiceSignals()
        self.common = {}  # the fields that the runs of a request have in common
        self.spec = {}  # of the run
        self.steps = Steps(self, self.life.loop.loops)
        self.progress_timer = Timer()
        self.progress = None  # of the run

    def install(self):
        """Connects the process and valstorm to this worker."""
        sys.stdin = NoInput()
        for number in STOPS:
            signal.signal(number, self.told)

        _host.current = _host.Host(
            schedule=self.ask, enqueuer=Enqueuer(self), transfer=self.ask_file, steps=self.steps,
            progress=self.report_progress, warn=self.capture.warn,
        )

    def told(self, number, frame):
        """Signal handler: ends the code of the run with an exception. If the code has not begun, it will not. No other
        run comes after such a signal. The runtime repeats it, so the handler can let a bad moment pass."""
        self.stop = STOPS[number]
        if self.calling and not loop_is_busy(frame):
            self.calling = False
            if self.stop is TimedOut:
                self.stopped_in_step = bool(self.steps.attempt and self.steps.attempt.working)
                self.last_stacks.record(frame, [loop for loop, _ in self.life.loop.loops.all])
            raise watched(self.stop(self.stop.__doc__), self.allow_stop)

    def allow_stop(self):
        self.calling = True

    def end_if_told(self):
        """Keeps code from beginning. The top level, a library or a hook may have caught the first exception."""
        if self.stop is not None:
            self.calling = False
            raise self.stop(self.stop.__doc__)

    def serve(self):
        while True:
            request = self.channel.receive()
            if request is None:
                self.exit()
            if "failure" in request:
                self.report_for_other(**request)
            elif "runs" in request:
                self.run_all(**request)
            elif "check" in request:
                self.channel.send(checked=self.code.check(request["check"], request.get("same_files", False)))
            else:
                os._exit(1)  # an answer that no thread waits for

    def report_for_other(self, failure, runs, spec):
        """Tells Sentry of an attempt whose own worker could not, and ends. See exec/python/sentry.go."""
        self.select(spec)
        self.spec = run._spec = {**spec, **runs[0], "has_new_steps": failure["has_new_steps"]}
        self.capture.begin()
        self.prepare()

        self.scope.report([], failure, None, failure["error"].get("traceback", ""))
        _sentry_support.flush()
        self.exit({"done": {}})

    def run_all(self, runs, spec=None, deadline=None):
        if not self.code.is_current():
            self.exit({"done": {}, "outdated": True, "retired": "changed"})

        if spec is not None:
            self.select(spec)
            runs[0]["deadline"] = deadline
        while self.run({**self.common, **runs.pop(0)}, more=bool(runs)):
            pass

    def select(self, spec):
        """Notes the function, the user and the limits of the next runs."""
        self.life.serve_user((spec["user"] or {}).get("id"))
        take_user(spec)
        self.common = spec

        self.function = self.code.select(spec)
        self.hooks = Hooks(self.function.module, self.life.finish_hook)
        self.scope = Scope(self.function)

    def run(self, spec, more):
        """Executes a run, and answers. If more runs follow, it returns whether the next one begins."""
        began = now()
        result, done = self.attempt(spec)
        self.unreported = done if done or self.errors or self.stop else None
        if self.span:
            self.span.end(done, self.stop)

        retired = self.clean_up(began, done)
        if retired:
            self.context.run(self.exit, self.answer(result, done, retired=retired), interrupted=self.stop is not None)
        if self.span:  # not earlier, or clean_up would miss a context that the code has attached
            self.context.run(self.span.detach)
            self.span = None
        self.capture.end(self.threads.any_in_background())

        ended = time_ns()
        connected = self.life.connected()
        calm = not self.signals.received
        more = more and not done.get("snooze")  # the next run may have to wait with this one
        goes_on = more and calm and self.code.sandbox_is_current() and self.channel.take_ticket()
        if calm and result is not None:
            self.channel.send_result(result, spec["began"], ended, goes_on, connected)
        else:
            self.channel.send(**self.answer(result, done, warm=True, next=goes_on, connected=connected))
        return goes_on

    def attempt(self, spec):
        """Returns the result as JSON, or else None and how the attempt has ended."""
        self.spec = run._spec = spec
        self.stderr = ""
        self.running = True
        self.signals.received = False
        self.capture.begin()
        self.progress = Reporter(self.channel.send, self.channel.has_room, self.progress_timer)

        result = None
        done = {}
        try:
            self.allow_stop()
            self.end_if_told()
            is_renewed = self.prepare()
            self.end_if_told()
            self.context = self.life.new_context()
            result = self.context.run(self.call, spec, is_renewed)
            self.calling = False
        except BaseException as error:
            self.calling = False
            self.life.disarm()
            if _attempt.completes(error):
                result = b"null"
            elif isinstance(error, Declined):
                done = error.outcome
            elif not isinstance(error, Leave):
                done = self.failure(error, is_failed_step(error))

        if result is not None and (thread_count() or spawned.MODULE in sys.modules):
            self.await_work()

        self.life.end_code()
        ending = self.steps.end(result is not None, done)
        self.end_progress()
        return (result, done) if ending is None else (None, ending)

    def await_work(self):
        """Call it when the code has returned. The end of the worker would kill the work that it has left."""
        if not self.channel.is_ours():  # a fork has the jobs of pools, but not their threads
            return

        if self.function.is_script or not self.function.is_loaded:  # then its top level has called sys.exit
            await_threads(self.must_answer)
            wait_while(lambda: spawned.any_at_work(of_top_level=True), self.must_answer)
        else:
            self.life.await_work(self.must_answer)

    def must_answer(self):
        deadline = run.deadline
        is_late = deadline is not None and deadline.timestamp() - time_ns() / 1e9 < ANSWER_MARGIN
        return is_late or self.stop is not None

    def prepare(self):
        """Returns whether it has renewed the connections."""
        self.life.switch_to(self.function)
        if self.function.is_loaded:
            return False

        self.function.renew_connections(True)  # not afterwards, since the top level may set a connection up
        self.load()
        return True

    def load(self):
        self.loads += 1
        first = self.loads == 1
        if first:
            self.code.set_up(self.spec)

        shared = bool(self.spec.get("shared"))
        self.life.before_load(shared)

        try:
            self.code.load(self.function)
        except Exception as error:
            if first:
                raise
            # Another function may be in the way, for example with a metric of the same name.
            self.calling = False
            self.capture.warn("loading failed in a shared worker (%s: %s): trying a new one" % (type(error).__name__, error))
            self.ask_for_new_worker("failure")
        finally:
            self.context = self.life.new_context()

        alone = self.life.after_load(self.function, shared)
        if alone and not first:
            self.ask_for_new_worker("setup")
        if alone:
            self.capture.warn(alone)

        may_report = _sentry_support.is_active() and not self.function.is_script  # a report loads the function again
        self.channel.send(loaded=time_ns(), alone=bool(alone), sentry=may_report)

    def ask_for_new_worker(self, reason):
        """Ends a shared worker before the run begins. The runtime passes the run to a new one."""
        self.calling = False
        self.capture.flush(last=False)
        self.capture.end(background=False)
        self.exit({"done": {}, "outdated": True, "retired": reason})

    def call(self, spec, is_renewed):
        """Returns the result as JSON. The scope stays open, so that the report of a failure has its data."""
        if _large.needs_restoring(spec):
            spec["data"] = _large.restored(spec["data"])

        function = self.function
        job = function.bind(spec)

        self.span = tracing.begin(spec, function.seed is not None)
        self.life.begin_run(function)

        spec["began"] = time_ns()
        self.scope.open(is_renewed)
        return _attempt.call(job, self.call_before_hooks, self.call_after_hooks, self.finish)

    def finish(self, value):
        return self.life.finish(self.steps.execute(value))

    def call_before_hooks(self):
        self.hooks.before()
        self.end_if_told()

    def call_after_hooks(self, returned):
        self.life.disarm()
        if registered and self.channel.open:
            self.errors += self.hooks.after(returned)

    def clean_up(self, began, done):
        """Prepares the process for the next run. Returns why it cannot serve one, as a ColdReason of exec/wire, or ""."""
        if not self.channel.is_ours():  # a fork has returned from execute; its connections are those of the worker
            self.exit()

        answered = self.answered()
        if self.spec.get("fresh") or self.function.is_script:
            return "fresh"
        if self.stop or not self.function.is_loaded or not self.life.survives(self.errors, "error" in done):
            return "failure"
        if not answered:
            return "leftovers"

        try:
            if reason := self.life.check_leftovers(self.context):
                return reason

            if self.unreported is not None:
                self.report()
                if "error" in done and not _attempt.continues_after(done):
                    _sentry_support.await_delivery()
            self.context.run(self.scope.close)

            return self.life.end_run(waits="wait" in done) or self.code.end_run(began)
        except BaseException:  # the code has replaced something that this uses
            return "leftovers"

    def report(self):
        """Passes the exceptions of the attempt to sys.excepthook and Sentry, once."""
        done = self.unreported
        self.unreported = None
        if done is None:
            return

        if self.stop:
            done = {"steps": self.stopped_in_step}
        self.scope.report(self.errors, done, self.stop, self.last_stacks.text)
        self.errors.clear()

    def answer(self, result, done, **fields):
        """Returns the message that ends the attempt."""
        return {
            **fields,
            "began": self.spec.get("began", 0),
            "ended": time_ns(),
            "stderr": self.stderr,
            "reported": "error" in done or self.stop is TimedOut,
            "hung": self.last_stacks.text,
            "done": {**done, "signaled": self.signals.received},
            "raw": None if result is None else (b"result", result),
        }

    def exit(self, answer=None, interrupted=False):
        """Ends the process as a script ends. The answer goes first, so exit handlers cannot change the outcome."""
        status = 0
        try:
            self.capture.flush(last=False)
            if not self.channel.is_ours():
                return

            self.exiting.acquire()
            self.exit_thread = threading.get_ident()
            if answer is not None:
                self.channel.send(**answer)

            status = self.shut_down(interrupted)
        finally:
            os._exit(status)

    def shut_down(self, interrupted):
        """Returns the exit status."""
        shut_down(interrupted, self.capture.warn, first=self.close_code)
        self.capture.flush(last=True)
        return 0 if interrupted else self.code.exit_status

    def close_code(self):
        self.report()
        self.code.close()

    def failure(self, error, final):
        """Returns the outcome of an attempt that ends with an exception."""
        self.errors.append(error)
        self.stderr = outcome.captured(error)
        if not final and not self.stop:
            _attempt.explain_retry(error)
        return {**self.code.describe(error), **_attempt.outcome_of(error, final)}

    def leave(self, ending):
        """Ends the process if the code could notice an exception."""
        if self.life.may_leave():
            return

        try:
            self.call_after_hooks(returned=False)
        finally:
            if self.span:
                self.span.end_inner_spans()
                self.span.end(ending, self.stop)
            self.asking.acquire()  # the runtime reads no message while it answers another one
            self.end_progress()
            self.unreported = ending
            self.exit(self.answer(None, ending, retired="failure" if "error" in ending else "wait"), interrupted=True)

    def check_thread(self, allowed):
        """Raises unless the caller works for the current run. `allowed` is what self.threads says of it."""
        if not allowed or self.exit_thread == threading.get_ident():
            raise RuntimeError("the run that started this code has ended: use steps and schedule before execute returns")

    def check_steps(self):
        """Raises unless the caller may use steps now."""
        if not self.channel.open:
            raise RuntimeError("only the run's own process has steps, not one that it has forked")
        self.check_thread(self.threads.may_use_steps())
        if not self.function.is_loaded or not self.running:
            raise RuntimeError("steps and waits belong inside execute: code outside of it runs once for each process")
        if self.stop is not None:
            raise self.stop(self.stop.__doc__)

    def is_in_run(self):
        """Whether the caller works for the current run. Unlike check_steps, it does not count the caller as a user of steps."""
        is_running = self.running and self.channel.open and self.function.is_loaded
        return is_running and self.stop is None and self.exit_thread is None and not self.threads.in_background()

    def warn(self, text):
        self.capture.warn(text)

    def report_progress(self, done, total, note):
        progress = self.progress  # read first, since the next run may begin meanwhile
        if progress and self.channel.is_ours() and not self.threads.in_background():
            progress.report(done, total, note)

    def end_progress(self):
        if self.channel.is_ours():  # a fork may have copied the lock while it was held
            self.progress.end()

    def unmute(self):
        flush()
        self.progress.flush()
        self.channel.send(live=True)

    def answered(self):
        """Forbids further questions of the run. Returns whether all its questions were answered. If not, a
        thread may still be reading from the channel, and would take the next request."""
        if not self.asking.acquire(blocking=False):
            return False
        self.running = False
        self.asking.release()
        return not self.unanswered

    def ask(self, item, data):
        """Asks the leader to store an item, and returns the answer. May be called from any thread."""
        if not self.channel.open:  # before taking the lock, as a fork may have copied it locked
            raise RuntimeError("only the run's own process can schedule, not one that it has forked")
        self.check_thread(self.threads.may_schedule())
        _json.encode(item, _json.ITEM)
        data = None if data is None else (b"data", _json.encode(data, _json.DATA))
        return self.question(schedule=item, raw=data)

    def ask_file(self, request: dict, chunk: bytes) -> dict:
        """Asks the leader to store or read a chunk of a file. May be called from any thread."""
        from binascii import b2a_base64

        if not self.channel.open:
            raise RuntimeError("only the run's own process can use files, not one that it has forked")
        if not self.running or not self.threads.may_schedule() or self.exit_thread == threading.get_ident():
            raise RuntimeError("the run that started this code has ended: use files before execute returns")
        return self.question(file=request, raw=(b"data", b'"%b"' % b2a_base64(chunk, newline=False)))

    def question(self, **message):
        """Sends a question to the runtime or the leader, and returns the answer."""
        with self.asking:
            is_of_run = "schedule" in message or "file" in message
            if not self.running or is_of_run and self.threads.in_background():  # its run may have ended since ask
                raise RuntimeError("only a run that is under way can schedule")
            if self.unanswered:
                raise RuntimeError("an earlier question was broken off: the run cannot schedule any more")
            self.unanswered = True
            self.channel.send(**message)
            answer = self.channel.receive()
            if answer is None:
                os._exit(0)
            self.unanswered = False
            return answer["scheduled"]
