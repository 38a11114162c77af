# The protocol of Olric's distributed map, without I/O. xxHash is a header-only dependency of hash.cc.
find_library(GOAKT_RE2 re2 REQUIRED)
goakt_component(NAME dmap DEPENDS base EXTERNAL ${GOAKT_RE2})
