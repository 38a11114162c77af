package peer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;

/** The workloads of grains, which are the entities of Cluster Sharding. A message is the id of its entity. */
final class Sharding {
  // Ten for each node, as the documentation recommends.
  private static final int SHARDS = 30;

  private Sharding() {}

  private static final class Extractor extends ShardRegion.HashCodeMessageExtractor {
    Extractor() {
      super(SHARDS);
    }

    @Override
    public String entityId(Object message) {
      return (String) message;
    }
  }

  /** Starts all members in this process, and returns the shard region of the first one. */
  private static ActorRef startCluster(Run run, int size) throws Exception {
    List<ActorRef> regions = new ArrayList<>();
    Cluster seed = null;
    for (int i = 0; i < size; i++) {
      ActorSystem system = run.start("sharding");
      if (seed == null) seed = Cluster.get(system);
      Cluster.get(system).join(seed.selfAddress());
      Props entity = Props.create(Local.Echo.class, Local.Echo::new);
      regions.add(ClusterSharding.get(system).start("echo", entity, ClusterShardingSettings.create(system), new Extractor()));
    }
    // Shards are spread evenly only over the regions that have registered.
    while (registered(regions.get(0)) < size) Thread.sleep(20);
    return regions.get(0);
  }

  private static int registered(ActorRef region) throws Exception {
    Object reply = Run.await(Patterns.ask(region, ShardRegion.getCurrentRegionsInstance(), Run.TIMEOUT));
    return ((ShardRegion.CurrentRegions) reply).getRegions().size();
  }

  static void ask(Run run) throws Exception {
    ActorRef region = startCluster(run, 1);
    run.reportAsks(10_000, Run.fromThisThread(() -> Patterns.ask(region, "echo", Run.TIMEOUT)));
  }

  static void activate(Run run) throws Exception {
    ActorRef region = startCluster(run, 3);
    var names = new AtomicInteger();
    run.report("", 1e9 / run.nanosecondsOfEach(5_000, by(64, region, names)), "grains/s");
    run.report("one", 1e9 / run.nanosecondsOfEach(1_000, by(1, region, names)), "grains/s");
  }

  /** Returns a pass in which that many threads ask new entities. */
  private static Run.Pass by(int callers, ActorRef region, AtomicInteger names) {
    return count -> {
      var left = new AtomicInteger(count);
      Run.onThreads(
          callers,
          caller -> {
            while (left.getAndDecrement() > 0) {
              Run.await(Patterns.ask(region, "actor-" + names.getAndIncrement(), Run.TIMEOUT));
            }
          });
    };
  }
}
