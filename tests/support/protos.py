"""Message types that a node gets from a descriptor set."""
import subprocess

from support.waiting import DEADLINE

PROTO = """syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
message Order { string id = 1; int64 cents = 2; google.protobuf.Timestamp at = 3; %s }
"""


def compile_proto(folder, extra=""):
    (folder / "shop.proto").write_text(PROTO % extra, encoding="utf-8")
    (folder / "proto").mkdir(exist_ok=True)
    subprocess.run(["protoc", "--include_imports", "--descriptor_set_out=next.desc", "shop.proto"], cwd=folder,
                   check=True, timeout=DEADLINE)
    (folder / "next.desc").rename(folder / "proto/shop.desc")
