# Global: libgoakt links what its folders use.
find_package(tomlplusplus CONFIG REQUIRED GLOBAL)
goakt_component(NAME config DEPENDS base
                EXTERNAL tomlplusplus::tomlplusplus)
