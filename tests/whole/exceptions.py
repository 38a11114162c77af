"""The cells of the table in which a feature does not simply continue, each with its published reason."""
import dataclasses
import enum

from whole.deployment import DATACENTERS, REGISTRIES
from whole.probes import FEATURES, SHARED


class Effect(enum.Enum):
    RESETS = "The feature continues, but can lose state."
    WAITS = "The feature can be unavailable while the event lasts. `goaktctl cluster check` must then fail."
    ENDS = "The feature can stay away until the application starts it again."


@dataclasses.dataclass(frozen=True)
class Excuse:
    effect: Effect
    events: tuple
    features: tuple
    reason: str
    registries: tuple = REGISTRIES
    # If there are any, one of these events must happen at the same time.
    together_with: tuple = ()


DURABLE = (*SHARED, "FLOW")
LOSSES = ("kill", "power-off", "freeze", "partition", "majority-lost")
FAILOVERS = (*LOSSES, "majority-replaced", "etcd-cut")
FULL_STOPS = ("long-outage", "full-restart", "restore")
SHUTDOWNS = ("rolling-update", "rollback", "scaling")

EXCUSES = (
    Excuse(Effect.RESETS, FAILOVERS + FULL_STOPS, ("ACTOR", "SINGLETON", "GRAIN", "EAGER_GRAIN"),
           "State in memory is lost with its node. Keep what matters in a durable grain."),
    Excuse(Effect.RESETS, ("drain", "move", *SHUTDOWNS), ("GRAIN", "EAGER_GRAIN"),
           "A grain that is not durable begins with an empty state on its new node."),
    Excuse(Effect.RESETS, ("long-outage",), ("REPLICATED_DATA",),
           "If all nodes crash, the updates since their last snapshots are lost."),
    Excuse(Effect.RESETS, ("restore",), DURABLE, "A restore loses the changes after the backup. All earlier ones must be there."),
    Excuse(Effect.WAITS, ("database-down",), DURABLE, "Nothing can be committed without the database."),
    Excuse(Effect.WAITS, ("etcd-down",), FEATURES, "A node that cannot renew its lease pauses its actors.", ("etcd",)),
    Excuse(Effect.WAITS, ("partition",), FEATURES,
           "A node that reaches etcd keeps its actors, although the other nodes cannot call them.", ("etcd",)),
    Excuse(Effect.WAITS, ("majority-lost",), FEATURES, "One node of three lacks the quorum of two.", ("map", "etcd")),
    Excuse(Effect.ENDS, FULL_STOPS, ("EAGER_GRAIN",),
           "The map is in the memory of the nodes, so it forgets eager grains, also if two events together stop all nodes. "
           "[Start them with the node](../operate/cluster.md#actors-that-start-with-the-node).", ("anchored", "map")),
    Excuse(Effect.ENDS, ("majority-replaced",), ("EAGER_GRAIN",),
           "Only if the third node fails or stops as well, so that no copy of the map remains.", ("anchored",),
           together_with=LOSSES + SHUTDOWNS),
    Excuse(Effect.ENDS, ("etcd-wiped",), ("EAGER_GRAIN",),
           "If etcd is wiped, and a node fails or stops before it has registered its eager grains again, "
           "the application must activate them.", ("etcd",), together_with=FAILOVERS + FULL_STOPS + SHUTDOWNS),
    Excuse(Effect.WAITS, ("datacenter-cut",), SHARED,
           "Commits wait for the synchronous replica, [unless you continue without it](../operate/datacenters.md#continue-without-the-replica).",
           (DATACENTERS,)),
)


def excuses(registry, *events):
    return [excuse for excuse in EXCUSES if registry in excuse.registries and set(events) & set(excuse.events)
            and (not excuse.together_with or set(events) & set(excuse.together_with))]


def excused(effect, registry, *events):
    """Returns the features on which one of the events may have that effect."""
    return {feature for excuse in excuses(registry, *events) if excuse.effect == effect for feature in excuse.features}
