# Both goaktd and goaktctl link this folder statically. It must not depend on base, of which goaktd
# would then have a second copy beside that in libgoakt.
find_package(LibArchive REQUIRED)
goakt_component(NAME archive NOT_IN_LIBRARY EXTERNAL LibArchive::LibArchive
                PUBLIC_EXTERNAL tl::expected)
