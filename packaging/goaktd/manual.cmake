# Run by `cmake --install`, after docs/ has been copied. `sources` is the repository, and `manual` the folder below the prefix.
get_filename_component(folder "${CMAKE_INSTALL_PREFIX}/${manual}" ABSOLUTE)
execute_process(COMMAND "${sources}/packaging/goaktd/link-manual.sh" "${sources}" "$ENV{DESTDIR}${folder}"
                OUTPUT_VARIABLE added OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" added "${added}")
foreach(name IN LISTS added)
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${folder}/${name}")
endforeach()
