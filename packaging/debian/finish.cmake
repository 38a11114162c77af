# CPack runs this after it has installed the files of all packages, before it packs them.
set(all ${CPACK_TEMPORARY_DIRECTORY})
file(GLOB pages ${all}/*/usr/share/man/*/* ${all}/*/usr/share/doc/*/changelog.Debian)
foreach(file IN LISTS pages)
  if(NOT file MATCHES "[.]gz$")
    execute_process(COMMAND gzip -9nf ${file} COMMAND_ERROR_IS_FATAL ANY)
  endif()
endforeach()

file(GLOB binaries ${all}/*/usr/bin/* ${all}/*/usr/lib/*/libgoakt*.so.*)
foreach(binary IN LISTS binaries)
  if(IS_SYMLINK ${binary})
    continue()
  endif()
  # The libraries are in a default directory of the loader.
  file(RPATH_REMOVE FILE ${binary})
  # Moves the symbols to goaktd-dbg, below the path that debuggers derive from the build id.
  execute_process(COMMAND readelf --notes ${binary} OUTPUT_VARIABLE notes COMMAND_ERROR_IS_FATAL ANY)
  if(NOT notes MATCHES "Build ID: ([0-9a-f][0-9a-f])([0-9a-f]+)")
    message(FATAL_ERROR "${binary} has no build id")
  endif()
  set(folder ${all}/goaktd-dbg/usr/lib/debug/.build-id/${CMAKE_MATCH_1})
  set(symbols ${folder}/${CMAKE_MATCH_2}.debug)
  file(MAKE_DIRECTORY ${folder})
  execute_process(COMMAND objcopy --only-keep-debug --compress-debug-sections ${binary} ${symbols}
                  COMMAND_ERROR_IS_FATAL ANY)
  execute_process(COMMAND strip --strip-unneeded --remove-section=.comment --remove-section=.note ${binary}
                  COMMAND_ERROR_IS_FATAL ANY)
  file(CHMOD ${symbols} PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
endforeach()
