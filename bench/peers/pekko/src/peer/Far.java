package peer;

import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActor;

/**
 * The second process of the remote workloads, with a sink and an echo. It answers each command on
 * its standard input with a number, and ends with that input.
 */
final class Far {
  enum Command {
    /** Starts a system, and returns its port. */
    START,
    STOP,
    COMPILER_MILLIS,
    CPU_MILLIS
  }

  /** The sink acknowledges that many messages at once. */
  static final int BATCH = 250;

  private static Process process;

  private Far() {}

  /** Starts a system in the second process, and returns the path of its actors. */
  static String start() throws IOException {
    if (process == null) {
      String java = ProcessHandle.current().info().command().orElseThrow();
      process =
          new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Main.class.getName(), "--far")
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
    }
    return "pekko://bench@127.0.0.1:" + askIfStarted(Command.START) + "/user/";
  }

  /** Returns 0 if there is no second process. */
  static long askIfStarted(Command command) {
    if (process == null) return 0;
    try {
      process.outputWriter().append(command + "\n").flush();
      return Long.parseLong(process.inputReader().readLine());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  static void serve() throws Exception {
    var commands = new BufferedReader(new InputStreamReader(System.in));
    ActorSystem system = null;
    for (String line; (line = commands.readLine()) != null; ) {
      long answer = 0;
      switch (Command.valueOf(line)) {
        case START -> {
          system = ActorSystem.create("bench", ConfigFactory.load("remote"));
          system.actorOf(Props.create(Sink.class, Sink::new), "sink");
          system.actorOf(Props.create(Local.Echo.class, Local.Echo::new), "echo");
          answer = ((ExtendedActorSystem) system).provider().getDefaultAddress().getPort().orElseThrow();
        }
        case STOP -> {
          if (system == null) break;
          system.terminate();
          Run.await(system.getWhenTerminated());
          system = null;
        }
        case COMPILER_MILLIS -> answer = Jvm.compilerMillis();
        case CPU_MILLIS -> answer = Jvm.cpuMillis();
      }
      System.out.println(answer);
    }
  }

  /** Gets the actor that wants the acknowledgements as the sender of a string, and then the payloads. */
  private static final class Sink extends UntypedAbstractActor {
    private ActorRef source;
    private int seen;

    @Override
    public void onReceive(Object message) {
      if (message instanceof String) {
        source = getSender();
        source.tell(0, ActorRef.noSender());
      } else if (++seen == BATCH) {
        seen = 0;
        source.tell(0, ActorRef.noSender());
      }
    }
  }
}
