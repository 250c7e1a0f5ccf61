# Written by make generate. Change the table of operations in node/api instead.

# The field of a page with its records, and the field of the request that takes "next".
PAGES = {
    "function.list": ("records", "cursor"),
    "function.versions": ("versions", "cursor"),
    "trigger.list": ("records", "cursor"),
    "trigger.ledger": ("rows", "cursor"),
    "item.list": ("records", "cursor"),
    "item.search": ("records", "cursor"),
    "rule.list": ("records", "cursor"),
    "hook.list": ("records", "cursor"),
    "limit.list": ("records", "cursor"),
    "calendar.list": ("records", "cursor"),
    "automation.list": ("records", "cursor"),
    "user.list": ("records", "cursor"),
    "run.list": ("records", "cursor"),
    "run.search": ("records", "cursor"),
    "audit.events": ("events", "after"),
}

# These may return their count in parts.
COUNTS = {
    "function.count",
    "trigger.count",
    "item.count",
    "rule.count",
    "hook.count",
    "limit.count",
    "calendar.count",
    "automation.count",
    "user.count",
    "run.count",
}

# These change all records that their filters select.
BULK = {
    "trigger.pause_many",
    "trigger.resume_many",
    "trigger.delete_many",
    "item.update_many",
    "item.cancel_many",
    "run.cancel_many",
    "run.retry_many",
}
