find_package(SQLite3 REQUIRED GLOBAL)
goakt_component(NAME state/sqlite DEPENDS state EXTERNAL SQLite::SQLite3)
