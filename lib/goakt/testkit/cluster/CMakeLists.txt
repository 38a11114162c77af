# Several nodes in one seeded test.
goakt_component(NAME testkit/cluster DEPENDS testkit node)
