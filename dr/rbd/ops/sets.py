"""Taking the mirror snapshots of volumes that are in use: sets with the data of one instant, and single ones."""
from __future__ import annotations

import concurrent.futures
import errno
import json
import threading
import time
from typing import Any, Optional

import rados
import rbd

from ops import connection
from ops.execution import Failure, fail_if_caller_is_gone
from ops.full_pools import never_waiting
from ops.images import mirror_snapshots
from ops.mirroring import next_due, yield_to_schedule
from ops.set_labels import remove_stale_label, write_label
from ops.snapshots import create_mirror_snapshot
from ops.watchers import fail_unless_answering

# The writes to the other images wait for up to this many seconds while one client keeps its lock.
LOCK_TIMEOUT = 2


def can_take_sets(_: None) -> bool:
    """Returns whether librbd has the lock mode that makes other clients wait. With the other mode, their writes fail."""
    return hasattr(rbd, "RBD_LOCK_MODE_EXCLUSIVE_TRANSIENT")


def format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def clock(_: None) -> str:
    return format_time(time.time())


def fail_unless_locked(image: rbd.Image, name: str) -> None:
    if not image.is_exclusive_lock_owner():
        raise Failure("another client has broken the lock of image " + name)


def label_with_history(image: rbd.Image, member: dict[str, Any]) -> dict[str, Any]:
    """Returns the member's label. It only keeps the previous set if the image is still as the caller has seen it."""
    label = dict(member["label"])
    previous = mirror_snapshots(image)[-1]["id"]
    users = [entry for entry in image.list_snaps() if entry["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER]
    if (previous, len(users), image.size()) != (label["previous"], label["userSnapshots"], member["size"]):
        label.pop("previousSet", None)
    return dict(label, previous=previous)


def id_of(members: list[dict[str, Any]], locked_at: int) -> str:
    """Returns the time of the set, unless that second hasn't passed the least ID that the caller allows."""
    least: str = members[0]["label"]["set"]
    now = format_time(locked_at)
    return now if now[:-1] > least[:len(now) - 1] else least


def take_set(_: None, members: list[dict[str, Any]]) -> dict[str, Any]:
    """Takes a labeled mirror snapshot of each image at an instant at which none of them can be written.

    Each member gets a thread. Once the clients of all images have answered, it takes its image's exclusive lock and
    waits until all threads have theirs. It then writes the label, takes the snapshot, removes the label and closes the
    image. That releases the lock, which is safe even while other threads are still at work, because their images stay
    as they were.

    A kill leaves some of the snapshots, and labels that expire before the next scheduled snapshot. The clients then
    wait for about 30 seconds until they break the locks.
    """
    locked_at: list[int] = []
    mappings: dict[tuple[str, str], str] = {}
    opened = threading.Barrier(len(members))
    locked = threading.Barrier(len(members), action=lambda: locked_at.append(int(time.time())), timeout=LOCK_TIMEOUT)

    def take(pool: rados.Ioctx, image: rbd.Image, member: dict[str, Any]) -> int:
        yield_to_schedule(pool, image)
        due, cluster = next_due(pool, image), rbd.RBD().mirror_uuid_get(pool)
        # The answers have to be fresh, so nobody asks while another thread still waits for the mgr.
        opened.wait()
        mappings[member["pool"], member["image"]] = fail_unless_answering(pool, member["image"], member["needsWatchers"])
        fail_if_caller_is_gone()
        opened.wait()
        image.lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE_TRANSIENT)
        locked.wait()
        # Halfway to the next scheduled snapshot, the clocks of the two clusters may differ the most in both directions.
        times = {"set": id_of(members, locked_at[0]), "time": format_time(locked_at[0]),
                 "until": format_time((locked_at[0] + due) / 2)}
        # Whoever breaks the lock from here on blocklists this client first, so that the snapshot fails.
        fail_unless_locked(image, member["image"])
        try:
            write_label(pool, image, json.dumps(dict(label_with_history(image, member), mirrorUUID=cluster, **times)))
            taken: int = create_mirror_snapshot(image)
        finally:
            write_label(pool, image, "")
        fail_unless_locked(image, member["image"])
        return taken

    def snapshot(member: dict[str, Any]) -> Optional[int]:
        try:
            with connection.cluster.open_ioctx(member["pool"]) as pool, \
                    never_waiting(pool, "mirror", ["snapshot", member["image"]]), \
                    rbd.Image(pool, member["image"]) as image:
                return take(pool, image, member)
        except threading.BrokenBarrierError:
            return None
        except Exception:
            opened.abort()
            locked.abort()
            raise

    with concurrent.futures.ThreadPoolExecutor(len(members)) as threads:
        snapshots = list(threads.map(snapshot, members))
    if None in snapshots:
        raise Failure("a client has kept the lock of its image for more than {} seconds".format(LOCK_TIMEOUT),
                      errno.ETIMEDOUT)
    return {"set": format_time(locked_at[0]), "id": id_of(members, locked_at[0]), "snapshots": snapshots,
            "mappings": [mappings[member["pool"], member["image"]] for member in members]}


def take_single(pool: rados.Ioctx, name: str, needs_all_watchers: bool) -> str:
    """Takes an ordinary mirror snapshot once the image's clients have answered, and returns the address of its mapping.

    An owner of the lock that uses librbd takes the snapshot itself. The kernel hands the lock over instead, so a kill
    makes its writes wait as in take_set.
    """
    with rbd.Image(pool, name) as image:
        yield_to_schedule(pool, image)
        remove_stale_label(pool, image)
        mapping = fail_unless_answering(pool, name, needs_all_watchers)
        fail_if_caller_is_gone()
        create_mirror_snapshot(image)
        return mapping
