CREATE TABLE type_catalog (
  is_only_row INTEGER PRIMARY KEY CHECK (is_only_row = 1),
  document TEXT NOT NULL
);
