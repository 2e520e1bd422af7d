"""Cloning an image to preserve one of its states, making a clone independent of its parent, and growing an image."""
import contextlib
import errno

import rbd

from ops import connection
from ops.execution import Failure
from ops.mapping import is_setting
from ops.omaps import omap_entries
from ops.removal import remove_image
from ops.snapshots import create_user_snapshot

# Ceph 18 can't clone a mirror snapshot, and its first releases lack the argument clone_format. No release can clone an
# image without the feature layering.
CANNOT_CLONE_ERRORS = (rbd.InvalidArgument, rbd.FunctionNotSupported, TypeError)
# A clone gets these features if its parent has them. The others are about mirroring, or are set by librbd itself.
CLONE_FEATURES = (rbd.RBD_FEATURE_LAYERING | rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_OBJECT_MAP
                  | rbd.RBD_FEATURE_FAST_DIFF | rbd.RBD_FEATURE_DEEP_FLATTEN)


def listed_name(pool, image):
    """Returns the image's name in the directory of the pool. librbd looks a parent up there, so an alias won't do."""
    key = "id_" + image.id()
    # The value begins with its length.
    return dict(omap_entries(pool, "rbd_directory", key))[key][4:].decode()


def options_like(pool, image):
    """Returns the arguments of librbd that give a new image the features and the data pool of this one."""
    options = {"features": image.features() & CLONE_FEATURES}
    if image.data_pool_id() != pool.get_pool_id():
        options["data_pool"] = connection.cluster.pool_reverse_lookup(image.data_pool_id())
    return options


def clone(pool, name, snapshot, target):
    """Creates the image target as a writable clone of the snapshot with this ID. It writes in this order:

    1. It removes any existing image named target.
    2. It creates the clone, which inherits the metadata of its parent.
    3. It removes the inherited metadata one key at a time, except for the settings.

    A kill can leave no image named target, or a clone that still has some of its parent's metadata. The parent's data
    never changes, and another call starts again from the first step.
    """
    remove_image(pool, target)
    with rbd.Image(pool, name, read_only=True) as image:
        parent = listed_name(pool, image)
        options = options_like(pool, image)
    try:
        rbd.RBD().clone(pool, parent, snapshot, pool, target, clone_format=2, **options)
    except CANNOT_CLONE_ERRORS as error:
        raise Failure(str(error), errno.EOPNOTSUPP)
    with rbd.Image(pool, target) as image:
        for key in [key for key, _ in image.metadata_list() if not is_setting(key)]:
            image.metadata_remove(key)


# This must be equal to KeptSnapshot in kept.go.
KEPT_SNAPSHOT = "kept"
# keep gives an image this snapshot for a moment, to clone its head.
TEMPORARY_SNAPSHOT = "rook-clusterset-temporary"


def keep(pool, name, snapshot, target):
    """Preserves the snapshot with this ID, or the head if it is 0, as the image target. It writes in this order:

    1. It removes any existing image named target.
    2. For the head, it takes a temporary snapshot.
    3. It clones the snapshot, as clone does.
    4. It removes the temporary snapshot, which Ceph keeps out of sight for as long as the clone exists.
    5. It gives the clone the snapshot KEPT_SNAPSHOT.

    The data of the original image never changes. A kill can leave the temporary snapshot, or an unfinished target.
    Another call starts again from the first step, and replaces both.
    """
    remove_image(pool, target, KEPT_SNAPSHOT)
    if snapshot:
        clone(pool, name, snapshot, target)
    else:
        with rbd.Image(pool, name) as image:
            with contextlib.suppress(rbd.ImageNotFound):
                image.remove_snap(TEMPORARY_SNAPSHOT)
            snapshot = create_user_snapshot(image, TEMPORARY_SNAPSHOT)
            try:
                clone(pool, name, snapshot, target)
            finally:
                image.remove_snap(TEMPORARY_SNAPSHOT)
    with rbd.Image(pool, target) as image:
        image.create_snap(KEPT_SNAPSHOT)
        return {"id": image.id(), "snapshot": image.snap_get_id(KEPT_SNAPSHOT), "parentSnapshot": snapshot,
                "size": image.size()}


def grow(pool, name, size):
    """Enlarges the image to this size in bytes, and never shrinks it. A kill leaves the old size or the new one."""
    with rbd.Image(pool, name) as image:
        if image.size() < size:
            image.resize(size)


def flatten(pool, name):
    """Makes a clone independent. librbd first copies the objects that the clone lacks, and then detaches its parent.

    The data that clients see never changes. A kill can leave a clone that has some of the objects and still depends on
    its parent, and another call finishes the work.
    """
    with rbd.Image(pool, name) as image:
        image.flatten()
