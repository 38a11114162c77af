# Durable state without I/O of its own. The engines for databases are in the subfolders.
find_package(OpenSSL REQUIRED GLOBAL)
find_package(Protobuf REQUIRED)
goakt_component(NAME state DEPENDS base EXTERNAL OpenSSL::Crypto protobuf::libprotobuf)
