"""Plays the application of the disaster demo. Usage: disk.py IMAGE write TEXT, or disk.py IMAGE read."""
import collections
import hashlib
import signal
import sys

import rados
import rbd

BLOCK_SIZE = 4096


def write(image, text):
    block = text.encode()[:BLOCK_SIZE].ljust(BLOCK_SIZE)
    image.write(block * (image.size() // BLOCK_SIZE), 0)
    image.flush()


def show(image):
    data = image.read(0, image.size())
    blocks = collections.Counter(data[start:start + BLOCK_SIZE] for start in range(0, len(data), BLOCK_SIZE))
    for block, count in blocks.most_common():
        print("{:5} blocks: {}".format(count, block.strip(b"\0 ").decode(errors="replace") or "(zeros)"))
    print("SHA-256", hashlib.sha256(data).hexdigest())


def main(name, verb, *words):
    with rados.Rados(conffile="") as cluster, cluster.open_ioctx("pool") as pool:
        with rbd.Image(pool, name, read_only=verb == "read") as image:
            if verb == "write":
                write(image, " ".join(words))
            show(image)


# Python would answer Ctrl-C with a stack trace.
signal.signal(signal.SIGINT, signal.SIG_DFL)
try:
    main(*sys.argv[1:])
except (rados.Error, rbd.Error) as error:
    sys.exit(str(error))
