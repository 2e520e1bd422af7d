"""Listing and describing images, including their snapshots, mirroring state, clients and metadata.

The only operation in this module that writes is set_metadata.
"""
import contextlib
import threading
from typing import Optional

import rados
import rbd

from ops import connection
from ops.connection import own_clients
from ops.encoding import Decoder
from ops.execution import Failure, in_parallel, run_program
from ops.mirror_status import report_of
from ops.objects import object_set_size
from ops.omaps import entries_below, omap_entries
from ops.restrictions import restrictions_of
from ops.set_labels import label_of
from ops.trash_entries import trash_entries

FEATURES = {"deep-flatten": rbd.RBD_FEATURE_DEEP_FLATTEN, "non-primary": rbd.RBD_FEATURE_NON_PRIMARY,
            "journaling": rbd.RBD_FEATURE_JOURNALING, "exclusive-lock": rbd.RBD_FEATURE_EXCLUSIVE_LOCK}
MIRROR_STATES = {rbd.RBD_MIRROR_IMAGE_ENABLED: "enabled", rbd.RBD_MIRROR_IMAGE_DISABLING: "disabling"}
# This list is indexed by the values of librbd's enum.
SNAPSHOT_STATES = ["primary", "demoted", "non-primary", "demoted"]
# The image can be in the other cluster, so its map options are cut short.
MAX_MAP_OPTIONS = 4096


def describe(pool, name):
    """Returns the fields of the Go type Image, or an empty result if the image doesn't exist."""
    # rbd-mirror can remove or replace the image while we read it, so try up to three times.
    for is_last_attempt in (False, False, True):
        try:
            image = rbd.Image(pool, name, read_only=True)
        except rbd.ImageNotFound:
            return {}
        with image:
            try:
                return describe_image(pool, image)
            except (rbd.ImageNotFound, rbd.InvalidArgument) as error:
                if is_last_attempt:
                    raise Failure(str(error))


def describe_image(pool, image):
    snapshots = list(image.list_snaps())
    description = {
        "id": image.id(), "create_timestamp": image.create_timestamp().ctime(), "size": image.size(),
        "period": object_set_size(image), "stripe_count": image.stripe_count(),
        "features": [name for name, bit in FEATURES.items() if image.features() & bit],
        "op_features": ["clone-child"] if image.op_features() & rbd.RBD_OPERATION_FEATURE_CLONE_CHILD else [],
        "snapshots": [describe_snapshot(image, snapshot) for snapshot in snapshots
                      if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_MIRROR],
        "user_snapshots": [{"id": snapshot["id"], "name": snapshot["name"]} for snapshot in snapshots
                           if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER],
        "restrictions": restrictions_of(pool, image.id()),
        "map_options": metadata_value(image, "conf_rbd_default_map_options")[:MAX_MAP_OPTIONS],
        "set_label": label_of(pool, image),
    }
    if image.data_pool_id() != pool.get_pool_id():
        description["data_pool"] = connection.cluster.pool_reverse_lookup(image.data_pool_id())
    try:
        parent = image.get_parent_image_spec()
        description["parent"] = {"pool": parent["pool_name"], "image": parent["image_name"]}
    except rbd.ImageNotFound:
        pass
    info = image.mirror_image_get_info()
    if info["state"] in MIRROR_STATES:
        uses_snapshots = image.mirror_image_get_mode() == rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT
        states = [entry["namespace"]["state"] for entry in description["snapshots"]]
        # Ceph also derives the primary flag from the newest snapshot, but it reads the snapshots again, so its answer
        # may not match our list.
        is_primary = states[-1] == "primary" if states else bool(info["primary"])
        description["mirroring"] = {"state": MIRROR_STATES[info["state"]], "global_id": info["global_id"],
                              "mode": "snapshot" if uses_snapshots else "journal", "primary": is_primary}
        if not is_primary:
            description["report"] = report_of(pool, info)
            description["watchers"] = sorted("{id}/{cookie}".format(**entry) for entry in image.watchers_list()
                                             if "client.{id}".format(**entry) not in own_clients)
            description["progress"] = max((snapshot["mirror"]["last_copied_object_number"] for snapshot in snapshots
                                           if snapshot.get("mirror") and not snapshot["mirror"]["complete"]), default=0)
        elif states:
            links = [snapshot["mirror"]["mirror_peer_uuids"] for snapshot in snapshots if snapshot.get("mirror")]
            description["unlinked"] = not links[-1]
            description["awaited"] = any(links[:-1])
    return description


def describe_snapshot(image, snapshot):
    mirror = snapshot["mirror"]
    namespace = {"state": SNAPSHOT_STATES[mirror["state"]], "complete": bool(mirror["complete"])}
    if mirror["state"] >= rbd.RBD_SNAP_MIRROR_STATE_NON_PRIMARY:
        namespace.update(primary_mirror_uuid=mirror["primary_mirror_uuid"], primary_snap_id=mirror["primary_snap_id"])
    return {"id": snapshot["id"], "name": snapshot["name"], "size": snapshot["size"], "namespace": namespace,
            "timestamp": image.get_snap_timestamp(snapshot["id"]).ctime()}


