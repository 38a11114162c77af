package peer;

import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/** What this JVM has used. */
final class Jvm {
  private Jvm() {}

  static long compilerMillis() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
  }

  static long cpuMillis() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }

  /** Returns the bytes of live objects, without the free part of the heap. */
  static long liveBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** Waits until compilers and collectors have finished, because they would disturb the next program. */
  static void awaitIdle(LongSupplier cpuMillis) throws InterruptedException {
    long before;
    do {
      before = cpuMillis.getAsLong();
      Thread.sleep(50);
    } while (cpuMillis.getAsLong() != before);
  }
}
