find_package(PostgreSQL REQUIRED)
find_package(SQLite3 REQUIRED)
# storage/ and activities/ each include the output of protoc, whose static names are the same.
goakt_component(NAME durable UNITS storage DEPENDS actor
                EXTERNAL OpenSSL::Crypto PostgreSQL::PostgreSQL protobuf::libprotobuf SQLite::SQLite3)
foreach(engine postgres sqlite)
  goakt_embed_files(goakt_durable goakt::storage::${engine}::sql_files ${CMAKE_CURRENT_SOURCE_DIR}/storage/${engine}/sql)
endforeach()
