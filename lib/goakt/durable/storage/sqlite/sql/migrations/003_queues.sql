-- A quarantined message was due after 36,500 days, and becomes a dead letter. The indexes of
-- the three queues end with the rowid `n`, as every index does.
DROP INDEX messages_by_wake;
DROP INDEX failed_messages;
ALTER TABLE messages DROP COLUMN wake;
ALTER TABLE messages ADD COLUMN schedule TEXT NOT NULL DEFAULT '';
ALTER TABLE messages ADD COLUMN dead INTEGER NOT NULL DEFAULT 0;
UPDATE messages SET dead = 1, due = due - 36500 * 86400 * 1000000000
  WHERE attempts > 0 AND due / 1000000000 > strftime('%s', 'now') + 18250 * 86400;
CREATE INDEX reminder_queue ON messages (id, due) WHERE name <> '' AND attempts = 0;
CREATE INDEX sent_queue ON messages (id) WHERE name = '' AND attempts = 0;
CREATE INDEX retry_queue ON messages (id, due) WHERE attempts > 0 AND dead = 0;
CREATE INDEX dead_letters ON messages (id) WHERE dead;
CREATE TABLE wake_ups (id TEXT PRIMARY KEY, kind TEXT NOT NULL, at INTEGER NOT NULL,
  is_reminder INTEGER NOT NULL DEFAULT 0, was_taken INTEGER NOT NULL DEFAULT 0) WITHOUT ROWID;
INSERT INTO wake_ups (id, kind, at, is_reminder)
  SELECT id, lower(substr(id, 1, instr(id || '/', '/') - 1)), min(due), name <> '' AND attempts = 0
  FROM messages WHERE dead = 0 GROUP BY id;
CREATE INDEX wake_ups_by_time ON wake_ups (kind, at);
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind, at) WHERE is_reminder;
