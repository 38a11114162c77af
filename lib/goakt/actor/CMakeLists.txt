# The core is a translation unit of its own, so that the compiler spends its budget for inlining on the
# path of a message.
goakt_component(NAME actor UNITS "grains|inspection|ports|quarantine|router|timers|topics|when_all" DEPENDS base
                EXTERNAL protobuf::libprotobuf)
