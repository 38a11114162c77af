package peer;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * A node for bench/application.py and bench/work_balance.py. It serves the one route of goaktd that
 * the clients use, with the low-level API of Pekko HTTP, which is cheaper than its routing directives.
 */
final class Application {
  private static final String PREFIX = "/v1/grains/ledger/";
  private static final String SUFFIX = "/ask/api.Add";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ActorSystem<Void> system;
  private final ClusterSharding sharding;

  private Application(ActorSystem<Void> system) {
    this.system = system;
    sharding = ClusterSharding.get(system);
    long workMillis = system.settings().config().getLong("peer.work-millis");
    sharding.init(
        Entity.of(Ledger.KIND, context -> new Ledger(context.getEntityId(), workMillis))
            .withEntityProps(workMillis == 0 ? Props.empty() : DispatcherSelector.fromConfig("peer.one-worker")));
  }

  /**
   * Runs a node for each HTTP port until the process is killed. The nodes share this JVM, and
   * therefore its compiled code: three JVMs on two CPUs are still warming up after four minutes.
   */
  static void serve(String database, List<String> ports) throws Exception {
    Config settings =
        ConfigFactory.load(
            ConfigFactory.parseMap(Map.of("jdbc-durable-state-store.slick.db.url", database))
                .withFallback(ConfigFactory.parseResources("node.conf")));
    List<Application> nodes = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      nodes.add(new Application(ActorSystem.create(Behaviors.empty(), "bench", settings)));
      Cluster.get(nodes.get(i).system).join(Cluster.get(nodes.get(0).system).selfAddress());
    }
    for (int i = 0; i < ports.size(); i++) nodes.get(i).listen(Integer.parseInt(ports.get(i)));
    Thread.currentThread().join();
  }

  private void listen(int port) throws Exception {
    var isUp = new CompletableFuture<Void>();
    Cluster.get(system).registerOnMemberUp((Runnable) () -> isUp.complete(null));
    Run.await(isUp);
    Run.await(Http.get(system).newServerAt("127.0.0.1", port).bind(this::handle));
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    String path = request.getUri().path();
    if (!path.startsWith(PREFIX) || !path.endsWith(SUFFIX)) {
      request.discardEntityBytes(system);
      return CompletableFuture.completedFuture(HttpResponse.create().withStatus(404));
    }
    var ledger = sharding.entityRefFor(Ledger.KIND, path.substring(PREFIX.length(), path.length() - SUFFIX.length()));
    return request
        .entity()
        .toStrict(Run.TIMEOUT.toMillis(), system)
        .thenApply(body -> amountOf(body.getData()))
        .thenCompose(amount -> ledger.<Ledger.Count>ask(replyTo -> new Ledger.Add(amount, replyTo), Run.TIMEOUT))
        .thenApply(count -> HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, "{\"value\":" + count.value() + "}"));
  }

  private static int amountOf(ByteString body) {
    try {
      return JSON.readTree(body.toArray()).path("amount").asInt();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
