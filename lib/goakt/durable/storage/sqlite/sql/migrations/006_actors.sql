ALTER TABLE messages RENAME COLUMN n TO number;
