"""Postponing the schedule that takes over if a consistency group gets no more sets."""
from __future__ import annotations

import json

import rados

from ops.mirroring import SCHEDULES_OBJECT, period_of, schedule
from ops.omaps import omap, set_omap


def set_fallback(pool: rados.Ioctx, images: list[dict[str, str]], item: dict[str, str], is_urgent: bool) -> None:
    """Makes the item the only one in the schedules of these images, which have a name and an ID.

    Each command makes the mgr rebuild its whole queue, so only the first image gets commands. The others get a copy of
    the entry that the mgr has stored for it, in one write. The mgr reads those within a minute, and follows them after
    its next command. An image also gets commands if is_urgent is true, or if its schedule has another interval.

    The new item is added before the old ones are removed, so a kill never leaves an image without a schedule.
    """
    levels = {"{}//{}".format(pool.get_pool_id(), image["id"]): image["name"] for image in images}
    before = omap(pool, SCHEDULES_OBJECT, list(levels))
    first, copies = next(iter(levels)), []
    for level, name in levels.items():
        periods = {period_of(stored) for stored in json.loads(before.get(level, "[]"))}
        if level != first and not is_urgent and periods == {period_of(item)}:
            copies.append(level)
        else:
            replace_items(pool, level, name, item)
    if copies:
        set_omap(pool, SCHEDULES_OBJECT, dict.fromkeys(copies, omap(pool, SCHEDULES_OBJECT, [first])[first]))


def replace_items(pool: rados.Ioctx, level: str, name: str, item: dict[str, str]) -> None:
    schedule(pool, "add", name, item["interval"], item["start_time"])
    # The mgr has just stored the items that it knows, in its own format. Up to Ceph 20, that only has the time of day.
    for stored in json.loads(omap(pool, SCHEDULES_OBJECT, [level])[level]):
        start_time = stored["start_time"] or ""
        if period_of(stored) != period_of(item) or item["start_time"][11:19] not in start_time:
            schedule(pool, "remove", name, stored["interval"], start_time)
