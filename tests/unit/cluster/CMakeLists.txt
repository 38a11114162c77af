file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX map_store_test.cc)
goakt_test(NAME unit.cluster CONCURRENT SOURCES ${sources} ../cluster_core/memory_store.cc
           LINK cluster protobuf::libprotobuf)
goakt_test(NAME unit.map_store CONCURRENT SOURCES map_store_test.cc
           ../cluster_core/store_contract.cc LINK cluster)
