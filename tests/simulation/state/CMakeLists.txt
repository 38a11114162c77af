# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_state --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(state 200)

set(activation durable/storage/activation.cc)
goakt_planted_fault(read-confirmed-by-save-in-flight ${activation}
  "!verifies_reads_ && unsent_.empty()"
  "unsent_.empty() && (!verifies_reads_ || (in_flight_ && in_flight_->is_save))")
goakt_planted_fault(change-confirmed-by-verify ${activation}
  "unsent_.empty() ? last_step_ : first_unsent_ - 1" "last_step_")
goakt_planted_fault(cached-read-overtakes-save ${activation}
  "in_flight_ && in_flight_->is_save ? in_flight_->covers : confirmed_" "confirmed_")
goakt_planted_fault(fetched-message-not-skipped ${activation}
  "unsettled_.insert(message.number).second" "unsettled_.insert(message.number).second || true")
goakt_planted_fault(reminder-cancelled-after-fetch ${activation}
  "forgets(effect, message.key) && unsettled_.erase(message.number) != 0" "false")
goakt_planted_fault(reminder-cancelled-during-fetch ${activation}
  "!is_forgotten(message)" "true")
goakt_planted_fault(failed-message-skipped-for-ever ${activation}
  "effect.op == Effect::Op::fail" "false")
goakt_planted_fault(save-in-flight-denied ${activation}
  "step <= in_flight_->covers" "false")
goakt_planted_fault(lookup-overtakes-save ${activation}
  "wants_lookup_ && !has_unsent_key()" "wants_lookup_")
goakt_planted_fault(deactivation-loses-wake-up ${activation}
  "may_have_messages_ || may_have_retries_ || !unsettled_.empty()" "false")
goakt_planted_fault(reminder-behind-backlog ${activation}
  "may_have_reminders_ && fetched_[0].key.is_sent()" "false")
goakt_planted_fault(prefetch-for-earlier-activation ${activation}
  "prefetch.token != token_" "false")
goakt_planted_fault(late-prefetch-handled-again ${activation}
  "prefetch.message.number < highest_sent_" "false")
goakt_planted_fault(prefetched-message-fetched-again ${activation}
  "unsettled_.insert(number)" "unsettled_.insert(0)")
goakt_planted_fault(prefetch-overtakes-earlier-message durable/storage/wake_ups/prefetch.cc
  "fetched.size() != 1" "fetched.empty()")

set(poller durable/storage/wake_ups/due_message_poller.cc)
goakt_planted_fault(wake-up-stays-open ${poller}
  "open_.extract(id).mapped()" "Open(open_.at(id))")

set(batcher durable/storage/batcher.cc)
goakt_planted_fault(repeated-save-reported-as-conflict ${batcher}
  "error.is(ErrorCode::state_outcome_unknown)" "false")
goakt_planted_fault(unread-row-loaded ${batcher}
  "row.is_deferred" "false")
goakt_planted_fault(batch-not-sorted ${batcher}
  "std::ranges::stable_sort(taken, {}, id_of)" "taken.end()")

set(memory testkit/memory_engine.cc)
goakt_planted_fault(late-save-applied ${memory}
  "actor->version == request->version - 1" "actor->version != request->version")
goakt_planted_fault(new-row-has-old-token ${memory}
  "actor.token = Uuid::random()" "actor.token = actor.token.is_none() ? db_->store : Uuid::random()")
goakt_planted_fault(position-skipped ${memory}
  "++db_->last_event" "db_->last_event += 2")
goakt_planted_fault(repeated-save-applied-again ${memory}
  "!is_new" "!saved.back()")
goakt_planted_fault(repeated-save-refused ${memory}
  "is_new || (actor != nullptr && actor->version == request->version)" "is_new")
goakt_planted_fault(token-ignored ${memory}
  "found->second.token == token" "true")
goakt_planted_fault(removed-row-reported-as-lost ${memory}
  "!db_->tombstones.contains(created)" "true")
goakt_planted_fault(load-misses-keys-of-running-save ${memory}
  "it->second.expires <= now()" "it->second.expires > now() + std::chrono::milliseconds(3600000 - 50)")

goakt_planted_fault(entries-of-first-step-saved ${activation}
  "unsent_.indexed = std::move(changes.indexed)"
  "unsent_.indexed.stamp.empty() ? unsent_.indexed = std::move(changes.indexed) : unsent_.indexed")
