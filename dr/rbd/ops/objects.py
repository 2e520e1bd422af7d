"""The RADOS objects that hold the data of an image, and how to find out which of them exist or have changed.

An image stores its data in numbered RADOS objects, which only exist once they have been written. An object set is the
smallest range of the image that consists of whole objects. Unless the image is striped, that is a single object.
"""
import contextlib
import heapq
import itertools
import re
import struct
import time

import rados
import rbd

from ops import connection
from ops.execution import MAX_READ, Failure, fail_if_caller_is_gone, in_parallel

# HEAD is the snapshot ID with which RADOS reads the current data of an object.
HEAD = rados.LIBRADOS_SNAP_HEAD


def divide_rounding_up(dividend, divisor):
    return -(-dividend // divisor)


def object_set_size(image):
    """Returns the size of an object set in bytes, which the Go type Image calls Period."""
    return image.stat()["obj_size"] * image.stripe_count()


def object_names(image):
    """Returns a function that takes the number of an object set, and lists the names of the objects in that set."""
    prefix, stripe_count = image.block_name_prefix(), image.stripe_count()
    return lambda number: ["{}.{:016x}".format(prefix, number * stripe_count + column)
                           for column in range(stripe_count)]


@contextlib.contextmanager
def open_at_snapshot(pool, name, snapshot):
    """Opens an image at a snapshot, or at its head if the ID is 0. It is read-only, so it doesn't block a writer."""
    fail_if_caller_is_gone()
    with rbd.Image(pool, name, read_only=True) as image:
        if snapshot:
            image.set_snap_by_id(snapshot)
        yield image


def object_count(image, size):
    """Returns how many objects the image can have at this size."""
    return divide_rounding_up(size, object_set_size(image)) * image.stripe_count()


def without_repeats(ascending):
    return (number for number, _ in itertools.groupby(ascending))


class ObjectMap:
    """The object map of a snapshot of an image, or of its head if the ID is 0.

    state is "valid", "invalid" or "absent". Clients enter an object in the map before they write to it, and they read
    zeros for an object that a valid map lacks, whatever the object holds.
    """

    # The header has its own length, two version bytes, another length and the number of entries. Each entry has two
    # bits, and is 0 if the object doesn't exist. One of the other values marks the object as unchanged for fast-diff,
    # but that is wrong after a rollback, so we don't tell them apart.
    HEADER = struct.Struct("<IBBIQ")
    ENTRIES_PER_BYTE = 4

    def __init__(self, pool, image, snapshot):
        self.pool = pool
        self.name = "rbd_object_map." + image.id() + (".{:016x}".format(snapshot) if snapshot else "")
        sizes = {entry["id"]: entry["size"] for entry in image.list_snaps()}
        self.count = object_count(image, sizes.get(snapshot, image.size()))
        self.state = "absent"
        if image.features() & rbd.RBD_FEATURE_OBJECT_MAP:
            self.state = "valid" if self.is_usable(image.id(), snapshot) else "invalid"

    def is_usable(self, image_id, snapshot):
        try:
            _, flags = self.pool.execute("rbd_header." + image_id, "rbd", "get_flags",
                                         struct.pack("<Q", snapshot or HEAD))
            header = self.pool.read(self.name, self.HEADER.size)
        except rados.ObjectNotFound:
            return False
        if struct.unpack("<Q", flags)[0] & rbd.RBD_FLAG_OBJECT_MAP_INVALID or len(header) < self.HEADER.size:
            return False
        length, _, oldest_version, _, entries = self.HEADER.unpack(header)
        is_known_format = length == self.HEADER.size - 4 and oldest_version == 1
        return is_known_format and entries >= self.count

    def numbers(self, first=0):
        """Yields the numbers of the objects that a valid map has, in ascending order from first."""
        position, end = first // self.ENTRIES_PER_BYTE, divide_rounding_up(self.count, self.ENTRIES_PER_BYTE)
        # Most callers only want a few objects, and the agent reads the other cluster's map over a slow link.
        length = 1 << 10
        while position < end:
            entries = self.pool.read(self.name, min(length, end - position), self.HEADER.size + position)
            if not entries:
                raise Failure("the object map {} ends early. Run the command again".format(self.name))
            for match in re.finditer(b"[^\\x00]", entries):
                for index in range(self.ENTRIES_PER_BYTE):
                    number = (position + match.start()) * self.ENTRIES_PER_BYTE + index
                    exists = entries[match.start()] >> (6 - 2 * index) & 3
                    if exists and first <= number < self.count:
                        yield number
            position, length = position + len(entries), min(16 * length, MAX_READ)


def possible_objects(pool, image, snapshots):
    """Returns the numbers of the objects that can exist in the image's head or in one of these snapshots."""
    maps = [ObjectMap(pool, image, snapshot) for snapshot in [0] + snapshots]
    if all(entry.state == "valid" for entry in maps):
        return list(without_repeats(heapq.merge(*(entry.numbers() for entry in maps))))
    return all_objects(image)


def all_objects(image):
    return range(object_count(image, max([image.size()] + [snapshot["size"] for snapshot in image.list_snaps()])))


def scan_objects(image, numbers, visit):
    """Calls visit(number, stat) for these data objects of the image, and returns the results that aren't None.

    stat(snapshot) returns the version and the modification time that the object has in a snapshot, or None if it
    doesn't exist there. This compares snapshots without reading their data.
    """
    prefix, data_pool_id = image.block_name_prefix(), image.data_pool_id()

    def scan_share(share):
        with connection.cluster.open_ioctx2(data_pool_id) as objects:
            def stat(snapshot):
                objects.set_read(snapshot)
                try:
                    _, modified = objects.stat("{}.{:016x}".format(prefix, number))
                except rados.ObjectNotFound:
                    return None
                return objects.get_last_version(), time.mktime(modified)

            results = []
            for number in share:
                result = visit(number, stat)
                if result is not None:
                    results.append(result)
            return results

    return in_parallel(numbers, scan_share)


def objects_changed_since(pool, image, snapshot):
    """Returns the numbers of the objects that have been written, created or deleted since the snapshot."""
    return scan_objects(image, possible_objects(pool, image, [snapshot]),
                        lambda number, stat: number if stat(snapshot) != stat(HEAD) else None)


def changed(pool, name, snapshot):
    with rbd.Image(pool, name, read_only=True) as image:
        return bool(objects_changed_since(pool, image, snapshot))
