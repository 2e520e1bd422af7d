"""The label that marks a mirror snapshot as a part of a set. The Go type SetLabel describes it.

The label is in the image's metadata. This module writes to the omap of the header, because librbd would notify every
client of the image, the peer's rbd-mirror included, while the application waits.
"""
import rados
import rbd

from ops.omaps import omap, set_omap

LABEL_KEY = "metadata_rook-clusterset.io/set"
# The image can be in the other cluster, so a label is cut short. This leaves room for 2,000 members.
MAX_LENGTH = 16 << 10


def label_of(pool: rados.Ioctx, image: rbd.Image) -> str:
    label: str = omap(pool, "rbd_header." + image.id(), [LABEL_KEY]).get(LABEL_KEY, "")
    return label[:MAX_LENGTH]


def write_label(pool: rados.Ioctx, image: rbd.Image, label: str) -> None:
    """Sets the label of an image that is open for writing, or removes it if the label is empty."""
    set_omap(pool, "rbd_header." + image.id(), {LABEL_KEY: label})


def remove_stale_label(pool: rados.Ioctx, image: rbd.Image) -> None:
    """Removes a label that has outlasted a kill or a forced promotion, so that the next snapshot doesn't get it."""
    if label_of(pool, image):
        write_label(pool, image, "")
