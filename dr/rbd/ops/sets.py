"""Taking mirror snapshots of several images that all have the data of the same instant."""
import concurrent.futures
import errno
import threading
import time

import rbd

from ops import connection
from ops.execution import Failure, fail_if_caller_is_gone
from ops.full_pools import never_waiting
from ops.mirroring import yield_to_schedule
from ops.snapshots import create_mirror_snapshot

# The writes to the other images wait for up to this many seconds while one client keeps its lock.
LOCK_TIMEOUT = 2


def can_take_sets(_):
    """Returns whether librbd has the lock mode that makes other clients wait. With the other mode, their writes fail."""
    return hasattr(rbd, "RBD_LOCK_MODE_EXCLUSIVE_TRANSIENT")


def take_set(_, members):
    """Takes a mirror snapshot of each image at an instant at which none of them can be written.

    members has the pool and the name of each image. Each one gets a thread, which takes the image's exclusive lock,
    waits until all threads have theirs, takes the snapshot and closes the image. That releases the lock, which is safe
    even while other threads are still at work, because their images stay as they were.

    A kill leaves some ordinary mirror snapshots. The clients then wait for about 30 seconds until they break the locks.
    """
    locked_at = []
    opened = threading.Barrier(len(members))
    locked = threading.Barrier(len(members), action=lambda: locked_at.append(int(time.time())), timeout=LOCK_TIMEOUT)

    def snapshot(member):
        try:
            with connection.cluster.open_ioctx(member["pool"]) as pool, \
                    never_waiting(pool, "mirror", ["snapshot", member["image"]]), \
                    rbd.Image(pool, member["image"]) as image:
                yield_to_schedule(pool, image)
                fail_if_caller_is_gone()
                opened.wait()
                image.lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE_TRANSIENT)
                locked.wait()
                taken = {"id": create_mirror_snapshot(image), "size": image.size()}
                if not image.is_exclusive_lock_owner():
                    raise Failure("another client has broken the lock of image " + member["image"])
                return taken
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
    return {"time": locked_at[0], "snapshots": snapshots}
