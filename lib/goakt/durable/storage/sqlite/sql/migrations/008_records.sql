CREATE TABLE records (
  cluster TEXT NOT NULL,
  kind TEXT NOT NULL,
  key TEXT NOT NULL,
  position INTEGER NOT NULL,
  value BLOB,
  lineage BLOB NOT NULL,
  PRIMARY KEY (cluster, kind, key)
);
CREATE INDEX records_in_order ON records (cluster, position);

CREATE TABLE record_batches (
  cluster TEXT NOT NULL,
  position INTEGER NOT NULL,
  tag INTEGER NOT NULL,
  PRIMARY KEY (cluster, position)
);

-- Each cluster had one document of rules, as the grain goaktd.placement/CLUSTER. Its first member unpacks
-- it; see cluster/placement/io/former_rules.h. The character '0' follows '/'.
INSERT INTO records (cluster, kind, key, position, value, lineage)
SELECT substr(id, length('goaktd.placement/') + 1), 'former_rules', 'document', 1, state, x'' FROM actors
WHERE id > 'goaktd.placement/' AND id < 'goaktd.placement0' AND type <> '';
INSERT INTO record_batches (cluster, position, tag) SELECT cluster, 1, 1 FROM records;
DELETE FROM actors WHERE id > 'goaktd.placement/' AND id < 'goaktd.placement0';
