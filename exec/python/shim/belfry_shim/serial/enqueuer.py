"""Sends the requests of valstorm.client through a worker's channel."""

from __future__ import annotations

import os
import threading

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

REPLAYED = "this enqueue matches none of an earlier attempt: unless it is new work, move that call into a step"
ENDED = "the run that started this code has ended: enqueue before the function returns"


class Enqueuer:
    """Any thread may call it."""

    def __init__(self, worker: Any) -> None:
        self._worker = worker

    def serves_caller(self) -> bool:
        """Whether the caller works for the current run."""
        worker = self._worker
        is_running = worker.running and worker.channel.is_ours()
        return bool(is_running and worker.threads.may_schedule() and worker.exit_thread != threading.get_ident())

    def send(
        self, operation: str, request_id: str, body: bytes, timeout_ms: int, trace: dict[str, str]
    ) -> dict[str, Any]:
        """Returns a CallbackResult of exec/wire. It also works after an exception has interrupted a question, since a
        job may enqueue the rest of its work when it is stopped."""
        worker = self._worker
        item = {"name": operation, "operation": operation, "request_id": request_id, "timeout_ms": timeout_ms}
        if operation not in ("schedule_many", "item.upload"):  # a replay finds these by their names or their hash
            self._warn_of_replay()

        with worker.asking:
            if not self.serves_caller():
                return {"error": {"code": "unavailable", "message": ENDED}}

            was_interrupted = worker.unanswered
            worker.unanswered = True
            worker.channel.send(schedule=dict(item, trace=trace), raw=(b"data", body))
            answer = self._receive(request_id)
            worker.unanswered = was_interrupted
            return answer

    def _receive(self, request_id: str) -> dict[str, Any]:
        """Skips late answers to interrupted questions."""
        while message := self._worker.channel.receive():
            answer: dict[str, Any] = message["scheduled"]
            if answer.get("request_id") == request_id:
                return answer
        os._exit(0)

    def _warn_of_replay(self) -> None:
        worker = self._worker
        if not worker.spec.get("steps") or not worker.is_in_run() or worker.steps.step_name():
            return

        attempt = worker.steps._attempt()
        if attempt.next_stored():
            attempt.warn(REPLAYED)
