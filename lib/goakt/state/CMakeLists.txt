# Durable state without I/O of its own. The engines for databases are in the subfolders.
goakt_component(NAME state DEPENDS base)
