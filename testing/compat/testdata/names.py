"""Lists what the package valstorm offers: names, attributes, and the arguments of calls."""

import importlib
import inspect
import pkgutil
import sys
import typing

import valstorm

# These import a library that this Python may not have. make libraries uses their names.
INTEGRATIONS = {"valstorm.celery", "valstorm.django"}


def public(thing):
    return [name for name in dir(thing) if not name.startswith("_") and not hasattr(BaseException, name)]


def is_foreign(name, thing):
    """Whether a module only imports the name from the standard library, where it differs between versions of Python."""
    libraries = [module for path, module in sys.modules.items() if not path.startswith(("valstorm", "belfry_shim"))]
    return any(getattr(library, "__dict__", {}).get(name, library) is thing for library in libraries)


def show_call(path, function):
    try:
        arguments = inspect.signature(function).parameters.values()
    except ValueError:  # a class without a constructor of its own
        return
    arguments = [a for a in arguments if a.kind not in (a.VAR_POSITIONAL, a.VAR_KEYWORD)]
    print("%s(%s)" % (path, ", ".join(a.name for a in arguments if a.default is a.empty)))
    for argument in arguments:
        if argument.default is not argument.empty:
            print("%s(%s=)" % (path, argument.name))


modules = [valstorm]
for found in pkgutil.iter_modules(valstorm.__path__, "valstorm."):
    if "._" not in found.name and found.name not in INTEGRATIONS:
        modules.append(importlib.import_module(found.name))
for module in modules:
    for name in public(module):
        thing = getattr(module, name)
        if inspect.ismodule(thing) or isinstance(thing, typing.TypeVar) or is_foreign(name, thing):
            continue
        path = module.__name__ + "." + name
        print(path)
        if callable(thing):
            show_call(path, thing)
        if not inspect.isroutine(thing):
            for attribute in public(thing):
                print(path + "." + attribute)
