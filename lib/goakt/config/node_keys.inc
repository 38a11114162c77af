// Every setting of a node, in the order of the reference and of configuration files.
//
//   GOAKT_KEY(constant, name, KeyType, further members of Key)
//
// node_keys.h makes a constant of each row, and keys.cc makes the table that keys() returns. See
// docs/internals/extending.md#add-a-setting.

// A key without a section must be the first one, because in a TOML file the lines after the head of
// a section belong to that section.
GOAKT_KEY(kActors, "actors", tables,
          .doc = "actors to start with the node, in this order")

// [node]
GOAKT_KEY(kNodeName, "node.name", text, .form = Form::node_name,
          .doc = "name of this node in tables, events, logs and commands; by default the host "
                 "name, unless the node listens on loopback")
GOAKT_KEY(kNodeZone, "node.zone", text, .form = Form::node_name,
          .doc = "availability zone or rack of this node; the map keeps the copies of a record in "
                 "different zones, and placement policies can refer to them")

// [system]
GOAKT_KEY(kSystemName, "system.name", text, .default_value = "goakt", .form = Form::system_name,
          .doc = "name of the actor system, part of every actor's address")
GOAKT_KEY(kSystemActorInitTimeout, "system.actor-init-timeout", duration, .default_value = "1s",
          .doc = "timeout of an actor's pre_start")
GOAKT_KEY(kSystemActorInitMaxRetries, "system.actor-init-max-retries", number, .default_value = "5",
          .min = 1, .max = 1000,
          .doc = "maximum number of attempts to run an actor's pre_start")
GOAKT_KEY(kSystemShutdownTimeout, "system.shutdown-timeout", duration, .default_value = "5m",
          .doc = "maximum time to stop all actors")
GOAKT_KEY(kSystemAskTimeout, "system.ask-timeout", duration, .default_value = "5s",
          .doc = "default timeout of asks")
GOAKT_KEY(kSystemPassivationTimeout, "system.passivation-timeout", duration,
          .default_value = "never", .choices = "never",
          .doc = "idle time after which an actor is passivated (stopped to free its memory)")
GOAKT_KEY(kSystemDispatcherWorkers, "system.dispatcher-workers", number, .default_value = "0",
          .min = 0, .max = 1024,
          .doc = "number of threads that run actors; 0: one per core, within the CPU quota")
GOAKT_KEY(kSystemBlockingThreads, "system.blocking-threads", number, .default_value = "64",
          .min = 1, .max = 4096,
          .doc = "maximum number of threads for actors that may block")
GOAKT_KEY(kSystemDispatchers, "system.dispatchers", map,
          .doc = "additional thread pools for actors that may block, each as NAME=MAXIMUM-THREADS")
GOAKT_KEY(kSystemStallWarning, "system.stall-warning", duration, .default_value = "1s",
          .reload = true,
          .doc = "log and count turns that take longer than this")
GOAKT_KEY(kSystemStallTimeout, "system.stall-timeout", duration, .default_value = "10s",
          .choices = "never",
          .doc = "time for which one handler may occupy a worker; a node whose workers all exceed "
                 "it is not ready")
GOAKT_KEY(kSystemWaitWarning, "system.wait-warning", duration, .default_value = "1m",
          .choices = "never",
          .doc = "report coroutine handlers that block their actor's mailbox for longer than this")
GOAKT_KEY(kSystemMailboxSoftLimit, "system.mailbox-soft-limit", number, .default_value = "1000000",
          .min = 1, .max = 1'000'000'000, .reload = true,
          .doc = "mailbox length above which a warning is logged; no message is dropped")
GOAKT_KEY(kSystemMetrics, "system.metrics", flag, .default_value = "false",
          .doc = "measure how long handlers take, per kind; adds two clock reads per turn")
GOAKT_KEY(kSystemDeadLetters, "system.dead-letters", number, .default_value = "1000", .min = 0,
          .max = 1'000'000,
          .doc = "number of recent dead letters to keep")
GOAKT_KEY(kSystemRelocation, "system.relocation", flag, .default_value = "true",
          .cluster_only = true,
          .doc = "start the actors of this node on other members when it leaves or fails")
GOAKT_KEY(kSystemDefaultSupervisor, "system.default-supervisor", text, .default_value = "stop",
          .choices = "stop|resume|restart|escalate",
          .doc = "what happens to a failed actor that was spawned without a supervisor")
GOAKT_KEY(kSystemMemoryLimit, "system.memory.limit", size, .default_value = "0", .min = 0,
          .max = 1'125'899'906'842'624,
          .doc = "memory that the node may use; 0: what its cgroup leaves it, or else the RAM")
GOAKT_KEY(kSystemMemoryEvictPercent, "system.memory.evict-percent", number, .default_value = "80",
          .min = 0, .max = 100,
          .doc = "percentage of system.memory.limit at which idle grains are deactivated; 0: never")
GOAKT_KEY(kSystemMemoryRefusePercent, "system.memory.refuse-percent", number, .default_value = "90",
          .min = 0, .max = 100,
          .doc = "percentage of system.memory.limit at which the node activates no more grains; 0: "
                 "never")
GOAKT_KEY(kSystemEvictionPolicy, "system.eviction.policy", text, .default_value = "off",
          .choices = "off|lru|lfu|mru",
          .doc = "which actors to stop first if there are too many: least recently, least "
                 "frequently or most recently used")
GOAKT_KEY(kSystemEvictionLimit, "system.eviction.limit", number, .default_value = "100000",
          .min = 1, .max = 1'000'000'000,
          .doc = "number of actors above which eviction starts; it is checked once a minute")

// [remoting]
GOAKT_KEY(kRemotingEnabled, "remoting.enabled", text, .default_value = "auto",
          .choices = "auto|true|false",
          .doc = "exchange messages with other nodes; auto: if cluster.enabled is true or another "
                 "key of remoting or tls is set")
