"""The name of the user that a worker runs as. Workers' own users, and those of many containers, have no
name on the machine. Code asks for one, so this module provides it."""

import grp
import os
import pwd

NAME = "belfry"


def name_of(uid):
    """Returns the name of a user on this machine, or None."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return None


def variables(name):
    """Returns the environment variables in which programs look for the name of the user. If name is None,
    they have NAME, and Python's pwd and grp return that, too."""
    if name is None:
        name = NAME
        home = lambda: os.environ.get("HOME", "/")  # noqa: E731
        _know(pwd, "getpwuid", os.getuid, lambda: pwd.struct_passwd((NAME, "x", os.getuid(), os.getgid(), "", home(), "/bin/sh")))
        _know(grp, "getgrgid", os.getgid, lambda: grp.struct_group((NAME, "x", os.getgid(), [])))
    return {"USER": name, "LOGNAME": name}


def _know(module, function, own, entry):
    """Makes a function of pwd or grp return `entry()` for our own id, if the machine has no entry."""
    look_up = getattr(module, function)

    def known(number):
        try:
            return look_up(number)
        except KeyError:
            if number != own():
                raise
            return entry()

    setattr(module, function, known)
