"""Postponing the schedule that takes over if the volume agent takes no more snapshots."""
from __future__ import annotations

import json
import re

import rados

from ops.mirroring import SCHEDULES_OBJECT, period_of, schedule
from ops.omaps import omap, set_omap


def level_of(pool: rados.Ioctx, image: dict[str, str]) -> str:
    return "{}//{}".format(pool.get_pool_id(), image["id"])


def is_same_item(stored: dict[str, str], item: dict[str, str]) -> bool:
    """Returns whether the mgr has stored this item. Up to Ceph 20, it only keeps the time of day of the start."""
    start_time = stored["start_time"] or ""
    date = re.match(r"\d{4}-\d\d-\d\d", start_time)
    is_same_day = not date or item["start_time"].startswith(date[0])
    return period_of(stored) == period_of(item) and is_same_day and item["start_time"][11:19] in start_time


def set_fallback(pool: rados.Ioctx, images: list[dict[str, str]], item: dict[str, str], is_urgent: bool) -> None:
    """Makes the item the only one in the schedules of these images, which have a name and an ID.

    Each command makes the mgr rebuild its whole queue, so only the first image gets commands. The others get a copy of
    the entry that the mgr has stored for it, in one write. The mgr reads those within a minute, and follows them after
    its next command. An image also gets commands if is_urgent is true, or if its schedule has another interval.

    The new item is added before the old ones are removed, so a kill never leaves an image without a schedule.
    """
    levels = {level_of(pool, image): image["name"] for image in images}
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


def copy_fallback(pool: rados.Ioctx, images: list[dict[str, str]], item: dict[str, str], source: dict[str, str]) -> None:
    """Gives the images the entry that the mgr has stored for the source, in one write and without any command.

    If that entry is no longer this item, the first image takes the place of the source, and gets commands.
    """
    level = level_of(pool, source)
    entry = omap(pool, SCHEDULES_OBJECT, [level]).get(level, "[]")
    if [is_same_item(stored, item) for stored in json.loads(entry)] != [True]:
        level = level_of(pool, images[0])
        replace_items(pool, level, images[0]["name"], item)
        entry = omap(pool, SCHEDULES_OBJECT, [level])[level]
    set_omap(pool, SCHEDULES_OBJECT, {level_of(pool, image): entry for image in images})


def replace_items(pool: rados.Ioctx, level: str, name: str, item: dict[str, str]) -> None:
    schedule(pool, "add", name, item["interval"], item["start_time"])
    # The mgr has just stored the items that it knows, in its own format.
    for stored in json.loads(omap(pool, SCHEDULES_OBJECT, [level])[level]):
        if not is_same_item(stored, item):
            schedule(pool, "remove", name, stored["interval"], stored["start_time"] or "")