GOAKT_KEY(kRemotingInsecure, "remoting.insecure", flag, .default_value = "false",
          .doc = "allow connections between nodes without TLS on addresses that other machines can "
                 "reach; whoever can connect controls the node")
GOAKT_KEY(kRemotingTrustLoopback, "remoting.trust-loopback", flag, .default_value = "false",
          .doc = "if remoting.bind is a loopback address, allow connections between nodes without "
                 "TLS despite credentials, and let forwarded admin requests keep their role; every "
                 "local user can then operate the node; set by --dev")
GOAKT_KEY(kRemotingBind, "remoting.bind", text, .default_value = "127.0.0.1", .form = Form::ip,
          .doc = "IP address on which the node listens for other nodes; 0.0.0.0: the source "
                 "address of the route to a seed or the database, which is the default with the "
                 "provider postgres and either TLS or remoting.insecure; \"::\": the same for IPv6 "
                 "only; with remoting.advertise, these two mean all addresses, which is then the "
                 "default")
GOAKT_KEY(kRemotingAdvertise, "remoting.advertise", text, .form = Form::ip,
          .doc = "IP address at which other nodes reach this one through NAT or published ports; "
                 "empty: the address on which it listens")
GOAKT_KEY(kRemotingAdvertisePorts, "remoting.advertise-ports", map,
          .doc = "ports at remoting.advertise that differ from those on which the node listens, "
                 "such as remoting=40052,discovery=43322,peers=43320")
GOAKT_KEY(kRemotingPort, "remoting.port", number, .default_value = "50052", .min = 0, .max = 65'535,
          .doc = "remoting port; 0: any free port; if the default port is in use, a free one is "
                 "taken")
GOAKT_KEY(kRemotingMaxFrameSize, "remoting.max-frame-size", size, .default_value = "16MiB",
          .min = 16'384, .max = 16'777'216,
          .doc = "maximum size of a remoting frame, and so of a message")
GOAKT_KEY(kRemotingIdleTimeout, "remoting.idle-timeout", duration, .default_value = "20m",
          .doc = "close unused connections after this time")
GOAKT_KEY(kRemotingCompression, "remoting.compression", text, .default_value = "none",
          .choices = "none|gzip|zstd|brotli",
          .doc = "compression of connections between nodes; must be the same on all nodes")
GOAKT_KEY(kRemotingProtocol, "remoting.protocol", text, .default_value = "auto",
          .choices = "legacy|auto|duplex",
          .doc = "protocol between nodes; auto: duplex with the peers that speak it, otherwise "
                 "legacy")
GOAKT_KEY(kRemotingGoaktVersion, "remoting.goakt-version", text, .default_value = "4.4",
          .choices = "4.4|4.6",
          .doc = "the release of GoAkt whose wire formats this node uses with Go nodes; must be "
                 "the same on all nodes")

// [cluster]
GOAKT_KEY(kClusterEnabled, "cluster.enabled", flag, .default_value = "false", .cluster_only = true,
          .doc = "join a cluster; requires remoting")
GOAKT_KEY(kClusterDiscoveryPort, "cluster.discovery-port", number, .default_value = "3322",
          .min = 1, .max = 65'535, .cluster_only = true,
          .doc = "gossip port")
GOAKT_KEY(kClusterPeersPort, "cluster.peers-port", number, .default_value = "3320", .min = 1,
          .max = 65'535, .cluster_only = true,
          .doc = "port of the distributed map")
GOAKT_KEY(kClusterMinimumPeersQuorum, "cluster.minimum-peers-quorum", number, .default_value = "1",
          .min = 1, .max = 65'535, .cluster_only = true,
          .doc = "number of members that a node waits for at startup; if fewer remain later, the "
                 "node is not ready and starts no actors or grains, and with the map its actors "
                 "pause; unless it is set to 1, a node without PostgreSQL, etcd or a loopback "
                 "address also begins a cluster only with a majority of its seeds and of its "
                 "former members")
GOAKT_KEY(kClusterStore, "cluster.store", text, .default_value = "map", .choices = "map|etcd",
          .cluster_only = true,
          .doc = "where the actor registry is kept; map: in the memory of the members; etcd: in "
                 "etcd")
GOAKT_KEY(kClusterEtcdTtl, "cluster.etcd.ttl", duration, .default_value = "10s",
          .cluster_only = true,
          .doc = "time to live of a node's lease in etcd; the actors of a failed node fail over "
                 "when it expires, and a node that cannot reach etcd pauses its actors after 80% "
                 "of it; must be the same on all nodes")
GOAKT_KEY(kClusterNameCacheSize, "cluster.name-cache-size", number, .default_value = "100000",
          .min = 1'000, .max = 100'000'000, .cluster_only = true,
          .doc = "number of locations of remote actors and grains that a node caches")
GOAKT_KEY(kClusterReplicaCount, "cluster.replica-count", number, .default_value = "3", .min = 1,
          .max = 64, .cluster_only = true,
          .doc = "number of copies of each record in the distributed map; must be the same on all "
                 "nodes")
GOAKT_KEY(kClusterWriteQuorum, "cluster.write-quorum", number, .default_value = "1", .min = 1,
          .max = 64, .cluster_only = true,
          .doc = "number of copies that must confirm a write")
GOAKT_KEY(kClusterReadQuorum, "cluster.read-quorum", number, .default_value = "1", .min = 1,
          .max = 64, .cluster_only = true,
          .doc = "number of copies that a read compares")
GOAKT_KEY(kClusterPartitionCount, "cluster.partition-count", number, .default_value = "271",
          .min = 1, .max = 65'536, .cluster_only = true,
          .doc = "number of partitions of the distributed map; must be the same on all nodes")
