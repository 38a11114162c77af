package peer;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.pattern.Patterns;

/** The workloads within one system. They use classic actors, on which the typed ones are built. */
final class Local {
  private static final Object MESSAGE = new Object();

  private Local() {}

  static final class Echo extends UntypedAbstractActor {
    @Override
    public void onReceive(Object message) {
      getSender().tell(message, getSelf());
    }
  }

  private static final class Sink extends UntypedAbstractActor {
    private final AtomicInteger expected;
    private final Semaphore finished;
    private int seen;

    Sink(AtomicInteger expected, Semaphore finished) {
      this.expected = expected;
      this.finished = finished;
    }

    @Override
    public void onReceive(Object message) {
      if (++seen < expected.get()) return;
      seen = 0;
      finished.release();
    }
  }

  /** Producer p sends in turn to the sinks p, p + producers, p + 2 producers, and so on. */
  static void tell(Run run, int producers, int sinks) throws Exception {
    ActorSystem system = run.start("local");
    var expected = new AtomicInteger();
    var finished = new Semaphore(0);
    ActorRef[] targets = new ActorRef[sinks];
    for (int i = 0; i < sinks; i++) {
      targets[i] = system.actorOf(Props.create(Sink.class, () -> new Sink(expected, finished)));
    }
    Run.Pass pass =
        count -> {
          expected.set(count / sinks);
          int each = count / sinks * sinks / producers;
          Run.onThreads(producers, p -> send(targets, p % sinks, producers, each));
          Run.await(finished, sinks);
        };
    run.report("", 1e9 / run.nanosecondsOfEach(2_000_000, pass), "msg/s");
  }

  private static void send(ActorRef[] targets, int first, int step, int count) {
    for (int i = 0, next = first; i < count; i++) {
      targets[next].tell(MESSAGE, ActorRef.noSender());
      next += step;
      if (next >= targets.length) next = first;
    }
  }

  static void ask(Run run) throws Exception {
    ActorRef echo = run.start("local").actorOf(Props.create(Echo.class, Echo::new));
    run.reportAsks(10_000, Run.fromThisThread(() -> Patterns.ask(echo, MESSAGE, Run.TIMEOUT)));
  }

  /** Gets the number of round trips to make, and then the replies. */
  private static final class Ping extends UntypedAbstractActor {
    private final ActorRef echo;
    private final Semaphore finished;
    private int left;

    Ping(ActorRef echo, Semaphore finished) {
      this.echo = echo;
      this.finished = finished;
    }

    @Override
    public void onReceive(Object message) {
      if (message instanceof Integer rounds) left = rounds;
      if (left-- > 0) {
        echo.tell(MESSAGE, getSelf());
      } else {
        finished.release();
      }
    }
  }

  static void pingPong(Run run) throws Exception {
    ActorSystem system = run.start("local");
    var finished = new Semaphore(0);
    ActorRef echo = system.actorOf(Props.create(Echo.class, Echo::new));
    ActorRef ping = system.actorOf(Props.create(Ping.class, () -> new Ping(echo, finished)));
    Run.Pass pass =
        count -> {
          ping.tell(count, ActorRef.noSender());
          Run.await(finished, 1);
        };
    run.report("", run.nanosecondsOfEach(300_000, pass), "ns");
  }

  /** Has one word of state and nothing else. */
  private static final class Idle extends UntypedAbstractActor {
    private long word;

    @Override
    public void onReceive(Object message) {
      word++;
    }
  }

  /** Gets a number of children to start. That is cheaper than starting top-level actors. */
  private static final class Parent extends UntypedAbstractActor {
    private final Props child;

    Parent(Semaphore started) {
      child =
          Props.create(
              Idle.class,
              () -> {
                started.release();
                return new Idle();
              });
    }

    @Override
    public void onReceive(Object count) {
      for (int i = 0; i < (Integer) count; i++) getContext().actorOf(child, "actor-" + i);
    }
  }

  static void spawn(Run run) throws Exception {
    final int full = 100_000;
    ActorSystem system = run.start("local");
    run.warmUp(full, count -> Run.await(Patterns.gracefulStop(startFamily(system, count), Run.TIMEOUT)));
    int count = run.count(full);
    long before = Jvm.liveBytes();
    long start = System.nanoTime();
    startFamily(system, count);
    run.report("", count * 1e9 / (System.nanoTime() - start), "actors/s");
    run.report("rss", (double) (Jvm.liveBytes() - before) / count, "B/actor");
  }

  /** Returns the parent when all of its children have been constructed. */
  private static ActorRef startFamily(ActorSystem system, int children) throws Exception {
    var started = new Semaphore(0);
    ActorRef parent = system.actorOf(Props.create(Parent.class, () -> new Parent(started)));
    parent.tell(children, ActorRef.noSender());
    Run.await(started, children);
    return parent;
  }
}
