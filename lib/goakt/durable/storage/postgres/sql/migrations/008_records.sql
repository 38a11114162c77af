CREATE TABLE records (
  cluster text COLLATE "C",
  kind text COLLATE "C",
  key text COLLATE "C" NOT NULL,
  key_digest bytea,  -- because a key can be too long for an index
  position bigint NOT NULL,
  value bytea,
  lineage bytea NOT NULL,
  PRIMARY KEY (cluster, kind, key_digest)
);
CREATE INDEX records_in_order ON records (cluster, position);

CREATE TABLE record_batches (
  cluster text COLLATE "C",
  position bigint,
  tag bigint NOT NULL,
  PRIMARY KEY (cluster, position)
);

-- Each cluster had one document of rules, as the grain goaktd.placement/CLUSTER. Its first member unpacks
-- it; see cluster/placement/io/former_rules.h. The character '0' follows '/'.
INSERT INTO records (cluster, kind, key, key_digest, position, value, lineage)
SELECT substr(id, length('goaktd.placement/') + 1), 'former_rules', 'document', sha256('document'), 1, state, '' FROM actors
WHERE id > 'goaktd.placement/' AND id < 'goaktd.placement0' AND type <> '';
INSERT INTO record_batches (cluster, position, tag) SELECT cluster, 1, 1 FROM records;
DELETE FROM actors WHERE id > 'goaktd.placement/' AND id < 'goaktd.placement0';
