-- Describes the schema in one text, with a line for each object. The order of columns does not matter.
WITH tables AS (SELECT name AS table_name, sql FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%')
SELECT group_concat(line, char(10)) FROM (
  SELECT 'table ' || table_name AS line FROM tables
  UNION ALL SELECT printf('options %s %d %d', table_name, sql LIKE '%WITHOUT ROWID%', sql LIKE '%AUTOINCREMENT%') FROM tables
  UNION ALL SELECT printf('column %s %s %s %d %s %d', table_name, name, type, "notnull", dflt_value, pk)
    FROM tables, pragma_table_xinfo(table_name)
  UNION ALL SELECT 'primary key of ' || table_name FROM tables, pragma_table_info(table_name) WHERE pk = 1
  UNION ALL SELECT replace(replace(replace(sql, char(10), ''), ' ', ''), '"', '') FROM sqlite_master WHERE type <> 'table'
);