GOAKT_KEY(kClusterMaxMapSize, "cluster.max-map-size", size, .default_value = "4GiB", .min = 1'024,
          .max = 1'099'511'627'776, .cluster_only = true,
          .doc = "maximum total size of the distributed map; when it is full, no further actors or "
                 "grains can be registered")
GOAKT_KEY(kClusterWriteTimeout, "cluster.write-timeout", duration, .default_value = "20s",
          .cluster_only = true,
          .doc = "how long a write to the distributed map waits for a member that has not failed")
GOAKT_KEY(kClusterReadTimeout, "cluster.read-timeout", duration, .default_value = "20s",
          .cluster_only = true,
          .doc = "how long a read from the distributed map waits for a member that has not failed")
GOAKT_KEY(kClusterBootstrapTimeout, "cluster.bootstrap-timeout", duration, .default_value = "10s",
          .cluster_only = true,
          .doc = "timeout for joining the cluster")
GOAKT_KEY(kClusterStateSyncInterval, "cluster.state-sync-interval", duration, .default_value = "1m",
          .cluster_only = true,
          .doc = "interval at which the leader resends the partition table "
                 "(at least 15s in a handover)")
GOAKT_KEY(kClusterRoles, "cluster.roles", list, .cluster_only = true,
          .doc = "roles of this node; actors may require one for their placement")
GOAKT_KEY(kClusterAppVersion, "cluster.app-version", text, .cluster_only = true,
          .doc = "version of your application, such as 1.4.2; placement prefers the members with "
                 "the newest version")
GOAKT_KEY(kClusterGrainRebalanceRate, "cluster.grain-rebalance-rate", number,
          .default_value = "200", .min = 0, .max = 1'000, .cluster_only = true,
          .doc = "maximum number of grains or trees per second that are rebalanced after members "
                 "were added or replaced; 0: disabled")
GOAKT_KEY(kClusterGrainRebalanceDelay, "cluster.grain-rebalance-delay", duration,
          .default_value = "15s", .cluster_only = true,
          .doc = "how long the membership must be stable before grains and trees are rebalanced")
GOAKT_KEY(kClusterBalanceWork, "cluster.balance-work", flag, .default_value = "true",
          .cluster_only = true,
          .doc = "move busy grains from saturated members to members with less work, and let local "
                 "placement avoid a saturated node; must be the same on all nodes")
GOAKT_KEY(kClusterSplitBrainStrategy, "cluster.split-brain.strategy", text,
          .default_value = "keep-majority",
          .choices = "keep-majority|lease|off", .cluster_only = true,
          .doc = "which side of a network partition keeps running, with cluster.store = \"map\"; "
                 "lease: the side that gets the lease of the PostgreSQL store, or one from "
                 "etcd.endpoints if those are set; off: all sides; with the provider postgres, "
                 "the default is the lease of the store")
GOAKT_KEY(kClusterSplitBrainTimeout, "cluster.split-brain.timeout", duration, .default_value = "4s",
          .cluster_only = true,
          .doc = "time after which a node that is cut off pauses its actors; must be the same on "
                 "all nodes")
GOAKT_KEY(kClusterSplitBrainStableAfter, "cluster.split-brain.stable-after", duration,
          .default_value = "20s", .cluster_only = true,
          .doc = "how long the losing side of a split keeps its paused actors before it stops them")

// [discovery]
GOAKT_KEY(kDiscoveryProviders, "discovery.providers", list, .default_value = "static",
          .reload = true, .cluster_only = true,
          .doc = "sources of the addresses of other members: static, consul, etcd, kubernetes, "
                 "nats, mdns, dns, selfmanaged, postgres or one of a plugin; several are used at "
                 "the same time; on PostgreSQL with the map and without discovery.static.hosts, "
                 "the default is postgres")
GOAKT_KEY(kDiscoveryOptions, "discovery.options", map, .reload = true, .secret = true,
          .cluster_only = true,
          .doc = "settings of the providers that plugins register")
GOAKT_KEY(kDiscoveryStaticHosts, "discovery.static.hosts", list, .reload = true,
          .cluster_only = true,
          .doc = "gossip addresses of members, for example 10.0.0.1:3322 or node-1.example:3322")
GOAKT_KEY(kDiscoveryConsulAddress, "discovery.consul.address", list,
          .default_value = "127.0.0.1:8500", .reload = true, .cluster_only = true,
          .doc = "addresses of Consul agents, which are tried in turn; with https:// for TLS")
GOAKT_KEY(kDiscoveryConsulDatacenter, "discovery.consul.datacenter", text, .reload = true,
          .cluster_only = true,
          .doc = "Consul data center; the agent's if empty")
GOAKT_KEY(kDiscoveryConsulOnlyPassing, "discovery.consul.only-passing", flag,
          .default_value = "false", .reload = true, .cluster_only = true,
          .doc = "leave out nodes whose check in Consul fails")
GOAKT_KEY(kDiscoveryConsulToken, "discovery.consul.token", text, .reload = true, .secret = true,
          .cluster_only = true,
          .doc = "Consul access token")
GOAKT_KEY(kDiscoveryConsulTimeout, "discovery.consul.timeout", duration, .default_value = "10s",
          .reload = true, .cluster_only = true,
          .doc = "timeout of requests to Consul")
GOAKT_KEY(kDiscoveryConsulTlsCa, "discovery.consul.tls.ca", text, .form = Form::file,
          .reload = true, .cluster_only = true,
          .doc = "CA certificates that verify Consul, a PEM file; those of the operating system if "
                 "empty")
GOAKT_KEY(kDiscoveryConsulTlsCert, "discovery.consul.tls.cert", text, .form = Form::file,
          .reload = true, .cluster_only = true,
          .doc = "file of the client certificate for Consul")
