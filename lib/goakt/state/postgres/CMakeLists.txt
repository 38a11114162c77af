find_package(PostgreSQL REQUIRED GLOBAL)
goakt_component(NAME state/postgres DEPENDS state EXTERNAL PostgreSQL::PostgreSQL)
