"""Freeing space in a full pool without the client that holds an image's exclusive lock.

librbd asks the owner of that lock to remove a snapshot, or to give the lock up. In a full pool the owner can do
neither, because its writes wait for space. For a copy, the owner is rbd-mirror. Restarting or blocklisting that daemon
could damage the other copies, so this module sends the few requests that matter to the OSDs itself.
"""
import contextlib
import struct

import rados
import rbd

from ops import connection
from ops.encoding import encode_struct, encode_text
from ops.full_pools import full_pool_of, full_pools
from ops.objects import ObjectMap

# This is CEPH_ENTITY_TYPE_CLIENT.
CLIENT = 8


def call_on_header(pool, image_id, method, arguments, object_class="rbd"):
    """Calls a method of an image's header. What the method removes may be gone already."""
    with contextlib.suppress(rados.ObjectNotFound):
        pool.execute("rbd_header." + image_id, object_class, method, arguments)


def detach_if_stalled(pool, name):
    """Prepares the removal of a clone in a full pool, if its parent only keeps a removed snapshot for its sake.

    Like librbd, it first detaches the clone, and then removes the snapshot. The clone can't be read afterwards. After a
    kill, removing the clone again finishes the work, whether or not the pool is still full.
    """
    if not full_pools():
        return
    with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name, read_only=True) as clone:
        spec = clone.get_parent_image_spec()
        if spec["pool_name"] != pool.name or list(clone.list_snaps()) or list(clone.watchers_list()):
            return
        with rbd.Image(pool, image_id=clone.parent_id(), read_only=True) as parent:
            snapshot = next(entry for entry in parent.list_snaps() if entry["name"] == spec["snap_name"])
            is_stalled = parent.features() & rbd.RBD_FEATURE_EXCLUSIVE_LOCK and full_pool_of(pool, parent)
            if not is_stalled or snapshot["namespace"] != rbd.RBD_SNAP_NAMESPACE_TYPE_TRASH:
                return
            child = struct.pack("<q", pool.get_pool_id()) + encode_text(clone.id()) + encode_text("")
            call_on_header(pool, parent.id(), "child_detach",
                           struct.pack("<Q", snapshot["id"]) + encode_struct(2, child))
            parent.set_snap_by_id(snapshot["id"])
            if not list(parent.list_children2()):
                remove_unused_snapshot(pool, parent, snapshot["id"])


def remove_unused_snapshot(pool, image, snapshot):
    """Removes a snapshot that no client can open any more: its object map, its data, and then its header entry."""
    later = min((entry["id"] for entry in image.list_snaps() if entry["id"] > snapshot), default=0)
    own_map, next_map = ObjectMap(pool, image, snapshot), ObjectMap(pool, image, later)
    if own_map.state == "valid" and next_map.state == "valid":
        # For fast-diff, the objects that had changed in this snapshot now count as changed in the next one.
        encoded = pool.read(own_map.name, pool.stat(own_map.name)[0])
        pool.execute(next_map.name, "rbd", "object_map_snap_remove", encoded)
    with contextlib.suppress(rados.ObjectNotFound):
        pool.remove_object(own_map.name)
    with connection.cluster.open_ioctx2(image.data_pool_id()) as data_pool, contextlib.suppress(rados.ObjectNotFound):
        data_pool.remove_self_managed_snap(snapshot)
    call_on_header(pool, image.id(), "snapshot_remove", struct.pack("<Q", snapshot))
    # An empty message makes the clients read the header again. A client that is gone doesn't answer.
    with contextlib.suppress(rados.TimedOut):
        pool.notify("rbd_header." + image.id())


def unlink_if_stalled(pool, image):
    """Ends the mirroring of a copy in a full pool, where librbd would wait for rbd-mirror to close the image.

    It breaks the image's lock without blocklisting its owner, so it is only for an image that is about to be deleted.
    The mirror snapshots stay. After a kill, another call finishes the work.
    """
    info = image.mirror_image_get_info()
    if info["primary"] or not full_pool_of(pool, image):
        return
    for client, cookie, _ in dict(image.list_lockers()).get("lockers", ()):
        owner = struct.pack("<Bq", CLIENT, int(client.split(".")[1]))
        call_on_header(pool, image.id(), "break_lock",
                       encode_struct(1, encode_text("rbd_lock") + owner + encode_text(cookie)), "lock")
    if info["state"] != rbd.RBD_MIRROR_IMAGE_DISABLED:
        # Ceph only forgets an image that is in the state "disabling".
        state = encode_text(info["global_id"]) + bytes([rbd.RBD_MIRROR_IMAGE_DISABLING, image.mirror_image_get_mode()])
        pool.execute("rbd_mirroring", "rbd", "mirror_image_set", encode_text(image.id()) + encode_struct(2, state))
        pool.execute("rbd_mirroring", "rbd", "mirror_image_remove", encode_text(image.id()))
