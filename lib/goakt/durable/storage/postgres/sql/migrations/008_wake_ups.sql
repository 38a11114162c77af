-- Functions for sets of actors replace these, and are installed after the migration.
EXECUTE (
  SELECT coalesce('DROP FUNCTION ' || string_agg(oid::regprocedure::text, ', '), '') FROM pg_proc
  WHERE pronamespace = '{schema}'::regnamespace AND proname = ANY ('{add_next_wake_up, fronts_of, is_without_messages,
    lone_message, next_place, remove_wake_ups, settle_message}'));
DROP TYPE IF EXISTS removed_wake_ups;
