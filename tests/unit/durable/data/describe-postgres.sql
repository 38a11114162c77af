-- Describes the schema in one text, with a line for each object. The order of columns does not matter.
SET search_path = goakt;
WITH relations AS (SELECT * FROM pg_class WHERE relnamespace = 'goakt'::regnamespace)
SELECT string_agg(replace(line, E'\n', ' '), E'\n') FROM (
  SELECT 'table ' || relname::text FROM relations WHERE relkind = 'r'
  UNION ALL SELECT concat_ws(' ', 'option', relname, unnest(reloptions)) FROM relations
  UNION ALL SELECT concat_ws(' ', 'column', relname, attname, format_type(atttypid, atttypmod),
      attcollation::regcollation, attnotnull, attidentity, attgenerated, attstorage, attcompression, pg_get_expr(adbin, adrelid))
    FROM relations JOIN pg_attribute ON attrelid = relations.oid
      LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE relkind IN ('r', 'c') AND attnum > 0 AND NOT attisdropped
  UNION ALL SELECT pg_get_indexdef(oid) FROM relations WHERE relkind = 'i'
  UNION ALL SELECT concat_ws(' ', 'view', relname, pg_get_viewdef(oid)) FROM relations WHERE relkind = 'v'
  UNION ALL SELECT concat_ws(' ', 'sequence', relname, seqincrement, seqcache)
    FROM relations JOIN pg_sequence ON seqrelid = oid
  UNION ALL SELECT CASE contype WHEN 'p' THEN 'primary key' ELSE pg_get_constraintdef(oid) END || ' of ' || conrelid::regclass
    FROM pg_constraint WHERE connamespace = 'goakt'::regnamespace
  UNION ALL SELECT concat_ws(' ', 'function', oid::regprocedure, md5(prosrc))
    FROM pg_proc WHERE pronamespace = 'goakt'::regnamespace
) objects (line);
