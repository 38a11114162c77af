find_package(PostgreSQL REQUIRED)
find_package(SQLite3 REQUIRED)
goakt_component(NAME durable DEPENDS actor
                EXTERNAL OpenSSL::Crypto PostgreSQL::PostgreSQL protobuf::libprotobuf SQLite::SQLite3)
