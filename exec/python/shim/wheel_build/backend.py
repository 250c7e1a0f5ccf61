"""Builds the wheel of `belfry sdk` from a checkout, for pip and uv (PEP 517). wheel.go is its counterpart."""

from __future__ import annotations

import re
import subprocess
from base64 import urlsafe_b64encode
from hashlib import sha256
from pathlib import Path
from zipfile import ZipFile, ZipInfo

HERE = Path(__file__).resolve().parent
SHIM = HERE.parent
REPOSITORY = SHIM.parents[2]

UnsupportedOperation = NotImplementedError  # tells an installer to build the wheel directly


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise UnsupportedOperation("valstorm has no source distribution: build its wheel")


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    version = _version()
    info = f"valstorm-{version}.dist-info/"

    sources = sorted(path for path in (SHIM / "valstorm").rglob("*") if path.suffix in (".py", ".pyi", ".typed"))
    files = {path.relative_to(SHIM).as_posix(): path.read_bytes() for path in sources}
    files[info + "LICENSE"] = (SHIM / "LICENSE").read_bytes()
    files[info + "METADATA"] = (HERE / "METADATA").read_bytes() % version.encode()
    files[info + "WHEEL"] = (HERE / "WHEEL").read_bytes()

    record = "".join(f"{path},sha256={_digest(content)},{len(content)}\n" for path, content in files.items())
    files[info + "RECORD"] = f"{record}{info}RECORD,,\n".encode()

    name = f"valstorm-{version}-py3-none-any.whl"
    with ZipFile(Path(wheel_directory, name), "w") as wheel:
        for path, content in files.items():
            entry = ZipInfo(path)
            entry.external_attr = 0o100644 << 16
            wheel.writestr(entry, content)
    return name


def _digest(content: bytes) -> str:
    return urlsafe_b64encode(sha256(content).digest()).rstrip(b"=").decode()


def _version() -> str:
    """The program's version in the form of PEP 440."""
    source = (REPOSITORY / "cli/version.go").read_text("utf-8")
    release: str = re.findall(r'const release = "(.+)"', source)[0]

    number, is_development, _ = release.partition("-dev")
    if is_development:
        return number + ".dev0" + _commit()
    return release.replace("-rc.", "rc")


def _commit() -> str:
    """The commit and its date, such as "+1c2c33a.2027.1.5". It is "" in a copy without git."""
    if not (REPOSITORY / ".git").exists():
        return ""

    show = ["git", "show", "-s", "--no-show-signature", "--format=%h-%cs"]
    parts = subprocess.check_output(show, cwd=REPOSITORY, text=True).strip().split("-")
    if subprocess.call(["git", "diff", "--quiet", "HEAD"], cwd=REPOSITORY):
        parts.append("modified")

    return "+" + ".".join(str(int(part)) if part.isdigit() else part for part in parts)
