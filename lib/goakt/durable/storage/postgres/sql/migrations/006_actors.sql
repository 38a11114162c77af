-- Gives the queues lower bounds, and lets reminders be postponed in place. No table is rewritten.
CREATE TYPE queue_fronts AS (
  version bigint, sent bigint, due timestamptz, wake_up bigint, drawn bigint, drawn_before xid8);
ALTER TABLE actors ADD fronts queue_fronts;
ALTER INDEX actors_pkey SET (deduplicate_items = off);

CREATE TABLE expired_tombstones (created bigint PRIMARY KEY);
INSERT INTO expired_tombstones (created) SELECT forgotten FROM meta WHERE forgotten > 0;
ALTER TABLE meta DROP forgotten;

DROP INDEX reminders, reminder_queue, sent_queue, retry_queue;
ALTER TABLE messages RENAME n TO number;
ALTER SEQUENCE messages_n_seq RENAME TO messages_number_seq;
ALTER TABLE messages ADD postponed_to timestamptz, SET (fillfactor = 80);
CREATE VIEW queued_messages AS
  SELECT id, number, name, body, schedule, attempts, error, dead, ctid AS address,
    coalesce(postponed_to, due) AS due,
    CASE WHEN attempts > 0 THEN 'retries' WHEN name IS NULL THEN 'sent' ELSE 'reminders' END AS queue,
    CASE WHEN dead THEN 'infinity' WHEN name IS NULL AND attempts = 0 THEN '-infinity' ELSE due END AS place
  FROM messages;
CREATE INDEX queues ON messages (id,
  (CASE WHEN attempts > 0 THEN 'retries' WHEN name IS NULL THEN 'sent' ELSE 'reminders' END),
  (CASE WHEN dead THEN 'infinity' WHEN name IS NULL AND attempts = 0 THEN '-infinity' ELSE due END), number)
  WHERE NOT dead;
CREATE INDEX reminders ON messages (id, name,
  (CASE WHEN dead THEN 'infinity' WHEN name IS NULL AND attempts = 0 THEN '-infinity' ELSE due END))
  WITH (deduplicate_items = off) WHERE name IS NOT NULL;
CREATE INDEX positions ON messages (split_part(id, '/', 1)) WITH (deduplicate_items = off) WHERE name = '.position';
CREATE INDEX retries ON messages (due) WHERE attempts > 0 AND NOT dead;

DROP INDEX wake_ups_of_reminders;
ALTER TABLE wake_ups RENAME n TO number;
ALTER SEQUENCE wake_ups_n_seq RENAME TO wake_ups_number_seq;
ALTER TABLE wake_ups ADD written_by xid8 DEFAULT pg_current_xact_id();
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind, at, number) WHERE is_reminder;
CREATE INDEX wake_ups_by_writer ON wake_ups (written_by);
