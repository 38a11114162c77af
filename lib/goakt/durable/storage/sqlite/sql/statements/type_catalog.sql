-- The catalog of the application's types. Only nodes interpret it; see durable/catalog/type_catalog.h.

-- name: read()
SELECT document FROM type_catalog;

-- name: replace(expected, replacement)
INSERT INTO type_catalog (is_only_row, document) VALUES (1, :replacement)
  ON CONFLICT (is_only_row) DO UPDATE SET document = :replacement WHERE document = :expected;
