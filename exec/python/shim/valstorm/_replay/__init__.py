"""Replays the steps of a run: in a worker, and in valstorm.testing.

steps       the steps of a run: replayed, stored, and waits that end the attempt
failures    how a replay that differs ends the run
within      the step within which code runs, also in threads
loops       the event loop of async steps
inputs      what a step is given, for a rehearsal

order       the turns in which the steps of threads and tasks return
activity    whether other threads still work
pause       waiting, for threads and tasks alike
completion  as_completed and wait, in the order of the journal
watch       which futures these report
jobs        the steps behind each future, and whether a timeout has passed them

comparison  fails a replay in which a race has changed what a step is given
races       where timing may have decided
fingerprint the checksums of what a step is given
values      the parts of that
known       which of them come from the data and the steps
"""
