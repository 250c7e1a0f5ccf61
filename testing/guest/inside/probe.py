"""A function that shows what its sandbox allows."""

import os
import socket


def execute(current_user: object, expression: str, **kwargs: object) -> str:
    try:
        return repr(eval(expression, {"os": os, "socket": socket}))
    except OSError as error:
        return f"{type(error).__name__}: {error}"
