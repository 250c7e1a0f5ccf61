"""The messages of a worker with runs_per_worker. They are those of channel.py, with "of": the number of their run.

    to the worker      {"of", "run": an Own of exec/wire, "spec", "deadline"}     see loop_message.go
                       {"of", "stop": "timeout" or "cancel", "kill_after_ms"}
                       {"of", "question", "scheduled"}
    from the worker    {"of", "question": a number, "schedule" or "file"}
                       {"of", "blocked": a stack}       this code holds the event loop; "of" may be 0
                       {"alive": true}                  a heartbeat, while it has runs
                       {"of", "kill": a pid}            a program of a run that must end
                       {"of", "done", "stopped": "asked" or "killed", "retired": why it should get no further run}
"""

from __future__ import annotations

from binascii import b2a_base64
from concurrent.futures import Future
from itertools import count
from typing import Any

from valstorm import _json

from belfry_shim.loop.run import LoopRun, current_run
from belfry_shim.process.channel import Channel
from belfry_shim.serial.enqueuer import ENDED

Message = dict[str, Any]


class RunChannel:
    """Sends messages for the run of the caller. It stands in for the Channel of a Capture."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self.loading: LoopRun | None = None  # gets the output of the top level, but owns none of its work
        self.send_background = channel.send_background

    @property
    def open(self) -> bool:
        return bool(self._channel.open)

    def in_background(self) -> bool:
        return not (current_run() or self.loading)

    def send(self, **message: Any) -> None:
        run = current_run() or self.loading
        self._channel.send(of=run.number if run else 0, **message)

    def send_lines(self, stream: str, text: bytes) -> None:
        self.send(stream=stream, log=text.decode())


class Questions:
    """Schedules items and moves files for the run of the caller. Any thread may ask, and waits for its answer."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self._numbers = count(1)
        self._open: dict[int, tuple[LoopRun, Future[Message]]] = {}

    def serves_caller(self) -> bool:
        return current_run() is not None and self._channel.is_ours()

    def schedule(self, item: Message, data: Message | None) -> Message:
        _json.encode(item, _json.ITEM)
        return self._ask(schedule=item, raw=None if data is None else (b"data", _json.encode(data, _json.DATA)))

    def transfer(self, request: Message, chunk: bytes) -> Message:
        return self._ask(file=request, raw=(b"data", b'"%b"' % b2a_base64(chunk, newline=False)))

    def send(self, operation: str, request_id: str, body: bytes, timeout_ms: int, trace: dict[str, str]) -> Message:
        """See Enqueuer."""
        if not self.serves_caller():
            return {"error": {"code": "unavailable", "message": ENDED}}

        item = {"name": operation, "operation": operation, "request_id": request_id, "timeout_ms": timeout_ms}
        return self._ask(schedule={**item, "trace": trace}, raw=(b"data", body))

    def answer(self, number: int, answer: Message) -> None:
        question = self._open.pop(number, None)
        if question:
            question[1].set_result(answer)

    def interrupt(self, run: LoopRun, error: BaseException) -> None:
        """Raises an error in the callers that wait for a run that must end. Its cleanup may ask again."""
        for number, (asker, answer) in self._open.copy().items():
            if asker is run:
                del self._open[number]
                answer.set_exception(error)

    def _ask(self, **message: Any) -> Message:
        run = current_run()
        if run is None or not self._channel.is_ours():
            raise RuntimeError("only a run that is under way can schedule and use files, and only in its own process")

        number = next(self._numbers)
        answer: Future[Message] = Future()
        self._open[number] = run, answer

        self._channel.send(of=run.number, question=number, **message)
        return answer.result()
