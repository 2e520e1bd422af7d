"""Operations on RBD images that the rbd command lacks. They run in Rook's toolbox, with Ceph's own bindings.

Usage: python3 - OPERATION POOL [ARGUMENT...] <script.py
The result is JSON on the standard output. script.go documents each operation.
"""
import concurrent.futures
import fcntl
import json
import os
import struct
import sys
import time

import rados
import rbd

DELETE_DELAY = "rbd_mirroring_delete_delay"
# The metadata key that marks a saved snapshot as complete.
SAVED = "rook-clusterset.io/saved-snapshot"
HEAD = rados.LIBRADOS_SNAP_HEAD
THREADS = 8


def mon_command(prefix, **arguments):
    code, output, message = cluster.mon_command(json.dumps(dict(arguments, prefix=prefix, format="json")), b"")
    if code != 0:
        sys.exit("ceph {}: {}".format(prefix, message))
    return json.loads(output)


def images():
    found = []
    for namespace in [""] + rbd.RBD().namespace_list(pool):
        pool.set_namespace(namespace)
        names = {image["id"]: image["name"] for image in rbd.RBD().list2(pool)}
        for image_id, info in rbd.RBD().mirror_image_info_list(pool):
            if image_id in names:
                found.append({"namespace": namespace, "name": names[image_id], "globalID": info["global_id"],
                              "isPrimary": bool(info["primary"])})
    return found


def delete_delay(name=None):
    if name:
        with rbd.Image(pool, name, read_only=True) as image:
            options = list(image.config_list())
    else:
        options = list(rbd.RBD().config_list(pool))
    for option in options:
        if option["name"] == DELETE_DELAY and option["source"] != rbd.RBD_CONFIG_SOURCE_CONFIG:
            return {"seconds": int(option["value"]), "isSet": True}
    # This client doesn't get the options of the mirror daemon, so it has to look them up.
    values = {entry["section"]: entry["value"] for entry in mon_command("config dump") if entry["name"] == DELETE_DELAY}
    for section in ("client.rbd-mirror.a", "client.rbd-mirror", "client", "global"):
        if section in values:
            return {"seconds": int(values[section]), "isSet": True}
    return {"seconds": 0, "isSet": False}


def space_of(image):
    extents = []
    image.diff_iterate(0, image.size(), None, lambda offset, length, exists: extents.append(length), whole_object=True)
    stats = next(entry for entry in mon_command("df")["pools"] if entry["id"] == image.data_pool_id())
    available = stats["stats"]["max_avail"]
    quota = mon_command("osd pool get-quota", pool=stats["name"])["quota_max_bytes"]
    if quota:
        available = min(available, max(0, quota - stats["stats"]["stored"]))
    return {"used": sum(extents), "dataPool": stats["name"], "available": available}


def space(name):
    with rbd.Image(pool, name, read_only=True) as image:
        return space_of(image)


