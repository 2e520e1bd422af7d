"""Giving a volume a primary image again after its original has been deleted, and rbd-mirror has removed the copy.

A copy comes back from the trash as it is, if it is intact and Ceph still restores it. Any other data is first copied
into a new image. Either way, an image only gets the volume's name when it has all of the data.
"""
import contextlib
import errno
import json

import rbd

from ops.clones import listed_name, options_like
from ops.encoding import encode_text
from ops.execution import Failure, fail_if_caller_is_gone, in_turns
from ops.failover import compare_snapshots, fail_if_removed
from ops.images import describe_image, metadata_value, mirror_snapshots
from ops.mapping import copy_settings
from ops.pools import allocated_bytes, space_for_copy
from ops.removal import fail_if_in_use, id_of, make_writable, remove_image, remove_mirror_snapshots
from ops.restore import offsets_of, sets_to_compare, write_piece
from ops.trash_entries import is_in_trash

# This must agree with UndeletingName in undeletion.go.
TEMPORARY_SUFFIX = "-rook-clusterset-undeleting"


def describe_deleted(pool, image_id):
    """Returns the fields of the Go type DeletedCopy, or an empty result if the image is gone."""
    with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, image_id=image_id, read_only=True) as image:
        # This is where librbd stores the request for a resync, and the request goes to the trash with the image.
        requests = json.loads(metadata_value(image, ".rbd_mirror." + rbd.RBD().mirror_uuid_get(pool)) or "{}")
        return dict(describe_image(pool, image), wasResynced=bool(requests.get("resync_requested")))
    return {}


def compare_deleted(pool, image_id, complete, incomplete):
    with rbd.Image(pool, image_id=image_id, read_only=True) as image:
        return compare_snapshots(pool, image, complete, incomplete)


def copy_for_undeletion(pool, name, origin):
    """Copies data into a new image under a temporary name, and returns the ID of that image.

    origin is the Go type Origin, whose data doesn't change. A kill can leave a part of the new image. Another call only
    writes what differs in that, even if it has another origin. librbd's own copy would lose the data that a clone
    shares with its parent (findings/rbd-copy-of-a-clones-snapshot-is-empty.sh).
    """
    temporary, snapshot = name + TEMPORARY_SUFFIX, origin["snapshot"]
    with rbd.Image(pool, image_id=origin["imageID"], read_only=True) as source:
        # rbd-mirror removes the snapshots of an image before it deletes its data.
        witness = snapshot or max((entry["id"] for entry in mirror_snapshots(source)), default=None)
        if snapshot:
            source.set_snap_by_id(snapshot)
        if not id_of(pool, temporary):
            # A kill during its creation leaves a name without an image.
            remove_image(pool, temporary)
            rbd.RBD().create(pool, temporary, origin["size"], source.stat()["order"], old_format=False,
                             stripe_unit=source.stripe_unit(), stripe_count=source.stripe_count(),
                             **options_like(pool, source))
        fail_if_in_use(pool, id_of(pool, temporary))
        with rbd.Image(pool, temporary) as image, space_for_copy(source, allocated_bytes(image)):
            def copy_piece(offset):
                fail_if_caller_is_gone()
                write_piece(image, source, offset)

            copy_settings(source, image)
            image.resize(origin["size"])
            in_turns(offsets_of(image, sets_to_compare(pool, image, source, snapshot, None)), copy_piece)
            image.flush()
            fail_if_removed(pool, origin["imageID"], witness)
            return image.id()


def undelete(pool, name, image_id):
    """Makes the image with this ID the primary image with this name. Its data doesn't change. It writes in this order:

    1. It restores the image from the trash, or renames the image of copy_for_undeletion.
    2. It removes what is left of an earlier copy_for_undeletion.
    3. It makes the image writable, and removes the mirror snapshots that it had as a copy.
    4. It enables mirroring.

    A kill can leave an image that has the name, but isn't writable or isn't mirrored. Another call finishes the work.
    """
    temporary = name + TEMPORARY_SUFFIX
    if id_of(pool, name) not in (None, image_id):
        raise Failure("another image has taken its name in the meantime", errno.EEXIST)
    if is_in_trash(pool, image_id):
        rbd.RBD().trash_restore(pool, image_id, name)
    if id_of(pool, temporary) == image_id:
        rename(pool, temporary, name, image_id)
    if id_of(pool, name) != image_id:
        raise Failure("Ceph has deleted image {} in the meantime".format(image_id))
    remove_image(pool, temporary)
    make_writable(pool, image_id)
    with rbd.Image(pool, name) as image:
        if image.mirror_image_get_info()["state"] != rbd.RBD_MIRROR_IMAGE_ENABLED:
            remove_mirror_snapshots(image)
            image.mirror_image_enable(rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT)


def rename(pool, old, new, image_id):
    """Renames an image, or finishes that after a kill, which librbd refuses to do.

    librbd creates the object rbd_id.NEW, changes the pool's directory, and then removes rbd_id.OLD.
    """
    if id_of(pool, new) is None:
        rbd.RBD().rename(pool, old, new)
        return
    with rbd.Image(pool, new, read_only=True) as image:
        if listed_name(pool, image) == old:
            pool.execute("rbd_directory", "rbd", "dir_rename_image", b"".join(map(encode_text, (old, new, image_id))))
    pool.remove_object("rbd_id." + old)
