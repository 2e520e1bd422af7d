"""Removing images and mirrored copies, and listing the copies that rbd-mirror has moved to the trash."""
import contextlib
import errno
import struct

import rados
import rbd

from ops.execution import Failure, in_parallel
from ops.images import MIRROR_STATES, clients_of, metadata_value, mirror_snapshots
from ops.pools import allocated_bytes
from ops.stalled_owners import detach_if_stalled, unlink_if_stalled
from ops.trash_entries import is_in_trash, trash_entries


def remove_image(pool, name, snapshot=None):
    """Removes the named snapshot, if one is given, and then the image. It isn't an error if either is already gone.

    A kill can leave the image without that snapshot, or with only a part of its objects.
    """
    image_id = id_of(pool, name)
    if snapshot:
        with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name) as image:
            image.remove_snap(snapshot)
    detach_if_stalled(pool, name)
    with contextlib.suppress(rbd.ImageNotFound):
        rbd.RBD().remove(pool, name)
    # With the option rbd_move_to_trash_on_remove, librbd has only moved the image.
    if image_id:
        remove_from_trash(pool, image_id)


def id_of(pool, name):
    """Returns the ID of the image that has this name, or None."""
    with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name, read_only=True) as image:
        return image.id()
    return None


def remove_from_trash(pool, image_id):
    with contextlib.suppress(rbd.ImageNotFound):
        rbd.RBD().trash_remove(pool, image_id, force=True)


def delete_copy(pool, name, image_id):
    """Deletes the image with this ID, which either still has the name or is in the trash. It writes in this order:

    1. It disables the image's mirroring, makes it writable, and removes its snapshots.
    2. If the image has the name, it shrinks the image to nothing. rbd-mirror can't create a new copy while the name is
       taken, so the space is free before that copy needs it.
    3. It removes the image.

    It fails with EBUSY before the first write if a client other than rbd-mirror has the image open.

    A kill can leave an image that isn't mirrored and has lost some of its data, and another call finishes the work.
    """
    has_name = id_of(pool, name) == image_id
    if not has_name and not is_in_trash(pool, image_id):
        return
    # rbd-mirror may be deleting the same image.
    with contextlib.suppress(rbd.ImageNotFound, rados.ObjectNotFound):
        fail_if_in_use(pool, image_id)
        detach_copy(pool, image_id)
        with rbd.Image(pool, image_id=image_id) as image:
            remove_user_snapshots(image)
            remove_mirror_snapshots(image)
            if has_name:
                image.resize(0)
    if has_name and id_of(pool, name) == image_id:
        remove_image(pool, name)
    remove_from_trash(pool, image_id)


def fail_if_in_use(pool, image_id):
    with rbd.Image(pool, image_id=image_id, read_only=True) as image:
        users = [client["name"] for client in clients_of(pool, image) if not client["isMirror"]]
    if users:
        raise Failure("these clients have the image open: " + ", ".join(users), errno.EBUSY)


def detach_copy(pool, image_id):
    """Turns a mirrored image, or a copy in the trash, into an ordinary one. It refuses an image that has clones."""
    with rbd.Image(pool, image_id=image_id) as image:
        clones = ["{pool}/{image}".format(**child) for child in image.list_children2()]
        if clones:
            raise Failure("it has clones, which may be in the trash. Delete or flatten them, and run the command "
                          "again: " + ", ".join(clones), errno.ENOTEMPTY)
        unlink_if_stalled(pool, image)
        if image.mirror_image_get_info()["state"] in MIRROR_STATES:
            image.mirror_image_disable(True)
    make_writable(pool, image_id)


def make_writable(pool, image_id):
    features_and_mask = struct.pack("<QQ", 0, rbd.RBD_FEATURE_NON_PRIMARY)
    pool.execute("rbd_header." + image_id, "rbd", "set_features", features_and_mask)


def remove_user_snapshots(image):
    for snapshot in list(image.list_snaps()):
        if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER:
            image.remove_snap2(snapshot["name"], rbd.RBD_SNAP_REMOVE_UNPROTECT)


def remove_mirror_snapshots(image):
    for snapshot in mirror_snapshots(image):
        image.remove_snap_by_id(snapshot["id"])


def trash(pool, key):
    """Lists the images that rbd-mirror has moved to the trash. It never visits the objects that hold their data."""
    def describe_entry(entry):
        with rbd.Image(pool, image_id=entry["id"], read_only=True) as image:
            has_map = image.features() & rbd.RBD_FEATURE_FAST_DIFF and not image.flags()
            return dict(entry, metadata=metadata_value(image, key),
                        bytes=allocated_bytes(image) if has_map else image.size(), isUpperBound=not has_map,
                        clones=["{pool}/{image}".format(**child) for child in image.list_children2()])

    def describe_share(share):
        found = []
        for entry in share:
            # rbd-mirror can delete an image while we read it.
            with contextlib.suppress(rbd.ImageNotFound):
                found.append(describe_entry(entry))
        return found

    return in_parallel([entry for entry in trash_entries(pool) if entry["isCopy"]], describe_share)
