# goakt::adapters: the folders of discovery/ and controlplane/, and the NATS client that only they
# use. They are one static library, because each further one is another file to compile in a unity
# build.
#
# It does not link the runtime, so that no process gets that twice. Link it in front
# of the components or of libgoakt.
include_guard(GLOBAL)

find_package(OpenSSL REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(libnats REQUIRED libnats)

file(GLOB_RECURSE adapter_sources CONFIGURE_DEPENDS
     discovery/*.cc controlplane/*.cc lib/goakt/net/nats/*.cc)
add_library(goakt_adapters STATIC ${adapter_sources})
add_library(goakt::adapters ALIAS goakt_adapters)
goakt_compile(goakt_adapters)
target_include_directories(goakt_adapters PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/lib)
# The C library's parser of DNS messages is in libresolv.
target_link_libraries(goakt_adapters
  PUBLIC tl::expected Threads::Threads
  PRIVATE nats resolv OpenSSL::SSL)
