"""The settings of an image that decide how a node maps it."""
import rados
import rbd

from ops.images import metadata_value

# This is v1alpha1.MapOptionsMetadataKey.
EDIT_KEY = "rook-clusterset.io/map-options"


def is_setting(key: str) -> bool:
    """Returns whether a key of an image's metadata stays with the data, if that moves to another image.

    Those are the options of librbd, and our record of how we have changed them. The others describe the image itself.
    """
    return key.startswith("conf_") or key == EDIT_KEY


def copy_settings(source: rbd.Image, target: rbd.Image) -> None:
    """Writes the settings one key at a time, so a kill can leave some of them."""
    for key in [key for key, _ in source.metadata_list() if is_setting(key)]:
        target.metadata_set(key, metadata_value(source, key))


def inherited_map_options(pool: rados.Ioctx) -> str:
    """Returns the map options of the images that have none of their own: the pool's, or else the cluster's."""
    options = {option["name"]: option["value"] for option in rbd.RBD().config_list(pool)}
    return str(options["rbd_default_map_options"])


def enable_lock(pool: rados.Ioctx, name: str) -> None:
    """Enables the feature exclusive-lock. This is a single write to the image's header."""
    with rbd.Image(pool, name) as image:
        if not image.features() & rbd.RBD_FEATURE_EXCLUSIVE_LOCK:
            image.update_features(rbd.RBD_FEATURE_EXCLUSIVE_LOCK, True)
