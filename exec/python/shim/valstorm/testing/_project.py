"""What a function includes, found as cli/project finds it."""

from __future__ import annotations

import codecs
import re
import sys
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path, PurePosixPath
from typing import Any

Table = dict[str, Any]

MANIFEST = "belfry.toml"

_BLOCK = re.compile(r"(?m)^# /// script\s*\n((?:#.*\n)+?)# ///")


class Project:
    """The project around a function's file. Without a manifest, that is the file's folder."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.root = next((folder for folder in file.parents if (folder / MANIFEST).exists()), file.parent)

        manifest = self.root / MANIFEST
        self.manifest = _parse(manifest, _read(manifest)) if manifest.exists() else {}
        self.source_root = self.root / _clean(self.manifest.get("source_root", "."))
        self.patterns = [_pattern(given) for given in self.manifest.get("exclude", ())]

    def included(self) -> Iterator[tuple[str, Path]]:
        """Yields each name of the function's `include`, or of the default one, with the folder that has it."""
        names = self._table().get("include")
        folders = self._upwards(self.source_root)
        if names is None:
            names = self.manifest.get("defaults", {}).get("include", ())
        else:
            folders = self._upwards(self.file.parent) + folders

        for name in map(_clean, names):
            found = [folder for ending in ("", ".py") for folder in folders if (folder / (name + ending)).exists()]
            if found:
                yield name, found[0]

    def settings(self) -> Table:
        return {**self.manifest.get("defaults", {}), **self._table()}

    def excludes(self, path: Path) -> bool:
        paths = [path.relative_to(top).parts for top in (self.root, self.source_root) if path.is_relative_to(top)]
        return any(_matches(pattern, parts) for pattern in self.patterns for parts in paths)

    def _upwards(self, start: Path) -> list[Path]:
        return [folder for folder in (start, *start.parents) if folder.is_relative_to(self.root)]

    def _table(self) -> Table:
        """The keys of the function: those in the manifest, or those of its block."""
        for table in self.manifest.get("function", ()):
            if self.root / _clean(table.get("file", "")) == self.file:
                return dict(table)

        block = _BLOCK.search(_read(self.file))
        if not block or "belfry" not in block[1]:
            return {}
        return dict(_parse(self.file, re.sub(r"(?m)^# ?", "", block[1])).get("tool", {}).get("belfry", {}))


def _pattern(given: str) -> tuple[str, ...]:
    parts = tuple(_clean(given).lstrip("/").replace("[^", "[!").split("/"))
    anchored = "/" in given.replace("\\", "/").rstrip("/")
    return parts if anchored else ("**", *parts)


def _matches(pattern: tuple[str, ...], parts: tuple[str, ...]) -> bool:
    """Whether the pattern matches a path, or one of the folders above it."""
    if not pattern or not parts:
        return not pattern
    if pattern[0] == "**":
        return _matches(pattern[1:], parts) or _matches(pattern, parts[1:])
    return fnmatchcase(parts[0], pattern[0]) and _matches(pattern[1:], parts[1:])


def _clean(given: str) -> str:
    return str(PurePosixPath(given.replace("\\", "/")))


def _parse(path: Path, text: str) -> Table:
    """Prefers tomli: like belfry apply it reads TOML 1.1, which tomllib does only from Python 3.15 on."""
    try:
        from tomli import loads
    except ImportError:
        if sys.version_info < (3, 11):
            raise ImportError("Python 3.9 and 3.10 need tomli to read %s: run pip install tomli" % path) from None
        from tomllib import loads

    try:
        return dict(loads(text))
    except ValueError as error:
        advice = "run belfry apply DIR --dry-run, and if that accepts the file, pip install 'tomli>=2.4' for TOML 1.1"
        raise ValueError("%s has invalid TOML: %s: %s" % (path, error, advice)) from None


def _read(path: Path) -> str:
    raw = path.read_bytes()
    wide = raw.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return re.sub("\r\n?", "\n", raw.decode("utf-16" if wide else "utf-8-sig", "replace"))
