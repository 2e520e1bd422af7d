"""Reading and writing omaps, the key-value stores that belong to RADOS objects.

Ceph, its CSI driver and rook-clusterset all keep their records about images in omaps.
"""
import errno
from collections import deque
from collections.abc import Iterator

import rados

from ops.execution import Failure

# This limits the memory that the records of another cluster can take.
MAX_OMAP = 32 << 20
# This limits one answer of omap_part.
MAX_PART = 4 << 20
# These limit the number of keys in one answer of an OSD.
FIRST_PAGE = 32
MAX_PAGE = 256
# This is LIBRADOS_OPERATION_FULL_FORCE, which the bindings lack.
FULL_FORCE = 128


def omap(pool, name, keys):
    with rados.ReadOpCtx() as operation:
        entries, _ = pool.get_omap_vals_by_keys(operation, tuple(keys))
        try:
            pool.operate_read_op(operation, name)
        except rados.ObjectNotFound:
            return {}
        return {key: (value or b"").decode(errors="replace") for key, value in entries}


def read_page(pool: rados.Ioctx, name: str, after: str, prefix: str,
              previous: list[tuple[str, bytes]]) -> list[tuple[str, bytes]]:
    """Returns the next few keys that have a prefix, with their values.

    An OSD sends up to 1 GiB in one answer, so this only asks for many keys if the previous page has had small values.
    """
    count = FIRST_PAGE
    if previous:
        largest = max(len(value) for _, value in previous)
        count = max(1, min(MAX_PAGE, MAX_PART // (largest + 1)))
    with rados.ReadOpCtx() as operation:
        entries, _ = pool.get_omap_vals(operation, after, prefix, count)
        try:
            pool.operate_read_op(operation, name)
        except rados.ObjectNotFound:
            return []
        return [(key, value or b"") for key, value in entries]


def omap_entries(pool, name, prefix):
    """Yields the keys that have a prefix, with their values."""
    after, page = "", []
    while page := read_page(pool, name, after, prefix, page):
        yield from page
        after = page[-1][0]


def entries_below(pool: rados.Ioctx, name: str, prefixes: list[str], after: str = "") -> Iterator[tuple[str, bytes]]:
    """Yields the keys that continue one of the prefixes, with their values, in ascending order.

    A page serves all prefixes that it reaches, and the next one skips to the first prefix that is left. So neither many
    prefixes nor many other keys take many reads.
    """
    pending, page = deque(sorted(prefixes)), []
    while pending and (page := read_page(pool, name, max(after, pending[0]), "", page)):
        for key, value in page:
            while pending and key > pending[0] and not key.startswith(pending[0]):
                pending.popleft()
            if pending and key > pending[0]:
                yield key, value
        after = page[-1][0]


def omap_part(pool: rados.Ioctx, name: str, prefixes: list[str], after: str) -> dict[str, object]:
    """Returns the first few MiB of entries_below. If more may follow, "last" is the key to continue after."""
    found, size = {}, 0
    for key, value in entries_below(pool, name, prefixes, after):
        found[key] = value.decode(errors="replace")
        size += len(key) + len(value)
        if size > MAX_PART:
            return {"entries": found, "last": key}
    return {"entries": found}


def whole_omap(pool, name):
    found, size = {}, 0
    for key, value in omap_entries(pool, name, ""):
        size += len(key) + len(value)
        if size > MAX_OMAP:
            raise Failure("object {} has more than {} bytes of records".format(name, MAX_OMAP), errno.EFBIG)
        found[key] = value.decode(errors="replace")
    return found


def set_omap(pool, name, entries):
    """Sets keys in the omap of an object, and removes the keys whose value is empty.

    All changes are part of one atomic write, so a kill leaves either all of them or none. It also works in a
    full pool, because a record is small, and has to be written before an image is deleted.
    """
    with rados.WriteOpCtx() as operation:
        for key, value in entries.items():
            if value:
                pool.set_omap(operation, (key,), (value.encode(),))
            else:
                pool.remove_omap_keys(operation, (key,))
        pool.operate_write_op(operation, name, flags=FULL_FORCE)


def remove_object(pool, name):
    """Deletes an object and its omap in one atomic write. It isn't an error if the object doesn't exist."""
    try:
        pool.remove_object(name)
    except rados.ObjectNotFound:
        pass