GOAKT_KEY(kDiscoveryConsulTlsKey, "discovery.consul.tls.key", text, .form = Form::file,
          .reload = true, .cluster_only = true,
          .doc = "private key of the client certificate, a PEM file")
GOAKT_KEY(kDiscoveryEtcdConnection, "discovery.etcd.connection", table, .reload = true,
          .secret = true, .cluster_only = true,
          .doc = "another etcd for discovery: has the keys of the section etcd, and replaces all "
                 "of them")
GOAKT_KEY(kDiscoveryEtcdTimeout, "discovery.etcd.timeout", duration, .default_value = "5s",
          .reload = true, .cluster_only = true,
          .doc = "timeout for connecting to etcd, and of requests to it")
GOAKT_KEY(kDiscoveryKubernetesApiServer, "discovery.kubernetes.api-server", list, .reload = true,
          .cluster_only = true,
          .doc = "URLs of the API server; that of this pod's cluster if empty")
GOAKT_KEY(kDiscoveryKubernetesAccountFolder, "discovery.kubernetes.account-folder", text,
          .default_value = "/var/run/secrets/kubernetes.io/serviceaccount", .form = Form::path,
          .reload = true, .cluster_only = true,
          .doc = "folder with the files token, ca.crt and namespace of the service account")
GOAKT_KEY(kDiscoveryKubernetesNamespace, "discovery.kubernetes.namespace", text, .reload = true,
          .cluster_only = true,
          .doc = "namespace of the pods; that of this pod if empty")
GOAKT_KEY(kDiscoveryKubernetesPodLabels, "discovery.kubernetes.pod-labels", map, .reload = true,
          .cluster_only = true,
          .doc = "labels that select the pods of the cluster")
GOAKT_KEY(kDiscoveryKubernetesService, "discovery.kubernetes.service", text, .reload = true,
          .cluster_only = true,
          .doc = "service whose endpoint slices are listed instead of pods")
GOAKT_KEY(kDiscoveryKubernetesDownDeletedPods, "discovery.kubernetes.down-deleted-pods", flag,
          .default_value = "false", .reload = true, .cluster_only = true,
          .doc = "count an unreachable member as dead once its pod has been deleted; a forced "
                 "deletion can then duplicate actors")
GOAKT_KEY(kDiscoveryKubernetesDiscoveryPortName, "discovery.kubernetes.discovery-port-name", text,
          .default_value = "discovery-port", .reload = true, .cluster_only = true,
          .doc = "name of the pods' gossip port")
GOAKT_KEY(kDiscoveryNatsSubject, "discovery.nats.subject", text, .reload = true,
          .cluster_only = true,
          .doc = "subject on which members discover each other; goakt.SYSTEM if empty")
GOAKT_KEY(kDiscoveryMdnsService, "discovery.mdns.service", text, .default_value = "_goakt._tcp",
          .reload = true, .cluster_only = true,
          .doc = "service type")
GOAKT_KEY(kDiscoveryMdnsServiceName, "discovery.mdns.service-name", text, .reload = true,
          .cluster_only = true,
          .doc = "name of this member's service; a unique one if empty. Members of GoAkt (Go) need "
                 "the same name")
GOAKT_KEY(kDiscoveryMdnsIpv6, "discovery.mdns.ipv6", flag, .default_value = "false", .reload = true,
          .cluster_only = true,
          .doc = "use IPv6 addresses of other members, too")
GOAKT_KEY(kDiscoveryDnsDomain, "discovery.dns.domain", text, .reload = true, .cluster_only = true,
          .doc = "host name that resolves to the addresses of the members, or the name of SRV "
                 "records, such as _goakt._tcp.orders.example")
GOAKT_KEY(kDiscoveryDnsServer, "discovery.dns.server", text, .reload = true, .cluster_only = true,
          .doc = "IP address and port of the name server; those of the operating system if empty")
GOAKT_KEY(kDiscoveryDnsIpv6, "discovery.dns.ipv6", flag, .default_value = "false", .reload = true,
          .cluster_only = true,
          .doc = "use only IPv6 addresses")
GOAKT_KEY(kDiscoverySelfmanagedPort, "discovery.selfmanaged.port", number, .default_value = "7947",
          .min = 1, .max = 65'535, .reload = true, .cluster_only = true,
          .doc = "UDP port of the broadcasts")
GOAKT_KEY(kDiscoverySelfmanagedInterval, "discovery.selfmanaged.interval", duration,
          .default_value = "5s", .reload = true, .cluster_only = true,
          .doc = "interval between broadcasts; a peer that misses three of them is removed")
GOAKT_KEY(kDiscoverySelfmanagedAddress, "discovery.selfmanaged.address", text,
          .default_value = "255.255.255.255", .form = Form::ipv4, .reload = true,
          .cluster_only = true,
          .doc = "broadcast address")

// [datacenter]
GOAKT_KEY(kDatacenterEnabled, "datacenter.enabled", flag, .default_value = "false",
          .cluster_only = true,
          .doc = "connect this cluster with those of other datacenters; requires a cluster")
GOAKT_KEY(kDatacenterName, "datacenter.name", text, .cluster_only = true,
          .doc = "name of this datacenter")
GOAKT_KEY(kDatacenterRegion, "datacenter.region", text, .cluster_only = true,
          .doc = "region of this datacenter")
GOAKT_KEY(kDatacenterZone, "datacenter.zone", text, .cluster_only = true,
          .doc = "zone within the region")
GOAKT_KEY(kDatacenterLabels, "datacenter.labels", map, .cluster_only = true,
          .doc = "further labels of this datacenter")
GOAKT_KEY(kDatacenterControlPlane, "datacenter.control-plane", text, .choices = "nats|etcd",
          .cluster_only = true,
          .doc = "registry through which datacenters find each other")
