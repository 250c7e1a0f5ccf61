"""valstorm.attach and valstorm.open, in play."""

from __future__ import annotations

import gzip
import io
import mmap
import os
import random
import tempfile
import tracemalloc
import unittest
import zipfile
from pathlib import Path
from typing import Any, Callable
from unittest.mock import patch

import valstorm
from valstorm._file_transfer import CHUNK, upload
from valstorm.testing import file, play
from valstorm.testing._files import _stored

CONTENT = random.Random(1).randbytes(2 * CHUNK + 7)


def in_run(code: Callable[[], Any]) -> Any:
    return play(lambda current_user: code()).result


class Attach(unittest.TestCase):
    def test_a_later_step_reads_the_file(self) -> None:
        def execute(current_user: Any) -> Any:
            report = valstorm.step("build", lambda: valstorm.attach("a.bin", CONTENT))
            valstorm.sleep("1d")
            return valstorm.step("read", lambda: valstorm.open(report).read() == CONTENT)

        played = play(execute)
        self.assertTrue(played.result)
        self.assertEqual(played.files, {"a.bin": CONTENT})

    def test_each_form_of_content_gives_the_same_reference(self) -> None:
        for content in (b"", CONTENT[:CHUNK], CONTENT):
            with tempfile.NamedTemporaryFile() as written:
                written.write(content)
                forms: list[Any] = [written, written.name, Path(written.name), bytearray(content), io.BytesIO(content)]
                written.flush()
                for form in forms:
                    self.assertEqual(file("a", form), file("a", content))
                self.assertEqual(written.tell(), len(content))

    def test_mistakes_say_what_to_do(self) -> None:
        for name in ("", "..", "a/b", "a\\b", "a\n", "\udc80", "ä" * 128):
            self.assertRaisesRegex(ValueError, "without slashes", file, name, b"")
        for content in (None, {}, io.StringIO("a")):
            self.assertRaisesRegex(TypeError, "a path, bytes or a binary file", file, "a", content)
        for text in ("a,b\n", "a,b\n" * 5000):
            self.assertRaisesRegex(FileNotFoundError, r"text\.encode", file, "a", text)

        self.assertRaisesRegex(ValueError, "not a regular file", file, "a", ".")
        self.assertRaisesRegex(TypeError, "not a reference", valstorm.open, "a.csv")
        self.assertRaisesRegex(RuntimeError, "play", valstorm.attach, "a", b"")

    def test_a_file_that_cannot_be_read_twice_says_what_to_do(self) -> None:
        read_end, write_end = os.pipe()
        with open(read_end, "rb") as reader, open(write_end, "wb") as writer:
            self.assertRaisesRegex(ValueError, r"pass content\.read", file, "a", reader)
            self.assertRaisesRegex(ValueError, "close it, and pass its path", file, "a", writer)

    def test_import_star_keeps_the_builtin_open(self) -> None:
        self.assertNotIn("open", valstorm.__all__)

    def test_memory_does_not_grow_with_the_size(self) -> None:
        def ask(request: dict[str, Any], chunk: bytes) -> dict[str, Any]:
            return {"file": {"id": "a"} if request["chunk"] == 19 else {"next": request["chunk"] + 1}}

        def read() -> None:
            with valstorm.open(reference) as opened:
                while opened.read(65536):
                    pass

        reference = file("a", bytes(20 * CHUNK))
        with tempfile.TemporaryFile() as large:
            large.truncate(20 * CHUNK)
            tracemalloc.start()
            self.addCleanup(tracemalloc.stop)
            upload(ask, "a", large)
            in_run(read)
        self.assertLess(tracemalloc.get_traced_memory()[1], 10 * CHUNK)


class Counted(io.BytesIO):
    taken = 0

    def read(self, size: int | None = -1) -> bytes:
        data = super().read(size)
        self.taken += len(data)
        return data


class Limit(unittest.TestCase):
    def attach(self, content: Any, answer: dict[str, Any] | None = None) -> dict[str, Any]:
        def ask(request: dict[str, Any], chunk: bytes) -> dict[str, Any]:
            if "sha256" in request:
                return {"file": {"id": "a"}}
            return answer or {"file": {"size_max": len(CONTENT)}}

        return upload(ask, "a", content)

    def assert_refused(self, content: Any) -> None:
        with self.assertRaisesRegex(valstorm.FileError, "--max-file-size") as raised:
            self.attach(content)
        self.assertEqual(raised.exception.code, "too_large")

    def test_a_larger_file_is_refused_before_it_is_read(self) -> None:
        large = Counted(CONTENT + b"!")
        large.seek(5)

        self.assert_refused(large)
        self.assertLess(large.taken, 10)
        self.assertEqual(large.tell(), 5)
        self.assert_refused(CONTENT + b"!")

    def test_a_stream_of_unknown_size_is_read_only_to_the_limit(self) -> None:
        packed = Counted(gzip.compress(CONTENT * 5, 0))
        with gzip.open(packed) as stream:
            self.assert_refused(stream)
        self.assertLess(packed.taken, len(CONTENT) + CHUNK)

    def test_a_file_up_to_the_limit_is_attached(self) -> None:
        for size in (1, CHUNK + 1, len(CONTENT)):
            content = bytes(size)
            with mmap.mmap(-1, size) as mapped, gzip.open(io.BytesIO(gzip.compress(content))) as stream:
                for form in (content, io.BytesIO(content), mapped, stream):
                    self.assertEqual(self.attach(form)["size"], size)

    def test_a_refused_question_names_no_limit(self) -> None:
        refusal = {"error": {"code": "invalid", "message": "not the name of a file"}}
        self.assertEqual(self.attach(CONTENT, refusal)["size"], len(CONTENT))


class Open(unittest.TestCase):
    def test_zipfile_seeks_in_it(self) -> None:
        packed = io.BytesIO()
        with zipfile.ZipFile(packed, "w") as archive:
            archive.writestr("a", CONTENT)

        reference = file("a.zip", packed.getvalue())
        self.assertTrue(in_run(lambda: zipfile.ZipFile(valstorm.open(reference)).read("a") == CONTENT))

    def test_damage_is_found_also_behind_a_seek(self) -> None:
        reference = file("a", CONTENT)
        damage = patch.dict(_stored, {reference["belfry_file"]: CONTENT[:CHUNK] + bytes(CHUNK) + CONTENT[-7:]})

        def read() -> None:
            opened = valstorm.open(reference)
            opened.seek(-1, io.SEEK_END)
            with damage:
                self.assertRaisesRegex(valstorm.FileError, "does not match", opened.read)

            opened = valstorm.open(reference)
            opened.read()
            opened.seek(CHUNK)
            with damage:
                self.assertRaisesRegex(valstorm.FileError, "does not match", opened.read, 1)

        in_run(read)

    def test_a_changed_reference_is_refused(self) -> None:
        for name, value, code in (("size", 0, "invalid"), ("sha256", "", "invalid"), ("belfry_file", "x", "not_found")):
            with self.assertRaises(valstorm.FileError) as raised:
                in_run(lambda: valstorm.open({**file("a", b"abc"), name: value}))
            self.assertEqual(raised.exception.code, code)
