# Alert rules for Belfry: name this file under rule_files in prometheus.yml. alerts_test.yml has their tests.
#
# The labels job and namespace tell one Belfry from another. Give each its own job, with a name that begins with "belfry".
# Only ready nodes speak for their cluster, since an isolated node shows old values.
groups:
  - name: belfry
    rules:
      - alert: BelfryDown
        # With service discovery the targets vanish, too. So the rule also remembers a Belfry for a day.
        expr: >
          group by (job, namespace) (up{job=~"belfry.*"} or last_over_time(belfry_ready[1d]))
          unless on (job, namespace) (belfry_ready == 1)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: No node of {{ $labels.job }} is ready, or Prometheus reaches none.
          action: Start the nodes. If they run, "belfry cluster status" says what is wrong and what to do.
      - alert: BelfryNodeIsolated
        expr: >
          avg by (job, namespace, instance) (belfry_member_alive) <= 0.5
          and on (job, namespace, instance) (belfry_ready == 0)
          and on (job, namespace) (belfry_ready == 1)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: The node {{ $labels.instance }} runs, but reaches no majority of the members.
          action: Check the network between it and the other nodes. They do its work meanwhile.
      # The next three rules wait, so that a restart or a short maintenance of one node raises no alert.
      - alert: BelfryNotReady
        expr: belfry_ready == 0 and on (job, namespace) (belfry_ready == 1)
        for: 10m
        labels: {severity: page}
        annotations:
          summary: The node {{ $labels.instance }} is not ready.
          action: Run "belfry cluster status". It says what is wrong and what to do.
      - alert: BelfryMemberDown
        expr: max by (job, namespace, member) (belfry_member_alive and on (job, namespace, instance) (belfry_ready == 1)) == 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: The member {{ $labels.member }} does not respond.
          action: Start it again. While most members run, the others do its work.
      - alert: BelfryNotScraped
        expr: >
          up{job=~"belfry.*"} == 0 and on (job, namespace) (belfry_ready == 1)
          or absent(belfry_ready) unless on () up{job=~"belfry.*"}
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: Prometheus does not reach {{ or $labels.instance "any Belfry" }}, so alerts about it are missing.
          action: Look at the page "Targets" of Prometheus. Check the address, the token and the certificate.
      - alert: BelfryClockWrong
        expr: max by (job, namespace, member) (abs(belfry_member_clock_offset_seconds)) > 0 or belfry_clock_behind_seconds > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A clock is wrong, or was ahead and schedules wait since then.
          action: Run "belfry cluster status". It names the node and says what to do.
      - alert: BelfryNoExecutor
        expr: max by (job, namespace, pool) (belfry_executors and on (job, namespace, instance) (belfry_ready == 1)) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: The pool {{ $labels.pool }} has no executor, so its runs wait.
          action: Start one with "belfry exec --pool {{ reReplaceAll "^app:(.*)" "$1 --app MODULE" $labels.pool }}".
      - alert: BelfryRunsWait
        # BelfryNoExecutor covers a pool without executors. The second part has no pool: it finds runs whose task no
        # executor has, and serves nodes before 0.7.0. It cannot tell these from a pool without executors, so it then fires, too.
        expr: >
          (max by (job, namespace, pool) (belfry_pool_oldest_seconds unless belfry_executors == 0) > 60)
          or (max by (job, namespace) (belfry_oldest_ready_seconds and on (job, namespace, instance) (belfry_ready == 1)) > 60
          unless on (job, namespace) (belfry_pool_oldest_seconds unless belfry_executors == 0) > 60)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A run{{ with $labels.pool }} of the pool {{ . }}{{ end }} has been due for {{ $value | humanizeDuration }} and has not started.
          action: Run "belfry run queues" and "belfry cluster executors". If all slots are busy and no run hangs, start another executor.
      - alert: BelfryOnHold
        expr: max by (job, namespace) (belfry_held and on (job, namespace, instance) (belfry_ready == 1)) == 1
        for: 15m
        labels: {severity: page}
        annotations:
          summary: Belfry is in recovery mode after a restore, and starts no runs.
          action: Check what is overdue, then run "belfry cluster resume --overdue run" or "--overdue skip".
      - alert: BelfryDiskLow
        expr: belfry_disk_free_bytes < 4 * belfry_disk_reserve_bytes
        labels: {severity: page}
        annotations:
          summary: The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B left.
          action: Make room. When only the reserve is left, the node stores nothing new.
      - alert: BelfryDiskFills
        expr: belfry_disk_full_in_seconds < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: At last week's growth the disk of {{ $labels.instance }} is full in {{ $value | humanizeDuration }}.
          action: Set a retention with "belfry history set", or free some space.
      - alert: BelfryDiskSlow
        # The share of the time also finds a disk that is slow now and then. Nodes that are not ready count, too, since a slow
        # disk may be the cause.
        expr: max by (job, namespace, member) (avg_over_time(belfry_member_disk_slow[15m])) > 0.3
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The disk of the member {{ $labels.member }} is slow.
          action: Run "belfry cluster status". Stop other heavy writers, or move the data directory to a faster disk.
      - alert: BelfryStreamPurged
        expr: max by (job, namespace) (belfry_problem{kind="stream_purged"}) == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Another program has purged the event stream of {{ $labels.job }}, so no node can start on it.
          action: Keep the nodes running. "belfry cluster status" says how to repair the stream.
      - alert: BelfryProblem
        # It leaves out the kinds that have an alert of their own, so it covers the new kinds of later releases.
        expr: >
          max by (job, namespace, kind) (
          belfry_problem{kind!~"not_ready|member_down|clock_offset|no_executor|recovery_mode|disk_low|disk_fills|stream_purged|certificate_expired"}
          and on (job, namespace, instance) (belfry_ready == 1)) == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has a problem: {{ $labels.kind }}."
          action: Run "belfry cluster status". It says what is wrong and what to do.
      - alert: BelfryBackupOld
        # 26 hours suit a daily backup.
        expr: time() - (max by (job, namespace) (belfry_last_backup_timestamp_seconds) > 0) > 26 * 3600
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The last backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old.
          action: Run "belfry backup FILE", and find out why the regular backup has stopped.
      - alert: BelfryNoBackup
        # The range bridges a restart, which would begin the day again.
        expr: max by (job, namespace) (last_over_time(belfry_last_backup_timestamp_seconds[30m])) == 0
        for: 1d
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has never been backed up."
          action: Start a node with --backup-dir, or run "belfry backup FILE" each day.
      - alert: BelfryCertificateExpires
        expr: belfry_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires within 14 days.
          action: Replace the files of --tls-cert and --tls-key. The node reads them again without a restart.
      - alert: BelfryCertificateExpiresToday
        expr: belfry_certificate_expiry_timestamp_seconds - time() < 86400
        labels: {severity: page}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires within a day. Callers then refuse the node.
          action: Replace the files of --tls-cert and --tls-key. The node reads them again without a restart.
      - alert: BelfryRunsFail
        expr: sum by (job, namespace, function, status) (increase(belfry_runs_total{status=~"failed|timed_out"}[10m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Runs of {{ $labels.function }} ended as {{ $labels.status }}."
          action: Run "belfry run list --function NAME --status Failed", then "belfry run logs ID".
      - alert: BelfryRuleFails
        expr: max by (job, namespace, rule) (increase(belfry_rule_failures_total[10m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: The rule {{ $labels.rule }} could not act on a message.
          action: Run "belfry rule messages NAME". It shows the messages with their errors. After the fix, use "belfry rule replay".
      - alert: BelfryHookRefuses
        expr: sum by (job, namespace, hook, reason) (increase(belfry_hook_refusals_total{hook!=""}[10m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The webhook {{ $labels.hook }} refuses deliveries: {{ $labels.reason }}."
          action: Run "belfry run failures". Fix the cause, then resend them from the vendor.
      - alert: BelfryPauseDropsMessages
        expr: sum by (job, namespace, rule) (increase(belfry_messages_dropped_total{reason="paused"}[10m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: The paused rule {{ $labels.rule }} drops messages.
          action: Resume it, or run "belfry rule pause NAME --keep-messages". Then resend them.
      - alert: BelfryWorkNotDone
        expr: max by (job, namespace, kind) (belfry_attention{kind!="backup"}) > 0 # BelfryProblem covers backups
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} runs, due times or messages need attention: {{ $labels.kind }}."
          action: Run "belfry run failures". It names each cause and its remedy.
      - alert: BelfryWorkNotExamined
        expr: min by (job, namespace) (belfry_attention_incomplete) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: The backlog is too large to tell whether some of it is blocked.
          action: Run "belfry run failures" and "belfry limit list". Check that the backlog drains.
