"""An operator for kopf that labels each new ConfigMap."""

from typing import Any

import kopf


@kopf.on.startup()
def configure(settings: kopf.OperatorSettings, **_: object) -> None:
    settings.posting.enabled = False
    settings.scanning.disabled = True
    settings.networking.error_backoffs = [0.5] * 240


@kopf.on.login()
def login(**arguments: Any) -> kopf.ConnectionInfo | None:
    """Otherwise, kopf would prefer the cluster in which the tests themselves may run."""
    return kopf.login_with_kubeconfig(**arguments)


@kopf.on.create("v1", "configmaps")
def greet(patch: kopf.Patch, **_: object) -> None:
    patch.metadata.labels["greeted"] = "yes"
