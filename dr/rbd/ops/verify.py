"""Verifying that a mirrored copy has the same data as its original, and repairing it if it doesn't.

The caller reads versions and checksums in both clusters and compares them. To repair a difference, it rewrites that
range of the original, so that rbd-mirror transfers the range again.
"""
import base64
import hashlib
import heapq
import itertools
import time

import rados
import rbd

from ops import connection
from ops.execution import MAX_READ, Failure, fail_if_caller_is_gone, in_parallel, read_slots
from ops.native import native
from ops.objects import (HEAD, ObjectMap, divide_rounding_up, object_names, object_set_size, open_at_snapshot,
                         scan_objects, without_repeats)

# This must be equal to BlockSize in checksums.go.
BLOCK_SIZE = 4 << 10
# One compare-and-write covers at most this many bytes.
MAX_REWRITE = 256 << 10
# To notice a rollback, we read the times of this many objects at the start of an image, and of as many that are spread
# over it. We only compare the data of a few of them.
ROLLBACK_SAMPLES = 128
ROLLBACK_CHECKSUMS = 3


def inherited_sets(image):
    """Returns the number of object sets in which a clone reads the objects that it lacks from its parent."""
    return divide_rounding_up(image.overlap(), object_set_size(image))


def object_map(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        found, stripe_count = ObjectMap(pool, image, 0), image.stripe_count()
        if found.state != "valid":
            return {"state": found.state, "sets": found.count // stripe_count}
        inherited = inherited_sets(image)
        own = without_repeats(number // stripe_count for number in found.numbers(inherited * stripe_count))
        return {"state": found.state, "sets": inherited + sum(1 for _ in own)}


def object_versions(pool, name, snapshot, first, limit):
    """Returns the fields of the Go type Versions, which explains the marks that can stand in place of a version."""
    with open_at_snapshot(pool, name, snapshot) as image:
        prefix, data_pool_id, stripe_count = image.block_name_prefix(), image.data_pool_id(), image.stripe_count()
        inherited, known = inherited_sets(image), ObjectMap(pool, image, snapshot)
    has_map, count = known.state == "valid", known.count // stripe_count

    # mapped collects the objects that the map has in the sets that we visit.
    mapped = set()

    def mapped_sets():
        for number in known.numbers(first * stripe_count):
            mapped.add(number)
            yield number // stripe_count

    candidates = range(first, count)
    if has_map:
        candidates = without_repeats(heapq.merge(range(first, inherited), mapped_sets()))
    # Only the start of one more set shows that mapped has all objects of the last one.
    numbers = list(itertools.islice(candidates, limit + 1))
    end = numbers.pop() if len(numbers) > limit else count

    written = {}

    def versions_in(share):
        with connection.cluster.open_ioctx2(data_pool_id) as objects:
            objects.set_read(snapshot or HEAD)

            def version(number):
                try:
                    _, modified = objects.stat("{}.{:016x}".format(prefix, number))
                except rados.ObjectNotFound:
                    if number // stripe_count < inherited:
                        return "parent"
                    return "empty" if number in mapped else "-"
                object_set = number // stripe_count
                written[object_set] = max(written.get(object_set, 0), int(time.mktime(modified)))
                is_hidden = has_map and number not in mapped
                return "-" if is_hidden else str(objects.get_last_version())

            found = ((number, [version(number * stripe_count + column) for column in range(stripe_count)])
                     for number in share)
            return [(number, ",".join(versions)) for number, versions in found
                    if number < inherited or set(versions) != {"-"}]

    return {"sets": dict(in_parallel(numbers, versions_in)), "written": written, "end": end, "hasMap": has_map}


def checksums(pool, name, snapshot, numbers):
    with open_at_snapshot(pool, name, snapshot) as image:
        names_in, data_pool_id = object_names(image), image.data_pool_id()

    def checksums_in(share):
        with native().pool(data_pool_id, snapshot or HEAD) as objects:
            found = ((number, [native().checksum(objects, object_name) for object_name in names_in(number)])
                     for number in share)
            return [(number, ",".join(sums)) for number, sums in found if all(sums)]

    return dict(in_parallel(numbers, checksums_in))


def block_sums(pool, name, snapshot, numbers):
    """Returns 8 bytes for each block of the object sets: zeros for a block of zeros, or the start of its SHA-256."""
    with open_at_snapshot(pool, name, snapshot) as image:
        set_size, size = object_set_size(image), image.size()

        def sums_at(offset, length):
            with read_slots:
                data = image.read(offset, length)
                blocks = (data[start:start + BLOCK_SIZE] for start in range(0, length, BLOCK_SIZE))
                return b"".join(bytes(8) if block == bytes(len(block)) else hashlib.sha256(block).digest()[:8]
                                for block in blocks)

        def sums_of(number):
            fail_if_caller_is_gone()
            end = min(size, (number + 1) * set_size)
            sums = [sums_at(offset, min(MAX_READ, end - offset)) for offset in range(number * set_size, end, MAX_READ)]
            return number, base64.b64encode(b"".join(sums)).decode()

        return dict(in_parallel(numbers, lambda share: [sums_of(number) for number in share]))


def holes(pool, name, snapshot, numbers):
    """Returns one byte for each block of the object sets: 0 if the OSDs store any part of the block, and else 1."""
    with open_at_snapshot(pool, name, snapshot) as image:
        names_in, data_pool_id = object_names(image), image.data_pool_id()
        set_size, stripe_unit, stripe_count = object_set_size(image), image.stripe_unit(), image.stripe_count()

    def ranges_in_set(column, offset, length):
        """Yields the start and the end of the ranges of an object set that an extent of one of its objects holds."""
        end = offset + length
        while offset < end:
            stripe, within_unit = divmod(offset, stripe_unit)
            start = (stripe * stripe_count + column) * stripe_unit + within_unit
            size = min(stripe_unit - within_unit, end - offset)
            yield start, start + size
            offset += size

    def holes_of(objects, number):
        blocks = bytearray([1]) * divide_rounding_up(set_size, BLOCK_SIZE)
        for column, object_name in enumerate(names_in(number)):
            for extent in native().stored_extents(objects, object_name, set_size // stripe_count):
                for start, end in ranges_in_set(column, *extent):
                    first, after_last = start // BLOCK_SIZE, divide_rounding_up(end, BLOCK_SIZE)
                    blocks[first:after_last] = bytes(after_last - first)
        return base64.b64encode(blocks).decode()

    def holes_in(share):
        with native().pool(data_pool_id, snapshot or HEAD) as objects:
            return [(number, holes_of(objects, number)) for number in share]

    return dict(in_parallel(numbers, holes_in))


def rolled_back(pool, name, snapshot, since):
    """Returns whether a sample of the objects in a snapshot shows a rollback at the Unix time since, or later."""
    with open_at_snapshot(pool, name, snapshot) as image:
        names_in, data_pool_id = object_names(image), image.data_pool_id()
        count = divide_rounding_up(image.size(), object_set_size(image))
        targets = [entry["id"] for entry in image.list_snaps()
                   if entry["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER and entry["id"] < snapshot]
    # On a volume that is nearly empty, most data is at the start.
    numbers = set(range(min(count, ROLLBACK_SAMPLES))) | set(range(0, count, count // ROLLBACK_SAMPLES + 1))

    def checksum(object_name, at):
        with native().pool(data_pool_id, at) as objects:
            return native().checksum(objects, object_name)

    with connection.cluster.open_ioctx2(data_pool_id) as objects:
        def modified(object_name, at):
            objects.set_read(at)
            try:
                return time.mktime(objects.stat(object_name)[1])
            except rados.ObjectNotFound:
                return None

        # A rollback sets the time of every object, so one older object rules it out.
        recent = []
        for object_name in (names_in(number)[0] for number in sorted(numbers)):
            written = modified(object_name, snapshot)
            if written is not None and written < since:
                return False
            if written is not None:
                recent.append((written, object_name))

        # A busy application can write to all of them too, but it doesn't bring back the data of a snapshot. The oldest
        # objects are the least likely to have been overwritten after a rollback. The times are whole seconds, so
        # among equal ones, prefer those far from the start of the image, where a file system writes first.
        for written, object_name in sorted(reversed(recent), key=lambda entry: entry[0])[:ROLLBACK_CHECKSUMS]:
            current = checksum(object_name, snapshot)
            changed_after = [target for target in targets if modified(object_name, target) not in (None, written)]
            if current and any(checksum(object_name, target) == current for target in changed_after):
                return True
    return False


def fail_if_map_hides(pool, image, set_number):
    """Refuses an object set that has data which the image's object map hides, because any write would reveal it."""
    known, first = ObjectMap(pool, image, 0), set_number * image.stripe_count()
    if known.state != "valid":
        return

    def is_hidden(number, stat):
        # Clients enter an object in the map before they create it, and delete it before they clear its entry.
        before = stat(HEAD)
        is_unmapped = before is not None and next(known.numbers(number), None) != number
        return number if is_unmapped and stat(HEAD) == before else None

    for number in scan_objects(image, range(first, first + image.stripe_count()), is_hidden):
        raise Failure("its object map lacks object {}, which has data, so a repair could change what the application "
                      "reads. A StatefulSet only keeps its PVCs if its persistentVolumeClaimRetentionPolicy is Retain. "
                      "Stop the application, and wait until no node has the volume mapped. Then rebuild the map "
                      "with rbd object-map rebuild, and check the data before you run this command again"
                      .format(number))


def rewrite(pool, name, extents):
    """Overwrites extents of a primary image with the data that they have, so that the next snapshot transfers them.

    It goes through the extents in the given order, with one compare-and-write for each piece of up to MAX_REWRITE
    bytes. If another client writes to a piece at the same time, it tries again with each half, down to a single block.
    The writes allocate space for ranges that were trimmed.

    The data that clients see never changes. After a kill, or if the caller goes away, only some of the extents have
    been rewritten, so the copy can still differ in the others.
    """
    with rbd.Image(pool, name, read_only=True) as image:
        size, stripe_unit = image.size(), image.stripe_unit()
        for number in {extent["offset"] // object_set_size(image) for extent in extents}:
            fail_if_map_hides(pool, image, number)

    def write_back(offset, length):
        fail_if_caller_is_gone()
        is_written = native().write_back(image, offset, length)
        # A block that another client has just written will be transferred anyway.
        if not is_written and length > BLOCK_SIZE:
            half = divide_rounding_up(length, 2 * BLOCK_SIZE) * BLOCK_SIZE
            write_back(offset, half)
            write_back(offset + half, length - half)

    with native().image(pool.get_pool_id(), name) as image:
        for extent in extents:
            offset, end = extent["offset"], min(size, extent["offset"] + extent["length"])
            while offset < end:
                # One compare-and-write can't cross the end of a stripe unit.
                length = min(MAX_REWRITE, stripe_unit - offset % stripe_unit, end - offset)
                write_back(offset, length)
                offset += length
