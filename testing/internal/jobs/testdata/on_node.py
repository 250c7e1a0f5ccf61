"""Runs the cells of a way on a node, one after the other. The way has its own executor with one slot."""

from __future__ import annotations

import subprocess
import sys
import venv
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from valstorm.client import BelfryError, Client

import sources
from cell import FILE_SECRET, PATIENCE, SECRET, Cell, until
from table import CANCELED, REFUSED, completed, failed
from ways import Way

belfry = Client(timeout=PATIENCE)


class NodeCell(Cell):
    def perform(self) -> None:
        try:
            self._configure()
            self.row.script(self)
        except BelfryError as error:
            if error.code not in ("invalid", "invalid_code", "illegal_transition"):
                raise
            self.output = str(error)
            self.note(REFUSED)

    def _configure(self) -> None:
        settings = self.way.settings | self.row.settings
        if self.row.has_handler:
            self._store(self.function + "_handler", settings)
            settings["on_failure"] = self.function + "_handler"
        self._store(self.function, settings)

    def _store(self, name: str, settings: dict[str, Any]) -> None:
        if self.way.code == "stored":
            code = sources.stored(self.row, self.form, self.folder)
            secrets = ["STORED_SECRET", "FILE_SECRET"]
            belfry.function.create(name=name, code=code, pool=_pool(self.way), env=secrets, **settings)
        elif self.way.code != "typed":
            belfry.function.update(name, **settings)

    def run(self, signal: bool = False, **data: Any) -> None:
        self.start(**data)
        if signal:
            self.signal()
        self.end()

    def update(self, **settings: Any) -> None:
        belfry.function.update(self.function, **settings)

    def start(self, **data: Any) -> None:
        item = belfry.item.create(name=self.name, function=self.function, key=self.function, after="0s", data=data)
        self.runs.append(until(lambda: belfry.item.get(item["id"]).get("run")))

    def waits(self) -> bool:
        """Returns when the run waits for a signal, or has ended."""
        def settled() -> Any:
            run = belfry.run.get(self.runs[-1])
            is_waiting = "wait for go" in run.get("waiting", {}).values()
            return run if is_waiting or run["status"] in ("Completed", "Failed") else None

        return until(settled)["status"] not in ("Completed", "Failed")

    def signal(self) -> None:
        if self.waits():
            belfry.run.signal(key=self.function, name="go", data="yes")

    def cancel(self) -> None:
        belfry.run.cancel(self.runs[-1])

    def rerun(self, **fields: Any) -> None:
        self.runs.append(belfry.run.retry(self.runs[-1], **fields)["id"])

    def end(self) -> None:
        belfry.wait(self.runs[-1], PATIENCE)
        if self.row.has_handler:
            until(lambda: "handled" in str(self.story()))

        run = belfry.run.get(self.runs[-1])
        self.output = "\n".join(line["text"] for line in run.get("logs") or ())

        if run["status"] == "Completed":
            self.note(completed(run.get("result")))
        elif run["status"] == "Failed":
            self.traceback = run["error"].get("traceback") or run["error"]["message"]
            self.note(failed(run["error"]["type"]))
        else:
            self.note(CANCELED)


def deploy(way: Way, cells: list[Cell], folder: Path, program: str) -> None:
    """Stores the secret, and the way's application if it has one."""
    belfry.secret.set(name="STORED_SECRET", value=SECRET)
    if way.code == "stored":
        return

    home = folder
    if way.name == "installed":
        venv.create(folder / ".venv", system_site_packages=True, symlinks=True)
        home = next(folder.glob(".venv/lib/*/site-packages"))
    sources.write_application(way, [(cell.row, cell.form) for cell in cells], folder, home)

    applied = subprocess.run([program, "apply", *_flags(way, folder)], capture_output=True, text=True)
    assert applied.returncode == 0, applied.stdout + applied.stderr


@contextmanager
def executor(way: Way, folder: Path, program: str, data: str) -> Iterator[None]:
    secrets = folder / "secrets.env"
    secrets.touch(0o600)
    secrets.write_text(f"FILE_SECRET={FILE_SECRET}\n")

    flags = _flags(way, folder)
    flags += ["--name", _pool(way), "--data", data, "--slots", "1", "--secrets-file", secrets, "--grace", "30s"]
    log = folder / "executor.log"
    with subprocess.Popen([program, "exec", *flags], stdout=subprocess.PIPE, stderr=log.open("w")) as process:
        try:
            assert process.stdout.readline().startswith(b"ready"), log.read_text()
            yield
        finally:
            process.terminate()


def _pool(way: Way) -> str:
    return way.name.replace("_", "-")


def _flags(way: Way, folder: Path) -> list[str | Path]:
    if way.code == "stored":
        return ["--python", sys.executable, "--pool", _pool(way), "--sandbox", "process"]

    python = folder / ".venv/bin/python" if way.name == "installed" else sys.executable
    return ["--python", python, "--app", sources.package_of(way) + ".main"]
