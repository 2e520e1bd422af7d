"""The ServiceAccounts that may mount a volume, and its I/O limits, which ceph-csi keeps in the image's metadata.

Ceph doesn't mirror or clone a key that begins with ".rbd", and rbd-mirror doesn't remove one from a copy either. This
module uses the omap of the image's header, because librbd refuses to set the metadata of a copy.
"""
import rados

from ops.omaps import FULL_FORCE, omap

# This has the key in the header for each field of the Go type Restrictions.
KEYS = {field: "metadata_.rbd.csi.ceph.com/" + name for field, name in {
    "serviceAccounts": "serviceaccount",
    "readIOPS": "cgroup_qos_max_read_iops", "writeIOPS": "cgroup_qos_max_write_iops",
    "readBytes": "cgroup_qos_max_read_bps", "writeBytes": "cgroup_qos_max_write_bps",
}.items()}
# The image can be in the other cluster, so a value is cut short. This is one more than maxServiceAccountsBytes in
# restrictions.go, which can therefore tell that the last name may be incomplete.
MAX_LENGTH = (8 << 10) + 1


def restrictions_of(pool: rados.Ioctx, image_id: str) -> "dict[str, str]":
    stored = omap(pool, "rbd_header." + image_id, list(KEYS.values()))
    return {field: stored[key][:MAX_LENGTH] for field, key in KEYS.items() if key in stored}


def set_restrictions(pool: rados.Ioctx, image_id: str, restrictions: "dict[str, str]") -> None:
    """Gives the image with this ID exactly these restrictions. It doesn't take the image's exclusive lock.

    This is one atomic write, so a kill leaves either all old values or all new ones.
    """
    with rados.WriteOpCtx() as operation:
        # This fails if the image has been deleted, whose header the write would otherwise create again.
        operation.execute("rbd", "get_object_prefix", b"")
        for field, key in KEYS.items():
            if restrictions.get(field):
                pool.set_omap(operation, (key,), (restrictions[field].encode(),))
            else:
                pool.remove_omap_keys(operation, (key,))
        pool.operate_write_op(operation, "rbd_header." + image_id, flags=FULL_FORCE)
