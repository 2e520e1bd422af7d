"""A forced failover by hand, with which the benchmark compares the plugin.

Usage: python3 -c SCRIPT POOL THREADS true|false

The input is a list of promotions, as forced_by_hand_test.go describes them. The last argument says whether the link is
cut. The output has the nanoseconds until each image was done, which don't include the time to connect.
"""
import concurrent.futures
import json
import os
import pathlib
import signal
import sys
import time
from typing import Any

import rados
import rbd


def require(answer: "tuple[int, bytes, str]") -> None:
    code, _, message = answer
    if code != 0:
        sys.exit(message)


def replace_mirror_daemon(cluster: rados.Rados, pool: rados.Ioctx, name: str) -> None:
    """Kills rbd-mirror, which starts again, and ends its watches, for which each promotion would have to wait."""
    with rbd.Image(pool, name, read_only=True) as image:
        addresses = [watcher["addr"] for watcher in image.watchers_list()]
    os.kill(int(pathlib.Path("/run/rbd-mirror.pid").read_text()), signal.SIGKILL)
    for address in addresses:
        request = {"prefix": "osd blocklist", "blocklistop": "add", "addr": address}
        require(cluster.mon_command(json.dumps(request), b""))
    cluster.wait_for_latest_osdmap()


def read_ranges(pool: rados.Ioctx, promotion: "dict[str, Any]") -> "dict[int, bytes]":
    if "ranges" not in promotion:
        return {}
    with rbd.Image(pool, promotion["source"], read_only=True) as source:
        if "snapshot" in promotion:
            source.set_snap_by_id(promotion["snapshot"])
        return {each["offset"]: source.read(each["offset"], each["length"]) for each in promotion["ranges"]}


def promote(cluster: rados.Rados, pool: rados.Ioctx, promotion: "dict[str, Any]") -> None:
    # The promotion deletes the snapshots of an interrupted transfer.
    clone = "saved-" + promotion["image"] if promotion.get("clones") else None
    if clone:
        rbd.RBD().clone(pool, promotion["source"], promotion["snapshot"], pool, clone,
                        features=rbd.RBD_FEATURE_LAYERING, clone_format=2)
    saved = {} if clone else read_ranges(pool, promotion)
    with rbd.Image(pool, promotion["image"]) as image:
        image.mirror_image_promote(True)
    if clone:
        saved = read_ranges(pool, {"source": clone, "ranges": promotion["ranges"]})
    if saved:
        with rbd.Image(pool, promotion["image"]) as image:
            for offset, data in saved.items():
                image.write(data, offset)
            image.flush()
            image.mirror_image_create_snapshot()
    level = "{}/{}".format(pool.name, promotion["image"])
    request = {"prefix": "rbd mirror snapshot schedule add", "level_spec": level, "interval": "1d"}
    require(cluster.mgr_command(json.dumps(request), b""))


def main(pool_name: str, thread_count: str, is_cut: str) -> None:
    def timed(promotion: "dict[str, Any]") -> int:
        promote(cluster, pool, promotion)
        return time.monotonic_ns() - began

    promotions = json.load(sys.stdin)
    with rados.Rados(conffile="") as cluster, cluster.open_ioctx(pool_name) as pool, \
            concurrent.futures.ThreadPoolExecutor(int(thread_count)) as threads:
        began = time.monotonic_ns()
        if is_cut == "true":
            replace_mirror_daemon(cluster, pool, promotions[0]["image"])
        print(json.dumps(list(threads.map(timed, promotions))))


main(*sys.argv[1:])
