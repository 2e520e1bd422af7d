"""The steps of a forced failover, which promotes a copy without the help of the other cluster.

A forced promotion rolls a half-copied image back to data that is too old, and deletes the snapshot that has the right
data. For such an image, the caller therefore runs compare, save, hide, promote_by_force, restore and reveal, in that
order, and finally removes the saved image. docs/decisions/013-restore-a-half-copied-image-in-place.md explains why.
"""
import concurrent.futures
import json
import os
import sys
import threading
import time

import rados
import rbd

from ops import connection
from ops.clones import CANNOT_CLONE_ERRORS, listed_name
from ops.execution import Failure, fail_if_caller_is_gone, in_parallel, read_slots, run_in_second_process
from ops.images import metadata_value, mirror_snapshots
from ops.mirroring import take_snapshot
from ops.objects import (HEAD, all_objects, object_set_size, objects_changed_since, open_at_snapshot, possible_objects,
                         scan_objects)
from ops.pools import space_of
from ops.removal import make_writable, remove_image

# save writes this metadata key last, so an image that has it holds the whole snapshot.
SAVED_KEY = "rook-clusterset.io/saved-snapshot"
# Only one image is copied at a time, so that the check for free space accounts for the earlier copies.
copy_lock = threading.Lock()


def compare(pool, name, complete, incomplete):
    """Compares the two snapshots of an interrupted transfer, and returns the true fields of the Go type Comparison."""
    with rbd.Image(pool, name, read_only=True) as image:
        # The mirror daemon writes this object just before it copies data. Its modification time marks the start of the
        # transfer, and comes from the same clock as the times of the data objects.
        try:
            transfer_start = time.mktime(pool.stat("rbd_mirror_snapshot.{}.{}.0".format(image.id(), incomplete))[1])
        except rados.ObjectNotFound:
            transfer_start = None

        def visit(_, stat):
            old, new = stat(complete), stat(incomplete)
            facts = set()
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
            return facts or None

        # A forced promotion adds a snapshot before it rolls the image back, and its kill can leave objects that no map
        # has.
        is_untouched = mirror_snapshots(image)[-1]["id"] == incomplete
        numbers = possible_objects(pool, image, [complete, incomplete]) if is_untouched else all_objects(image)
        return {fact: True for facts in scan_objects(image, numbers, visit) for fact in facts}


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
        options = {"features": rbd.RBD_FEATURE_LAYERING}
        if image.data_pool_id() != pool.get_pool_id():
            options["data_pool"] = connection.cluster.pool_reverse_lookup(image.data_pool_id())
        try:
            rbd.RBD().clone(pool, listed_name(pool, image), snapshot, pool, target, clone_format=2, **options)
        except CANNOT_CLONE_ERRORS:
            image.set_snap_by_id(snapshot)
            with copy_lock:
                sizes = space_of(image)
                if sizes["used"] > sizes["available"] * 0.9:
                    raise Failure(
                        "a copy needs {used} bytes, but pool {dataPool} has only {available} free".format(**sizes))
                image.copy(pool, target, **options)
    # A read from a snapshot that has been removed doesn't fail, but returns the wrong data.
    with rbd.Image(pool, name, read_only=True) as image:
        if snapshot not in [entry["id"] for entry in image.list_snaps()]:
            raise Failure("rbd-mirror has removed the snapshot in the meantime")
    with rbd.Image(pool, target) as image:
        image.metadata_set(SAVED_KEY, json.dumps(record))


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


def promote_by_force(pool, *args):
    """Runs promote_or_exit in a second process, because ending its process is the only way to stop a promotion.

    It writes what promote_or_exit writes. If only this process is killed, the second one continues the promotion.
    """
    request = {"id": 0, "operation": "promote_or_exit", "pool": pool.name, "args": args}
    answer = json.loads(run_in_second_process(request))
    if "error" in answer:
        raise Failure(answer["error"]["message"], answer["error"]["errno"])


