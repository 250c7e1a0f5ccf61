"""Declines a run that only another version of its task may take. See node/scheduler/task_version.go."""

from __future__ import annotations

import ast
import hashlib
import inspect
import sys
from contextlib import suppress
from functools import lru_cache
from inspect import Parameter
from typing import Any

from valstorm._application import Application
from valstorm._own_code import is_own_file
from valstorm._replay.patches import last_release
from valstorm._tasks import model_fields

from belfry_shim.code.kinds import Declined, Message


def check(part: Application, own: Message, spec: Message) -> None:
    """Raises Declined. If no version may take the run, it returns: the task then fails as its framework does."""
    task = own["name"]
    data = spec["data"] or {}
    others = spec["other_versions"]

    def has_wrong_kind(version: Message) -> bool:
        return bool(spec.get("runs_per_worker")) and not version.get("is_async")

    def may_take(version: Message) -> bool:
        try:
            arguments = part.bind(task, data, _signature(version["signature"])).arguments
            if version.get("types_hash", "") == own.get("types_hash", ""):  # only its code knows other types
                part.check_values(task, data)
            return not has_wrong_kind(version) and not _drops_fields(version, [own, *others], arguments)
        except Exception:
            return False

    if all(_terms(version) == _terms(own) for version in others) or may_take(own):
        check_patches(spec)
        return

    unfit = [version["id"] for version in others if not may_take(version)]
    if len(unfit) < len(others):
        raise Declined("NotAsync" if has_wrong_kind(own) else "InvalidArguments", [spec["app_digest"], *unfit])


def check_patches(spec: Message) -> None:
    """Leaves a run to the release that has taken its last patch, while that release runs. This one may be older, and
    would skip the later places of the patch. A replay would show that only after code has run."""
    release = last_release(spec.get("steps", []))
    others = [version["id"] for version in spec["other_versions"]]

    if release in others:
        others.remove(release)
        raise Declined("PatchedElsewhere", [spec["app_digest"], *others])


def code_hash() -> str:
    """Covers the imported modules of the application, wherever they are installed."""
    digest = hashlib.sha256()
    for _, module in sorted(sys.modules.copy().items()):
        path = inspect.getattr_static(module, "__file__", None)  # getattr would load a lazy module
        if isinstance(path, str) and path.endswith(".py") and is_own_file(path):
            with suppress(OSError), open(path, "rb") as file:
                digest.update(file.read())
    return digest.hexdigest()


def _terms(version: Message) -> tuple[str, str, bool]:
    return version["signature"], version.get("types_hash", ""), bool(version.get("is_async"))


def _drops_fields(version: Message, known: list[Message], arguments: Message) -> bool:
    """Whether the models of a version would ignore a part of the arguments that those of another version read."""
    fields = version.get("model_fields", "")
    missing = {field for other in known for field in other.get("model_fields", "").split()}.difference(fields.split())
    return fields != model_fields.ALL and bool(missing) and not missing.isdisjoint(model_fields.used_in(arguments))


@lru_cache(maxsize=256)
def _signature(text: str) -> inspect.Signature:
    """Reads the text of signature_of, and evaluates none of it. One that is not Python takes all arguments."""
    try:
        definition: Any = ast.parse("def task(%s): pass" % text).body[0]
        return inspect.Signature(_parameters(definition.args))
    except (SyntaxError, ValueError):
        return _signature("*args, **kwargs")


def _parameters(args: ast.arguments) -> list[Parameter]:
    positional = args.posonlyargs + args.args
    optional = positional[len(positional) - len(args.defaults):]
    optional += [arg for arg, default in zip(args.kwonlyargs, args.kw_defaults) if default]

    by_kind: dict[Any, list[Any]] = {
        Parameter.POSITIONAL_ONLY: args.posonlyargs, Parameter.POSITIONAL_OR_KEYWORD: args.args,
        Parameter.VAR_POSITIONAL: [args.vararg], Parameter.KEYWORD_ONLY: args.kwonlyargs,
        Parameter.VAR_KEYWORD: [args.kwarg],
    }
    return [
        Parameter(arg.arg, kind, default=None if arg in optional else Parameter.empty)
        for kind, group in by_kind.items() for arg in group if arg
    ]
