"""Reads the signatures of other people's functions."""

from __future__ import annotations

import inspect
import sys
from typing import Any, Callable


def read_signature(function: Callable[..., Any]) -> inspect.Signature:
    """From Python 3.14 on, an annotation may name what only type checkers import. It arrives as a ForwardRef."""
    if sys.version_info >= (3, 14):
        from annotationlib import Format

        return inspect.signature(function, annotation_format=Format.FORWARDREF)
    return inspect.signature(function)
