"""Stores the arguments of a call by name, so that limits, searches and forms see them.

Django's results tell args from kwargs, so the data also lists the keys of the positional arguments."""

from __future__ import annotations

import inspect
from typing import Any

from valstorm._parameters import read_signature
from valstorm.client._request import Record

POSITIONAL = "_django_args"  # as in node/record/signature

_PREFIX = "_django_"
_KEYS = {"current_user": _PREFIX + "current_user"}  # Belfry refuses this name in data
_NAMES = {key: name for name, key in _KEYS.items()}


def parameters_of(task: Any) -> list[inspect.Parameter]:
    """Returns the parameters that a caller fills."""
    parameters = list(read_signature(task.func).parameters.values())
    return parameters[1:] if task.takes_context else parameters


def data_of(task: Any, args: list[Any], kwargs: Record) -> Record:
    """Like Django, it does not compare the arguments with the parameters, since a decorator may add some."""
    if any(name.startswith(_PREFIX) for name in kwargs):
        raise TypeError("keyword arguments that begin with %s are reserved: choose another name" % _PREFIX)

    keys = [_PREFIX + str(position) for position in range(len(args))]
    for position, parameter in enumerate(parameters_of(task)[:len(args)]):
        if parameter.kind < parameter.VAR_POSITIONAL and parameter.name not in kwargs:
            keys[position] = _KEYS.get(parameter.name, parameter.name)

    data = dict(zip(keys, args))
    data.update({_KEYS.get(name, name): value for name, value in kwargs.items()})
    if keys:
        data[POSITIONAL] = keys
    return data


def arguments_of(data: Record) -> tuple[list[Any], Record]:
    """People edit data. If a positional argument is missing, the later ones are passed by name."""
    rest = dict(data)
    keys = rest.pop(POSITIONAL, None)

    args = []
    for key in keys if isinstance(keys, list) else ():
        if not isinstance(key, str) or key not in rest:
            break
        args.append(rest.pop(key))
    return args, {_NAMES.get(key, key): value for key, value in rest.items()}
