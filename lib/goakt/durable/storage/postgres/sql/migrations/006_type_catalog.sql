CREATE TABLE type_catalog (
  is_only_row bool PRIMARY KEY DEFAULT true CHECK (is_only_row),
  document bytea NOT NULL
);
