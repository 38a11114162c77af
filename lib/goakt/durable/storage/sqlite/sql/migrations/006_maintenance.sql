CREATE INDEX empty_rows ON actors (id) WHERE type = '';
