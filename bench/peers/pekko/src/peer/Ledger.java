package peer;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;

/** The durable grain of the application. Like ours, it stores its state, and replies after the commit. */
public final class Ledger extends DurableStateBehavior<Ledger.Add, Ledger.Count> {
  static final EntityTypeKey<Add> KIND = EntityTypeKey.create(Add.class, "ledger");

  /** Marks the types that Jackson serializes. */
  public interface Cbor {}

  /** An amount of zero only reads. */
  public record Add(int amount, ActorRef<Count> replyTo) implements Cbor {}

  public record Count(int value) implements Cbor {}

  private final long workMillis;

  /** Each call that changes the count occupies its thread for that time. */
  Ledger(String name, long workMillis) {
    super(PersistenceId.of(KIND.name(), name));
    this.workMillis = workMillis;
  }

  private void work() {
    try {
      Thread.sleep(workMillis);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Count emptyState() {
    return new Count(0);
  }

  @Override
  public CommandHandler<Add, Count> commandHandler() {
    return (count, add) -> {
      if (add.amount == 0) return Effect().reply(add.replyTo, count);
      if (workMillis != 0) work();
      return Effect().persist(new Count(count.value + add.amount)).thenReply(add.replyTo, sum -> sum);
    };
  }
}
