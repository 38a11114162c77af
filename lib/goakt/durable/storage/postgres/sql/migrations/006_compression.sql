-- This applies to new values, so no table is rewritten.
BEGIN
  ALTER TABLE actors ALTER state SET COMPRESSION lz4;
  ALTER TABLE messages ALTER body SET COMPRESSION lz4;
  ALTER TABLE replies ALTER body SET COMPRESSION lz4;
  ALTER TABLE events ALTER body SET COMPRESSION lz4;
EXCEPTION WHEN feature_not_supported THEN
  NULL;  -- The server was built without it.
END;
