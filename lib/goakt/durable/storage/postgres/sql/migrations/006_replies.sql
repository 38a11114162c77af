CREATE INDEX replies_by_actor ON replies (hashtextextended(id, 0), expires);
