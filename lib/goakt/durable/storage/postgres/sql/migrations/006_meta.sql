ALTER TABLE meta ADD oldest_version int NOT NULL DEFAULT 6;
