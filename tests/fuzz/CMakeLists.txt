goakt_fuzz(NAME fuzz.address SOURCES address_fuzz.cc CORPUS corpus/address LINK base)
goakt_fuzz(NAME fuzz.cron SOURCES cron_fuzz.cc CORPUS corpus/cron LINK base)
goakt_fuzz(NAME fuzz.discovery SOURCES discovery_fuzz.cc CORPUS corpus/discovery
           LINK adapters node protobuf::libprotobuf)
goakt_fuzz(NAME fuzz.dmap SOURCES dmap_fuzz.cc CORPUS corpus/dmap LINK dmap base)
goakt_fuzz(NAME fuzz.ndjson SOURCES ndjson_fuzz.cc CORPUS corpus/ndjson
           LINK admin node protobuf::libprotobuf)
goakt_fuzz(NAME fuzz.admin SOURCES admin_fuzz.cc CORPUS corpus/admin
           LINK admin node protobuf::libprotobuf)
goakt_fuzz(NAME fuzz.config SOURCES config_fuzz.cc CORPUS corpus/config ROUNDS 500
           LINK config)
goakt_fuzz(NAME fuzz.http SOURCES http_fuzz.cc CORPUS corpus/http LINK admin node)
goakt_fuzz(NAME fuzz.frame SOURCES frame_fuzz.cc CORPUS corpus/frame
           LINK wire protobuf::libprotobuf)
goakt_fuzz(NAME fuzz.metadata SOURCES metadata_fuzz.cc CORPUS corpus/metadata LINK wire)
goakt_fuzz(NAME fuzz.payload SOURCES payload_fuzz.cc CORPUS corpus/payload
           LINK wire protobuf::libprotobuf)
goakt_fuzz(NAME fuzz.decompress SOURCES decompress_fuzz.cc CORPUS corpus/decompress LINK net)
goakt_fuzz(NAME fuzz.gossip_packet SOURCES gossip_packet_fuzz.cc CORPUS corpus/gossip_packet
           LINK gossip base)
goakt_fuzz(NAME fuzz.gossip_stream SOURCES gossip_stream_fuzz.cc CORPUS corpus/gossip_stream
           LINK gossip base)
