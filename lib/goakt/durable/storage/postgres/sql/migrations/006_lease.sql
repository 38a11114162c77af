ALTER TABLE meta
  ADD datacenter text NOT NULL DEFAULT '',
  ADD cluster bigint NOT NULL DEFAULT 0,
  ADD epoch bigint NOT NULL DEFAULT 0,
  ADD epoch_token bigint NOT NULL DEFAULT 0,
  ADD lease_nanoseconds bigint NOT NULL DEFAULT 0,
  ADD arbiter bigint NOT NULL DEFAULT 0,
  ADD members bigint[] NOT NULL DEFAULT '{}',
  ADD tickets bigint[] NOT NULL DEFAULT '{}';

CREATE TABLE lease_nodes (
  process bigint PRIMARY KEY,
  name text NOT NULL,
  address text NOT NULL,
  datacenter text NOT NULL,
  cluster bigint NOT NULL
);

CREATE TABLE lease_exchanges (
  process bigint,
  serial bigint,
  seen_at timestamptz NOT NULL,
  renewals bigint NOT NULL,
  renewed_at timestamptz,
  PRIMARY KEY (process, serial)
) WITH (vacuum_truncate = off);
