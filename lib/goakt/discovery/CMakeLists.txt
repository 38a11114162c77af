# The interface of discovery providers, and the search that uses them.
goakt_component(NAME discovery DEPENDS config net)