GOAKT_KEY(kDatacenterHeartbeat, "datacenter.heartbeat", duration, .default_value = "10s",
          .cluster_only = true,
          .doc = "interval at which this datacenter renews its record")
GOAKT_KEY(kDatacenterTtl, "datacenter.ttl", duration, .default_value = "30s", .cluster_only = true,
          .doc = "time after which a record that is not renewed expires; at least three heartbeats")
GOAKT_KEY(kDatacenterFailoverAfter, "datacenter.failover-after", duration, .default_value = "off",
          .choices = "off", .cluster_only = true,
          .doc = "a standby promotes itself when no datacenter has served its store for this long")
GOAKT_KEY(kDatacenterMaxStaleness, "datacenter.max-staleness", duration, .default_value = "30s",
          .cluster_only = true,
          .doc = "age at which the records of datacenters are stale; they are read three times as "
                 "often")
GOAKT_KEY(kDatacenterRequestTimeout, "datacenter.request-timeout", duration, .default_value = "5s",
          .cluster_only = true,
          .doc = "timeout of requests to the control plane, and of lookups in other datacenters")
GOAKT_KEY(kDatacenterFailOnStale, "datacenter.fail-on-stale", flag, .default_value = "true",
          .cluster_only = true,
          .doc = "reject requests that depend on stale records")
GOAKT_KEY(kDatacenterEtcdConnection, "datacenter.etcd.connection", table, .reload = true,
          .secret = true, .cluster_only = true,
          .doc = "another etcd for the control plane: has the keys of the section etcd, and "
                 "replaces all of them")
GOAKT_KEY(kDatacenterEtcdNamespace, "datacenter.etcd.namespace", text,
          .default_value = "/goakt/datacenters", .cluster_only = true,
          .doc = "prefix of the keys in etcd")
GOAKT_KEY(kDatacenterNatsBucket, "datacenter.nats.bucket", text,
          .default_value = "goakt_datacenters", .cluster_only = true,
          .doc = "JetStream bucket of the records")
GOAKT_KEY(kDatacenterNatsDomain, "datacenter.nats.domain", text, .cluster_only = true,
          .doc = "JetStream domain of the bucket, if the nodes connect to leaf servers")

// [etcd]
GOAKT_KEY(kEtcdEndpoints, "etcd.endpoints", list, .default_value = "http://127.0.0.1:2379",
          .reload = true, .cluster_only = true,
          .doc = "URLs of the etcd servers; all members need the same etcd; if the actor registry "
                 "is in etcd, a change of these or of etcd.tls.* needs a restart")
GOAKT_KEY(kEtcdUsername, "etcd.username", text, .reload = true, .cluster_only = true,
          .doc = "etcd user name")
GOAKT_KEY(kEtcdPassword, "etcd.password", text, .reload = true, .secret = true,
          .cluster_only = true,
          .doc = "etcd password")
GOAKT_KEY(kEtcdTlsCa, "etcd.tls.ca", text, .form = Form::file, .reload = true, .cluster_only = true,
          .doc = "CA certificates that verify etcd, a PEM file; those of the operating system if "
                 "empty")
GOAKT_KEY(kEtcdTlsCert, "etcd.tls.cert", text, .form = Form::file, .reload = true,
          .cluster_only = true,
          .doc = "file of the client certificate for etcd")
GOAKT_KEY(kEtcdTlsKey, "etcd.tls.key", text, .form = Form::file, .reload = true,
          .cluster_only = true,
          .doc = "private key of the client certificate, a PEM file")

// [nats]
GOAKT_KEY(kNatsServers, "nats.servers", list, .reload = true, .cluster_only = true,
          .doc = "NATS servers, for example nats://10.0.0.1:4222; a control plane needs JetStream")
GOAKT_KEY(kNatsUsername, "nats.username", text, .reload = true, .cluster_only = true,
          .doc = "NATS user name")
GOAKT_KEY(kNatsPassword, "nats.password", text, .reload = true, .secret = true,
          .cluster_only = true,
          .doc = "NATS password")
GOAKT_KEY(kNatsToken, "nats.token", text, .reload = true, .secret = true, .cluster_only = true,
          .doc = "NATS token, instead of a user name")
GOAKT_KEY(kNatsCredentials, "nats.credentials", text, .form = Form::file, .reload = true,
          .cluster_only = true,
          .doc = "NATS credentials file, instead of a user name or token")
GOAKT_KEY(kNatsTlsCa, "nats.tls.ca", text, .form = Form::file, .reload = true, .cluster_only = true,
          .doc = "certificates of the authorities of the NATS servers, a PEM file; those of the "
                 "operating system if empty")
GOAKT_KEY(kNatsTlsCert, "nats.tls.cert", text, .form = Form::file, .reload = true,
          .cluster_only = true,
          .doc = "this node's certificate for NATS, a PEM file; requires nats.tls.key")
GOAKT_KEY(kNatsTlsKey, "nats.tls.key", text, .form = Form::file, .reload = true,
          .cluster_only = true,
          .doc = "private key of nats.tls.cert, a PEM file")

// [state]
GOAKT_KEY(kStateEngine, "state.engine", text, .default_value = "sqlite",
          .choices = "sqlite|postgres|none",
          .doc = "database of the durable grains; postgres is the default if state.postgres.url is "
                 "set; without durable kinds, only this, a location or a standalone node's own "
                 "data.dir opens one")
GOAKT_KEY(kStateSqlitePath, "state.sqlite.path", text, .form = Form::path,
          .doc = "SQLite file, which all members of a cluster must share; empty: state.db in "
                 "data.dir (not allowed in a cluster)")
