"""The steps of a forced failover, which promotes a copy without the help of the other cluster.

A forced promotion rolls a half-copied image back to data that is too old, and deletes the snapshot that has the right
data. For such an image, the caller therefore runs compare, save, hide, note_differences, promote_by_force, restore and
reveal, in that order, and finally removes the saved image. restore.py has the two that concern writing the data back.
docs/decisions/013-restore-a-half-copied-image-in-place.md explains why.
"""
import concurrent.futures
import contextlib
import json
import os
import sys
import threading
import time

import rados
import rbd

from ops import connection
from ops.clones import CANNOT_CLONE_ERRORS, listed_name, options_like
from ops.execution import Failure, fail_if_caller_is_gone
from ops.images import metadata_value, mirror_snapshots
from ops.objects import HEAD, all_objects, possible_objects, scan_objects
from ops.omaps import omap
from ops.pools import space_for_copy
from ops.removal import make_writable, remove_image

MORE_DATA = "rbd-mirror has received more data in the meantime"
# save writes this metadata key last, so an image that has it holds the whole snapshot.
SAVED_KEY = "rook-clusterset.io/saved-snapshot"
# librbd's own copy doesn't use our read slots, so only one runs at a time.
copy_lock = threading.Lock()


def compare(pool, name, complete, incomplete):
    """Compares the two snapshots of an interrupted transfer, and returns the true fields of the Go type Comparison."""
    with rbd.Image(pool, name, read_only=True) as image:
        return compare_snapshots(pool, image, complete, incomplete)


def compare_snapshots(pool, image, complete, incomplete):
    # The mirror daemon writes this object just before it copies data. Its modification time marks the start of the
    # transfer, and comes from the same clock as the times of the data objects.
    try:
        transfer_start = time.mktime(pool.stat("rbd_mirror_snapshot.{}.{}.0".format(image.id(), incomplete))[1])
    except rados.ObjectNotFound:
        transfer_start = None

    facts = set()

    def visit(_, stat):
        old, new = stat(complete), stat(incomplete)
        if old is not None:
            facts.add("completeHasData")
        # Checking the snapshot a second time rules out a write between the two reads.
        if stat(HEAD) != new and stat(incomplete) == new:
            facts.add("headDiffers")
        if old != new:
            is_time_unknown = new is None or transfer_start is None or new[1] == transfer_start
            if is_time_unknown:
                facts.add("changedAtUnknownTime")
            else:
                facts.add("changedBeforeCopy" if new[1] < transfer_start else "changedDuringCopy")

    # A forced promotion adds a snapshot before it rolls the image back, and its kill can leave objects that no map has.
    is_untouched = mirror_snapshots(image)[-1]["id"] == incomplete
    numbers = possible_objects(pool, image, [complete, incomplete]) if is_untouched else all_objects(image)
    scan_objects(image, numbers, visit)
    return {fact: True for fact in facts}


def save(pool, name, target, record):
    """Preserves the snapshot that the record names as the image target. It writes in this order:

    1. It removes any existing image named target.
    2. It clones the snapshot. If Ceph can't clone it, it copies the snapshot instead, unless the copy would take more
       than nine tenths of the free space.
    3. It checks that the snapshot still exists, and then stores the record in the target's metadata, under SAVED_KEY.

    The data of the original image never changes. A kill can leave no image named target, or one without the record,
    which saved and restore don't accept. Another call starts again from the first step.
    """
    snapshot = record["snapshot"]
    remove_image(pool, target)
    with rbd.Image(pool, name, read_only=True) as image:
        options = dict(options_like(pool, image), features=rbd.RBD_FEATURE_LAYERING)
        try:
            rbd.RBD().clone(pool, listed_name(pool, image), snapshot, pool, target, clone_format=2, **options)
        except CANNOT_CLONE_ERRORS:
            image.set_snap_by_id(snapshot)
            with copy_lock, space_for_copy(image):
                image.copy(pool, target, **options)
        fail_if_removed(pool, image.id(), snapshot)
    with rbd.Image(pool, target) as image:
        image.metadata_set(SAVED_KEY, json.dumps(record))


def fail_if_removed(pool, image_id, snapshot):
    """Call this after reading a snapshot. If that has been removed, a read doesn't fail, but returns wrong data."""
    with rbd.Image(pool, image_id=image_id, read_only=True) as image:
        if snapshot not in [entry["id"] for entry in image.list_snaps()]:
            raise Failure("rbd-mirror has removed the snapshot in the meantime")


def saved(pool, name):
    """Returns the record that save has stored in an image, or None if the image or the record doesn't exist."""
    try:
        with rbd.Image(pool, name, read_only=True) as image:
            return json.loads(metadata_value(image, SAVED_KEY) or "null")
    except rbd.ImageNotFound:
        return None


