# What exists only for GoAkt (Go) members.
goakt_component(NAME cluster/go DEPENDS cluster/members)
