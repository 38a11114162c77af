package peer;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;

/** One execution of one workload: its counts, its warm-up, its actor systems and its figures. */
final class Run implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long WARM_UP_ROUND_MILLIS = 300;
  private static final long WARM_UP_LIMIT_MILLIS = 30_000;

  /** Performs that many operations. */
  interface Pass {
    void perform(int count) throws Exception;
  }

  /** Performs that many asks, one after the other, and returns the nanoseconds of each. */
  interface Asks {
    long[] perform(int count) throws Exception;
  }

  interface ThreadBody {
    void run(int index) throws Exception;
  }

  private final String name;
  private final boolean isQuick;
  private final StringBuilder figures = new StringBuilder();
  private final List<ActorSystem> systems = new ArrayList<>();

  Run(String name, boolean isQuick) {
    this.name = name;
    this.isQuick = isQuick;
  }

  /** Starts a system with the settings of that file in resources/. It ends with this run. */
  ActorSystem start(String settings) {
    ActorSystem system = ActorSystem.create("bench", ConfigFactory.load(settings));
    systems.add(system);
    return system;
  }

  @Override
  public void close() throws Exception {
    systems.forEach(ActorSystem::terminate);
    for (ActorSystem system : systems) await(system.getWhenTerminated());
    Far.askIfStarted(Far.Command.STOP);
  }

  /** Returns the full count of a workload, or a twentieth of it in a smoke run. */
  int count(int full) {
    return isQuick ? (full + 19) / 20 : full;
  }

  /** An empty metric names the main figure of the workload. */
  void report(String metric, double value, String unit) {
    String figure = metric.isEmpty() ? name : name + "." + metric;
    figures.append(String.format(Locale.ROOT, "%s %.9g %s%n", figure, value, unit));
  }

  String figures() {
    return figures.toString();
  }

  /** Repeats a tenth of the workload until the JIT compilers work for less than 5 % of a round. */
  void warmUp(int full, Pass pass) throws Exception {
    long limit = millis() + WARM_UP_LIMIT_MILLIS;
    boolean isCompiling;
    do {
      long start = millis();
      long compiled = compilerMillis();
      do {
        pass.perform((count(full) + 9) / 10);
      } while (millis() - start < WARM_UP_ROUND_MILLIS);
      isCompiling = (compilerMillis() - compiled) * 20 > millis() - start;
    } while (isCompiling && !isQuick && millis() < limit);
  }

  /** Warms up, and returns the mean nanoseconds of an operation. */
  double nanosecondsOfEach(int full, Pass pass) throws Exception {
    warmUp(full, pass);
    long start = System.nanoTime();
    pass.perform(count(full));
    return (double) (System.nanoTime() - start) / count(full);
  }

  /** Warms up, and reports the mean and the percentiles of asks that take far longer than a clock read. */
  void reportAsks(int full, Asks asks) throws Exception {
    warmUp(full, asks::perform);
    long[] samples = asks.perform(count(full));
    report("", Arrays.stream(samples).average().orElseThrow(), "ns");
    Arrays.sort(samples);
    report("p50", samples[samples.length / 2], "ns");
    report("p99", samples[samples.length * 99 / 100], "ns");
  }

  /** Returns asks that the calling thread makes and waits for. */
  static Asks fromThisThread(Supplier<CompletionStage<?>> ask) {
    return count -> {
      long[] samples = new long[count];
      for (int i = 0; i < count; i++) {
        long start = System.nanoTime();
        await(ask.get());
        samples[i] = System.nanoTime() - start;
      }
      return samples;
    };
  }

  /** Runs the body on that many threads, and returns when all have ended. Fails if one of them does. */
  static void onThreads(int count, ThreadBody body) throws Exception {
    List<FutureTask<Void>> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int index = i;
      tasks.add(
          new FutureTask<>(
              () -> {
                body.run(index);
                return null;
              }));
    }
    for (var task : tasks) new Thread(task).start();
    for (var task : tasks) task.get();
  }

  static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  static void await(Semaphore semaphore, int permits) throws Exception {
    if (!semaphore.tryAcquire(permits, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new TimeoutException();
    }
  }

  private static long millis() {
    return System.nanoTime() / 1_000_000;
  }

  private static long compilerMillis() {
    return Jvm.compilerMillis() + Far.askIfStarted(Far.Command.COMPILER_MILLIS);
  }
}
