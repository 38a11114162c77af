# Run by `cmake --install`, because these files depend on the prefix, which may be given only then.
# `system` is this directory, `bin` the directory of programs below the prefix.
#
# If the prefix ends in /usr, the configuration goes to /etc beside it, also while a package is built;
# otherwise to etc/ below the prefix.
get_filename_component(last "${CMAKE_INSTALL_PREFIX}" NAME)
if(last STREQUAL "usr")
  get_filename_component(root "${CMAKE_INSTALL_PREFIX}" DIRECTORY)
  string(REGEX REPLACE "/$" "" root "${root}")
  set(etc "${root}/etc/goaktd")
  set(program "/usr/${bin}/goaktd")
  # The default of plugins.dir, which is the same for every prefix.
  file(INSTALL DESTINATION "${CMAKE_INSTALL_PREFIX}/lib/goaktd/plugins" TYPE DIRECTORY FILES "")
else()
  set(etc "${CMAKE_INSTALL_PREFIX}/etc/goaktd")
  set(program "${CMAKE_INSTALL_PREFIX}/${bin}/goaktd")
endif()

# Do not overwrite an edited configuration; install the new one next to it.
set(name goaktd.toml)
if(EXISTS "$ENV{DESTDIR}${etc}/${name}")
  file(SHA256 "$ENV{DESTDIR}${etc}/${name}" theirs)
  file(SHA256 "${system}/${name}" ours)
  if(NOT theirs STREQUAL ours)
    set(name goaktd.toml.new)
    message(STATUS "Kept: $ENV{DESTDIR}${etc}/goaktd.toml; the new one is ${name}")
  endif()
endif()
file(INSTALL DESTINATION "${etc}" TYPE FILE FILES "${system}/goaktd.toml" RENAME "${name}")

set(unit "${CMAKE_INSTALL_PREFIX}/lib/systemd/system/goaktd.service")
file(READ "${system}/goaktd.service" text)
string(REPLACE "/usr/bin/goaktd" "${program}" text "${text}")
message(STATUS "Installing: $ENV{DESTDIR}${unit}")
file(WRITE "$ENV{DESTDIR}${unit}" "${text}")
list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${unit}")
