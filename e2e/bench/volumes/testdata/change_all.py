"""Changes the same range of each object in all mirrored images of a pool, and can then take their mirror snapshots.

Usage: python3 -c SCRIPT POOL SEED OFFSET LENGTH SNAPSHOT, where OFFSET and LENGTH are in bytes, and SNAPSHOT is true or
false. The data only depends on SEED. It waits until the peer has the snapshots, and prints how many
nanoseconds that took from just before the snapshots, and their IDs by the image's name.
"""
import json
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import rados
import rbd

seed, offset, length, takes_snapshots = map(json.loads, sys.argv[2:])
data = random.Random(seed).randbytes(length)


def change(image):
    for start in range(0, image.size(), image.stat()["obj_size"]):
        image.write(data, start + offset)
    image.flush()


def has_arrived(image):
    """The peer releases the snapshot before when it has the newest. Looking at the copy would distort the measurement,
    because an image takes longer to open the more snapshots it has."""
    return not any(snapshot["mirror"]["mirror_peer_uuids"] for snapshot in list(image.list_snaps())[:-1])


with rados.Rados(conffile="") as cluster, cluster.open_ioctx(sys.argv[1]) as pool, ThreadPoolExecutor(20) as threads:
    names = rbd.RBD().list(pool)
    images = list(threads.map(lambda name: rbd.Image(pool, name), names))
    list(threads.map(change, images))
    began = time.monotonic_ns()
    snapshots = list(threads.map(rbd.Image.mirror_image_create_snapshot, images)) if takes_snapshots else []
    for image in images if takes_snapshots else []:
        while not has_arrived(image):
            if time.monotonic_ns() - began > 600e9:
                sys.exit("the snapshot of {} hasn't arrived".format(image.get_name()))
            time.sleep(0.01)
    elapsed = time.monotonic_ns() - began
    list(threads.map(rbd.Image.close, images))
    print(json.dumps({"elapsed": elapsed, "snapshots": dict(zip(names, snapshots))}))
