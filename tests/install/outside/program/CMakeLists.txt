cmake_minimum_required(VERSION 3.23)
project(outside LANGUAGES CXX)

find_package(goakt 4 REQUIRED)

# Every installed header in one file: none may need one that was not installed. The inline functions
# are kept to show at link time what the library forgot to export.
file(GLOB_RECURSE headers RELATIVE ${CMAKE_PREFIX_PATH}/include ${CMAKE_PREFIX_PATH}/include/*.h)
list(TRANSFORM headers REPLACE "(.+)" "#include <\\1>\n")
string(JOIN "" headers ${headers})
file(WRITE ${CMAKE_BINARY_DIR}/all_headers.cc "${headers}int main() {}\n")
set_source_files_properties(${CMAKE_BINARY_DIR}/all_headers.cc PROPERTIES
                            COMPILE_OPTIONS "-O0;-fkeep-inline-functions")
add_executable(all_headers ${CMAKE_BINARY_DIR}/all_headers.cc)
# (protobuf: its own inline functions are kept too)
target_link_libraries(all_headers PRIVATE goakt::goakt goakt::testkit protobuf::libprotobuf)

add_executable(outside outside.cc)
target_link_libraries(outside PRIVATE goakt::goakt protobuf::libprotobuf)

add_executable(member member.cc)
target_link_libraries(member PRIVATE goakt::daemon)

# Proto files outside of this folder: one by its own name, one below a PROTO_PATH.
goakt_add_plugin(NAME shop SOURCES plugin.cc PROTOS ../protos/shop.proto ../api/goods/article.proto
                 PROTO_PATH ../api)
