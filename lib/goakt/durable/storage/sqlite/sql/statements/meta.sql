-- name: reassign(system)
UPDATE meta SET system = :system;
