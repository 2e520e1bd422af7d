"""An application that keeps several images open, and writes 4 KiB to each of them in turn until its input ends.

Usage: python3 -c SCRIPT POOL IMAGE...

For each line of the input, it writes to all images once more, so that it has their locks. It then prints how many
nanoseconds each of the pauses since the last answer has lasted. A pause is a write that takes more than 100 ms.
"""
import contextlib
import json
import os
import select
import sys
import time

import rados
import rbd

MIN_PAUSE = 100_000_000


def write_in_turn(images: "list[rbd.Image]") -> "list[int]":
    durations = []
    for image in images:
        began = time.monotonic_ns()
        image.write(os.urandom(4 << 10), 0)
        image.flush()
        durations.append(time.monotonic_ns() - began)
        time.sleep(0.02)
    return [duration for duration in durations if duration > MIN_PAUSE]


def main(pool_name: str, *names: str) -> None:
    with rados.Rados(conffile="") as cluster, cluster.open_ioctx(pool_name) as pool, contextlib.ExitStack() as stack:
        images = [stack.enter_context(rbd.Image(pool, name)) for name in names]
        pauses: "list[int]" = []
        while True:
            is_asked = bool(select.select([sys.stdin], [], [], 0)[0])
            if is_asked and not sys.stdin.readline():
                return
            pauses += write_in_turn(images)
            if is_asked:
                print(json.dumps(pauses), flush=True)
                pauses = []


main(*sys.argv[1:])
