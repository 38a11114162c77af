# Sessions, ownership and lookup of names.
goakt_component(NAME cluster/names DEPENDS cluster/members)