goakt_planted_fault(backfill-overwrites-newer-entries ${memory}
  "actor.state_version != row.version" "false")
goakt_planted_fault(partial-result ${memory}
  "first_missing(actor.indexed.stamp, fields)" "std::string()")
goakt_planted_fault(stale-row-not-listed ${memory}
  "!query.selects(actor.indexed.stamp)" "actor.indexed.stamp.empty()")

set(messages testkit/internal/memory_messages.cc)
goakt_planted_fault(reminder-fetched-early ${messages}
  "it->due > now" "false")
goakt_planted_fault(messages-not-polled ${messages}
  "first != last" "false")

goakt_planted_fault(dead-letter-skipped-for-ever ${activation}
  "effect.op == Effect::Op::give_up" "false")
goakt_planted_fault(notice-repeated durable/storage/failed_attempt.cc
  "message.attempts == limit - 1" "true")
goakt_planted_fault(run-repeated durable/storage/recurrence.cc
  "(after - planned) / interval + 1" "(after - planned) / interval")
goakt_planted_fault(expired-state-loaded durable/storage/expiry.cc
  "age >= lifetime" "age >= 2 * lifetime")
goakt_planted_fault(expiry-overtakes-owed-work durable/storage/expiry.cc
  "message.due <= end" "false")
goakt_planted_fault(retention-overtakes-projection ${memory}
  "db_->events.front().position <= passed" "passed >= 0")

set(durability durable/transactions/durability.cc)
goakt_planted_fault(no-rollback ${durability}
  "refusal != nullptr && has_changes" "false")
goakt_planted_fault(gate-always-open ${durability}
  "activation_->confirmed()" "activation_->confirmed() + activation_->unconfirmed()")
goakt_planted_fault(output-before-wait-denied ${durability}
  "note_effect(origin)" "void()")
goakt_planted_fault(corrupt-state-accepted durable/transactions/accepted_state.cc
  "type().codec->parse(live, encoded_)" "type().codec->parse(live, encoded_) || true")
goakt_planted_fault(tells-overtaken-after-outage ${durability}
  "!aside.empty()" "false")
goakt_planted_fault(retry-before-first-commit ${durability}
  "use->needs_lookup" "use->needs_lookup && activation_->unconfirmed() == 0")
goakt_planted_fault(duplicate-uses-old-lookup durable/transactions/idempotency_keys.cc
  "looked_up_.erase(key.text)" "std::size_t()")
goakt_planted_fault(rejection-not-stored ${durability}
  "uses_up_key(*rejection)" "false")
goakt_planted_fault(unapplied-attempt-uses-key ${durability}
  "is_final = false" "is_final = true")
goakt_planted_fault(rolled-back-message-costs-back-off ${durability}
  "handling.due || is_from_another(cell_, *message.get())" "false")

set(activities durable/activities/grain_activities.cc)
goakt_planted_fault(attempt-before-commit ${activities}
  "host_.after_commit(start)" "start()")
goakt_planted_fault(cancelled-activity-reports ${activities}
  "cancel(effect)" "void()")
goakt_planted_fault(attempt-outlasts-other-writer ${activities}
  "saved_ != loaded" "false")
goakt_planted_fault(new-id-for-each-attempt ${activities}
  "stored.set_waits(0)" "stored.set_id(Uuid::random().to_string())")
goakt_planted_fault(unstored-outcome-shown-before-wait ${durability}
  "due_.activities()->add_outcome_to(changes)" "void()")
goakt_planted_fault(refused-outcome-not-stored ${activities}
  "!is_refused" "true")
goakt_planted_fault(handled-outcome-removes-next-activity ${activities}
  "effects.begin()" "effects.end()")
goakt_planted_fault(slots-unlimited durable/activities/activity_kind.cc
  "metric_.running == options_.concurrency" "false")
goakt_planted_fault(new-request-id-for-each-run durable/transactions/request_id.cc
  "durability->due().id_of(*durability->due_source())" "Uuid::random().to_string()")

set(follower durable/projections/feed_follower.cc)
goakt_planted_fault(failed-event-skipped ${follower}
  "refusal != nullptr" "false")
goakt_planted_fault(position-not-loaded ${follower}
  "stored != row.own_rows.end()" "false")
goakt_planted_fault(position-stored-once ${follower}
  "is_removed_ = false" "is_removed_ = true")
goakt_planted_fault(stopped-projection-not-retried ${follower}
  "std::exchange(is_stopped_, false)" "false")

goakt_fault_tests(state)
