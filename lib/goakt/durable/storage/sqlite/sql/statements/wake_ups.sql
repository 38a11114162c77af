-- name: of_actor(id)
SELECT at, is_reminder, was_taken FROM wake_ups WHERE id = :id;

-- name: outlook(id, now)
-- See Outlook in wake_up_rules.h.
SELECT EXISTS (SELECT 1 FROM messages INDEXED BY sent_queue
    WHERE id = :id AND kind = 0 AND attempts = 0)
  OR EXISTS (SELECT 1 FROM messages INDEXED BY reminder_queue
    WHERE id = :id AND kind <> 0 AND attempts = 0 AND due <= :now)
  OR EXISTS (SELECT 1 FROM messages INDEXED BY retry_queue
    WHERE id = :id AND attempts > 0 AND dead = 0 AND due <= :now),
  (SELECT min(due) FROM messages INDEXED BY reminder_queue
    WHERE id = :id AND kind <> 0 AND attempts = 0 AND due > :now),
  (SELECT min(due) FROM messages INDEXED BY retry_queue
    WHERE id = :id AND attempts > 0 AND dead = 0 AND due > :now);

-- name: set(id, kind, at, is_reminder, was_taken)
INSERT OR REPLACE INTO wake_ups (id, kind, at, is_reminder, was_taken)
VALUES (:id, :kind, :at, :is_reminder, :was_taken);

-- name: remove(id)
DELETE FROM wake_ups WHERE id = :id;

-- name: oldest(kind, now, most)
SELECT id, was_taken FROM wake_ups WHERE kind = :kind AND at <= :now ORDER BY at LIMIT :most;

-- name: newest_reminders(kind, now, most)
SELECT id, was_taken FROM wake_ups INDEXED BY wake_ups_of_reminders
WHERE kind = :kind AND is_reminder AND at <= :now ORDER BY at DESC LIMIT :most;

-- name: first_of_next_kind(kind)
SELECT kind, id, at FROM wake_ups WHERE kind > :kind ORDER BY kind, at LIMIT 1;

-- name: longest_delay(now, kind, until, most)
SELECT :now - min(min(
  coalesce((SELECT due FROM messages INDEXED BY sent_queue
    WHERE id = woken.id AND kind = 0 AND attempts = 0 ORDER BY number LIMIT 1), :now),
  coalesce((SELECT min(due) FROM messages INDEXED BY reminder_queue
    WHERE id = woken.id AND kind <> 0 AND attempts = 0), :now),
  coalesce((SELECT min(due) FROM messages INDEXED BY retry_queue
    WHERE id = woken.id AND attempts > 0 AND dead = 0), :now)))
FROM (SELECT id FROM wake_ups WHERE kind = :kind AND at <= :until ORDER BY at LIMIT :most) woken;
