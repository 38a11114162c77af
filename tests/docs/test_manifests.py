"""Checks that goaktd accepts the settings in Kubernetes manifests, and that probes are commands of goaktctl."""
import os
import subprocess

import pytest
import yaml

from support import build
from support.node import run_goaktd
from support.waiting import DEADLINE

# Of a variable whose value Kubernetes sets.
POD_IP = "10.1.2.3"


@pytest.mark.parametrize("path", sorted(build.SOURCE.glob("docs/kubernetes/*.yaml")), ids=lambda path: path.name)
def test_manifest(folder, path):
    documents = [d for d in yaml.safe_load_all(path.read_text(encoding="utf-8")) if d]
    files = {name: content for d in documents if d["kind"] == "ConfigMap" for name, content in d["data"].items()}
    containers = [c for d in documents if d["kind"] in ("Deployment", "StatefulSet")
                  for c in d["spec"]["template"]["spec"]["containers"]]
    assert containers and files
    for container in containers:
        variables = {e["name"]: e.get("value", POD_IP) for e in container.get("env", [])}
        for name, content in files.items():
            (folder / name).write_text(content, encoding="utf-8")
            result = run_goaktd("config", "check", folder / name, env={**os.environ, **variables})
            assert (result.returncode, result.stderr) == (0, ""), f"{name} with {sorted(variables)}"
        probes = [probe for name, probe in container.items() if name.endswith("Probe")]
        assert len(probes) == 3
        for probe in [*probes, *container.get("lifecycle", {}).values()]:
            name, *words = probe["exec"]["command"]
            flags = [word for word in words if word.startswith("-")]
            page = subprocess.run([build.built(f"bin/{name}"), *(word for word in words if word not in flags), "--help"],
                                  text=True, capture_output=True, check=True, timeout=DEADLINE).stdout
            assert [flag for flag in flags if flag not in page] == [], f"{name} {' '.join(words)}"
