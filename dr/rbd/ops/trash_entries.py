"""Listing the trash of a pool.

This reads the pool's own list, because trash_list in the bindings of Ceph 18 and 20.2.4 raises an IndexError as soon
as the trash has an entry of another kind than the two below. An unfinished rbd migration makes such an entry, and so
does the option rbd_move_parent_to_trash_on_remove.
"""
import rados

from ops.encoding import Decoder
from ops.omaps import omap_entries

KEY_PREFIX = "id_"
# These values of librbd's enum say who has moved an image to the trash.
USER, MIRRORING = 0, 1
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"


def trash_entries(pool: rados.Ioctx) -> "list[dict[str, object]]":
    """Returns the name and the fields of the Go type Deletion for each image that a user or rbd-mirror has trashed."""
    entries = []
    for key, value in omap_entries(pool, "rbd_trash", KEY_PREFIX):
        fields = Decoder(value).fields()
        source, name, moved, expires = fields.byte(), fields.text(), fields.time(), fields.time()
        if source in (USER, MIRRORING):
            entries.append({"id": key[len(KEY_PREFIX):], "name": name, "isCopy": source == MIRRORING,
                            "moved": moved.strftime(TIME_FORMAT), "expires": expires.strftime(TIME_FORMAT)})
    return entries


def is_in_trash(pool: rados.Ioctx, image_id: str) -> bool:
    return any(entry["id"] == image_id for entry in trash_entries(pool))
