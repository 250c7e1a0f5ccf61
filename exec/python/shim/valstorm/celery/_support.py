"""What Belfry does with Celery's settings and signals. One that these tables miss counts as unsupported."""

# Belfry uses private parts of Celery. testing/internal/libraries runs 5.2 and this version.
NEWEST_TESTED = (5, 6)

# Result backends and message signing are Celery's own code, with all their settings.
SUPPORTED_PREFIXES = (
    "result_", "security_", "arangodb_", "azureblockblob_", "cache_", "cassandra_", "cosmosdbsql_", "couchbase_",
    "database_", "elasticsearch_", "gcs_", "mongodb_", "redis_", "s3_",
)

# Celery's sender or tracer reads these, or Belfry translates them. _unsupported.py checks the values of some.
SUPPORTED = """
    accept_content enable_utc imports include timezone
    beat_cron_starting_deadline beat_max_loop_interval beat_schedule beat_schedule_filename beat_scheduler
    beat_sync_every
    broker_pool_limit broker_read_url broker_transport broker_transport_options broker_url broker_use_ssl
    broker_write_url control_exchange
    task_acks_late task_acks_on_failure_or_timeout task_allow_error_cb_on_chord_header task_always_eager
    task_annotations task_compression task_create_missing_queue_exchange_type task_create_missing_queues
    task_default_exchange task_default_exchange_type task_default_priority task_default_queue task_default_rate_limit
    task_default_routing_key task_eager_propagates task_ignore_result task_inherit_parent_priority task_queues
    task_reject_on_worker_lost task_remote_tracebacks task_routes task_serializer task_soft_time_limit
    task_store_eager_result task_store_errors_even_if_ignored task_time_limit task_track_started
    worker_concurrency worker_deduplicate_successful_tasks worker_disable_rate_limits worker_hijack_root_logger
    worker_max_memory_per_child worker_max_tasks_per_child
""".split()

# Belfry always gives what these ask for: it stores durably, has priorities, reconnects, and prefetches nothing.
UNNECESSARY = """
    broker_channel_error_retry broker_connection_retry_on_startup broker_heartbeat broker_heartbeat_checkrate
    task_default_delivery_mode task_queue_max_priority
    worker_disable_prefetch worker_enable_prefetch_count_reduction worker_eta_task_limit worker_prefetch_multiplier
    worker_timer_precision
""".split()

# What happens instead and what to do, with the settings that it concerns.
UNSUPPORTED = {
    "a send is retried for 5 seconds, or 15 with several URLs: set enqueue_timeout in broker_transport_options": """
        broker_connection_max_retries broker_connection_retry broker_connection_timeout broker_failover_strategy
        task_publish_retry task_publish_retry_policy""",
    "Belfry takes its address and token from the URL: use broker_url": """
        broker_host broker_login_method broker_password broker_port broker_user broker_vhost""",
    "Belfry has pools in place of queues, so this has no effect: remove it": """
        broker_native_delayed_delivery_queue_type control_queue_durable control_queue_exclusive control_queue_expires
        control_queue_ttl task_create_missing_queue_type task_default_queue_type worker_detect_quorum_queues""",
    "Belfry sends no Celery events, so Flower sees nothing: use the web UI and the metrics": """
        event_exchange event_queue_durable event_queue_exclusive event_queue_expires event_queue_prefix event_queue_ttl
        event_serializer task_send_sent_event worker_send_task_events""",
    "Belfry stores prints and log records with each run, in its own format: see belfry run logs": """
        worker_log_color worker_log_format worker_redirect_stdouts worker_redirect_stdouts_level
        worker_task_log_format""",
    "each worker is a process that runs one task at a time: choose their number with --slots": """
        worker_autoscaler worker_pool""",
    "Belfry's executor replaces Celery's worker, so this has no effect: remove it": """
        worker_agent worker_cancel_long_running_tasks_on_connection_loss worker_consumer
        worker_enable_soft_shutdown_on_idle worker_lost_wait worker_pool_putlocks worker_proc_alive_timeout
        worker_soft_shutdown_timeout worker_state_db worker_timer""",
    "revoke, ping and inspect always work, and other remote control raises an error: remove it": """
        worker_enable_remote_control worker_pool_restarts""",
    "an executor has no queue of its own: give it one with --pool": "worker_direct",
    "sending a task raises an error: use protocol 2": "task_protocol",
}

SENT_SIGNALS = """
    after_setup_logger after_setup_task_logger after_task_publish before_task_publish celeryd_after_setup celeryd_init
    import_modules setup_logging task_failure task_internal_error task_postrun task_prerun task_received task_retry
    task_revoked task_sent task_success worker_init worker_process_init worker_process_shutdown worker_ready
    worker_shutdown worker_shutting_down
""".split()
