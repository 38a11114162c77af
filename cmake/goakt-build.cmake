# How everything of ours is compiled: language, output folders, linker, sanitizers, warnings.
include_guard(GLOBAL)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
add_compile_options(-fno-semantic-interposition)
add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fsized-deallocation>)
# Programs too, instead of -fPIE: files that share a precompiled header need the same options.
add_compile_options(-fPIC)
# g++ collects its garbage only above a gigabyte, which saves about a tenth of its time.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1048576>)
set(CMAKE_PCH_PROLOGUE "")  # or precompiled headers would be system headers, which cause no warnings
set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)  # libgoakt links what its folders find
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()

find_program(GOAKT_MOLD mold)
if(GOAKT_MOLD)
  # The thread library of older versions is reported to abort under heavy load, and links are short.
  add_link_options(-fuse-ld=mold LINKER:--no-threads)
endif()

if(GOAKT_SANITIZE)
  add_compile_options(-fsanitize=${GOAKT_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${GOAKT_SANITIZE})
else()
  add_link_options(LINKER:--no-undefined)
endif()

# The allocator of programs that run nodes. A library must leave that choice to its program.
add_library(goakt_jemalloc INTERFACE)
if(GOAKT_JEMALLOC AND NOT GOAKT_SANITIZE)
  find_library(GOAKT_JEMALLOC_LIBRARY jemalloc REQUIRED)
  # The linker would drop it from a program whose own code does not allocate.
  target_link_libraries(goakt_jemalloc INTERFACE
                        "-Wl,--push-state,--no-as-needed,${GOAKT_JEMALLOC_LIBRARY},--pop-state")
endif()

# Only for targets of ours: generated code and packages compile without them.
function(goakt_warnings target)
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # clang checks the lock annotations (base/thread_annotations.h), and g++ everything else.
    target_compile_options(${target} PRIVATE -Wno-everything -Wthread-safety
                                             $<$<BOOL:${GOAKT_WERROR}>:-Werror>)
    return()
  endif()
  # A unity build makes one file of several, where a local name may equal another file's.
  set(unity $<BOOL:$<TARGET_PROPERTY:UNITY_BUILD>>)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wpedantic -Wconversion -Wnon-virtual-dtor
                                           -Woverloaded-virtual
                                           $<IF:${unity},-Wno-subobject-linkage,-Wshadow>)
  if(GOAKT_WERROR)
    # Optimising, be it for a sanitizer, g++ 12 raises these in the standard library's own code.
    set(false_alarms -Wno-error=maybe-uninitialized -Wno-error=restrict -Wno-error=array-bounds
                     -Wno-error=stringop-overflow)
    target_compile_options(${target} PRIVATE -Werror ${false_alarms})
  endif()
endfunction()

# The target NAME, whose only purpose is to precompile cmake/precompiled.h, and further headers, for others.
function(goakt_precompiled_header name)
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "")
  add_library(${name} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  goakt_warnings(${name})  # -Wpedantic changes macros
  # CMake would write the absolute path of a file into the header, which other clones could then not share.
  target_precompile_headers(${name} PRIVATE <cmake/precompiled.h> ${ARGN})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
endfunction()

# Sets up a target of ours: warnings, and the precompiled header goakt_pch or the one that is named.
function(goakt_compile target)
  set(header ${ARGN} goakt_pch)
  list(GET header 0 header)
  goakt_warnings(${target})
  target_precompile_headers(${target} REUSE_FROM ${header})
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
endfunction()

goakt_precompiled_header(goakt_pch)

# Adds each folder that matches and has a CMakeLists.txt, in the order given; a folder that appears
# later is found by the next build.
function(goakt_add_subdirectories)
  foreach(pattern IN LISTS ARGN)
    file(GLOB lists CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${pattern}/CMakeLists.txt)
    foreach(list IN LISTS lists)
      cmake_path(GET list PARENT_PATH folder)
      add_subdirectory(${folder})
    endforeach()
  endforeach()
endfunction()
