"""What becomes of a request if its pool is full, or has reached its quota.

Ceph holds back every write to such a pool until there is room again. That includes the watch with which librbd opens an
image, and the removal of an image. A client can ask the OSDs to try anyway, and they then only refuse the writes that
would add data. All operations do that, except for those that need space. An error in their middle could leave more to
clean up than a wait, so they are refused before they begin.
"""
import contextlib
import errno
import functools
import time

import rados
import rbd

from ops import connection
from ops.connection import mon_command
from ops.execution import Failure

# These operations need space. Their first argument is the name of an image.
NEED_SPACE = {"clone", "keep", "grow", "flatten", "save", "promote_by_force", "restore", "replace_snapshots", "rewrite",
              "copy_for_undeletion", "undelete", "take_single"}
# The same for the actions of the operations "mirror" and "schedule".
ACTIONS_NEEDING_SPACE = {"enable", "snapshot", "demote", "promote", "add"}


def full_pools():
    """Returns the names of the pools that the OSD map marks as full. The requests of one second share the answer."""
    return full_pools_at(int(time.monotonic()))


@functools.lru_cache(maxsize=1)
def full_pools_at(_second):
    return {pool["pool_name"] for pool in mon_command("osd pool ls", detail="detail")
            if "full" in pool["flags_names"].split(",")}


def full_pool_of(pool, image):
    """Returns the name of the image's pool or of its data pool if that is full, and otherwise None."""
    names = (pool.name, connection.cluster.pool_reverse_lookup(image.data_pool_id()))
    return next((name for name in names if name in full_pools()), None)


def image_needing_space(operation, args):
    """Returns the name of the image for which a request needs space, or None."""
    if operation in NEED_SPACE:
        return args[0]
    if operation in ("set_fallback", "copy_fallback"):
        return args[0][0]["name"]
    if operation in ("mirror", "schedule") and args[0] in ACTIONS_NEEDING_SPACE:
        return args[1]
    return None


def full_pool_error(name):
    return Failure("pool {} is full. Add capacity, raise its quota with ceph osd pool set-quota, or delete recovery "
                   "points or images in the trash that you no longer need".format(name), errno.ENOSPC)


@contextlib.contextmanager
def never_waiting(pool, operation, args):
    """Keeps the request that runs in this context from waiting for space. pool is its I/O context."""
    name = image_needing_space(operation, args)
    if name is None:
        pool.set_osdmap_full_try()
    elif pool.name in full_pools():
        raise full_pool_error(pool.name)
    elif full_pools():
        # An image that is about to be undeleted doesn't have its name yet.
        with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name, read_only=True) as image:
            data_pool = full_pool_of(pool, image)
            if data_pool:
                raise full_pool_error(data_pool)
    try:
        yield
    except (rados.Error, rbd.Error) as error:
        if getattr(error, "errno", None) in (errno.ENOSPC, errno.EDQUOT):
            raise full_pool_error(pool.name)
        raise
