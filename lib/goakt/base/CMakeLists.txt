# Global: libgoakt links what its folders use.
find_package(fmt CONFIG REQUIRED GLOBAL)
goakt_component(NAME base EXTERNAL fmt::fmt
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
