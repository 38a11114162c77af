goakt_component(NAME problem DEPENDS base)
