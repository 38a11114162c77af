# The interface of the store that the members share, and the formats of its entries.
goakt_component(NAME cluster/store DEPENDS base wire)
