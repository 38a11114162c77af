#!/usr/bin/env python3
"""Keeps the product at one implementation of each mechanism.

A rule describes how a second implementation usually begins, says what to use instead, and names the
files that may contain such code. A file that no longer needs its exception must leave the list.
"""

import re
from typing import NamedTuple

from files import PRODUCT, finish, project_files, read


class Rule(NamedTuple):
    pattern: str
    advice: str
    allowed: tuple[str, ...] = ()  # beginnings of paths, without lib/goakt/


RULES = [
    # Threads and timers
    Rule(r"\bstd::(?:jthread|async)\b|\bstd::thread(?: \w+)?[({]|\bthread_[({][\[&]|\b(?:pthread_create|name_thread|async_resolve)\(",
         "use BlockingPool, TaskThread or start_thread, because the start of a thread can fail",
         ("base/async/thread.cc", "base/thread_role.", "cmd/goaktctl/")),
    Rule(r"\bstart_thread\(|\bstd::thread\b(?!::)", "use BlockingPool or TaskThread instead of a thread with its own queue or flag",
         ("base/async/", "base/logging/log_output.cc", "actor/internal/", "plugin/http_client/internal/", "discovery/common/lan_provider.cc",
          "durable/storage/postgres/internal/libpq_session.cc", "cmd/goaktctl/")),
    Rule(r"\bstd::(?:multi)?map<(?:TimePoint|TimerId), *(?:[\w:]*(?:[Ff]unction|coroutine_handle)|Task|Action)\b", "use TimerQueue",
         ("base/async/timer_queue.h",)),

    # Waiting
    Rule(r"\bdrain_endpoints\(", "drain a node with operations::Drainer, which also runs on virtual time",
         ("node/operations/drainer.cc", "remote/stream_refs/")),
    Rule(r"#include <future>|\bstd::(?:(?:shared_)?future|promise|packaged_task)\b",
         "write a coroutine, or wait for a Completion of base/async/completion.h"),
    Rule(r"\b(?:struct|using) promise_type\b", "use Task in actors, and coro::Task elsewhere",
         ("actor/task.h", "stream/stream.h", "base/async/task.h", "base/async/scope.cc",  "server/api/loop_coroutine.h")),
    Rule(r"\b(?:sleep_for|sleep_until|usleep|nanosleep)\(", "wait for a Completion, or use a PollLoop if there is no signal",
         ("base/async/poll_loop.h",
          # Clocks, and waits that make virtual time pass.
          "base/clock.", "testkit/cluster/process.cc", "actor/internal/system.cc", "node/internal/start_wait.h",
          # The delay before a retry.
          "actor/internal/shutdown.cc", "actor/internal/spawn.cc", "base/async/thread.cc",
          "durable/storage/sqlite/internal/database.cc", "server/admin/client/admin_client.cc",
          # A rate or a period of measurement that the user has asked for.
          "server/admin/routes/top.cc", "server/admin/resources/rates.cc",
          "cmd/goaktctl/commands/send_copies.cc", "cmd/goaktctl/commands/metric.cc")),

    # HTTP clients
    Rule(r"<httplib\.h>", "use http::Client; only goaktctl uses cpp-httplib", ("server/admin/client/http_connection.cc",)),
    Rule(r"\bcurl_(?:easy_init|multi_init|global_init|url)\(", "use http::Client or http::CurlRequest", ("net/http/client/curl_request.",)),
    Rule(r"\b(?:getaddrinfo|gethostbyname\w*)\(|\b(?:tcp|udp)::resolver\b", "use net::resolve_host or net::resolve", ("net/host_names.cc",)),
    # The other exceptions read what is not the URL of a server: a request line, a file name, free text.
    Rule(r'(?:find|starts_with)\("(?:https?)?://"', "use http::Address::parse or ServerUrl::parse",
         ("base/formats/server_url.cc", "net/http/server/internal/request_parser.cc", "server/common/jwt/issuer.cc",
          "base/formats/safe_text.cc", "config/paths.cc")),
    Rule(r"\binet_(?:pton|ntop)\(", "use parse_ip_address or net::Endpoint"),

    # Following and authentication
    Rule(r"\bserver::Stream\b|\bresponder\.stream\(|\.subscribe =", "send a streamed body with server::LiveBody, which needs no thread",
         ("server/common/live_body.cc", "server/common/message.h", "server/common/server.cc")),
    Rule(r'"type", "gap"|\bdeque<(?:Numbered|DeadLetter|LogLine|EventRecord|TappedMessage)\b',
         "keep what clients follow in a SequenceRing, and stream it with admin::ring_source",
         ("base/sequence_ring.h", "server/admin/resources/stream_pump.cc", "server/admin/routes/events.cc",
          "cmd/goaktctl/requests/event_cursors.cc")),
    Rule(r"\bIssuer::open\(|\bbearer_token\(", "let server::Authenticator check credentials, with a PortPolicy",
         ("server/common/auth/", "server/common/jwt/issuer.cc")),

    # Members (docs/internals/membership.md#one-view)
    Rule(r"\bgossip::(?:State|Member\w*)\b|\bMembership[&*>]", "read the members from the ClusterView",
         ("cluster/gossip/", "cluster/members/",
          # These start gossip, or show its counters and broken links.
          "node/node.h", "node/internal/clustering.", "node/lease_keeper.", "node/operations/local_node.h")),
    Rule(r"\bstruct (?:Known|Cluster)?(?:Member|Node)(?:Info|View|Evidence)\b|\bstruct Known(?:Member|Node)\b", "use cluster::Member",
         ("cluster/gossip/member.h",)),
    Rule(r"\b(?:SplitBrainResolver|Arbitration|(?:Map|Etcd)Authority|StoreLease)\b", "ask the cluster::Authority",
         ("cluster/members/", "cluster/lease/",
          # These create them.
          "node/internal/shared_store.", "node/lease_keeper.", "testkit/cluster/")),
    Rule(r"(?:\.|->)goaktd\b(?!\.renew)", "ask for one of the member's Abilities",
         ("cluster/go/adapter.cc", "cluster/members/", "node/internal/clustering.cc")),

    # Moves (docs/internals/moves.md#one-planner)
    Rule(r"\.is_live_move = ", "state a wish, and let cluster::plan choose the targets",
         ("cluster/placement/planner.cc", "cluster/placement/internal/work_balance.cc")),
    Rule(r"(?:\.|->)evacuate_some\(|\bplacement(?:_|\(\))?(?:\.|->)(?:move|transfer)\(|&ActorMover::begin_move|\bkHandOverTimeout\)\s*\.",
         "let cluster::execute carry out the steps of a plan",
         ("cluster/placement/io/plan_executor.cc",
          # These send its batches.
          "cluster/placement/io/placement_service.cc", "cluster/placement/io/grain_hand_over.cc")),

    # Durable work (docs/internals/storage.md#waiting-work)
    Rule(r'"(?:\.expiry|\.position|activity[:;]|goakt\.StoredActivity)|\b(?:due|message)\.number (?:<|<=|==) 0\b|\.number = -',
         "decide by the RowKind of a row, and let durable/storage/durable_work.h make its label", ("durable/storage/durable_work.cc",)),

    # Files. The exceptions read those of the kernel.
    Rule(r"\bstd::ifstream\b|\bBIO_new_file\(|\bPEM_read_bio_", "use base/formats/read_file.h or base/formats/pem.h",
         ("base/formats/pem.cc", "base/resources.cc", "net/local_address.cc", "node/internal/process_file.cc", "node/telemetry/stacks.cc")),

    # Settings
    Rule(r"\bkCluster(?:Store|SplitBrainStrategy|Enabled)\b|\bkDatacenterEnabled\b", "ask the config::Topology", ("config/",)),
    Rule(r'\b(?:TypedKey<[\w:]+>|(?:Text|Number|Flag|Duration)Key|config::Key|config::find_key)(?: \w+)?[({](?:\.name = )?"',
         "declare the setting in config/node_keys.inc, and use its constant"),

    # Formats, backoff and caches
    Rule(r"#include <nlohmann/", "use Json, or wire::Value for payloads", ("base/formats/json.cc", "remote/wire/value_reader.cc")),
    Rule(r'"\\\\u(?:00|[{%"])', "use append_json_string of base/formats/json_string.h",
         ("cmd/goaktctl/requests/yaml_parser.cc", "base/formats/json_string.cc", "plugin/http_client/internal/details.cc")),  # The latter reads escapes.
    Rule(r"__builtin_bswap|\bshift -= 8\b|\b(\w+) = \1 << 8 \|", "use base/formats/big_endian.h", ("base/formats/big_endian.h",)),
    Rule(r"0123456789\+/|'\+', '-'\)|EVP_(?:En|De)codeBlock", "use the base64 functions of base/text.h", ("base/text.cc",)),
    Rule(r"(?i)0xedb88320", "use the CRC-32 of zlib"),
    Rule(r"map<std::string(?:_view)?, [\w:<> ]+::iterator\b", "use LruCache of base/lru_cache.h"),
    Rule(r"\b(\w*(?:backoff|delay|interval|pause|retry|wait)_?) (?:\*= 2\b|=[^;]*(?:\b2 \* \1|\b\1 \* 2)\b)|<< std::min\(",
         "use Backoff of base/backoff.h", ("base/backoff.h",)),

]


def check(files, rules):
    """files: {path: text} -> list of complaints."""
    problems = []
    code = {path: re.sub(r"(?<!\S)//.*", "", text) for path, text in files.items()}
    for rule in rules:
        unused = set(rule.allowed)
        for path, text in code.items():
            exceptions = {start for start in rule.allowed if path.removeprefix("lib/goakt/").startswith(start)}
            for match in re.finditer(rule.pattern, text):
                unused -= exceptions
                if not exceptions:
                    line = text.count("\n", 0, match.start()) + 1
                    problems.append(f"{path}:{line}: {match.group().strip()}: {rule.advice}")
        problems += [f"{start} needs no exception from the rule: {rule.advice}" for start in sorted(unused)]
    return problems


if __name__ == "__main__":
    finish(check({name: read(name) for name in project_files(".h", ".cc") if name.startswith(PRODUCT)}, RULES))
