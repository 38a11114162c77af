# Alert rules for goaktd; see docs/operate/monitoring.md.
#
# The rules assume one job for each cluster, whose name begins with "goakt", and a scrape interval of at most 30 seconds.
# critical: the cluster cannot do its work, or has lost redundancy. warning: the cause needs attention soon.
# Each runbook_url is relative to /usr/share/doc/goaktd/manual. Prefix it with the address at which you serve that folder.
groups:
  - name: goakt-nodes
    rules:
      - alert: GoaktNodeDown
        expr: up{job=~"goakt.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} is down, or cannot be scraped."
          description: Read the error of the target in Prometheus, and the log of the node.
          runbook_url: docs/reference/operations/troubleshooting.md#a-node-is-down

      - alert: GoaktNoTargets
        expr: absent(up{job=~"goakt.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no target in a job whose name begins with goakt."
          description: All nodes are gone, or the job has another name.
          runbook_url: docs/reference/operations/troubleshooting.md#a-node-is-down

      - alert: GoaktNodeRestarting
        expr: resets(goakt_uptime_seconds[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes."
          description: Look for crash reports in its log.
          runbook_url: docs/reference/operations/troubleshooting.md#a-node-keeps-restarting

      - alert: GoaktFileDescriptorsLow
        expr: process_open_fds{job=~"goakt.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          description: At the limit, it can neither accept nor open connections.
          runbook_url: docs/reference/operations/troubleshooting.md#file-descriptors-run-out

      - alert: GoaktCertificateExpiring
        expr: goakt_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 14 days, or has expired."
          description: Renew it, and reload the node.
          runbook_url: docs/reference/operations/troubleshooting.md#certificate

      - alert: GoaktLogLinesLost
        expr: sum by (job, instance, log) (increase(goakt_log_lines_lost_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses lines of its log ({{ $labels.log }})."
          description: Its disk is full or slow, or the log level is too verbose.
          runbook_url: docs/reference/operations/troubleshooting.md#log-lines-or-spans-are-lost

      - alert: GoaktSpansDropped
        expr: rate(goakt_spans_total{result="dropped"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops {{ $value | humanize }} spans per second."
          description: The collector is unreachable, or rejects them.
          runbook_url: docs/reference/operations/troubleshooting.md#log-lines-or-spans-are-lost

      - alert: GoaktLimitReached
        expr: sum by (job, instance, limit) (rate(goakt_limit_reached_total{effect="refused"}[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing work at the limit {{ $labels.limit }}."
          description: docs/reference/limits.md says which queue or table is full, and what is refused.
          runbook_url: docs/reference/operations/troubleshooting.md#limit

  # One alert for each kind of finding that nodes check periodically. It has the severity of the finding. Where a finding
  # has a metric of its own, the rule uses it, because nodes without a cluster export no goakt_findings.
  - name: goakt-findings
    rules:
      - alert: GoaktSettingsDiffer
        expr: count by (job) (goakt_findings{check="settings"} > 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Members of {{ $labels.job }} have conflicting settings, so actors can run twice."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#settings

      - alert: GoaktQuorumLost
        expr: count by (job) (goakt_findings{check="quorum"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Members of {{ $labels.job }} have no quorum."
          description: They spawn and relocate no actors. Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#quorum

      - alert: GoaktQuorumAtRisk
        expr: count by (job) (goakt_findings{check="redundancy"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The next failure of a member stops {{ $labels.job }}."
          description: The quorum needs all members that are present. Start another member.
          runbook_url: docs/reference/operations/troubleshooting.md#redundancy

      - alert: GoaktNoLeader
        expr: count by (job) (goakt_findings{check="leader"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#leader

      - alert: GoaktMemberFailed
        expr: count by (job) (goakt_findings{check="failed"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A member of {{ $labels.job }} has failed, and has not been replaced."
          description: Run goaktctl cluster check. Start the node again, replace it, or run goaktctl node forget.
          runbook_url: docs/reference/operations/troubleshooting.md#failed

      - alert: GoaktMemberUnresponsive
        expr: count by (job) (goakt_findings{check="responds"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A member of {{ $labels.job }} does not respond."
          description: Run goaktctl members.
          runbook_url: docs/reference/operations/troubleshooting.md#responds

      - alert: GoaktPortUnreachable
        expr: count by (job) (goakt_findings{check="port"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Members of {{ $labels.job }} cannot reach a port of another member."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#port

      - alert: GoaktSplitBrain
        expr: goakt_split_brain == 1 or goakt_split_brain_unreachable > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is cut off from other members of {{ $labels.job }}."
          description: Run goaktctl cluster check on each side.
          runbook_url: docs/reference/operations/troubleshooting.md#split-brain

      - alert: GoaktRegistryFailing
        expr: count by (job) (goakt_findings{check="store"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The actor registry of {{ $labels.job }} fails."
          description: Spawns and relocations may fail. Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#store

      - alert: GoaktActorsPaused
        expr: goakt_actors_paused == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The actors of {{ $labels.instance }} handle no messages."
          description: The node cannot reach the registry, or is on the losing side of a split. Run goaktctl health against it.
          runbook_url: docs/reference/operations/troubleshooting.md#paused

      - alert: GoaktDatabaseDown
        expr: goakt_state_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use the database of durable grains."
          description: Restore the database. Restarting nodes does not help, and discards queued messages.
          runbook_url: docs/reference/operations/troubleshooting.md#state-store

      - alert: GoaktStoreLeaseMissing
        expr: max by (job, instance) (goakt_findings{check="store-lease"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} runs no durable grains, because it does not hold the lease of its store."
          description: Run goaktctl cluster check --summary on that node.
          runbook_url: docs/reference/operations/troubleshooting.md#store-lease

      - alert: GoaktStoreUnserved
        expr: count by (job) (goakt_findings{check="store-unserved"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The standby {{ $labels.job }} finds no datacenter that serves its store."
          description: Run goaktctl dc list, and goaktctl cluster check --dc all.
          runbook_url: docs/reference/operations/troubleshooting.md#store-unserved

      - alert: GoaktStoreSuperseded
        expr: count by (job) (goakt_findings{check="store-superseded"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} uses a former primary of PostgreSQL."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#store-superseded

      - alert: GoaktStoreContender
        expr: count by (job) (goakt_findings{check="store-contender"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A node waits for the store of {{ $labels.job }}, but has not joined that cluster."
          description: Run goaktctl cluster check, which names the node.
          runbook_url: docs/reference/operations/troubleshooting.md#store-contender

      - alert: GoaktDatabaseBlocksRequests
        expr: goakt_state_blocked_requests > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The database blocks {{ $value }} requests of durable grains on {{ $labels.instance }}."
          description: Their asks fail. goaktctl cluster check names an actor and the error.
          runbook_url: docs/reference/operations/troubleshooting.md#state-blocked

      - alert: GoaktDatabasePollFails
        expr: goakt_state_poll_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Background requests of {{ $labels.instance }} to its database fail."
          description: Reminders and the feed may stall. The log of the node has the error.
          runbook_url: docs/reference/operations/troubleshooting.md#state-poll

      - alert: GoaktDataLoss
        expr: count by (job) (goakt_state_lacks_commits > 0 or goakt_state_lost_actors > 0)
        labels: {severity: critical}
        annotations:
          summary: "The database of {{ $labels.job }} lacks changes that it has acknowledged."
          description: Run goaktctl cluster check. Start the server that has them, or accept the loss with goaktctl state acknowledge-loss.
          runbook_url: docs/reference/operations/troubleshooting.md#data-loss

      - alert: GoaktStateIsCopy
        expr: count by (job) (goakt_state_is_copy > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} takes its database for a copy, and refuses all changes."
          description: Correct the settings state.*. If the store has moved for good, run goaktctl state reassign.
          runbook_url: docs/reference/operations/troubleshooting.md#state-copy

      - alert: GoaktDataDirUnwritable
        expr: max by (job, instance) (goakt_state_marks_unwritten) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write to its data.dir."
          description: After a restart, it could accept an outdated database. Make the directory writable, or free its disk.
          runbook_url: docs/reference/operations/troubleshooting.md#data-dir

      - alert: GoaktStateUnreadable
        expr: count by (job) (goakt_findings{check="state-unreadable"} > 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "No member of {{ $labels.job }} can read the state of some grains."
          description: Run goaktctl cluster check for a grain and its stored type.
          runbook_url: docs/reference/operations/troubleshooting.md#state-unreadable

      - alert: GoaktKindBroken
        expr: count by (job) (goakt_findings{check="kind-broken"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A kind of {{ $labels.job }} has never succeeded in its version."
          description: Run goaktctl cluster check for the kind, the version and the error.
          runbook_url: docs/reference/operations/troubleshooting.md#kind-broken

      - alert: GoaktKindFailing
        expr: count by (job) (goakt_findings{check="kind-failing"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A kind of {{ $labels.job }} fails at least half of the time."
          description: Run goaktctl cluster check for the kind, the version and the error.
          runbook_url: docs/reference/operations/troubleshooting.md#kind-failing

      - alert: GoaktRestartLoop
        expr: count by (job) (goakt_findings{check="restart-loop"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An actor of {{ $labels.job }} fails again after each restart."
          description: Run goaktctl cluster check for its name and its error.
          runbook_url: docs/reference/operations/troubleshooting.md#restart-loop

      - alert: GoaktActorsSuspended
        expr: count by (job) (goakt_findings{check="suspended"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Actors of {{ $labels.job }} are suspended after a failure."
          description: Run goaktctl ls --state suspended.
          runbook_url: docs/reference/operations/troubleshooting.md#suspended

      - alert: GoaktActivitiesFailing
        expr: count by (job) (goakt_findings{check="activities-failing"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "All attempts of an activity of {{ $labels.job }} fail."
          description: Run goaktctl cluster check for its kind and its last error.
          runbook_url: docs/reference/operations/troubleshooting.md#activities-failing

      - alert: GoaktFlowFailed
        expr: count by (job) (goakt_findings{check="flow-failed"} > 0)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A flow of reliable delivery in {{ $labels.job }} has failed."
          description: Run goaktctl cluster check for its endpoint and the reason.
          runbook_url: docs/reference/operations/troubleshooting.md#flow-failed

      - alert: GoaktFlowWaiting
        expr: count by (job) (goakt_findings{check="flow-waiting"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An endpoint of reliable delivery in {{ $labels.job }} makes no progress."
          description: Run goaktctl cluster check to see what it waits for.
          runbook_url: docs/reference/operations/troubleshooting.md#flow-waiting

      - alert: GoaktApplicationNotReady
        expr: goakt_findings{check="application"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A readiness check of the application fails on {{ $labels.instance }}."
          description: Run goaktctl health against that node.
          runbook_url: docs/reference/operations/troubleshooting.md#application

      - alert: GoaktTokenKeysStale
        expr: goakt_api_jwks_failing > 0 or goakt_admin_jwks_failing > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the keys for the tokens of end users or operators."
          description: Known keys stay valid. Check the server at api.jwt.jwks or admin.jwt.jwks; the node's log has the error.
          runbook_url: docs/reference/operations/troubleshooting.md#jwks

      - alert: GoaktWorkersStalled
        expr: goakt_dispatcher_stalled_workers == goakt_dispatcher_workers
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "All workers of {{ $labels.instance }} are stalled, so it runs no actors."
          description: Run goaktctl cluster check for the handlers, or read the log of that node.
          runbook_url: docs/reference/operations/troubleshooting.md#stalled

      - alert: GoaktHandlerSlow
        expr: goakt_slow_handlers > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Handlers on {{ $labels.instance }} run or wait very long."
          description: Run goaktctl cluster check for the actors, or read the log of that node.
          runbook_url: docs/reference/operations/troubleshooting.md#slow-handler

      - alert: GoaktPoolSaturated
        expr: goakt_pool_saturated == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "All threads of the pool {{ $labels.pool }} of {{ $labels.instance }} are busy."
          description: Its tasks wait. Look for blocking calls without a timeout.
          runbook_url: docs/reference/operations/troubleshooting.md#pool

      - alert: GoaktMemoryExhausted
        expr: goakt_memory_exhausted == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no memory for further grains."
          description: Give it more memory, or add nodes.
          runbook_url: docs/reference/operations/troubleshooting.md#memory

      - alert: GoaktDurableMessagesFailed
        expr: max by (job) (goakt_state_messages_failed) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} durable messages or reminders of {{ $labels.job }} have failed."
          description: Run goaktctl state messages --failed.
          runbook_url: docs/reference/operations/troubleshooting.md#messages-failed

      - alert: GoaktKindMissing
        expr: max by (job) (goakt_state_missing_kinds) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Durable messages of {{ $labels.job }} wait for a kind that no member has."
          description: Run goaktctl cluster check, which names the kind.
          runbook_url: docs/reference/operations/troubleshooting.md#kind-missing

      - alert: GoaktDurableMessagesDead
        expr: max by (job) (goakt_state_messages_dead) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} durable messages or reminders of {{ $labels.job }} wait for an operator."
          description: Run goaktctl state messages --dead.
          runbook_url: docs/reference/operations/troubleshooting.md#messages-dead

      - alert: GoaktBackfillStuck
        expr: count by (job) (goakt_findings{check="index-incomplete"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backfill of an index of {{ $labels.job }} cannot end, so queries fail."
          description: Run goaktctl cluster check, which names the kind and the reason.
          runbook_url: docs/reference/operations/troubleshooting.md#index-incomplete

      - alert: GoaktIndexIncomplete
        expr: min by (job, kind) (goakt_index_complete) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "An index of {{ $labels.kind }} in {{ $labels.job }} has been incomplete for 30 minutes."
          description: Run goaktctl op list --type index.backfill, and finish any update that is in progress.
          runbook_url: docs/reference/operations/troubleshooting.md#index-incomplete

      - alert: GoaktProjectionStopped
        expr: max by (job) (goakt_projections_stopped) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} projections of {{ $labels.job }} have stopped."
          description: Run goaktctl projection list.
          runbook_url: docs/reference/operations/troubleshooting.md#projection-stopped

      - alert: GoaktRetentionBlocked
        expr: max by (job) (goakt_projections_blocking_retention) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} projections of {{ $labels.job }} keep old events from being removed."
          description: Run goaktctl projection list.
          runbook_url: docs/reference/operations/troubleshooting.md#retention-blocked

      - alert: GoaktOldSnapshot
        expr: max by (job) (goakt_state_old_snapshot) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: An old snapshot keeps the database of {{ $labels.job }} from removing dead rows.
          description: Run goaktctl cluster check, which names its holder.
          runbook_url: docs/reference/operations/troubleshooting.md#old-snapshot

      - alert: GoaktWraparoundNear
        expr: max by (job) (goakt_state_transaction_id_age) >= 1.5e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The database server of {{ $labels.job }} will refuse all writes unless it is vacuumed.
          description: Run goaktctl cluster check, which names the database.
          runbook_url: docs/reference/operations/troubleshooting.md#wraparound

      - alert: GoaktDatabaseWarns
        expr: max by (job) (goakt_state_database_warning) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The database of {{ $labels.job }} keeps sending warnings, or denies a statistic.
          description: Run goaktctl cluster check, which quotes the server.
          runbook_url: docs/reference/operations/troubleshooting.md#database-warning

      - alert: GoaktDurableMessagesDelayed
        expr: max by (job) (goakt_state_message_delay_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A durable message or reminder of {{ $labels.job }} has been due for {{ $value | humanizeDuration }}."
          description: Run goaktctl state messages.
          runbook_url: docs/reference/operations/troubleshooting.md#messages-delayed

      - alert: GoaktAllMembersCordoned
        expr: count by (job) (goakt_findings{check="cordoned"} > 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "All members of {{ $labels.job }} are cordoned or drained."
          description: No actor can be placed or relocated. Uncordon a member, or add a node.
          runbook_url: docs/reference/operations/troubleshooting.md#cordoned

      - alert: GoaktReplicationFailing
        expr: count by (job) (goakt_findings{check="replication"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Replicated data of {{ $labels.job }} does not converge, or is not saved."
          description: Run goaktctl cluster check for the member and the cause.
          runbook_url: docs/reference/operations/troubleshooting.md#replication

      - alert: GoaktNodeSaturated
        expr: goakt_findings{check="saturated"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is saturated, and its work cannot move to the members that have room."
          description: Run goaktctl cluster check for the grain or the reason. docs/operate/placement.md has the remedy for each.
          runbook_url: docs/reference/operations/troubleshooting.md#saturated

      - alert: GoaktActorCongested
        expr: count by (job) (goakt_findings{check="congested"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An actor or a node of {{ $labels.job }} gets more messages than it can handle."
          description: Run goaktctl cluster check for its name. Speed it up, add members, or limit the rate of its senders.
          runbook_url: docs/reference/operations/troubleshooting.md#congested

      - alert: GoaktPlacementRulesUnsaved
        expr: count by (job) (goakt_findings{check="rules-unsaved"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The placement rules of {{ $labels.job }} may not survive a restart of all nodes."
          description: Run goaktctl cluster check for the reason, and make the database or data.dir writable.
          runbook_url: docs/reference/operations/troubleshooting.md#rules-unsaved

      - alert: GoaktPlacementRuleConflict
        expr: count by (job) (goakt_findings{check="rule-conflict"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A merge has discarded a placement rule of {{ $labels.job }}."
          description: Run goaktctl cluster check for both versions, and set the rule again.
          runbook_url: docs/reference/operations/troubleshooting.md#rule-conflict

      - alert: GoaktRollUnfinished
        expr: count by (job) (goakt_findings{check="roll"} > 0)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A roll of {{ $labels.job }} has not ended."
          description: Run goaktctl cluster check, and continue or cancel the roll.
          runbook_url: docs/reference/operations/troubleshooting.md#roll

      - alert: GoaktActorsMisplaced
        expr: count by (job) (goakt_findings{check="misplaced"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Actors or grains of {{ $labels.job }} run against a placement rule."
          description: Restore the preferred node or change the rule, then run goaktctl placement rebalance.
          runbook_url: docs/reference/operations/troubleshooting.md#misplaced

      - alert: GoaktActorsWaiting
        expr: count by (job) (goakt_findings{check="waiting"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Actors of {{ $labels.job }} have no node."
          description: Run goaktctl cluster check for their names and the reasons.
          runbook_url: docs/reference/operations/troubleshooting.md#waiting

      - alert: GoaktDeclaredActorsMissing
        expr: count by (job) (goakt_findings{check="declared"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Declared actors of {{ $labels.job }} do not run."
          description: Run goaktctl ls for their names and the reasons.
          runbook_url: docs/reference/operations/troubleshooting.md#declared

      - alert: GoaktPartitionsLost
        expr: count by (job) (goakt_findings{check="partitions"} > 0)
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has lost partitions of its registry, and possibly actors."
          description: Spawn the missing actors again. This alert ends after ten minutes, even if they are still missing.
          runbook_url: docs/reference/operations/troubleshooting.md#partitions

      - alert: GoaktSingletonSuspended
        expr: count by (job) (goakt_findings{check="singleton"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A singleton of {{ $labels.job }} is suspended."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#singleton

      - alert: GoaktQuarantine
        expr: count by (job) (goakt_findings{check="quarantine"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "An actor or a type of message of {{ $labels.job }} does not run, because it has crashed processes."
          description: Run goaktctl quarantine list.
          runbook_url: docs/reference/operations/troubleshooting.md#quarantine

      - alert: GoaktNodeNameShared
        expr: count by (job) (goakt_findings{check="node-name"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Several members of {{ $labels.job }} have the same name."
          description: Run goaktctl cluster check, and give each node its own node.name.
          runbook_url: docs/reference/operations/troubleshooting.md#node-name

      - alert: GoaktZoneMissing
        expr: count by (job) (goakt_findings{check="zone-missing"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Only some members of {{ $labels.job }} have a zone."
          description: Run goaktctl cluster check, and set node.zone on the members that it names.
          runbook_url: docs/reference/operations/troubleshooting.md#zone-missing

      - alert: GoaktZoneLossNotSurvivable
        expr: count by (job) (goakt_findings{check="zone-loss"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} would not survive the loss of one of its zones."
          description: Run goaktctl cluster check, which names the zone and what depends on it.
          runbook_url: docs/reference/operations/troubleshooting.md#zone-loss

      - alert: GoaktUnsafeSetting
        expr: count by (job) (goakt_findings{check="security"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Members of {{ $labels.job }} have a rule for roles that never applies, or use an unprotected server."
          description: Run goaktctl cluster check for the setting.
          runbook_url: docs/reference/operations/troubleshooting.md#security

      - alert: GoaktClockSkew
        expr: count by (job) (goakt_findings{check="clock"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of members of {{ $labels.job }} differ by more than 2 seconds."
          description: Run goaktctl cluster check for the members, and check NTP on their machines.
          runbook_url: docs/reference/operations/troubleshooting.md#clock

      - alert: GoaktDiscoveryFailing
        expr: count by (job) (goakt_findings{check="discovery"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A discovery provider of {{ $labels.job }} fails."
          description: New nodes may not find the cluster. Run goaktctl cluster discovery.
          runbook_url: docs/reference/operations/troubleshooting.md#discovery

      - alert: GoaktDatacenterControlPlaneFailing
        expr: count by (job) (goakt_findings{check="datacenter"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The control plane of {{ $labels.job }} fails, or its records are stale or conflict."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#datacenter

      - alert: GoaktControlPlaneNotReplicated
        expr: count by (job) (goakt_findings{check="control-plane-replicas"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one NATS server can stop the control plane of {{ $labels.job }}."
          description: Run goaktctl cluster check, and give the bucket three replicas.
          runbook_url: docs/reference/operations/troubleshooting.md#control-plane-replicas

      - alert: GoaktDatacenterUnreachable
        expr: count by (job) (goakt_findings{check="datacenter-link"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} cannot reach another datacenter."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#datacenter-link

      # It does not wait, because the datacenter has been silent for a whole lease already.
      - alert: GoaktDatacenterFailed
        expr: count by (job) (goakt_findings{check="datacenter-failed"} > 0)
        labels: {severity: critical}
        annotations:
          summary: "A datacenter has failed, according to {{ $labels.job }}."
          description: Run goaktctl dc list, and goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#datacenter-failed

      - alert: GoaktDatacenterWithoutSuccessor
        expr: count by (job) (goakt_findings{check="datacenter-evacuation"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} is evacuated to a datacenter that does not take its work."
          description: Run goaktctl dc list, and goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#datacenter-evacuation

  # Conditions that appear only over time, or when nodes are compared.
  - name: goakt-cluster
    rules:
      - alert: GoaktSeveralLeaders
        expr: sum by (job) (goakt_cluster_leader) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} leaders, so its nodes form separate clusters."
          description: Compare goaktctl members on all nodes.
          runbook_url: docs/reference/operations/troubleshooting.md#members-disagree

      - alert: GoaktPartitionOwnersDiffer
        expr: min by (job) (goakt_map_epoch) != max by (job) (goakt_map_epoch)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Members of {{ $labels.job }} disagree about the owners of partitions."
          description: Compare goaktctl members on all nodes.
          runbook_url: docs/reference/operations/troubleshooting.md#members-disagree

      - alert: GoaktDuplicateActors
        expr: increase(goakt_duplicates_stopped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has stopped an actor that also ran on another node."
          description: Run goaktctl events --type actor.duplicate, and check the data that both instances may have written.
          runbook_url: docs/reference/operations/troubleshooting.md#duplicate

      - alert: GoaktStateConflicts
        expr: sum by (job) (rate(goakt_state_conflicts_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A durable grain of {{ $labels.job }} keeps running on two nodes."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#duplicate

  # Adjust these thresholds to your application.
  - name: goakt-traffic
    rules:
      - alert: GoaktDeadLetters
        expr: sum by (job) (rate(goakt_dead_letters_total[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has {{ $value | humanize }} dead letters per second."
          description: Run goaktctl deadletter list.
          runbook_url: docs/reference/operations/troubleshooting.md#messages-become-dead-letters

      - alert: GoaktHandlersFailing
        expr: |-
          sum by (job, kind) (rate(goakt_message_failures_total[5m]))
            / sum by (job, kind) (rate(goakt_messages_processed_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the handlers of {{ $labels.kind }} in {{ $labels.job }} fail."
          description: The logs of the nodes have the errors.
          runbook_url: docs/reference/operations/troubleshooting.md#kind-failing

      - alert: GoaktMailboxBacklog
        expr: goakt_mailbox_depth_max > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A mailbox on {{ $labels.instance }} has {{ $value | humanize }} messages."
          description: Run goaktctl top.
          runbook_url: docs/reference/operations/troubleshooting.md#a-mailbox-keeps-growing

      - alert: GoaktGrainActivationsFailing
        expr: sum by (job, kind) (rate(goakt_grain_activation_failures_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Grains of the kind {{ $labels.kind }} in {{ $labels.job }} cannot be activated."
          description: Their callers get the errors.
          runbook_url: docs/reference/operations/troubleshooting.md#grains-cannot-be-activated

      - alert: GoaktDatabaseSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(goakt_state_request_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in 100 requests of {{ $labels.job }} to its database takes more than {{ $value | humanizeDuration }}."
          description: The replies of durable grains wait for these requests.
          runbook_url: docs/reference/operations/troubleshooting.md#the-database-is-slow

      - alert: GoaktApiErrors
        expr: |-
          sum by (job) (rate(goakt_api_requests_total{code=~"429|5.."}[2m]))
            / sum by (job) (rate(goakt_api_requests_total[2m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the HTTP calls to {{ $labels.job }} are refused or time out."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#http-calls-fail

      - alert: GoaktRemotingFailing
        expr: rate(goakt_remoting_tells_failed_total[2m]) + rate(goakt_remoting_requests_failed_total[2m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} messages per second from {{ $labels.instance }} to other nodes fail."
          description: Run goaktctl cluster check.
          runbook_url: docs/reference/operations/troubleshooting.md#messages-to-other-nodes-fail

      - alert: GoaktRemotingBacklog
        expr: goakt_remoting_tells_pending > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} tells of {{ $labels.instance }} wait for other nodes."
          description: Another node or the network cannot keep up.
          runbook_url: docs/reference/operations/troubleshooting.md#messages-to-other-nodes-fail
