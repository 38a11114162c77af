"""The application in two datacenters that share a store. Each has one node."""
import contextlib
import dataclasses

from support.standby import Datacenter, World
from whole.deployment import DATACENTERS, EVENT_RETENTION, Member, Members


@dataclasses.dataclass(eq=False)
class Site(Member):
    datacenter: Datacenter = None


class TwoDatacenters(World, Members):
    """The first member serves the store, except during an event."""
    registry, big_node = DATACENTERS, "fra-1"

    def __init__(self, folder, *flags):
        World.__init__(self, folder, "--cluster.roles=big", "--api.loopback-role=caller", f"--state.event-retention={EVENT_RETENTION}s", *flags,
                       plugins=("whole_plugin",))
        Members.__init__(self)
        self.members = [Site(f"{each.name}-1", each.hosts[0], node=each.node, datacenter=each) for each in self.start()]

    def supervise(self):
        """Only events start and end nodes."""
        with self.lock:
            for member in self.members:
                member.node = member.datacenter.node
                assert member.holds or member.is_running(), f"{member.name} has ended: {member.node.stderr()}"

    def wait_until_settled(self):
        self.wait_until_served_by(self.members[0].datacenter)

    @contextlib.contextmanager
    def failed_over(self, run):
        """Yields the datacenter that was lost. The block must start its node again."""
        lost, survivor = self.members
        with self.troubled(lost, holds=1):
            lost.datacenter.lose()
            self.promote_database(survivor.datacenter)
            run.insist(survivor, "dc", "promote", survivor.datacenter.name, "--yes")
            self.members = [survivor, lost]
            yield lost.datacenter
