# Cases for `promtool test rules`. Each check lists all alerts that fire at its time.
rule_files:
  - ../../packaging/monitoring/alerts.yml
evaluation_interval: 1m

tests:
  - name: A node that is down fires after a minute, and other jobs are ignored
    interval: 1m
    input_series:
      - &up {series: 'up{job="goakt", instance="a"}', values: 1x60}
      - {series: 'up{job="goakt", instance="b"}', values: 1 0 1 0 0 0 1}
      - {series: 'up{job="other", instance="a"}', values: 0x10}
    promql_expr_test:
      - expr: &firing sum without (alertstate) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktNodeDown", severity="critical", job="goakt", instance="b"}'}
      - expr: *firing
        eval_time: 6m
        exp_samples: []
    alert_rule_test:
      - alertname: GoaktNodeDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: goakt, instance: b}
            exp_annotations:
              summary: b of goakt is down, or cannot be scraped.
              description: Read the error of the target in Prometheus, and the log of the node.
              runbook_url: docs/reference/operations/troubleshooting.md#a-node-is-down

  - name: A job with another name is reported
    interval: 1m
    input_series:
      - {series: 'up{job="actors", instance="a"}', values: 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktNoTargets", severity="critical"}'}

  - name: Three restarts fire, and two do not
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_uptime_seconds{job="goakt", instance="a"}', values: 600 5 65 5 65 5 65+60x40}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktNodeRestarting", severity="warning", job="goakt", instance="a"}'}
      - expr: *firing
        eval_time: 40m
        exp_samples: []

  - name: Resources of a node run out
    interval: 1m
    input_series:
      - *up
      - {series: 'process_open_fds{job="goakt", instance="a"}', values: 800x9 900x10}
      - {series: 'process_max_fds{job="goakt", instance="a"}', values: 1000x20}
      - {series: 'process_open_fds{job="other", instance="a"}', values: 900x20}
      - {series: 'process_max_fds{job="other", instance="a"}', values: 1000x20}
      # Prometheus starts this test at the time 0, and 14 days have 1209600 seconds.
      - {series: 'goakt_certificate_expiry_timestamp_seconds{job="goakt", instance="a", certificate="node"}', values: 1210200x20}
      - {series: 'goakt_log_lines_lost_total{job="goakt", instance="a", log="audit", reason="write"}', values: 0x14 3x5}
      - {series: 'goakt_spans_total{job="goakt", instance="a", result="dropped"}', values: 0+60x20}
      - {series: 'goakt_spans_total{job="goakt", instance="a", result="exported"}', values: 0+60x20}
      - {series: 'goakt_limit_reached_total{job="goakt", instance="a", limit="api_calls", effect="refused"}', values: 0x10 60+60x10}
      # Neither a single burst nor a cache that evicts fires an alert.
      - {series: 'goakt_limit_reached_total{job="goakt", instance="a", limit="operations", effect="refused"}', values: 0x10 60x10}
      - {series: 'goakt_limit_reached_total{job="goakt", instance="a", limit="name_cache", effect="evicted"}', values: 0+60x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples: []
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktFileDescriptorsLow", severity="warning", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktCertificateExpiring", severity="warning", job="goakt", certificate="node", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktLogLinesLost", severity="warning", job="goakt", log="audit", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktSpansDropped", severity="warning", job="goakt", result="dropped", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktLimitReached", severity="warning", job="goakt", limit="api_calls", instance="a"}'}

  - name: Each finding fires one alert, however many members report it, until it ends
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_findings{job="goakt", instance="a", check="settings"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="quorum"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="leader"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="failed"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="responds"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="port"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="store"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="application"}', values: 0 1x11 0}
      - {series: 'goakt_api_jwks_failing{job="goakt", instance="a"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="cordoned"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="congested"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="saturated"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="replication"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="rules-unsaved"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="rule-conflict"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="misplaced"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="state-unreadable"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="kind-broken"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="kind-failing"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="restart-loop"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="suspended"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="activities-failing"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="flow-failed"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="flow-waiting"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="waiting"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="declared"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="partitions"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="singleton"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="quarantine"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="node-name"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="zone-missing"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="zone-loss"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="security"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="redundancy"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="clock"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="discovery"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="control-plane-replicas"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="datacenter"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="a", check="datacenter-link"}', values: 0 1x11 0}
      - {series: 'goakt_findings{job="goakt", instance="b", check="responds"}', values: 0 2x11 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 0m
        exp_samples: []
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktPartitionsLost", severity="critical", job="goakt"}'}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktSettingsDiffer", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktQuorumLost", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktNoLeader", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktMemberFailed", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktMemberUnresponsive", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktPortUnreachable", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktRegistryFailing", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktApplicationNotReady", severity="critical", job="goakt", instance="a", check="application"}'}
          - {value: 1, labels: '{alertname="GoaktTokenKeysStale", severity="critical", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktAllMembersCordoned", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktNodeSaturated", severity="warning", job="goakt", instance="a", check="saturated"}'}
          - {value: 1, labels: '{alertname="GoaktActorCongested", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktReplicationFailing", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktPlacementRulesUnsaved", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktPlacementRuleConflict", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktActorsMisplaced", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktStateUnreadable", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktKindBroken", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktKindFailing", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktRestartLoop", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktActorsSuspended", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktActivitiesFailing", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktFlowFailed", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktFlowWaiting", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktActorsWaiting", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDeclaredActorsMissing", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktPartitionsLost", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktSingletonSuspended", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktQuarantine", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktNodeNameShared", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktZoneMissing", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktZoneLossNotSurvivable", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktUnsafeSetting", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktQuorumAtRisk", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktClockSkew", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDiscoveryFailing", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktControlPlaneNotReplicated", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDatacenterControlPlaneFailing", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDatacenterUnreachable", severity="critical", job="goakt"}'}
      - expr: *firing
        eval_time: 13m
        exp_samples: []

  - name: A lost datacenter fires at once, and a minute later for the one that was evacuated to it
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_findings{job="goakt", instance="a", check="datacenter-link"}', values: 0 1 0x5}
      - {series: 'goakt_findings{job="goakt", instance="a", check="datacenter-failed"}', values: 0 0 1 1 0x2}
      - {series: 'goakt_findings{job="goakt", instance="a", check="datacenter-evacuation"}', values: 0 0 1 1 0x2}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDatacenterFailed", severity="critical", job="goakt"}'}
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDatacenterFailed", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDatacenterWithoutSuccessor", severity="critical", job="goakt"}'}
      - expr: *firing
        eval_time: 4m
        exp_samples: []

  - name: Stalled threads and exhausted memory fire, but a node with one stalled worker is not reported as stalled
    interval: 1m
    input_series:
      - {series: 'up{job="goakt", instance="a"}', values: 1x20}
      - {series: 'goakt_dispatcher_workers{job="goakt", instance="a"}', values: 2x20}
      - {series: 'goakt_dispatcher_stalled_workers{job="goakt", instance="a"}', values: 0 2x11 0}
      - {series: 'goakt_dispatcher_workers{job="goakt", instance="b"}', values: 2x20}
      - {series: 'goakt_dispatcher_stalled_workers{job="goakt", instance="b"}', values: 1x20}
      - {series: 'goakt_slow_handlers{job="goakt", instance="a"}', values: 0 2x11 0}
      - {series: 'goakt_pool_saturated{job="goakt", instance="a", pool="blocking"}', values: 0 1x11 0}
      - {series: 'goakt_memory_exhausted{job="goakt", instance="a"}', values: 0 1x11 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktWorkersStalled", severity="critical", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktHandlerSlow", severity="warning", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktPoolSaturated", severity="warning", job="goakt", instance="a", pool="blocking"}'}
          - {value: 1, labels: '{alertname="GoaktMemoryExhausted", severity="critical", job="goakt", instance="a"}'}
      - expr: *firing
        eval_time: 13m
        exp_samples: []

  - name: Both sides of a split fire
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_split_brain{job="goakt", instance="a"}', values: 0 1x5 0}
      - {series: 'goakt_actors_paused{job="goakt", instance="a"}', values: 0 1x5 0}
      - {series: 'goakt_split_brain_unreachable{job="goakt", instance="a"}', values: 0 2x5 0}
      - {series: 'goakt_split_brain{job="goakt", instance="b"}', values: 0x7}
      - {series: 'goakt_split_brain_unreachable{job="goakt", instance="b"}', values: 0 1x5 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktSplitBrain", severity="critical", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktSplitBrain", severity="critical", job="goakt", instance="b"}'}
          - {value: 1, labels: '{alertname="GoaktActorsPaused", severity="critical", job="goakt", instance="a"}'}
      - expr: *firing
        eval_time: 7m
        exp_samples: []

  - name: An index stays incomplete
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_findings{job="goakt", instance="a", check="index-incomplete"}', values: 0 1x9 0x30}
      - {series: 'goakt_index_complete{job="goakt", instance="a", kind="trip"}', values: 1 0x39}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktBackfillStuck", severity="warning", job="goakt"}'}
      - expr: *firing
        eval_time: 32m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktIndexIncomplete", severity="warning", job="goakt", kind="trip"}'}

  - name: A snapshot outlasts a backup
    interval: 1m
    input_series:
      - {series: 'up{job="goakt", instance="a"}', values: 1x40}
      - {series: 'goakt_state_old_snapshot{job="goakt", instance="a"}', values: 0 1x39}
    promql_expr_test:
      - expr: *firing
        eval_time: 25m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktOldSnapshot", severity="warning", job="goakt"}'}

  - name: A vacuum is overdue
    interval: 1m
    input_series:
      - {series: 'up{job="goakt", instance="a"}', values: 1x20}
      - {series: 'goakt_state_transaction_id_age{job="goakt", instance="a"}', values: 1400000000x9 2120000000x10}
      - {series: 'goakt_state_database_warning{job="goakt", instance="a"}', values: 0x6 1 1 0 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktWraparoundNear", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDatabaseWarns", severity="warning", job="goakt"}'}

  - name: A roll is left unfinished
    interval: 1m
    input_series:
      - {series: 'goakt_findings{job="goakt", instance="a", check="roll"}', values: 0 1x70}
    promql_expr_test:
      - expr: count by (alertname, severity, job) (ALERTS{alertname="GoaktRollUnfinished", alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname, severity, job) (ALERTS{alertname="GoaktRollUnfinished", alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktRollUnfinished", severity="warning", job="goakt"}'}

  - name: Two clusters use one store
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_findings{job="goakt", instance="a", check="store-contender"}', values: 0 1x9}
      - {series: 'goakt_findings{job="goakt", instance="b", check="store-lease"}', values: 0 1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktStoreContender", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktStoreLeaseMissing", severity="critical", job="goakt", instance="b"}'}

  - name: A standby has found a former primary, and no datacenter that serves
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_findings{job="goakt", instance="a", check="store-unserved"}', values: 0 1x9}
      - {series: 'goakt_findings{job="goakt", instance="b", check="store-superseded"}', values: 0 1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktStoreUnserved", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktStoreSuperseded", severity="critical", job="goakt"}'}

  - name: A projection stops at an event
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_projections_stopped{job="goakt", instance="a"}', values: 0 1x9 0}
      - {series: 'goakt_projections_blocking_retention{job="goakt", instance="a"}', values: 0 1x9 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktProjectionStopped", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktRetentionBlocked", severity="warning", job="goakt"}'}

  - name: The database fails, and durable messages fail or wait
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_state_up{job="goakt", instance="a"}', values: 1 0x9 1}
      - {series: 'goakt_state_messages_failed{job="goakt", instance="a"}', values: 0 4x9 0}
      - {series: 'goakt_state_messages_failed{job="goakt", instance="b"}', values: 0 4x9 0}
      - {series: 'goakt_state_missing_kinds{job="goakt", instance="a"}', values: 0 1x9 0}
      - {series: 'goakt_state_messages_dead{job="goakt", instance="a"}', values: 0 2x9 0}
      - {series: 'goakt_state_message_delay_seconds{job="goakt", instance="a"}', values: 60 60 60 61x7 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDatabaseDown", severity="critical", job="goakt", instance="a"}'}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDatabaseDown", severity="critical", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktDurableMessagesFailed", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktKindMissing", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDurableMessagesDead", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDurableMessagesDelayed", severity="warning", job="goakt"}'}
      - expr: *firing
        eval_time: 11m
        exp_samples: []

  - name: Lost data fires at once and until it is acknowledged, and a failing poll after a while
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_state_lost_actors{job="goakt", instance="a"}', values: 0 2x9 0}
      - {series: 'goakt_state_lost_actors{job="goakt", instance="b"}', values: 0 2x9 0}
      - {series: 'goakt_state_poll_up{job="goakt", instance="a"}', values: 1 0x9 1}
      - {series: 'goakt_state_blocked_requests{job="goakt", instance="a"}', values: 0 3x9 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDataLoss", severity="critical", job="goakt"}'}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDataLoss", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktDatabasePollFails", severity="critical", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktDatabaseBlocksRequests", severity="critical", job="goakt", instance="a"}'}
      - expr: *firing
        eval_time: 11m
        exp_samples: []

  - name: Missing commits fire at once although no actor is known to be affected, and a copy or a full data.dir after a while
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_state_lost_actors{job="goakt", instance="a"}', values: 0x11}
      - {series: 'goakt_state_lacks_commits{job="goakt", instance="a"}', values: 0 1x9 0}
      - {series: 'goakt_state_lacks_commits{job="goakt", instance="b"}', values: 0 1x9 0}
      - {series: 'goakt_state_marks_unwritten{job="goakt", instance="a"}', values: 0x11}
      - {series: 'goakt_state_marks_unwritten{job="goakt", instance="b"}', values: 0 1x9 0}
      - {series: 'goakt_state_is_copy{job="goakt-drill", instance="c"}', values: 0 1x9 0}
      - {series: 'goakt_state_is_copy{job="goakt-drill", instance="d"}', values: 0 1x9 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDataLoss", severity="critical", job="goakt"}'}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDataLoss", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktStateIsCopy", severity="critical", job="goakt-drill"}'}
          - {value: 1, labels: '{alertname="GoaktDataDirUnwritable", severity="warning", job="goakt", instance="b"}'}
      - expr: *firing
        eval_time: 11m
        exp_samples: []

  - name: Nodes of one job disagree, and other clusters do not count
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_cluster_leader{job="goakt", instance="a"}', values: 1x20}
      - {series: 'goakt_cluster_leader{job="goakt", instance="b"}', values: 0x9 1x10}
      - {series: 'goakt_cluster_leader{job="goakt-eu", instance="a"}', values: 1x20}
      - {series: 'goakt_map_epoch{job="goakt", instance="a"}', values: 7x20}
      - {series: 'goakt_map_epoch{job="goakt", instance="b"}', values: 7x9 8x10}
      - {series: 'goakt_map_epoch{job="goakt-eu", instance="a"}', values: 9x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktSeveralLeaders", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktPartitionOwnersDiffer", severity="warning", job="goakt"}'}

  - name: One stopped duplicate fires, but a single conflict does not
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_duplicates_stopped_total{job="goakt", instance="a"}', values: 0 1x30}
      - {series: 'goakt_state_conflicts_total{job="goakt", instance="a"}', values: 0 1x14 2+1x15}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDuplicateActors", severity="warning", job="goakt", instance="a"}'}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktStateConflicts", severity="warning", job="goakt"}'}

  - name: Traffic fires only above its thresholds
    interval: 1m
    input_series:
      - *up
      - {series: 'goakt_dead_letters_total{job="goakt", instance="a", reason="other"}', values: 0+30x20 1200+600x20}
      - {series: 'goakt_messages_processed_total{job="goakt", instance="a", kind="cart"}', values: 0+1000x41}
      - {series: 'goakt_message_failures_total{job="goakt", instance="a", kind="cart"}', values: 0+40x20 1000+200x20}
      - {series: 'goakt_mailbox_depth_max{job="goakt", instance="a"}', values: 10000x20 20000x20}
      - {series: 'goakt_grain_activation_failures_total{job="goakt", instance="a", kind="cart"}', values: 0x20 1+1x20}
      - {series: 'goakt_state_request_seconds_bucket{job="goakt", instance="a", le="0.5"}', values: 0+1000x20 20900+900x20}
      - {series: 'goakt_state_request_seconds_bucket{job="goakt", instance="a", le="2.5"}', values: 0+1000x41}
      - {series: 'goakt_state_request_seconds_bucket{job="goakt", instance="a", le="+Inf"}', values: 0+1000x41}
      - {series: 'goakt_api_requests_total{job="goakt", instance="a", code="200"}', values: 0+1000x41}
      - {series: 'goakt_api_requests_total{job="goakt", instance="a", code="424"}', values: 0+1000x41}
      - {series: 'goakt_api_requests_total{job="goakt", instance="a", code="503"}', values: 0+50x20 1500+500x20}
      - {series: 'goakt_remoting_tells_failed_total{job="goakt", instance="a"}', values: 0x41}
      - {series: 'goakt_remoting_requests_failed_total{job="goakt", instance="a"}', values: 0+3x20 120+60x20}
      - {series: 'goakt_remoting_tells_pending{job="goakt", instance="a"}', values: 10000x20 20000x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {value: 1, labels: '{alertname="GoaktDeadLetters", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktHandlersFailing", severity="warning", job="goakt", kind="cart"}'}
          - {value: 1, labels: '{alertname="GoaktMailboxBacklog", severity="warning", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktGrainActivationsFailing", severity="warning", job="goakt", kind="cart"}'}
          - {value: 1, labels: '{alertname="GoaktDatabaseSlow", severity="warning", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktApiErrors", severity="critical", job="goakt"}'}
          - {value: 1, labels: '{alertname="GoaktRemotingFailing", severity="warning", job="goakt", instance="a"}'}
          - {value: 1, labels: '{alertname="GoaktRemotingBacklog", severity="warning", job="goakt", instance="a"}'}
