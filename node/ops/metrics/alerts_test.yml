# Tests of alerts.yml: promtool test rules alerts_test.yml
#
# Each test has two Belfrys. belfry-shop has a fault, and belfry-mail is healthy. Each compares all alerts that fire, so
# neither Belfry hides or triggers an alert of the other.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: all nodes are dead
    interval: 1m
    input_series:
      - {series: 'up{job="belfry-shop",instance="a"}', values: 1x4 0x55}
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x4 stale}
      - {series: 'up{job="belfry-shop",instance="b"}', values: 1x4 0x55}
      - {series: 'belfry_ready{job="belfry-shop",instance="b"}', values: 1x4 stale}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: &firing 'sum without (alertstate) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="BelfryDown",job="belfry-shop",severity="page"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="BelfryDown",job="belfry-shop",severity="page"}', value: 1}

  - name: no node was ever scraped
    interval: 1m
    input_series:
      - {series: 'up{job="belfry-shop",instance="a"}', values: 0x60}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="BelfryDown",job="belfry-shop",severity="page"}', value: 1}

  - name: the targets of one namespace vanish
    interval: 1m
    input_series:
      - {series: 'up{job="belfry-shop",instance="a",namespace="test"}', values: 1x4 stale}
      - {series: 'belfry_ready{job="belfry-shop",instance="a",namespace="test"}', values: 1x4 stale}
      - {series: 'up{job="belfry-shop",instance="a",namespace="prod"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-shop",instance="a",namespace="prod"}', values: 1x60}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="BelfryDown",job="belfry-shop",namespace="test",severity="page"}', value: 1}

  - name: the nodes run without a quorum
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 0x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="a",member="n3"}', values: 0x60}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BelfryDown",job="belfry-shop",severity="page"}', value: 1}

  - name: one node is isolated, and shows old values
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="a",member="n3"}', values: 0x60}
      - {series: 'up{job="belfry-shop",instance="c"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-shop",instance="c"}', values: 0x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="c",member="n1"}', values: 0x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="c",member="n2"}', values: 0x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="c",member="n3"}', values: 1x60}
      - {series: 'belfry_oldest_ready_seconds{job="belfry-shop",instance="c"}', values: 0+60x60}
      - {series: 'belfry_held{job="belfry-shop",instance="c"}', values: 1x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="c",pool="default"}', values: 0x60}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="BelfryNodeIsolated",job="belfry-shop",instance="c",severity="page"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BelfryNodeIsolated",job="belfry-shop",instance="c",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryNotReady",job="belfry-shop",instance="c",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryMemberDown",job="belfry-shop",member="n3",severity="page"}', value: 1}

  - name: one node stops, is away for eight minutes, and starts
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="a",member="n3"}', values: 1x2 0x7 1x49}
      - {series: 'up{job="belfry-shop",instance="c"}', values: 1x2 0x7 1x49}
      - {series: 'belfry_ready{job="belfry-shop",instance="c"}', values: 1 0 0 stale _x7 0 1x48}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="c",member="n1"}', values: 1x2 stale _x7 1x49}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="c",member="n3"}', values: 1x2 stale _x7 1x49}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 11m
        exp_samples: []
      - expr: *firing
        eval_time: 13m
        exp_samples: []

  - name: one node stays away
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-shop",instance="a",member="n3"}', values: 0x60}
      - {series: 'up{job="belfry-shop",instance="c"}', values: 0x60}
      - {series: 'belfry_ready{job="belfry-shop",instance="c"}', values: stale}
      - {series: 'up{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_alive{job="belfry-mail",instance="a",member="n3"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="BelfryMemberDown",job="belfry-shop",member="n3",severity="page"}', value: 1}
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="BelfryMemberDown",job="belfry-shop",member="n3",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryNotScraped",job="belfry-shop",instance="c",severity="ticket"}', value: 1}
    alert_rule_test:
      - alertname: BelfryNotScraped
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: belfry-shop, instance: c, severity: ticket}
            exp_annotations:
              summary: Prometheus does not reach c, so alerts about it are missing.
              action: Look at the page "Targets" of Prometheus. Check the address, the token and the certificate.

  - name: Prometheus has no job for Belfry
    interval: 1m
    input_series:
      - {series: 'up{job="postgres",instance="a"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="BelfryNotScraped",severity="ticket"}', value: 1}

  - name: the last backup is old, until the next one
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x1700}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x1700}
      - {series: 'belfry_last_backup_timestamp_seconds{job="belfry-shop",instance="a"}', values: 60x1619 97200x80}
      - {series: 'belfry_last_backup_timestamp_seconds{job="belfry-mail",instance="a"}', values: 0+60x1700}
    promql_expr_test:
      - expr: *firing
        eval_time: 26h
        exp_samples: []
      - expr: *firing
        eval_time: 26h20m
        exp_samples:
          - {labels: '{alertname="BelfryBackupOld",job="belfry-shop",severity="ticket"}', value: 1}
      - expr: *firing
        eval_time: 27h
        exp_samples: []

  - name: there never was a backup, and the node restarts
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x1700}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x1700}
      - {series: 'belfry_last_backup_timestamp_seconds{job="belfry-shop",instance="a"}', values: 0x600 stale _x2 0x1000}
      - {series: 'belfry_last_backup_timestamp_seconds{job="belfry-mail",instance="a"}', values: 0+60x1700}
    promql_expr_test:
      - expr: *firing
        eval_time: 23h
        exp_samples: []
      - expr: *firing
        eval_time: 27h
        exp_samples:
          - {labels: '{alertname="BelfryNoBackup",job="belfry-shop",severity="ticket"}', value: 1}

  - name: a certificate expires in 14 days, and is renewed
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_certificate_expiry_timestamp_seconds{job="belfry-shop",instance="a"}', values: 1210200x39 7776000x20}
      - {series: 'belfry_certificate_expiry_timestamp_seconds{job="belfry-mail",instance="a"}', values: 7776000x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="BelfryCertificateExpires",job="belfry-shop",instance="a",severity="ticket"}', value: 1}
      - expr: *firing
        eval_time: 40m
        exp_samples: []

  - name: a certificate expires today
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_certificate_expiry_timestamp_seconds{job="belfry-shop",instance="a"}', values: 80000x60}
      - {series: 'belfry_certificate_expiry_timestamp_seconds{job="belfry-mail",instance="a"}', values: 7776000x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="BelfryCertificateExpiresToday",job="belfry-shop",instance="a",severity="page"}', value: 1}

  - name: work needs attention
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_attention{job="belfry-shop",instance="a",kind="overdue"}', values: 3x60}
      - {series: 'belfry_attention{job="belfry-mail",instance="a",kind="overdue"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="BelfryWorkNotDone",job="belfry-shop",kind="overdue",severity="ticket"}', value: 1}

  - name: work is not examined
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x70}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x70}
      - {series: 'belfry_attention_incomplete{job="belfry-shop",instance="a"}', values: 1x70}
      - {series: 'belfry_attention_incomplete{job="belfry-mail",instance="a"}', values: 0x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 59m
        exp_samples: []
      - expr: *firing
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="BelfryWorkNotExamined",job="belfry-shop",severity="ticket"}', value: 1}

  - name: a pool has no executor, and its runs wait
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="a",pool="default"}', values: 0x60}
      - {series: 'belfry_executors{job="belfry-mail",instance="a",pool="default"}', values: 2x60}
      - {series: 'belfry_ready{job="belfry-shop",instance="c"}', values: 0x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="c",pool="default"}', values: 1x60}
      - {series: 'belfry_oldest_ready_seconds{job="belfry-shop",instance="a"}', values: 0+60x60}
      - {series: 'belfry_oldest_ready_seconds{job="belfry-mail",instance="a"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="BelfryNoExecutor",job="belfry-shop",pool="default",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryRunsWait",job="belfry-shop",severity="page"}', value: 1}

  - name: each pool whose runs wait has one alert
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-shop",instance="b"}', values: 1x60}
      - {series: 'belfry_oldest_ready_seconds{job="belfry-shop",instance="a"}', values: 0+60x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="a",pool="app:busy"}', values: 2x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-shop",instance="a",pool="app:busy"}', values: 0+60x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-shop",instance="b",pool="app:busy"}', values: 0+60x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="a",pool="app:unserved"}', values: 0x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-shop",instance="a",pool="app:unserved"}', values: 0+60x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-mail",instance="a",pool="app:busy"}', values: 30x60}
      - {series: 'belfry_pool_blocked{job="belfry-mail",instance="a",pool="app:busy"}', values: 900x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="BelfryNoExecutor",job="belfry-shop",pool="app:unserved",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryRunsWait",job="belfry-shop",pool="app:busy",severity="page"}', value: 1}

  - name: the executors of a pool are missing a task
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_oldest_ready_seconds{job="belfry-shop",instance="a"}', values: 0+60x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-shop",instance="a",pool="app:default"}', values: 0x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="BelfryRunsWait",job="belfry-shop",severity="page"}', value: 1}

  - name: a pool without executors does not hide a missing task in another
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_oldest_ready_seconds{job="belfry-shop",instance="a"}', values: 0+60x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="a",pool="app:typo"}', values: 0x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-shop",instance="a",pool="app:typo"}', values: 0+60x60}
      - {series: 'belfry_executors{job="belfry-shop",instance="a",pool="app:default"}', values: 1x60}
      - {series: 'belfry_pool_oldest_seconds{job="belfry-shop",instance="a",pool="app:default"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="BelfryNoExecutor",job="belfry-shop",pool="app:typo",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryRunsWait",job="belfry-shop",severity="page"}', value: 1}

  - name: a restore is not resumed
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_held{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_held{job="belfry-mail",instance="a"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BelfryOnHold",job="belfry-shop",severity="page"}', value: 1}

  - name: clocks are wrong
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_clock_offset_seconds{job="belfry-shop",instance="a",member="n1"}', values: -30x60}
      - {series: 'belfry_member_clock_offset_seconds{job="belfry-mail",instance="a",member="n1"}', values: 0x60}
      - {series: 'belfry_clock_behind_seconds{job="belfry-shop",instance="a"}', values: 30x60}
      - {series: 'belfry_clock_behind_seconds{job="belfry-mail",instance="a"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="BelfryClockWrong",job="belfry-shop",member="n1",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryClockWrong",job="belfry-shop",instance="a",severity="page"}', value: 1}

  - name: a disk fills
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x70}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x70}
      - {series: 'belfry_disk_free_bytes{job="belfry-shop",instance="a"}', values: 300x70}
      - {series: 'belfry_disk_free_bytes{job="belfry-mail",instance="a"}', values: 9000x70}
      - {series: 'belfry_disk_reserve_bytes{job="belfry-shop",instance="a"}', values: 100x70}
      - {series: 'belfry_disk_reserve_bytes{job="belfry-mail",instance="a"}', values: 100x70}
      - {series: 'belfry_disk_full_in_seconds{job="belfry-shop",instance="a"}', values: 86400x70}
      - {series: 'belfry_disk_full_in_seconds{job="belfry-mail",instance="a"}', values: 9000000x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="BelfryDiskLow",job="belfry-shop",instance="a",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryDiskFills",job="belfry-shop",instance="a",severity="ticket"}', value: 1}

  - name: one disk is slow, one is slow every other minute, and one was slow for two minutes
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_member_disk_slow{job="belfry-shop",instance="a",member="n1"}', values: 0x19 1x14 0x25}
      - {series: 'belfry_member_disk_slow{job="belfry-shop",instance="b",member="n1"}', values: 0x19 1x14 0x25}
      - {series: 'belfry_member_disk_slow{job="belfry-shop",instance="a",member="n2"}', values: 0x19 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0x25}
      - {series: 'belfry_member_disk_slow{job="belfry-mail",instance="a",member="n1"}', values: 0x19 1 1 0x38}
    promql_expr_test:
      - expr: *firing
        eval_time: 27m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="BelfryDiskSlow",job="belfry-shop",member="n1",severity="ticket"}', value: 1}
          - {labels: '{alertname="BelfryDiskSlow",job="belfry-shop",member="n2",severity="ticket"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples: []

  - name: runs, rules and deliveries fail once
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_runs_total{job="belfry-shop",instance="a",function="bill",status="failed"}', values: 0x4 1x55}
      - {series: 'belfry_runs_total{job="belfry-mail",instance="a",function="bill",status="failed"}', values: 0x60}
      - {series: 'belfry_runs_total{job="belfry-shop",instance="a",function="bill",status="completed"}', values: 0+1x60}
      - {series: 'belfry_runs_total{job="belfry-mail",instance="a",function="bill",status="completed"}', values: 0+1x60}
      - {series: 'belfry_rule_failures_total{job="belfry-shop",instance="a",rule="paid"}', values: 0x4 1x55}
      - {series: 'belfry_rule_failures_total{job="belfry-mail",instance="a",rule="paid"}', values: 0x60}
      - {series: 'belfry_hook_refusals_total{job="belfry-shop",instance="a",hook="stripe",reason="signature"}', values: 0x4 1x55}
      - {series: 'belfry_hook_refusals_total{job="belfry-mail",instance="a",hook="stripe",reason="signature"}', values: 0x60}
      - {series: 'belfry_hook_refusals_total{job="belfry-mail",instance="a",hook="",reason="wrong_url"}', values: 0+1x60}
      - {series: 'belfry_messages_dropped_total{job="belfry-shop",instance="a",rule="paid",reason="paused"}', values: 0x4 1x55}
      - {series: 'belfry_messages_dropped_total{job="belfry-mail",instance="a",rule="paid",reason="paused"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="BelfryRunsFail",job="belfry-shop",function="bill",status="failed",severity="ticket"}', value: 1}
          - {labels: '{alertname="BelfryRuleFails",job="belfry-shop",rule="paid",severity="ticket"}', value: 1}
          - {labels: '{alertname="BelfryHookRefuses",job="belfry-shop",hook="stripe",reason="signature",severity="ticket"}', value: 1}
          - {labels: '{alertname="BelfryPauseDropsMessages",job="belfry-shop",rule="paid",severity="ticket"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples: []

  - name: the status has problems
    interval: 1m
    input_series:
      - {series: 'belfry_ready{job="belfry-shop",instance="a"}', values: 1x60}
      - {series: 'belfry_problem{job="belfry-shop",instance="a",kind="secrets_key"}', values: 1x60}
      - {series: 'belfry_problem{job="belfry-shop",instance="a",kind="stream_purged"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-shop",instance="b"}', values: 1x60}
      - {series: 'belfry_problem{job="belfry-shop",instance="b",kind="secrets_key"}', values: 1x60}
      - {series: 'belfry_ready{job="belfry-mail",instance="a"}', values: 1x60}
      - {series: 'belfry_problem{job="belfry-mail",instance="a",kind="secrets_key"}', values: 0x60}
      - {series: 'belfry_problem{job="belfry-mail",instance="a",kind="drained"}', values: 1x8 0x51}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="BelfryStreamPurged",job="belfry-shop",severity="page"}', value: 1}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="BelfryStreamPurged",job="belfry-shop",severity="page"}', value: 1}
          - {labels: '{alertname="BelfryProblem",job="belfry-shop",kind="secrets_key",severity="ticket"}', value: 1}
