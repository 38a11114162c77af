# cmake -DHEADERS=list-file -DCOMPILER=g++ -DSALT=text -DOUTPUT=build_id.h -P build-id.cmake
file(STRINGS ${HEADERS} headers)
# g++ forgets the language after each file with the suffix .h, and would then skip a .proto file.
list(TRANSFORM headers PREPEND "-x;c++;")
# Only removes comments and superfluous blanks: no directive is carried out, no macro expanded.
execute_process(COMMAND ${COMPILER} -fpreprocessed -dD -E -P -w ${headers}
                OUTPUT_VARIABLE declarations COMMAND_ERROR_IS_FATAL ANY)
string(SHA256 sum "${SALT}${declarations}")
string(SUBSTRING ${sum} 0 16 sum)
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT [[
#pragma once

// Generated from the headers that plugins include, the soname, the compiler and the sanitizers: two
// files with the same id agree about every type of the API. A plugin states the id that it was
// built with.
#define GOAKT_BUILD_ID "@sum@"
]] @ONLY)
