package main

import (
	"fmt"
	"time"

	"goakt-cpp/bench/peers/workload"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/discovery/static"
	"github.com/tochemey/goakt/v4/remote"
)

const clusterSize = 3

// startMember starts a member that joins the one with the gossip port seed. The distributed map keeps
// the names in memory, with GoAkt's default number of copies: one in 4.2.13.
func startMember(gossip, seed int) actor.ActorSystem {
	cluster := actor.NewClusterConfig().
		WithDiscovery(static.NewDiscovery(&static.Config{Hosts: []string{fmt.Sprintf("%s:%d", host, seed)}})).
		WithKinds(&idle{}, &receiver{}, &counted{}).
		WithGrains(&grain{}).
		WithDiscoveryPort(gossip).
		WithPeersPort(workload.FreePort())
	return start(actor.WithRemote(remote.NewConfig(host, workload.FreePort())), actor.WithCluster(cluster))
}

// awaitCluster waits until these members know all others.
func awaitCluster(systems ...actor.ActorSystem) {
	for _, system := range systems {
		for len(must(system.Peers(ctx, timeout))) < clusterSize-1 {
			time.Sleep(10 * time.Millisecond)
		}
	}
	// Names are lost or not found while the members move partitions to each other.
	time.Sleep(5 * time.Second)
}

// startCluster starts all members in this process.
func startCluster() []actor.ActorSystem {
	seed := workload.FreePort()
	systems := []actor.ActorSystem{startMember(seed, seed)}
	for len(systems) < clusterSize {
		systems = append(systems, startMember(workload.FreePort(), seed))
	}
	awaitCluster(systems...)
	return systems
}

func spawnIdle(system actor.ActorSystem) func(name string) {
	return func(name string) { must(system.Spawn(ctx, name, &idle{}, actor.WithLongLived())) }
}

func clusterSpawn(run *workload.Run) {
	run.ClusterSpawn("actors/s", spawnIdle(startCluster()[0]))
}

func clusterLookup(run *workload.Run) {
	systems := startCluster()
	run.ClusterLookup(spawnIdle(systems[0]),
		func(name string) { must(systems[1].ActorOf(ctx, name)) })
}

func clusterTell(run *workload.Run) {
	systems := startCluster()
	from := sender(systems[1])
	run.ClusterTell(
		func(counter *workload.Counter) {
			spawn(systems[0], "sink", func(*actor.ReceiveContext) { counter.Count() })
		},
		func() { workload.Must(from.SendAsync(ctx, "sink", message)) })
}
