"""Finding out whether this container has what the script needs, before a disaster does.

The toolbox and the volume agent have images of their own, which don't follow an upgrade of Ceph.
"""
import ctypes
import functools
import platform

import rados
import rbd

from ops.connection import client_version, mon_command
from ops.native import MAPEXT

# These are the functions that we call and that haven't always existed. The lock mode for sets and cloning by ID are
# optional, and their callers check for them.
BINDINGS = {
    (rados, "Rados"): "mgr_command open_ioctx2 pool_reverse_lookup wait_for_latest_osdmap",
    (rados, "Ioctx"): "application_metadata_list application_metadata_remove application_metadata_set get_pool_id "
                      "set_osdmap_full_try",
    (rados, "WriteOp"): "execute",
    (rbd, "RBD"): "config_list list2 mirror_image_info_list mirror_peer_get_attributes mirror_uuid_get "
                  "namespace_list trash_remove trash_restore",
    (rbd, "Image"): "data_pool_id get_parent_image_spec get_snap_timestamp list_children2 list_descendants "
                    "lock_acquire mirror_image_create_snapshot mirror_image_get_mode op_features rebuild_object_map "
                    "remove_snap_by_id set_snap_by_id snap_get_id watchers_list write_zeroes",
}
LIBRARIES = {
    "librados.so.2": ("rados_checksum", "rados_ioctx_create2", MAPEXT),
    "librbd.so.1": ("rbd_compare_and_write",),
}


# Python 3.6 has to get far enough to report that it is too old.
@functools.lru_cache(maxsize=None)
def missing_functions():
    missing = ["{}.{}".format(kind, name) for (module, kind), names in BINDINGS.items() for name in names.split()
               if not hasattr(getattr(module, kind), name)]
    for file, names in LIBRARIES.items():
        try:
            library = ctypes.CDLL(file)
        except OSError:
            missing.append(file)
            continue
        missing += ["IoCtx::mapext" if name == MAPEXT else name for name in names if not hasattr(library, name)]
    return missing


def preflight(_):
    return {"daemons": list(mon_command("versions")["overall"]), "client": client_version(),
            "python": platform.python_version(), "missing": missing_functions()}
