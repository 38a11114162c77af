goakt_test(NAME unit.datacenter LINK datacenter)
