package peer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.pattern.Patterns;

/**
 * Two processes on loopback, connected by Artery over TCP. Messages are arrays of 64 bytes, for
 * which Pekko has its cheapest serializer.
 */
final class Remote {
  private static final byte[] PAYLOAD = new byte[64];
  private static final int ASKS = 4_000;
  // Artery drops what exceeds its queue of 3,072 messages, so senders need flow control.
  private static final int BATCHES_IN_FLIGHT = 12;

  private Remote() {}

  private static ActorRef find(ActorSystem near, String name) throws Exception {
    return Run.await(near.actorSelection(Far.start() + name).resolveOne(Run.TIMEOUT));
  }

  /** Turns each acknowledgement into the permission to send another batch. */
  private static final class Window extends UntypedAbstractActor {
    private final Semaphore batches;

    Window(Semaphore batches) {
      this.batches = batches;
    }

    @Override
    public void onReceive(Object acknowledgement) {
      batches.release();
    }
  }

  static void tell(Run run, int senders) throws Exception {
    ActorSystem near = run.start("remote");
    ActorRef sink = find(near, "sink");
    var window = new Semaphore(0);
    sink.tell("acknowledge", near.actorOf(Props.create(Window.class, () -> new Window(window))));
    Run.await(window, 1);
    // A round is one batch of each sender.
    int round = senders * Far.BATCH;
    Run.Pass pass =
        rounds -> {
          window.release(BATCHES_IN_FLIGHT);
          Run.onThreads(senders, sender -> send(sink, window, rounds));
          Run.await(window, BATCHES_IN_FLIGHT);
        };
    run.report("", round * 1e9 / run.nanosecondsOfEach(200_000 / round, pass), "msg/s");
  }

  private static void send(ActorRef sink, Semaphore window, int batches) throws Exception {
    for (int batch = 0; batch < batches; batch++) {
      Run.await(window, 1);
      for (int i = 0; i < Far.BATCH; i++) sink.tell(PAYLOAD, ActorRef.noSender());
    }
  }

  static void ask(Run run) throws Exception {
    ActorRef echo = find(run.start("remote"), "echo");
    run.reportAsks(ASKS, Run.fromThisThread(() -> Patterns.ask(echo, PAYLOAD, Run.TIMEOUT)));
  }

  private record Series(long[] samples, CompletableFuture<long[]> result) {}

  /** Gets a series to measure, and then the replies. It tells, which is cheaper than the ask pattern. */
  private static final class TimedCaller extends UntypedAbstractActor {
    private final ActorRef echo;
    private Series series;
    private int replies;
    private long sent;

    TimedCaller(ActorRef echo) {
      this.echo = echo;
    }

    @Override
    public void onReceive(Object message) {
      long now = System.nanoTime();
      if (message instanceof Series next) {
        series = next;
        replies = 0;
      } else {
        series.samples[replies++] = now - sent;
      }
      sent = now;
      if (replies < series.samples.length) {
        echo.tell(PAYLOAD, getSelf());
      } else {
        series.result.complete(series.samples);
      }
    }
  }

  static void askFromActor(Run run) throws Exception {
    ActorSystem near = run.start("remote");
    ActorRef echo = find(near, "echo");
    ActorRef caller = near.actorOf(Props.create(TimedCaller.class, () -> new TimedCaller(echo)));
    run.reportAsks(
        ASKS,
        count -> {
          var series = new Series(new long[count], new CompletableFuture<>());
          caller.tell(series, ActorRef.noSender());
          return Run.await(series.result);
        });
  }

  /** Keeps one request in flight, from its first message until the system ends. */
  private static final class Caller extends UntypedAbstractActor {
    private final ActorRef echo;
    private final AtomicLong replies;

    Caller(ActorRef echo, AtomicLong replies) {
      this.echo = echo;
      this.replies = replies;
    }

    @Override
    public void onReceive(Object message) {
      replies.incrementAndGet();
      echo.tell(PAYLOAD, getSelf());
    }
  }

  static void asksInFlight(Run run, int callers) throws Exception {
    ActorSystem near = run.start("remote");
    ActorRef echo = find(near, "echo");
    var replies = new AtomicLong();
    for (int i = 0; i < callers; i++) {
      near.actorOf(Props.create(Caller.class, () -> new Caller(echo, replies))).tell(PAYLOAD, ActorRef.noSender());
    }
    final int millis = 1_000;
    run.warmUp(millis, Thread::sleep);
    long start = System.nanoTime();
    long before = replies.get();
    Thread.sleep(run.count(millis));
    run.report("", (replies.get() - before) * 1e9 / (System.nanoTime() - start), "op/s");
  }
}