GOAKT_KEY(kStatePostgresUrl, "state.postgres.url", text, .reload = true, .secret = true,
          .doc = "connection string of libpq, such as postgresql://USER:PASSWORD@HOST/DATABASE; "
                 "after a reload, it applies to new connections")
GOAKT_KEY(kStatePostgresSchema, "state.postgres.schema", text, .default_value = "goakt",
          .form = Form::system_name,
          .doc = "schema that contains the tables; actor systems that share a database need one "
                 "each")
GOAKT_KEY(kStateStoreId, "state.store-id", text, .default_value = "auto", .form = Form::store_id,
          .doc = "id of the only store that the node accepts; auto: the one that data.dir and etcd "
                 "remember; any: whichever it finds at its start")
GOAKT_KEY(kStateCreate, "state.create", flag, .default_value = "false",
          .doc = "create a store in a database that has none, instead of waiting for goaktd state "
                 "init; for clusters whose data can be thrown away")
GOAKT_KEY(kStateAcceptLoss, "state.accept-loss", flag, .default_value = "false",
          .doc = "continue on a database that has lacked acknowledged commits for state.timeout, "
                 "instead of waiting for an operator; the finding data-loss reports it")
GOAKT_KEY(kStateConnections, "state.connections", number, .default_value = "4", .min = 1, .max = 64,
          .doc = "number of database connections for loading and saving grains")
GOAKT_KEY(kStateTimeout, "state.timeout", duration, .default_value = "5s",
          .doc = "the database counts as unavailable if no request succeeds for this time")
GOAKT_KEY(kStateMaxSize, "state.max-size", size, .default_value = "1MiB", .min = 1'024,
          .max = 67'108'864,
          .doc = "maximum size of a grain's state plus the durable messages and events that one "
                 "handler call produces")
GOAKT_KEY(kStateKeyRetention, "state.key-retention", duration, .default_value = "1h",
          .doc = "how long a durable grain remembers an idempotency key, and so recognizes a "
                 "retry; a kind can override it")
GOAKT_KEY(kStateUserBudget, "state.user-budget", size, .default_value = "16MiB", .min = 0,
          .max = 1'099'511'627'776,
          .doc = "bytes per hour that the calls of one end user may add to the database through "
                 "the grains of this node; 0: unlimited")
GOAKT_KEY(kStateEventRetention, "state.event-retention", duration, .default_value = "unlimited",
          .choices = "unlimited",
          .doc = "recorded events are removed after this time, once all projections have passed "
                 "them")
GOAKT_KEY(kStateEventMaxAge, "state.event-max-age", duration, .default_value = "unlimited",
          .choices = "unlimited",
          .doc = "recorded events are removed after this time, even if a projection still needs "
                 "them")

// [replication]
GOAKT_KEY(kReplicationEnabled, "replication.enabled", flag, .default_value = "true",
          .cluster_only = true,
          .doc = "exchange replicated data with the other members")
GOAKT_KEY(kReplicationAntiEntropyInterval, "replication.anti-entropy-interval", duration,
          .default_value = "30s", .cluster_only = true,
          .doc = "interval at which the keys are compared with another member, to repair lost "
                 "updates")
GOAKT_KEY(kReplicationTombstoneTtl, "replication.tombstone-ttl", duration, .default_value = "24h",
          .doc = "a deleted key cannot be used again for this time")
GOAKT_KEY(kReplicationSnapshotInterval, "replication.snapshot-interval", duration,
          .default_value = "30s", .choices = "off",
          .doc = "interval at which the data is saved in data.dir; it is also saved at shutdown")
GOAKT_KEY(kReplicationDatacenters, "replication.datacenters", flag, .default_value = "false",
          .cluster_only = true,
          .doc = "also send changes to the other datacenters")
GOAKT_KEY(kReplicationDatacenterInterval, "replication.datacenter-interval", duration,
          .default_value = "5s", .cluster_only = true,
          .doc = "interval at which changes are sent to the other datacenters")

// [tls]
GOAKT_KEY(kTlsDir, "tls.dir", text, .form = Form::path,
          .doc = "directory from goaktd tls issue, which provides the defaults of tls.cert, "
                 "tls.key, tls.ca and admin.tls.*")
GOAKT_KEY(kTlsCert, "tls.cert", text, .form = Form::file, .reload = true,
          .doc = "certificate chain for connections between nodes, a PEM file; requires tls.key "
                 "and tls.ca")
GOAKT_KEY(kTlsKey, "tls.key", text, .form = Form::file, .reload = true,
          .doc = "private key of tls.cert, a PEM file")
GOAKT_KEY(kTlsCa, "tls.ca", text, .form = Form::file, .reload = true,
          .doc = "certificate authorities of the nodes, a PEM file")
GOAKT_KEY(kTlsClientCa, "tls.client-ca", text, .form = Form::file, .reload = true,
          .doc = "certificate authorities of clients, which can call and spawn actors but not act "
                 "as nodes, a PEM file")
GOAKT_KEY(kTlsClientAuth, "tls.client-auth", flag, .default_value = "true", .reload = true,
          .doc = "require a client certificate from nodes that connect")

// [admin]
GOAKT_KEY(kAdminListen, "admin.listen", text, .default_value = "127.0.0.1:4258",
          .form = Form::host_port,
          .doc = "TCP address of the admin API; empty: disabled")
GOAKT_KEY(kAdminSocket, "admin.socket", text, .default_value = "auto", .form = Form::path,
          .doc = "unix socket of the admin API, which grants the admin role; empty: disabled")
GOAKT_KEY(kAdminLoopbackRole, "admin.loopback-role", text, .default_value = "viewer",
          .choices = "none|viewer|operator|admin", .reload = true,
          .doc = "role of callers without credentials on loopback; unless set, none once any "
                 "credentials are configured")
