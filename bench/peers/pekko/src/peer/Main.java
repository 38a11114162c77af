package peer;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;

/**
 * The published workloads in Apache Pekko.
 *
 * <pre>
 * --list | WORKLOAD [--quick]   as for every peer
 * --serve                       prints a port, and takes one such command from each connection
 * --far                         the second process of the remote workloads
 * --nodes JDBC_URL PORT...      the nodes of the application
 * </pre>
 *
 * <p>A server keeps its compiled code, so the JVM warms up once instead of in every repetition.
 * Each workload still has new actor systems, and the server is idle between workloads.
 */
public final class Main {
  private interface Workload {
    void measure(Run run) throws Exception;
  }

  private static final Map<String, Workload> WORKLOADS =
      Map.ofEntries(
          Map.entry("tell-1-1", run -> Local.tell(run, 1, 1)),
          Map.entry("tell-2-1", run -> Local.tell(run, 2, 1)),
          Map.entry("tell-2-2", run -> Local.tell(run, 2, 2)),
          Map.entry("tell-fan", run -> Local.tell(run, 2, 256)),
          Map.entry("ask", Local::ask),
          Map.entry("ping-pong", Local::pingPong),
          Map.entry("spawn-1m", Local::spawn),
          Map.entry("remote-tell", run -> Remote.tell(run, 1)),
          Map.entry("remote-tell-4", run -> Remote.tell(run, 4)),
          Map.entry("remote-ask", Remote::ask),
          Map.entry("remote-ask-actor", Remote::askFromActor),
          Map.entry("remote-ask-256", run -> Remote.asksInFlight(run, 256)),
          Map.entry("grain-ask", Sharding::ask),
          Map.entry("grain-activate", Sharding::activate),
          Map.entry("stream-sum", Streams::sum),
          Map.entry("stream-map-filter", Streams::mapFilter),
          Map.entry("stream-async", Streams::async),
          Map.entry("stream-sink-ref", Streams::sinkRef));

  public static void main(String[] arguments) {
    try {
      switch (arguments.length == 0 ? "--list" : arguments[0]) {
        case "--serve" -> serve();
        case "--far" -> Far.serve();
        case "--nodes" -> Application.serve(arguments[1], List.of(arguments).subList(2, arguments.length));
        default -> System.out.print(execute(List.of(arguments)));
      }
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  /** Returns the output of a command. */
  private static String execute(List<String> words) throws Exception {
    if (words.isEmpty() || words.get(0).equals("--list")) {
      return String.join("\n", WORKLOADS.keySet()) + "\n";
    }
    Workload workload = WORKLOADS.get(words.get(0));
    if (workload == null) throw new IllegalArgumentException("unknown workload: " + words.get(0));
    try (Run run = new Run(words.get(0), words.contains("--quick"))) {
      workload.measure(run);
      return run.figures();
    }
  }

  /** Ends with its standard input. A workload that fails has no output. */
  private static void serve() throws IOException {
    new Thread(Main::exitAtEndOfInput).start();
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      System.out.println(listener.getLocalPort());
      while (true) {
        try (Socket client = listener.accept()) {
          var command = new BufferedReader(new InputStreamReader(client.getInputStream()));
          String output = execute(List.of(command.readLine().split(" ")));
          Jvm.awaitIdle(() -> Jvm.cpuMillis() + Far.askIfStarted(Far.Command.CPU_MILLIS));
          client.getOutputStream().write(output.getBytes());
        } catch (Exception error) {
          error.printStackTrace();
        }
      }
    }
  }

  private static void exitAtEndOfInput() {
    try {
      System.in.readAllBytes();
    } catch (IOException error) {
      error.printStackTrace();
    }
    System.exit(0);
  }
}
