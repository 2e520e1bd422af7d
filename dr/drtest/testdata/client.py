"""A client of an image, for the tests with real Ceph. Each object of the image repeats a short label.

Usage: python3 -c SCRIPT VERB POOL IMAGE, where VERB is read, read-with-lock, write, write-late, write-delayed,
write-into-all, flag, trim, zero-and-punch, map, unmap, invalidate-map or remove-snapshot. The labels are a JSON list,
in which null leaves an object as it is. For map and unmap, the input is the number of an object, and for
remove-snapshot it is the ID of a snapshot.
"""
import json
import struct
import sys

import rados
import rbd

verb, pool_name, name = sys.argv[1:]
with rados.Rados(conffile="") as cluster, cluster.open_ioctx(pool_name) as pool, \
        rbd.Image(pool, name, read_only=verb not in ("write", "trim", "zero-and-punch", "read-with-lock",
                                                         "remove-snapshot")) as image:
    size = image.stat()["obj_size"]

    def encode(label):
        return label.encode().ljust(16) * (size // 16) if label else bytes(size)

    if verb == "flag":
        # A primary image has this feature until the last step of its promotion.
        flag = rbd.RBD_FEATURE_NON_PRIMARY
        pool.execute("rbd_header." + image.id(), "rbd", "set_features", struct.pack("<QQ", flag, flag))
        sys.exit()

    if verb in ("map", "unmap"):
        number = json.load(sys.stdin)
        arguments = struct.pack("<QQBB", number, number + 1, verb == "map", 0)
        pool.execute("rbd_object_map." + image.id(), "rbd", "object_map_update", arguments)
        sys.exit()

    if verb == "invalidate-map":
        flag = rbd.RBD_FLAG_OBJECT_MAP_INVALID
        pool.execute("rbd_header." + image.id(), "rbd", "set_flags", struct.pack("<QQ", flag, flag))
        sys.exit()

    if verb == "remove-snapshot":
        image.remove_snap_by_id(json.load(sys.stdin))
        sys.exit()

    if verb == "trim":
        image.discard(0, 8 * size)
        sys.exit()

    if verb in ("read", "read-with-lock"):
        if verb == "read-with-lock":
            # Like the kernel, a client that holds the exclusive lock believes the object map.
            image.lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE)
        data = image.read(0, image.size())
        objects = [data[offset:offset + size] for offset in range(0, len(data), size)]
        labels = [piece[:16].decode(errors="replace").strip(" \0") for piece in objects]
        print(json.dumps([label if encode(label) == piece else "garbage" for label, piece in zip(labels, objects)]))
        sys.exit()

    data_pool = cluster.open_ioctx2(image.data_pool_id())
    if verb == "write-late":
        # Like the kernel, this client writes to the objects although the image is no longer primary.
        data_pool.set_self_managed_snap_write([snapshot["id"] for snapshot in image.list_snaps()])
    if verb in ("write-delayed", "zero-and-punch"):
        # A node that was cut off for a while doesn't know the newest snapshot, so its write lands inside of it.
        data_pool.set_self_managed_snap_write([snapshot["id"] for snapshot in image.list_snaps()][:-1])
    if verb == "zero-and-punch":
        # The first object gets a delayed write of 4 KiB of zeros, and the image a hole from 64 KiB to 192 KiB.
        data_pool.write("{}.{:016x}".format(image.block_name_prefix(), 0), bytes(4 << 10), 256 << 10)
        image.discard(64 << 10, 128 << 10)
        sys.exit()
    for number, label in enumerate(json.load(sys.stdin)):
        if label is None:
            continue
        if verb != "write":
            # Without any snapshots, as for write-into-all, the write changes those that share the object.
            data_pool.write("{}.{:016x}".format(image.block_name_prefix(), number), encode(label))
            if image.features() & rbd.RBD_FEATURE_OBJECT_MAP:
                # The kernel also marks the object as changed.
                arguments = struct.pack("<QQBB", number, number + 1, 1, 0)
                pool.execute("rbd_object_map." + image.id(), "rbd", "object_map_update", arguments)
        else:
            image.write(encode(label), number * size)
