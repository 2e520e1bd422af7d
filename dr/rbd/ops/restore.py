"""Writing saved data back into a primary image, after a forced promotion or to go back to a recovery point.

The versions of the RADOS objects show where the two images can differ, so only those places are read. Of what is read,
only the blocks that do differ are written.
"""
import base64
import json
import math
import zlib

import rados
import rbd

from ops import connection
from ops.execution import fail_if_caller_is_gone, in_turns
from ops.failover import SAVED_KEY, saved
from ops.images import metadata_value, mirror_snapshots, set_metadata
from ops.mirroring import take_snapshot
from ops.objects import (HEAD, ObjectMap, object_set_size, objects_changed_since, open_at_snapshot, possible_objects,
                         scan_objects)
from ops.progress import restore_in_turns

# note_differences writes this metadata key of the saved image.
DIFFERENCES_KEY = "rook-clusterset.io/differing-sets"
# This is the unit in which BlueStore allocates space, so smaller writes wouldn't save any.
BLOCK_SIZE = 4 << 10
# An object set is compared in pieces of at most this size, because that of a striped image can be far larger.
MAX_PIECE = 4 << 20


def rollback_target(image):
    """Returns the ID of the snapshot that a forced promotion rolls the image back to, or None if it doesn't.

    Ceph only rolls back if the newest snapshot is an incomplete copy, and not if that is a demotion.
    """
    *older, newest = mirror_snapshots(image)
    if newest["mirror"]["state"] != rbd.RBD_SNAP_MIRROR_STATE_NON_PRIMARY or newest["mirror"]["complete"]:
        return None
    return older[-1]["id"] if older and older[-1]["mirror"]["complete"] else None


