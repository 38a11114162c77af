# Sessions, ownership and lookup of names, without sockets, threads or clocks.
goakt_component(NAME cluster/names DEPENDS cluster/core)