def mirror_snapshots(image):
    return [snapshot for snapshot in image.list_snaps() if snapshot.get("mirror")]


def report(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return report_of(pool, image.mirror_image_get_info())


def descendants(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return ["/".join(filter(None, (child["pool"], child["pool_namespace"], child["image"])))
                for child in image.list_descendants() if not child["trash"]]


# The kernel numbers its watches from here (CEPH_LINGER_ID_START), whereas librbd uses memory addresses.
FIRST_KERNEL_WATCH = 0xffff << 48
# This caches the words in the output of rados listwatchers, which include the client names of the mirror daemons.
mirror_daemons = set()
mirror_daemons_lock = threading.Lock()


def clients(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return clients_of(pool, image)


def clients_of(pool, image):
    watchers = [{"address": entry["addr"], "name": "client.{}".format(entry["id"]), "watch": entry["cookie"]}
                for entry in image.watchers_list()]
    watchers = [watcher for watcher in watchers if watcher["name"] not in own_clients]
    # Like librbd, we recognize mirror daemons by their watch on the rbd_mirroring object. The bindings can't list the
    # watchers of an object, so this needs the rados program.
    with mirror_daemons_lock:
        if any(watcher["watch"] < FIRST_KERNEL_WATCH and watcher["name"] not in mirror_daemons for watcher in watchers):
            mirror_daemons.update(run_program(["rados", "--pool", pool.name, "listwatchers", "rbd_mirroring"]).split())
        return [dict(watcher, isMirror=watcher["name"] in mirror_daemons) for watcher in watchers]


def images(pool):
    found = []
    for namespace in [""] + rbd.RBD().namespace_list(pool):
        pool.set_namespace(namespace)
        names = {image["id"]: image["name"] for image in rbd.RBD().list2(pool)}
        for image_id, info in rbd.RBD().mirror_image_info_list(pool):
            if image_id in names:
                found.append({"namespace": namespace, "name": names[image_id], "globalID": info["global_id"],
                              "isPrimary": bool(info["primary"])})
    return found


def image_ids(pool: rados.Ioctx, prefixes: Optional[list[str]] = None) -> dict[str, str]:
    if not prefixes:
        return {image["name"]: image["id"] for image in rbd.RBD().list2(pool)}
    entries = entries_below(pool, "rbd_directory", ["name_" + prefix for prefix in prefixes])
    # The ID follows its length, which takes four bytes.
    return {key.removeprefix("name_"): value[4:].decode() for key, value in entries}


def deletions(pool, name):
    """Returns the entries of the trash that had this name. It doesn't open any image."""
    return [entry for entry in trash_entries(pool) if entry["name"] == name]


def image_versions(pool):
    """Returns a string for each mirrored image that changes whenever its header, mirroring state or daemon does."""
    # librbd keeps the mirroring state of each image in this omap, and its size, features and snapshots in its header.
    states = dict(omap_entries(pool, "rbd_mirroring", "image_"))
    mirrored = [image for image in rbd.RBD().list2(pool) if "image_" + image["id"] in states]

    def versions_in(share):
        found = []
        with connection.cluster.open_ioctx(pool.name) as own_pool:
            for image in share:
                with contextlib.suppress(rados.ObjectNotFound):
                    own_pool.stat("rbd_header." + image["id"])
                    mirroring = states["image_" + image["id"]]
                    # rbd-mirror notes here which of its instances has the image, and a restart begins a new one.
                    instance = states.get("image_map_" + Decoder(mirroring).fields().text(), b"")
                    state = (mirroring + instance).hex()
                    version = "{} {} {}".format(image["id"], own_pool.get_last_version(), state)
                    found.append((image["name"], version))
        return found

    return dict(in_parallel(mirrored, versions_in))


def transfers(_):
    """Counts the copies in all pools whose newest mirror snapshot is incomplete."""
    count = 0
    for pool_name in connection.cluster.list_pools():
        with connection.cluster.open_ioctx(pool_name) as pool:
            try:
                is_mirrored = rbd.RBD().mirror_mode_get(pool) != rbd.RBD_MIRROR_MODE_DISABLED
            except rbd.Error:
                # The pool can't hold images.
                continue
            if not is_mirrored:
                continue
            for entry in images(pool):
                pool.set_namespace(entry["namespace"])
                snapshots = [] if entry["isPrimary"] else describe(pool, entry["name"]).get("snapshots")
                if snapshots and not snapshots[-1]["namespace"]["complete"]:
                    count += 1
    return count


def metadata_value(image, key):
    # metadata_list can return the value of another key (findings/rbd-python-shifts-image-metadata.sh).
    try:
        return image.metadata_get(key)
    except KeyError:
        return ""


def metadata(pool, namespace, name, keys):
    pool.set_namespace(namespace)
    with rbd.Image(pool, name, read_only=True) as image:
        return {key: metadata_value(image, key) for key in keys}


def set_metadata(pool, name, key, value):
    """Sets one key in the metadata of an image, or removes the key if the value is empty.

    This is a single write to the image's header, so a kill leaves either the old value or the new one.
    """
    with rbd.Image(pool, name) as image:
        if value:
            image.metadata_set(key, value)
        elif metadata_value(image, key):
            image.metadata_remove(key)
