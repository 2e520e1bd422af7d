"""A client of many images, for the benchmark of failovers of a whole site.

Usage: python3 -c SCRIPT write|check POOL

The input maps the name of each image to a list of writes, each with a seed, an offset and a length. write makes these
writes. check fails unless the image has exactly the data that they leave in an empty image.
"""
import concurrent.futures
import json
import random
import sys

import rados
import rbd

CHUNK_SIZE = 4 << 20


def data_of(write):
    return random.Random(json.dumps(write, sort_keys=True)).randbytes(write["length"])


def check(image, name, writes):
    by_chunk = {}
    for write in writes:
        by_chunk.setdefault(write["offset"] // CHUNK_SIZE, []).append(write)
    for start in range(0, image.size(), CHUNK_SIZE):
        want = bytearray(CHUNK_SIZE)
        # No write crosses the end of a chunk.
        for write in by_chunk.get(start // CHUNK_SIZE, []):
            want[write["offset"] - start:write["offset"] - start + write["length"]] = data_of(write)
        if image.read(start, CHUNK_SIZE) != want:
            sys.exit("the 4 MiB at offset {} of {} have the wrong data".format(start, name))


def main(verb, pool_name):
    def visit(name, writes):
        with rbd.Image(pool, name, read_only=verb == "check") as image:
            if verb == "check":
                check(image, name, writes)
                return
            for write in writes:
                image.write(data_of(write), write["offset"])

    images = json.load(sys.stdin)
    with rados.Rados(conffile="") as cluster, cluster.open_ioctx(pool_name) as pool, \
            concurrent.futures.ThreadPoolExecutor(16) as threads:
        list(threads.map(visit, images.keys(), images.values()))


main(*sys.argv[1:])