GOAKT_KEY(kAdminTokenFile, "admin.token-file", text, .form = Form::file, .reload = true,
          .doc = "file of bearer tokens, one ROLE:NAME:SHA256 per line; see goaktd token new")
GOAKT_KEY(kAdminTlsCert, "admin.tls.cert", text, .form = Form::file, .reload = true,
          .doc = "certificate chain of the admin API, a PEM file; requires admin.tls.key")
GOAKT_KEY(kAdminTlsKey, "admin.tls.key", text, .form = Form::file, .reload = true,
          .doc = "private key of admin.tls.cert, a PEM file")
GOAKT_KEY(kAdminTlsClientCa, "admin.tls.client-ca", text, .form = Form::file, .reload = true,
          .doc = "certificate authorities of clients, a PEM file")
GOAKT_KEY(kAdminTlsRoles, "admin.tls.roles", list, .reload = true,
          .doc = "roles by client certificate, the first match wins: CN=ops-*:operator")
GOAKT_KEY(kAdminJwtIssuer, "admin.jwt.issuer", text,
          .doc = "issuer of the JSON Web Tokens of operators, as in their claim iss")
GOAKT_KEY(kAdminJwtAudience, "admin.jwt.audience", text,
          .doc = "value that the claim aud of these tokens must have or contain; not "
                 "api.jwt.audience")
GOAKT_KEY(kAdminJwtJwks, "admin.jwt.jwks", text, .form = Form::path,
          .doc = "file or https URL of the issuer's keys, a JSON Web Key Set; empty: JWT "
                 "authentication is disabled")
GOAKT_KEY(kAdminJwtRefresh, "admin.jwt.refresh", duration, .default_value = "5m",
          .doc = "interval at which the JSON Web Key Set is fetched again")
GOAKT_KEY(kAdminJwtTlsCa, "admin.jwt.tls.ca", text, .form = Form::file,
          .doc = "certificate authorities of the server of the JSON Web Key Set, a PEM file; "
                 "empty: those of the system")
GOAKT_KEY(kAdminJwtRoles, "admin.jwt.roles", list,
          .doc = "roles by the claims of these tokens, the first match wins: groups=ops-*:operator")
GOAKT_KEY(kAdminNames, "admin.names", list,
          .doc = "host names under which clients may address the admin API, besides IP addresses")
GOAKT_KEY(kAdminMaxStreams, "admin.max-streams", number, .default_value = "16", .min = 0,
          .max = 1024,
          .doc = "maximum number of open streams of events, logs and traces")
GOAKT_KEY(kAdminRate, "admin.rate", number, .default_value = "50", .min = 0, .max = 1'000'000,
          .doc = "rate limit: maximum requests per second of one TCP client, of which 40% may be "
                 "writes; 0: unlimited")
GOAKT_KEY(kAdminAuditFile, "admin.audit-file", text, .form = Form::path, .reload = true,
          .doc = "file that records writes and rejected requests; empty: they go to the log")

// [api]
GOAKT_KEY(kApiListen, "api.listen", text, .form = Form::host_port,
          .doc = "TCP address on which applications call grains and actors; empty: disabled")
GOAKT_KEY(kApiLoopbackRole, "api.loopback-role", text, .default_value = "caller",
          .choices = "none|caller", .reload = true,
          .doc = "role of callers without credentials on loopback; unless set, none once any "
                 "credentials are configured; with api.jwt.jwks, always none")
GOAKT_KEY(kApiMaxConnections, "api.max-connections", number, .default_value = "16384", .min = 1,
          .max = 1'000'000,
          .doc = "maximum number of connections; at most 60 % of the limit on open files is used")
GOAKT_KEY(kApiMaxCalls, "api.max-calls", number, .default_value = "4096", .min = 1,
          .max = 1'000'000,
          .doc = "maximum number of calls in flight; further ones get status 429")
GOAKT_KEY(kApiMaxBody, "api.max-body", size, .default_value = "1MiB", .min = 1'024,
          .max = 67'108'864,
          .doc = "maximum size of the body of a call")
GOAKT_KEY(kApiRate, "api.rate", number, .default_value = "0", .min = 0, .max = 1'000'000,
          .reload = true,
          .doc = "rate limit: maximum requests per second of each token or certificate; 0: "
                 "unlimited")
GOAKT_KEY(kApiAllowedOrigins, "api.allowed-origins", list, .reload = true,
          .doc = "origins of the web pages that may call this port with a token (CORS); *: all")
GOAKT_KEY(kApiJwtIssuer, "api.jwt.issuer", text,
          .doc = "issuer of the JSON Web Tokens of end users, as in their claim iss")
GOAKT_KEY(kApiJwtAudience, "api.jwt.audience", text,
          .doc = "value that the claim aud of these tokens must have or contain")
GOAKT_KEY(kApiJwtJwks, "api.jwt.jwks", text, .form = Form::path,
          .doc = "file or https URL of the issuer's keys, a JSON Web Key Set; empty: end users "
                 "cannot authenticate")
GOAKT_KEY(kApiJwtRefresh, "api.jwt.refresh", duration, .default_value = "5m",
          .doc = "interval at which the JSON Web Key Set is fetched again")
GOAKT_KEY(kApiJwtTlsCa, "api.jwt.tls.ca", text, .form = Form::file,
          .doc = "certificate authorities of the server of the JSON Web Key Set, a PEM file; "
                 "empty: those of the system")
GOAKT_KEY(kApiJwtRate, "api.jwt.rate", number, .default_value = "100", .min = 0, .max = 1'000'000,
          .reload = true,
          .doc = "rate limit: maximum requests per second of each end user; 0: unlimited")
GOAKT_KEY(kApiJwtMaxOpen, "api.jwt.max-open", number, .default_value = "64", .min = 1,
          .max = 1'000'000, .reload = true,
          .doc = "maximum number of calls and streams that one end user has open")
