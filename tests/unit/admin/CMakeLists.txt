find_package(Protobuf REQUIRED)
find_package(OpenSSL REQUIRED)
goakt_test(NAME unit.admin CONCURRENT LINK adapters admin admin/client config node protobuf::libprotobuf
           PkgConfig::cpp-httplib OpenSSL::SSL TIMEOUT 300)