def promote_or_exit(pool, name, newest, is_complete):
    """Promotes an image by force, but ends the whole process if rbd-mirror has received more data in the meantime.

    newest is the ID of the newest mirror snapshot that the caller has seen, and is_complete says whether it was
    complete. Only promote_by_force may request this operation. All writes are those of librbd's promotion, in this
    order:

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
    expected = (newest, is_complete)

    def check_unchanged(image):
        try:
            copies = [(snapshot["id"], snapshot["mirror"]["complete"]) for snapshot in mirror_snapshots(image)
                      if snapshot["mirror"]["primary_mirror_uuid"]]
        except rbd.ImageNotFound:
            # The promotion has removed a snapshot while they were listed.
            return
        # A pair is greater if its snapshot is newer, or if the same snapshot has become complete.
        if any(copy > expected for copy in copies):
            print("rbd-mirror has received more data in the meantime", file=sys.stderr, flush=True)
            # The promotion is still waiting for the daemon, so it hasn't rolled the image back yet.
            os._exit(1)

    with rbd.Image(pool, name) as image, concurrent.futures.ThreadPoolExecutor(1) as thread:
        check_unchanged(image)
        promotion = thread.submit(image.mirror_image_promote, True)
        while concurrent.futures.wait([promotion], timeout=0.2).not_done:
            with rbd.Image(pool, name, read_only=True) as current:
                check_unchanged(current)
        promotion.result()


def end_promotion(pool, name):
    """Removes the non-primary feature from an image, which is the last step of Ceph's own promotion.

    librbd doesn't offer a way to repeat only that step, so this changes the image's header directly. That is one atomic
    write, so a kill leaves the feature either set or removed.
    """
    with rbd.Image(pool, name, read_only=True) as image:
        make_writable(pool, image.id())


def sets_to_compare(pool, image, snapshot):
    """Returns the offsets of the object sets in which the image can differ from a clone of the snapshot."""
    size, stripe_count, set_size = image.size(), image.stripe_count(), object_set_size(image)
    # A clone keeps its parent's snapshot alive, but a resync replaces the whole image.
    if snapshot not in [entry["id"] for entry in image.list_snaps()]:
        return range(0, size, set_size)
    offsets = {number // stripe_count * set_size for number in objects_changed_since(pool, image, snapshot)}
    return sorted(offset for offset in offsets if offset < size)


def differing_set(image, source, offset):
    """Returns the source's data for an object set, or None if the image has the same. A short source ends in zeros."""
    length = min(object_set_size(image), image.size() - offset)
    source_length = min(length, max(0, source.size() - offset))
    data = (source.read(offset, source_length) if source_length else b"").ljust(length, b"\0")
    return None if data == image.read(offset, length) else data


def has_kept_data(pool, name, source_name, snapshot, parent_snapshot):
    with rbd.Image(pool, name, read_only=True) as image, open_at_snapshot(pool, source_name, snapshot) as source:
        if image.size() < source.size():
            return False
        for offset in sets_to_compare(pool, image, parent_snapshot):
            fail_if_caller_is_gone()
            with read_slots:
                if differing_set(image, source, offset) is not None:
                    return False
        return True


def restore(pool, name, source_name):
    """Writes the data that save has preserved in the image source_name back into a primary image.

    The image must be hidden, because this would overwrite whatever a client has written. It writes in this order:

    1. It resizes the image to the size in the saved record.
    2. It rebuilds the object map, if the image has one.
    3. It overwrites each object set that differs from the saved image, several at a time, and then flushes the writes.
    4. It replaces the image's mirror snapshots, as replace_snapshots does.
    5. It removes the record from the saved image, which marks the restore as finished. The caller removes that image.

    A kill before the last step can leave the image with a mix of the saved data and the data from after the promotion,
    and with its old snapshots. The saved image then still has its data and its record, so another call finishes the
    restore. After the last step, another call fails before it writes anything.

    For a recovery point, it only grows the image and does step 3. The peer may be following the image's snapshots, and
    rbd-mirror doesn't copy that a range was deallocated, so zeros are then written like any other data.
    """
    with rbd.Image(pool, name) as image, rbd.Image(pool, source_name) as source:
        record = json.loads(source.metadata_get(SAVED_KEY))
        point = record.get("point")
        if point:
            # The PVC already has the image's size.
            image.resize(max(record["size"], image.size()))
        else:
            image.resize(record["size"])
            if image.features() & rbd.RBD_FEATURE_OBJECT_MAP:
                # A rollback that was killed leaves an object map that doesn't match the objects.
                image.rebuild_object_map()

        def restore_set(offset):
            data = differing_set(image, source, offset)
            if data is None:
                return
            if data == bytes(len(data)) and not point:
                image.write_zeroes(offset, len(data))
            else:
                image.write(data, offset)

        def restore_share(share):
            for offset in share:
                with read_slots:
                    restore_set(offset)
            return []

        snapshot = point["parentSnapshot"] if point else record["snapshot"]
        in_parallel(sets_to_compare(pool, image, snapshot), restore_share)
        image.flush()
        if point:
            return
        # The older snapshots hold a state that the volume was never in, and a resync would copy them first.
        replace_snapshots_of(pool, image)
        source.metadata_remove(SAVED_KEY)


def replace_snapshots(pool, name):
    """Leaves a primary image with a single mirror snapshot. The image's data doesn't change.

    It first takes a new mirror snapshot, if the pool sends to a peer, and then removes the older mirror snapshots one
    at a time. A kill can leave some of the older ones, and another call removes them.
    """
    with rbd.Image(pool, name) as image:
        replace_snapshots_of(pool, image)


def replace_snapshots_of(pool, image):
    # Ceph only takes a mirror snapshot if the pool sends to a peer. Otherwise, keep the newest existing one.
    sends_to_peer = any(peer["direction"] != rbd.RBD_MIRROR_PEER_DIRECTION_RX
                        for peer in rbd.RBD().mirror_peer_list(pool))
    kept_id = take_snapshot(pool, image) if sends_to_peer else mirror_snapshots(image)[-1]["id"]
    for snapshot in mirror_snapshots(image):
        if snapshot["id"] < kept_id:
            image.remove_snap_by_id(snapshot["id"])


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
        if {"id": image.id(), "name": name} in list(rbd.RBD().list2(pool)):
            pool.write_full("rbd_id." + name, encoded_id)
    pool.remove_object("rbd_id." + alias)
