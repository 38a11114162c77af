-- The scans and probes from which the class Search of internal/indexes.cc answers a query.

-- name: id_at_offset(kind, field, value, after_id, skipped)
-- Tells how far a number of entries with a value reach.
SELECT id FROM index_entries INDEXED BY entries_by_value
WHERE kind = :kind AND field = :field AND value = :value AND id > :after_id
ORDER BY id LIMIT 1 OFFSET :skipped;

-- name: actors_between(lower_id, upper_id)
SELECT id FROM actors WHERE id > :lower_id AND id < :upper_id AND type <> '' ORDER BY id;

-- name: actors_with(kind, field, value, after_id)
SELECT id FROM index_entries INDEXED BY entries_by_value
WHERE kind = :kind AND field = :field AND value = :value AND id > :after_id
ORDER BY id;

-- name: range_descending(kind, field, lower_value, lower_id, upper_value, upper_id)
SELECT value, id FROM index_entries INDEXED BY entries_by_value
WHERE kind = :kind AND field = :field
  AND (value, id) > (:lower_value, :lower_id) AND (value, id) < (:upper_value, :upper_id)
ORDER BY value DESC, id DESC;

-- name: range_ascending(kind, field, lower_value, lower_id, upper_value, upper_id)
SELECT value, id FROM index_entries INDEXED BY entries_by_value
WHERE kind = :kind AND field = :field
  AND (value, id) > (:lower_value, :lower_id) AND (value, id) < (:upper_value, :upper_id)
ORDER BY value, id;

-- name: positions_of_actors_with(kind, field, value, range_field, lower_value, upper_value)
-- CROSS JOIN makes the equality the outer loop.
SELECT ranged.value, ranged.id FROM index_entries equal INDEXED BY entries_by_value
CROSS JOIN index_entries ranged
  ON ranged.id = equal.id AND ranged.field = :range_field AND ranged.value BETWEEN :lower_value AND :upper_value
WHERE equal.kind = :kind AND equal.field = :field AND equal.value = :value;

-- name: has_entry(id, field, value)
SELECT 1 FROM index_entries WHERE id = :id AND field = :field AND value = :value;

-- name: has_value_between(id, field, from_value, to_value)
SELECT 1 FROM index_entries
WHERE id = :id AND field = :field AND value >= :from_value AND value < :to_value;

-- name: state(id)
SELECT version, type, state FROM actors WHERE id = :id;
