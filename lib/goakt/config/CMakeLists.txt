find_package(tomlplusplus CONFIG REQUIRED)
goakt_component(NAME config DEPENDS base EXTERNAL tomlplusplus::tomlplusplus)