def hide(pool, name, alias):
    """Makes an image available under the alias instead of its name.

    librbd and the kernel find an image through the object rbd_id.NAME. Ceph refuses to rename an image that isn't
    primary, so this moves only that object, and the directory of the pool keeps the name. It first writes rbd_id.ALIAS,
    and then removes rbd_id.NAME.

    A kill between the two writes leaves the image available under both names, and another call finishes hiding it.
    """
    pool.write_full("rbd_id." + alias, pool.read("rbd_id." + name))
    pool.remove_object("rbd_id." + name)


def promote_by_force(pool, name, newest, is_complete):
    """Promotes an image by force, unless rbd-mirror has received more data in the meantime.

    newest is the ID of the newest mirror snapshot that the caller has seen, and is_complete says whether it was
    complete. If more data arrives after the promotion has begun, this ends the whole process, because nothing else can
    stop librbd. For the other promotions, that is a kill. The caller therefore sends these requests to a process that
    does nothing else.

    All writes are those of librbd's promotion, in this order:

    1. It creates an empty "orphan" snapshot, and waits for rbd-mirror to close the image. Ceph can skip this step if
       the newest snapshot is a demotion.
    2. If the image is half-copied, it rolls the image back to the last complete snapshot.
    3. It creates a primary mirror snapshot, which makes the image primary. It also deletes the two snapshots of an
       interrupted transfer.
    4. It removes the non-primary feature, which makes the image writable.

    A kill or an exit before step 3 leaves an image that isn't primary and can have the orphan snapshot. After a kill in
    step 2, that image is also partly rolled back. Another call promotes it. A kill between steps 3 and 4 leaves a
    primary image that clients can't write to, which needs end_promotion.
    """
    def has_more_data(image):
        try:
            copies = [(snapshot["id"], snapshot["mirror"]["complete"]) for snapshot in mirror_snapshots(image)
                      if snapshot["mirror"]["primary_mirror_uuid"]]
        except rbd.ImageNotFound:
            # The promotion has removed a snapshot while they were listed.
            return False
        # A pair is greater if its snapshot is newer, or if the same snapshot has become complete.
        return any(copy > (newest, is_complete) for copy in copies)

    def has_other_client(image):
        return any("client.{}".format(entry["id"]) not in connection.own_clients for entry in image.watchers_list())

    def exit_if_more_data():
        with rbd.Image(pool, name, read_only=True) as current:
            if has_more_data(current):
                print(MORE_DATA, file=sys.stderr, flush=True)
                # The promotion is still waiting for the daemon, so it hasn't rolled the image back yet.
                os._exit(1)

    with rbd.Image(pool, name) as image, concurrent.futures.ThreadPoolExecutor(1) as thread:
        # rbd-mirror can only write to an image that it has open, and asking for that costs far less than opening the
        # image again. It takes a daemon much longer than one of our rounds to open an image, write to it and close it.
        is_shared = has_other_client(image)
        if has_more_data(image):
            raise Failure(MORE_DATA)
        # The caller may have exited and given up its lock by now.
        fail_if_caller_is_gone()
        promotion = thread.submit(image.mirror_image_promote, True)
        while concurrent.futures.wait([promotion], timeout=0.2).not_done:
            # The promotion goes on whatever happens here, so a failed request must not end the watch.
            with contextlib.suppress(rbd.Error):
                is_shared = is_shared or has_other_client(image)
                if is_shared:
                    exit_if_more_data()
        promotion.result()


def end_promotion(pool, name):
    """Removes the non-primary feature from an image, which is the last step of Ceph's own promotion.

    librbd doesn't offer a way to repeat only that step, so this changes the image's header directly. That is one atomic
    write, so a kill leaves the feature either set or removed.
    """
    with rbd.Image(pool, name, read_only=True) as image:
        make_writable(pool, image.id())


def reveal(pool, name, alias):
    """Undoes hide, and doesn't write anything if the alias doesn't exist.

    It first writes rbd_id.NAME, provided that the directory of the pool still lists the hidden image under that name,
    and then removes rbd_id.ALIAS. A kill between the two writes leaves the image available under both names.
    """
    try:
        encoded_id = pool.read("rbd_id." + alias)
    except rados.ObjectNotFound:
        return
    with rbd.Image(pool, alias, read_only=True) as image:
        # The value begins with its length.
        key = "name_" + name
        if omap(pool, "rbd_directory", [key]).get(key, "")[4:] == image.id():
            pool.write_full("rbd_id." + name, encoded_id)
    pool.remove_object("rbd_id." + alias)
