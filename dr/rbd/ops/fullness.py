"""How full the OSDs of a pool are. The Go type Fullness describes the result."""
from __future__ import annotations

from typing import Any

from ops.connection import mon_command


def fullness(_: None, name: str) -> dict[str, Any]:
    ratios = mon_command("osd dump")
    osds = [osd for osd in mon_command("osd df", filter=name)["nodes"] if osd["kb"] and osd["reweight"]]
    return {
        "used": max((osd["kb_used"] / osd["kb"] for osd in osds), default=0),
        "nearfull": ratios["nearfull_ratio"], "backfillfull": ratios["backfillfull_ratio"], "full": ratios["full_ratio"],
        "available": next(pool["stats"]["max_avail"] for pool in mon_command("df")["pools"] if pool["name"] == name),
    }
