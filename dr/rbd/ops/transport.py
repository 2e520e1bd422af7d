"""How the clients of this Ceph cluster connect to its daemons."""
import json
from typing import Any, Iterator, List

from ops import connection
from ops.connection import mon_command

# These options say which modes of msgr2 a type of daemon allows its clients.
SERVICE_MODE_OPTIONS = {"mon": "ms_mon_service_mode", "osd": "ms_service_mode"}


def daemons() -> Iterator["dict[str, Any]"]:
    """Yields the mons, and the OSDs that have data or can get some."""
    addresses = [("mon." + mon["name"], mon["public_addrs"]) for mon in mon_command("mon dump")["mons"]]
    addresses += [("osd.{}".format(osd["osd"]), osd["public_addrs"])
                  for osd in mon_command("osd dump")["osds"] if osd["up"] or osd["in"]]
    for name, address in addresses:
        yield {"name": name, "hasOnlyMsgr1": {entry["type"] for entry in address["addrvec"]} == {"v1"}}


def running_modes(daemon: str) -> str:
    """Returns the modes that a daemon runs with, wherever they were set, or "" if it hasn't reported to the mgr."""
    request = {"prefix": "config show", "who": daemon, "key": SERVICE_MODE_OPTIONS[daemon.split(".")[0]]}
    output: bytes
    code, output, _ = connection.cluster.mgr_command(json.dumps(request), b"")
    return output.decode().strip() if code == 0 else ""


def transport(_: None, options: List[str], asks_daemons: bool) -> "dict[str, Any]":
    """Only returns the entries for the given options, because others can contain passwords."""
    found = list(daemons())
    # Without a mgr, a command for it would wait until there is one.
    if asks_daemons and mon_command("mgr stat")["available"]:
        for daemon in found:
            daemon["runningModes"] = running_modes(daemon["name"])
    return {"daemons": found, "config": [entry for entry in mon_command("config dump") if entry["name"] in options]}
