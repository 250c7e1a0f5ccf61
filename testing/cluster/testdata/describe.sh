#!/bin/sh
# Stands in for the Python of belfry apply, whose last argument is the file for the result.
shift $(($# - 1))
exec cp described.json "$1"
