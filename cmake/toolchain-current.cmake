# The toolchain of the preset `current`: the compiler and the libraries that `scripts/test current` installs from conda-forge.
# The C library and the remaining libraries, some of which conda-forge lacks, are those of this system.
cmake_path(SET conda NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../build/current-dependencies)
list(APPEND CMAKE_PREFIX_PATH ${conda})
set(CMAKE_CXX_COMPILER ${conda}/bin/${CMAKE_HOST_SYSTEM_PROCESSOR}-conda-linux-gnu-g++)
set(multiarch ${CMAKE_HOST_SYSTEM_PROCESSOR}-linux-gnu)
set(CMAKE_CXX_FLAGS_INIT "--sysroot=/ -isystem ${conda}/include -idirafter /usr/include/${multiarch} -B/usr/lib/${multiarch}")