def scan(image, visit):
    """Calls visit(number, stat) for each data object of the image, and returns the results that aren't None.

    stat(snapshot) returns the version and the modification time that the object has in a snapshot, or None if it
    doesn't exist there. This compares snapshots without reading their data.
    """
    object_size, width = image.stat()["obj_size"], image.stripe_count()
    size = max([image.size()] + [snapshot["size"] for snapshot in image.list_snaps()])
    count = -(-size // (object_size * width)) * width
    prefix, data_pool = image.block_name_prefix(), image.data_pool_id()

    def scan_part(first):
        with cluster.open_ioctx2(data_pool) as data:
            def stat(snapshot):
                data.set_read(snapshot)
                try:
                    _, modified = data.stat("{}.{:016x}".format(prefix, number))
                except rados.ObjectNotFound:
                    return None
                return data.get_last_version(), time.mktime(modified)

            results = []
            for number in range(first, count, THREADS):
                result = visit(number, stat)
                if result is not None:
                    results.append(result)
            return results

    with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
        return [result for part in threads.map(scan_part, range(THREADS)) for result in part]


def objects_changed_since(image, snapshot):
    return scan(image, lambda number, stat: number if stat(snapshot) != stat(HEAD) else None)


def changed(name, snapshot):
    with rbd.Image(pool, name, read_only=True) as image:
        return bool(objects_changed_since(image, int(snapshot)))


def compare(name, complete, incomplete):
    complete, incomplete = int(complete), int(incomplete)
    with rbd.Image(pool, name, read_only=True) as image:
        # The mirror daemon writes this object just before it copies data, so both times come from the same clock.
        try:
            began = time.mktime(pool.stat("rbd_mirror_snapshot.{}.{}.0".format(image.id(), incomplete))[1])
        except rados.ObjectNotFound:
            began = None

        def visit(_, stat):
            old, new = stat(complete), stat(incomplete)
            facts = set()
            if old is not None:
                facts.add("completeHasData")
            # The second look rules out a write between the two reads.
            if stat(HEAD) != new and stat(incomplete) == new:
                facts.add("headDiffers")
            if old != new:
                if new is None or began is None or new[1] == began:
                    facts.add("changedAtUnknownTime")
                else:
                    facts.add("changedBeforeCopy" if new[1] < began else "changedDuringCopy")
            return facts or None

        return {fact: True for facts in scan(image, visit) for fact in facts}


def saved(name):
    try:
        with rbd.Image(pool, name, read_only=True) as image:
            return json.loads(dict(image.metadata_list()).get(SAVED, "null"))
    except rbd.ImageNotFound:
        return None


def remove_image(name):
    try:
        rbd.RBD().remove(pool, name)
    except rbd.ImageNotFound:
        pass


def save(name, target, record):
    snapshot = json.loads(record)["snapshot"]
    remove_image(target)
    with rbd.Image(pool, name, read_only=True) as image:
        options = {"features": rbd.RBD_FEATURE_LAYERING}
        if image.data_pool_id() != pool.get_pool_id():
            options["data_pool"] = cluster.pool_reverse_lookup(image.data_pool_id())
        try:
            rbd.RBD().clone(pool, name, snapshot, pool, target, clone_format=2, **options)
        except (rbd.InvalidArgument, rbd.FunctionNotSupported):
            # Ceph 18 can't clone a mirror snapshot, and no release can clone an image without the feature layering.
            image.set_snap_by_id(snapshot)
            # One copy runs at a time, so that each sees the space which the others have taken.
            fcntl.flock(os.open("/", os.O_RDONLY), fcntl.LOCK_EX)
            room = space_of(image)
            if room["used"] > room["available"] * 0.9:
                sys.exit("a copy needs {used} bytes, but pool {dataPool} has only {available} free".format(**room))
            image.copy(pool, target, **options)
    with rbd.Image(pool, name, read_only=True) as image:
        if snapshot not in [entry["id"] for entry in image.list_snaps()]:
            sys.exit("rbd-mirror has removed the snapshot in the meantime")
    with rbd.Image(pool, target) as image:
        image.metadata_set(SAVED, record)


# librbd and the kernel find an image through the object rbd_id.NAME. Ceph refuses to rename an image that isn't
# primary, so hide and reveal move only that object. The directory of the pool keeps the name.
def hide(name, alias):
    pool.write_full("rbd_id." + alias, pool.read("rbd_id." + name))
    pool.remove_object("rbd_id." + name)


def reveal(name, alias):
    try:
        pointer = pool.read("rbd_id." + alias)
    except rados.ObjectNotFound:
        return
    with rbd.Image(pool, alias, read_only=True) as image:
        if {"id": image.id(), "name": name} in list(rbd.RBD().list2(pool)):
            pool.write_full("rbd_id." + name, pointer)
    pool.remove_object("rbd_id." + alias)


def mirror_snapshots(image):
    return [snapshot for snapshot in image.list_snaps() if snapshot.get("mirror")]


def promote(name, newest, is_complete):
    expected = (int(newest), is_complete == "true")

    def check_unchanged(image):
        try:
            copies = [(snapshot["id"], snapshot["mirror"]["complete"]) for snapshot in mirror_snapshots(image)
                      if snapshot["mirror"]["primary_mirror_uuid"]]
        except rbd.ImageNotFound:
            # The promotion has removed a snapshot while they were listed.
            return
        if any(copy > expected for copy in copies):
            print("rbd-mirror has received more data in the meantime", file=sys.stderr, flush=True)
            # Only the end of the process stops a promotion. It still waits for the daemon, so it hasn't rolled back.
            os._exit(1)

    with rbd.Image(pool, name) as image, concurrent.futures.ThreadPoolExecutor(1) as thread:
        check_unchanged(image)
        promotion = thread.submit(image.mirror_image_promote, True)
        while concurrent.futures.wait([promotion], timeout=0.2).not_done:
            with rbd.Image(pool, name, read_only=True) as current:
                check_unchanged(current)
        promotion.result()


def end_promotion(name):
    # This is the last step of Ceph's own promotion. No function of librbd repeats it.
    with rbd.Image(pool, name, read_only=True) as image:
        features_and_mask = struct.pack("<QQ", 0, rbd.RBD_FEATURE_NON_PRIMARY)
        pool.execute("rbd_header." + image.id(), "rbd", "set_features", features_and_mask)


def replace_snapshots_of(image):
    # Ceph only takes a snapshot if the pool sends to a peer.
    sends = any(peer["direction"] != rbd.RBD_MIRROR_PEER_DIRECTION_RX for peer in rbd.RBD().mirror_peer_list(pool))
    kept = image.mirror_image_create_snapshot() if sends else mirror_snapshots(image)[-1]["id"]
    for snapshot in mirror_snapshots(image):
        if snapshot["id"] < kept:
            image.remove_snap_by_id(snapshot["id"])


def replace_snapshots(name):
    with rbd.Image(pool, name) as image:
        replace_snapshots_of(image)


def restore(name, source_name):
    with rbd.Image(pool, name) as image, rbd.Image(pool, source_name) as source:
        record = json.loads(source.metadata_get(SAVED))
        size, width = record["size"], image.stripe_count()
        period = image.stat()["obj_size"] * width
        image.resize(size)
        if image.features() & rbd.RBD_FEATURE_OBJECT_MAP:
            # A rollback that was killed leaves an object map that doesn't match the objects.
            image.rebuild_object_map()
        offsets = range(0, size, period)
        if record["snapshot"] in [snapshot["id"] for snapshot in image.list_snaps()]:
            numbers = objects_changed_since(image, record["snapshot"])
            offsets = sorted({number // width * period for number in numbers if number // width * period < size})

        def restore_at(offset):
            length = min(period, size - offset)
            available = min(length, max(0, source.size() - offset))
            data = (source.read(offset, available) if available else b"").ljust(length, b"\0")
            if data == image.read(offset, length):
                return
            if data == bytes(length):
                image.write_zeroes(offset, length)
            else:
                image.write(data, offset)

        with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
            list(threads.map(restore_at, offsets))
        image.flush()
        # The older snapshots have data that the volume never had, and a resync would copy them first.
        replace_snapshots_of(image)
        source.metadata_remove(SAVED)


OPERATIONS = [
    images, delete_delay, space, changed, compare, saved, save, hide, reveal, promote, end_promotion, restore,
    replace_snapshots, remove_image,
]

try:
    with rados.Rados(conffile="") as cluster, cluster.open_ioctx(sys.argv[2]) as pool:
        operation = next(function for function in OPERATIONS if function.__name__ == sys.argv[1])
        print(json.dumps(operation(*sys.argv[3:])))
except (rados.Error, rbd.Error) as error:
    sys.exit(str(error))