def note_differences(pool, name, saved_name):
    """Notes in a saved image which object sets restore has to look at after the next promotion of the image.

    A rollback gives every object a new version, so afterwards only reading all data could tell which of them differ.
    They are those in which the saved snapshot differs from the complete one, which Ceph rolls back to. That is mostly
    the work of the previous transfer. Those of the interrupted transfer count too, in case the rollback misses one.

    This is a single write to the saved image's metadata. If the promotion won't roll the image back, it removes the
    note of an earlier attempt instead, because that attempt may have been killed in the middle of its rollback.
    """
    record = saved(pool, saved_name)
    note = ""
    with rbd.Image(pool, name, read_only=True) as image:
        snapshots = [record["snapshot"], rollback_target(image)]
        if set(snapshots) <= {entry["id"] for entry in image.list_snaps()}:
            def visit(number, stat):
                return number if len({stat(snapshot) for snapshot in snapshots + [HEAD]}) > 1 else None

            numbers = set(scan_objects(image, possible_objects(pool, image, snapshots), visit))
            # The rollback removes the objects that the map of the complete snapshot lacks, whatever they hold.
            maps = [ObjectMap(pool, image, snapshot) for snapshot in snapshots]
            if all(entry.state == "valid" for entry in maps):
                numbers |= set(maps[0].numbers()) ^ set(maps[1].numbers())
            note = encode_numbers({number // image.stripe_count() for number in numbers})
    set_metadata(pool, saved_name, DIFFERENCES_KEY, note)


def encode_numbers(numbers):
    """Returns a short text for a set of numbers, which is never empty."""
    flags = bytearray(max(numbers, default=0) + 1)
    for number in numbers:
        flags[number] = 1
    return base64.b64encode(zlib.compress(flags)).decode()


def decode_numbers(text):
    return [number for number, is_set in enumerate(zlib.decompress(base64.b64decode(text))) if is_set]


def stored_ranges(pool, image, snapshot):
    """Yields the start and the end of each object set that has objects, in the image or in one of its ancestors.

    The image must be open at this snapshot, or at its head if the ID is 0.
    """
    set_size, stripe_count = object_set_size(image), image.stripe_count()
    numbers = scan_objects(image, possible_objects(pool, image, [snapshot]),
                           lambda number, stat: number if stat(snapshot or HEAD) else None)
    for number in {number // stripe_count for number in numbers}:
        yield number * set_size, (number + 1) * set_size
    try:
        spec = image.get_parent_image_spec()
    except rbd.ImageNotFound:
        return
    with connection.cluster.open_ioctx(spec["pool_name"]) as parent_pool:
        parent_pool.set_namespace(spec["pool_namespace"])
        # The parent can be hidden, or in the trash.
        with rbd.Image(parent_pool, image_id=image.parent_id(), read_only=True) as parent:
            cloned = {entry["name"]: entry["id"] for entry in parent.list_snaps()}[spec["snap_name"]]
            parent.set_snap_by_id(cloned)
            yield from stored_ranges(parent_pool, parent, cloned)


def sets_to_compare(pool, image, source, source_snapshot, common_snapshot):
    """Returns the numbers of the object sets in which the image can differ from the source.

    The source is open at source_snapshot, and has the data that common_snapshot of the image has, or had.
    """
    if common_snapshot in [entry["id"] for entry in image.list_snaps()]:
        return {number // image.stripe_count() for number in objects_changed_since(pool, image, common_snapshot)}
    # A clone keeps its parent's snapshot alive, but a copy doesn't, and a resync replaces the whole image.
    set_size = object_set_size(image)
    ranges = [*stored_ranges(pool, image, 0), *stored_ranges(pool, source, source_snapshot)]
    return {number for start, end in ranges for number in range(start // set_size, (end - 1) // set_size + 1)}


def piece_size(image):
    return math.gcd(object_set_size(image), MAX_PIECE)


def offsets_of(image, sets):
    """Returns the offsets of the pieces of these object sets."""
    set_size, size, step = object_set_size(image), image.size(), piece_size(image)
    return [offset for number in sorted(sets)
            for offset in range(number * set_size, min((number + 1) * set_size, size), step)]


def read_piece(image, source, offset):
    """Returns the data that the image and the source have in a piece. A short source ends in zeros."""
    length = min(piece_size(image), image.size() - offset)
    source_length = min(length, max(0, source.size() - offset))
    wanted = (source.read(offset, source_length) if source_length else b"").ljust(length, b"\0")
    return image.read(offset, length), wanted


def differing_ranges(present, wanted):
    """Returns the start and the end of each run of blocks in which two pieces of data of the same length differ."""
    ranges = []
    for start in range(0, len(wanted), BLOCK_SIZE) if present != wanted else ():
        end = min(start + BLOCK_SIZE, len(wanted))
        if present[start:end] == wanted[start:end]:
            continue
        if ranges and ranges[-1][1] == start:
            ranges[-1][1] = end
        else:
            ranges.append([start, end])
    return ranges


def sets_with_other_data(image: rbd.Image, source: rbd.Image, sets: set[int]) -> set[int]:
    """Reads these object sets, and returns those that write_piece would write to."""
    set_size = object_set_size(image)
    found: set[int] = set()

    def compare(offset: int) -> None:
        fail_if_caller_is_gone()
        present, wanted = read_piece(image, source, offset)
        if present != wanted:
            found.add(offset // set_size)

    in_turns(offsets_of(image, sets), compare)
    return found


def differing_sets(pool: rados.Ioctx, name: str, source_name: str, source_snapshot: int, common_snapshot: int,
                   reads_data: bool) -> str:
    """Returns the result of sets_to_compare as the Go type ObjectSets. It only reads."""
    with open_at_snapshot(pool, name, 0) as image, open_at_snapshot(pool, source_name, source_snapshot) as source:
        sets = sets_to_compare(pool, image, source, source_snapshot, common_snapshot)
        if reads_data and source.size() <= image.size():
            sets = sets_with_other_data(image, source, sets)
    bitmap = bytearray(max(sets, default=0) // 8 + 1)
    for number in sets:
        bitmap[number // 8] |= 1 << number % 8
    return base64.b64encode(bitmap).decode()


def write_piece(image, source, offset, may_deallocate=False):
    """Gives a piece of the image the data of the source, by writing the blocks that differ."""
    present, wanted = read_piece(image, source, offset)
    ranges = differing_ranges(present, wanted)
    if ranges and may_deallocate and wanted == bytes(len(wanted)):
        image.write_zeroes(offset, len(wanted))
        return
    for start, end in ranges:
        image.write(wanted[start:end], offset + start)


def restore(pool, name, source_name):
    """Writes the data that save has preserved in the image source_name back into a primary image.

    The image must be hidden, because this would overwrite whatever a client has written. It writes in this order:

    1. It resizes the image to the size in the saved record.
    2. It rebuilds the object map, unless that is valid and the promotion has rolled the image back in one go.
    3. It overwrites the blocks that differ from the saved image, several at a time, and then flushes the writes.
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
        point, note = record.get("point"), metadata_value(source, DIFFERENCES_KEY)
        if point:
            # The PVC already has the image's size.
            image.resize(max(record["size"], image.size()))
        else:
            image.resize(record["size"])
            state = ObjectMap(pool, image, 0).state
            # A rollback that was killed leaves an object map that doesn't match the objects.
            if state == "invalid" or state == "valid" and not note:
                image.rebuild_object_map()
        if note and not point:
            sets = decode_numbers(note)
        else:
            sets = sets_to_compare(pool, image, source, 0, point["parentSnapshot"] if point else record["snapshot"])
        restore_in_turns(pool, name, offsets_of(image, sets), piece_size(image),
                         lambda offset: write_piece(image, source, offset, may_deallocate=not point))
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
