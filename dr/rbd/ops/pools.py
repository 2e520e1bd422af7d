"""Questions about the Ceph cluster and its pools, such as the mons and the free space.

This module also runs the rbd program, for the tasks that don't have an operation of their own.
"""
import contextlib

import rbd

from ops import connection
from ops.connection import mon_command
from ops.execution import Failure, run_program

DEFAULT_OBJECT_SIZE = 4 << 20
# This has the size in bytes of each copy that this process is making.
running_copies = []


def command(_, *args):
    """Runs the rbd program with these arguments, and returns its output. rbd exits with an errno if it fails.

    What this writes depends on the arguments. rbd is a separate process, so it can still finish after a kill.
    """
    return run_program(("rbd",) + args)


def mons(_):
    return ["{type}:{addr}".format(**address)
            for mon in mon_command("mon dump")["mons"] for address in mon["public_addrs"]["addrvec"]]


def pool_id(pool):
    return pool.get_pool_id()


def data_pool_for(pool, original):
    default = {option["name"]: option["value"] for option in rbd.RBD().config_list(pool)}["rbd_default_data_pool"]
    return next((name for name in (default, original) if name and connection.cluster.pool_exists(name)), "")


def pool_space(_, name):
    """Returns how many more bytes the named pool can store before it is full or reaches one of its quotas.

    The capacity is what it can store altogether, under the same limit.
    """
    stats = {entry["name"]: entry["stats"] for entry in mon_command("df")["pools"]}.get(name)
    if not stats:
        raise Failure("ceph df doesn't list pool {} yet. Check that a mgr is running, and try again".format(name))
    quota = mon_command("osd pool get-quota", pool=name)
    # This is what Ceph counts against a quota. The figure "stored" of ceph df counts shared data for each snapshot.
    used = quota["current_num_bytes"]
    limits = [(stats["max_avail"], stats["max_avail"] + used)]
    if quota["quota_max_bytes"]:
        limits.append((quota["quota_max_bytes"] - used, quota["quota_max_bytes"]))
    if quota["quota_max_objects"]:
        limits.append(((quota["quota_max_objects"] - quota["current_num_objects"]) * DEFAULT_OBJECT_SIZE,
                       quota["quota_max_objects"] * DEFAULT_OBJECT_SIZE))
    available, capacity = min(limits)
    return {"dataPool": name, "available": max(0, available), "capacity": capacity}


def free_space(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return free_space_of(image)


def free_space_of(image):
    return pool_space(None, connection.cluster.pool_reverse_lookup(image.data_pool_id()))


def space(pool, name, is_exact=False):
    with rbd.Image(pool, name, read_only=True) as image:
        return space_of(image, is_exact)


def space_of(image, is_exact=False):
    """Returns the free space in the image's data pool, and the number of bytes that the image has allocated."""
    return dict(free_space_of(image), used=allocated_bytes(image, is_exact))


@contextlib.contextmanager
def space_for_copy(image, copied=0):
    """Fails if a copy of the image would take more than nine tenths of the space that the running copies leave free.

    copied is the number of bytes that the copy already has.
    """
    sizes = space_of(image)
    needed = max(0, sizes["used"] - copied)
    running_copies.append(needed)
    try:
        if sum(running_copies) > sizes["available"] * 0.9:
            raise Failure("the copies need {} bytes, but pool {dataPool} has only {available} free. Add capacity, or "
                          "raise the pool's quota".format(sum(running_copies), **sizes))
        yield
    finally:
        running_copies.remove(needed)


def allocated_bytes(image, is_exact=False):
    """Unless is_exact is true, each object counts with its full size, which fast-diff knows without asking for it."""
    extents = []
    image.diff_iterate(0, image.size(), None, lambda offset, length, exists: extents.append(length),
                       whole_object=not is_exact)
    return sum(extents)