GOAKT_KEY(kApiJwtMaxBody, "api.jwt.max-body", size, .default_value = "64KiB", .min = 1'024,
          .max = 67'108'864,
          .doc = "maximum size of the body of an end user's call; api.max-body applies too")

// [log]
GOAKT_KEY(kLogLevel, "log.level", text, .default_value = "info",
          .choices = "debug|info|warn|error|fatal|panic", .reload = true,
          .doc = "minimum level of log lines")
GOAKT_KEY(kLogLevels, "log.levels", map, .reload = true,
          .doc = "levels of individual loggers, for example cluster=debug,actor=warn")
GOAKT_KEY(kLogFormat, "log.format", text, .default_value = "auto", .choices = "auto|text|json",
          .doc = "format of log lines; auto: text on a terminal, otherwise JSON")
GOAKT_KEY(kLogFile, "log.file", text, .form = Form::path,
          .doc = "log file; empty: standard error")
GOAKT_KEY(kLogMaxSize, "log.max-size", size, .default_value = "100MiB", .min = 0,
          .max = 1'099'511'627'776,
          .doc = "size at which the log file is rotated to FILE.1; 0: never")
GOAKT_KEY(kLogKeep, "log.keep", number, .default_value = "5", .min = 0, .max = 1000,
          .doc = "number of rotated log files to keep; 0: truncate the log file instead")

// [tracing]
GOAKT_KEY(kTracingEndpoint, "tracing.endpoint", text, .secret = true,
          .doc = "URL of a collector that accepts OTLP over HTTP, such as http://127.0.0.1:4318; "
                 "empty: no spans are recorded")
GOAKT_KEY(kTracingSampleRatio, "tracing.sample-ratio", real, .default_value = "0.01", .min = 0,
          .max = 1, .reload = true,
          .doc = "sampling ratio: the fraction of requests without a traceparent header that start "
                 "a trace")
GOAKT_KEY(kTracingServiceName, "tracing.service-name", text,
          .doc = "attribute service.name of all spans; empty: system.name")
GOAKT_KEY(kTracingHeaders, "tracing.headers", map, .secret = true,
          .doc = "HTTP headers for the collector, such as credentials")

// [http-client]
GOAKT_KEY(kHttpClientCa, "http-client.ca", text, .form = Form::file,
          .doc = "certificate authorities of https services and of the collector of traces, a PEM "
                 "file; empty: those of the system")
GOAKT_KEY(kHttpClientProxy, "http-client.proxy", text, .secret = true,
          .doc = "HTTP proxy for activities, the keys of tokens and the export of traces, such as "
                 "http://proxy:3128?except=*.internal,10.0.0.0/8; empty: none")
GOAKT_KEY(kHttpClientMaxBody, "http-client.max-body", size, .default_value = "1MiB", .min = 1'024,
          .max = 67'108'864,
          .doc = "maximum size of the body of a response")

// [data]
GOAKT_KEY(kDataDir, "data.dir", text, .default_value = "auto", .form = Form::path,
          .doc = "directory for persistent data; auto: $STATE_DIRECTORY, or else shared: "
                 "/var/lib/goaktd for root, otherwise $XDG_STATE_HOME/goaktd")

// [plugins]
GOAKT_KEY(kPluginsDir, "plugins.dir", text, .default_value = "/usr/lib/goaktd/plugins",
          .form = Form::path,
          .doc = "directory of plugins that are given by name")
GOAKT_KEY(kPluginsLoad, "plugins.load", list, .form = Form::path,
          .doc = "plugins to load: names in plugins.dir, or paths")
GOAKT_KEY(kPluginsProtoDir, "plugins.proto-dir", text, .default_value = "/etc/goaktd/proto",
          .form = Form::path, .reload = true,
          .doc = "directory of descriptor sets (*.desc, *.binpb) for messages that are not "
                 "compiled in; empty: none")
GOAKT_KEY(kPluginsStartTimeout, "plugins.start-timeout", duration, .default_value = "5m",
          .doc = "timeout for each start hook and for the creation of each extension")
GOAKT_KEY(kPluginsStopTimeout, "plugins.stop-timeout", duration, .default_value = "10s",
          .doc = "timeout for each stop hook and each reload hook")

// [demo]
GOAKT_KEY(kDemoKinds, "demo.kinds", text, .default_value = "auto", .choices = "auto|true|false",
          .doc = "provide the built-in demo kinds (demo.echo, demo.counter, ...); auto: only in "
                 "goaktd without a configuration file; true: on PostgreSQL also the durable "
                 "demo.tally")

// [shutdown]
GOAKT_KEY(kShutdownDrain, "shutdown.drain", flag, .default_value = "true", .cluster_only = true,
          .doc = "move actors to other members before stopping")
GOAKT_KEY(kShutdownDrainTimeout, "shutdown.drain-timeout", duration, .default_value = "60s",
          .cluster_only = true,
          .doc = "timeout for moving all actors and, even without a drain, for delivering tells")
GOAKT_KEY(kShutdownActorGrace, "shutdown.actor-grace", duration, .default_value = "10s",
          .cluster_only = true,
          .doc = "how long an actor may handle remaining messages before it is moved")
GOAKT_KEY(kShutdownLinger, "shutdown.linger", duration, .default_value = "2s", .cluster_only = true,
          .doc = "how long a drained node waits before it stops, so that clients can finish "
                 "requests")
GOAKT_KEY(kShutdownExitOnQuorumLoss, "shutdown.exit-on-quorum-loss", duration,
          .default_value = "never", .choices = "never", .cluster_only = true,
          .doc = "stop and exit with code 79 if fewer than cluster.minimum-peers-quorum members "
                 "are present for this time")
