"""Reading and writing omaps, the key-value stores that belong to RADOS objects.

Ceph, its CSI driver and rook-clusterset all keep their records about images in omaps.
"""
import rados

from ops.execution import Failure

# This limits the memory that the records of another cluster can take.
MAX_OMAP = 32 << 20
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


def omap_entries(pool, name, prefix):
    """Yields the keys that have a prefix, with their values. It reads in pages, because the OSD limits an answer."""
    after = ""
    while True:
        with rados.ReadOpCtx() as operation:
            entries, _ = pool.get_omap_vals(operation, after, prefix, 256)
            try:
                pool.operate_read_op(operation, name)
            except rados.ObjectNotFound:
                return
            entries = [(key, value or b"") for key, value in entries]
        if not entries:
            return
        yield from entries
        after = entries[-1][0]


def whole_omap(pool, name):
    found, size = {}, 0
    for key, value in omap_entries(pool, name, ""):
        size += len(key) + len(value)
        if size > MAX_OMAP:
            raise Failure("object {} has more than {} bytes of records".format(name, MAX_OMAP))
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
