-- Rows in the tables of release 1.2.0, for the plugins of tests/integration. The actors of the kind durable.counter were
-- spawned, except for never-spawned; grains.durable was a kind of grain. Recorded with commit 7a511ad4, which forms ids and
-- encodes states, messages, replies and events with the code of 1.2.0. The columns of layout 2 are left out.
INSERT INTO actors (id, token, version, type, state) VALUES
  ('durable.counter/ann', '4a7587ef-8b79-4042-929f-4e657d37c42b', 3, 'durable.Count', x'0803'),
  ('durable.counter/x--a_b', '0091e92d-5c71-47b9-beed-a04865c535fc', 2, 'durable.Count', x'0807'),
  ('durable.counter/nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn', '0e4d4f5d-e839-4ca9-a3c3-f25c69259661', 1, 'durable.Count', x'0803'),
  ('grains.durable/ada@example.com', '4fe587ff-1ea9-4730-9034-878f6427d12f', 1, 'grains.Total', x'0804');
INSERT INTO messages (n, id, name, due, wake, body) VALUES
  (1, 'durable.counter/never-spawned', '', 1798608667319062775, 1798608672319062664, x'94ab64757261626c652e416464a20802b364757261626c652e636f756e7465722f616e6e80'),
  (2, 'durable.counter/x--a_b', 'later', 1798612267370874184, 1798612267370874184, x'94ab64757261626c652e416464a2080ab664757261626c652e636f756e7465722f782d2d615f6280');
INSERT INTO events (position, id, at, type, body) VALUES
  (1, 'durable.counter/ann', 1798608667267965993, 'durable.Add', x'080512067265636f7264'),
  (2, 'durable.counter/x--a_b', 1798608667343841004, 'durable.Add', x'080712067265636f7264');
INSERT INTO replies (id, key, expires, body) VALUES
  ('durable.counter/ann', 'added', 1798695067267998253, x'94cf7bf856676cde7d39ad64757261626c652e436f756e74a2080590'),
  ('durable.counter/ann', 'refused', 1798695067294186251, x'94cf225f740349a9a433a0a094a475736572af64757261626c652e52656675736564b272656675736564206173206f726465726564a0'),
  ('durable.counter/ann', 'transfer', 1798695067319129440, x'94cfa63049662bc96d75ad64757261626c652e436f756e74a2080390'),
  ('durable.counter/x--a_b', 'added', 1798695067343869878, x'94cf7b2e21b9ddd24a8fad64757261626c652e436f756e74a2080790'),
  ('durable.counter/x--a_b', 'remind', 1798695067370972468, x'94cf92cd52a5d981954bad64757261626c652e436f756e74a2080790'),
  ('durable.counter/nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn', 'added', 1798695067394516748, x'94cfe6913d1858a587eead64757261626c652e436f756e74a2080390'),
  ('grains.durable/ada@example.com', 'added', 1798695067422312516, x'94cf107f4cc9fbb38834ac677261696e732e546f74616cda00200804120f616461406578616d706c652e636f6d1a0b3132372e302e302e313a3090');
