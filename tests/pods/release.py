"""A release of the Helm chart in real pods."""
import base64
import functools
import http.client
import json
import ssl

from faults.runs import RECOVERY
from pods.kubernetes import NAMESPACE
from support.api import Api
from support.helm import CHART
from support.waiting import eventually

VALUES = {"image": "registry.example.com/bank:1.0.0", "appVersion": "1.0.0", "plugins": {"load": ["bank"]}}


class Release:
    """It is named `bank`, as in the documentation."""

    def __init__(self, kubernetes):
        self.kubernetes = kubernetes

    def install(self, **values):
        self.kubernetes.run(f"kubectl create namespace {NAMESPACE}; kubectl label namespace {NAMESPACE} pod-security.kubernetes.io/enforce=restricted")
        self.helm("install --wait", {**VALUES, **values})

    def upgrade(self, flags="--wait", code=0, **values):
        return self.helm(f"upgrade --reuse-values {flags}", values, code)

    def helm(self, command, values, code=0):
        (self.kubernetes.folder / "values.json").write_text(json.dumps(values))
        return self.kubernetes.run(f"helm {command} bank {CHART} --values values.json", code)

    def secrets(self):
        """Returns the contents of all Secrets but Helm's own."""
        return {secret["metadata"]["name"]: {key: base64.b64decode(value).decode() for key, value in secret["data"].items()}
                for secret in self.kubernetes.get("secrets?labelSelector=owner!=helm")["items"]}

    @functools.cached_property
    def service(self):
        """A client for the machine's network. Like a real one, it keeps the credentials that it got first."""
        secrets = self.secrets()
        tls = ssl.create_default_context(cadata=secrets["bank-caller"]["ca.crt"])
        tls.check_hostname = False
        return Api(443, secrets["bank-caller"]["token"], tls, self.kubernetes.get("services/bank")["spec"]["clusterIP"], timeout=10)

    def ask(self, grain, message_type, key=None, **message):
        """Calls a grain through the Service until it replies."""
        def attempt():
            try:
                with self.kubernetes.machine.entered():
                    response = self.service.ask(grain, message_type, key and {"Idempotency-Key": key}, **message)
            except (OSError, http.client.HTTPException) as error:
                raise AssertionError(error) from error
            assert response.status == 200, response.body
            return response.json()["message"]
        return eventually(attempt)

    def ready(self, count=3, without=()):
        """Waits until there are that many pods, all ready and in one cluster, and none with the container of one of `without`."""
        def pods_are_ready():
            pods = self.kubernetes.pods()
            assert [pod.is_ready for pod in pods] == count * [True], f"ready: {[pod.name for pod in pods if pod.is_ready]}"
            assert not {pod.container_id for pod in pods} & {pod.container_id for pod in without}, "a container has not been replaced"
            for pod in pods:
                members = json.loads(pod.ctl("api", "/v1/cluster"))["members"]
                assert members["active"] == count, f"{pod.name} has the members {members}"
            return pods
        return eventually(pods_are_ready, deadline=RECOVERY)
