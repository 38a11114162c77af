CREATE INDEX replies_by_actor ON replies (id, expires);
