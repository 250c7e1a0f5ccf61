"""Packs the belfry program as a wheel. The wheel goes beside that of valstorm, whose version it takes and requires."""

import argparse
from base64 import urlsafe_b64encode
from hashlib import sha256
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

LICENSE = Path(__file__).resolve().parents[2] / "LICENSE"

# Without cgo the program needs no C library, so one wheel serves glibc and musl. Go 1.27 needs macOS 13.
PLATFORM_TAGS = {
    "linux/amd64": ["manylinux2014_x86_64", "manylinux_2_17_x86_64", "musllinux_1_1_x86_64"],
    "linux/arm64": ["manylinux2014_aarch64", "manylinux_2_17_aarch64", "musllinux_1_1_aarch64"],
    "darwin/amd64": ["macosx_13_0_x86_64"],
    "darwin/arm64": ["macosx_13_0_arm64"],
    "windows/amd64": ["win_amd64"],
}

METADATA = """\
Metadata-Version: 2.1
Name: belfry
Version: {version}
Summary: Runs your Python functions when they are due
Home-page: https://github.com/belfryhq/belfry
License: Apache-2.0
Requires-Python: >=3.9
Requires-Dist: valstorm=={version}
Description-Content-Type: text/markdown

The `belfry` program: a scheduler, its storage, workers and a web UI. `belfry docs` shows the manual.
"""

WHEEL = """\
Wheel-Version: 1.0
Generator: belfry
Root-Is-Purelib: false
"""


def write_wheel(program: Path, target: str, valstorm: Path) -> Path:
    """Returns the path of the wheel. The same program gives the same bytes, since the entries have a fixed date."""
    version = valstorm.name.split("-")[1]
    tags = PLATFORM_TAGS[target]
    info = f"belfry-{version}.dist-info"
    script = f"belfry-{version}.data/scripts/belfry" + (".exe" if target.startswith("windows/") else "")

    files = {
        script: program.read_bytes(),
        f"{info}/LICENSE": LICENSE.read_bytes(),
        f"{info}/METADATA": METADATA.format(version=version).encode(),
        f"{info}/WHEEL": (WHEEL + "".join(f"Tag: py3-none-{tag}\n" for tag in tags)).encode(),
    }
    record = "".join(f"{name},sha256={digest(content)},{len(content)}\n" for name, content in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()

    path = valstorm.with_name(f"belfry-{version}-py3-none-{'.'.join(tags)}.whl")
    with ZipFile(path, "w") as wheel:
        for name, content in files.items():
            entry = ZipInfo(name)
            entry.external_attr = (0o100755 if name == script else 0o100644) << 16
            wheel.writestr(entry, content, ZIP_DEFLATED)
    return path


def digest(content: bytes) -> str:
    return urlsafe_b64encode(sha256(content).digest()).rstrip(b"=").decode()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="built with CGO_ENABLED=0")
    parser.add_argument("target", choices=PLATFORM_TAGS, help="the program's GOOS/GOARCH")
    parser.add_argument("valstorm", type=Path, help="the wheel that belfry sdk has written")
    args = parser.parse_args()

    if not args.valstorm.match("valstorm-*.whl"):
        parser.error(f"{args.valstorm} is not the wheel of valstorm: write it with belfry sdk")
    print(write_wheel(args.program, args.target, args.valstorm))


if __name__ == "__main__":
    main()
