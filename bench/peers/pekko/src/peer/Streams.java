package peer;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.SinkRef;
import org.apache.pekko.stream.StreamRefResolver;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamRefs;

/** Pekko Streams, in nanoseconds of the JVM's CPU time for each integer of the source. */
final class Streams {
  private static final int INTEGERS = 10_000_000;
  private static final int REMOTE_INTEGERS = 100_000;

  private Streams() {}

  private static void reportCpu(Run run, int full, Run.Pass pass) throws Exception {
    run.warmUp(full, pass);
    long before = Jvm.cpuMillis();
    pass.perform(run.count(full));
    run.report("", (Jvm.cpuMillis() - before) * 1e6 / run.count(full), "ns");
  }

  private static Source<Integer, ?> integers(int count) {
    return Source.range(0, count - 1);
  }

  private static Sink<Integer, CompletionStage<Long>> adder() {
    return Sink.fold(0L, (sum, number) -> sum + number);
  }

  private static long sumBelow(long count) {
    return count * (count - 1) / 2;
  }

  private static void checkSum(CompletionStage<Long> sum, long expected) throws Exception {
    if (Run.await(sum) != expected) throw new IllegalStateException("the sum is wrong");
  }

  static void sum(Run run) throws Exception {
    ActorSystem system = run.start("local");
    reportCpu(run, INTEGERS, count -> checkSum(integers(count).runWith(adder(), system), sumBelow(count)));
  }

  static void mapFilter(Run run) throws Exception {
    ActorSystem system = run.start("local");
    reportCpu(
        run,
        INTEGERS,
        count -> {
          var even = integers(count).map(number -> 3 * number).filter(number -> number % 2 == 0);
          checkSum(even.runWith(adder(), system), 6 * sumBelow((count + 1) / 2));
        });
  }

  static void async(Run run) throws Exception {
    ActorSystem system = run.start("local");
    reportCpu(run, INTEGERS / 4, count -> checkSum(integers(count).async().runWith(adder(), system), sumBelow(count)));
  }

  static void sinkRef(Run run) throws Exception {
    ActorSystem near = run.start("remote");
    ActorSystem far = run.start("remote");
    reportCpu(
        run,
        REMOTE_INTEGERS,
        count -> {
          var accepted = StreamRefs.<Integer>sinkRef().toMat(adder(), Keep.both()).run(far);
          String text = StreamRefResolver.get(far).toSerializationFormat(accepted.first());
          SinkRef<Integer> ref = StreamRefResolver.get(near).resolveSinkRef(text);
          integers(count).runWith(ref.getSink(), near);
          checkSum(accepted.second(), sumBelow(count));
        });
  }
}
