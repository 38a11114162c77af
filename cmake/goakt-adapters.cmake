# goakt::adapters: the folders of discovery/ and controlplane/, and the NATS client that only they
# use. They are one static library, because each further one is another file to compile in a unity
# build.
#
# In this project it does not link the runtime, so that no process gets that twice. Link it in front
# of `node` or `daemon`, which decide between the components and libgoakt.
include_guard(GLOBAL)

find_package(PkgConfig REQUIRED)
pkg_check_modules(libnats REQUIRED libnats)

file(GLOB_RECURSE adapter_sources CONFIGURE_DEPENDS
     discovery/*.cc controlplane/*.cc lib/goakt/backend/nats/*.cc)
add_library(goakt_adapters STATIC ${adapter_sources})
add_library(goakt::adapters ALIAS goakt_adapters)
set_target_properties(goakt_adapters PROPERTIES EXPORT_NAME adapters)
goakt_compile(goakt_adapters)
target_include_directories(goakt_adapters PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                 $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/lib>)
# By plain names, because users of the installed library do not have imported targets for them. The
# C library's parser of DNS messages is in libresolv.
target_link_libraries(goakt_adapters
  PUBLIC $<INSTALL_INTERFACE:goakt::goakt> tl::expected Threads::Threads
  PRIVATE nats resolv)
