goakt_test(NAME unit.discovery CONCURRENT LINK adapters node)
