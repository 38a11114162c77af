goakt_component(NAME plugin PCH goakt_runtime_pch DEPENDS cluster EXTERNAL OpenSSL::Crypto protobuf::libprotobuf)
