# xxHash is a header-only dependency of dmap/hash.cc.
goakt_component(NAME cluster PCH goakt_runtime_pch UNITS "gossip|crdt|datacenter|discovery|dmap" DEPENDS config remote
                EXTERNAL fmt::fmt OpenSSL::Crypto protobuf::libprotobuf ${GOAKT_RE2} ZLIB::ZLIB)
