"""A client of an image of any size, for the benchmark of the downtime.

Usage: python3 -c SCRIPT fill|change|check|digest POOL IMAGE CHANGES

fill writes 64 chunks of 4 MiB at equal distances. change writes the block of 4 KiB with the number CHANGES, which
counts from 1. check fails unless the image has exactly the data of fill and of that many changes. digest prints a
checksum of the objects that librbd lists, which is how an admin would compare an image with its copy.
"""
import hashlib
import sys

import rados
import rbd

CHUNKS, CHUNK_SIZE, BLOCK_SIZE = 64, 4 << 20, 4 << 10


def data_at(offset, length):
    return hashlib.shake_128(str(offset).encode()).digest(length)


def chunk_offsets(image):
    return range(0, image.size(), image.size() // CHUNKS)


def block_offset(image, number):
    """Returns the place halfway to the next chunk. In a thin image, a change therefore creates an object."""
    offsets = chunk_offsets(image)
    return offsets[number] + offsets.step // 2


def stored_offsets(pool, image):
    """Returns where the image has objects. It lists the pool, so that it doesn't depend on the object map."""
    prefix, size = image.block_name_prefix() + ".", image.stat()["obj_size"]
    return [int(entry.key[len(prefix):], 16) * size for entry in pool.list_objects() if entry.key.startswith(prefix)]


def check(pool, image, changes):
    blocks = [block_offset(image, number) for number in range(1, changes + 1)]
    offsets = [*chunk_offsets(image), *blocks, *stored_offsets(pool, image)]
    for start in {offset - offset % CHUNK_SIZE for offset in offsets}:
        want = bytearray(data_at(start, CHUNK_SIZE) if start in chunk_offsets(image) else CHUNK_SIZE)
        for block in blocks:
            if start <= block < start + CHUNK_SIZE:
                want[block - start:block - start + BLOCK_SIZE] = data_at(block, BLOCK_SIZE)
        if image.read(start, CHUNK_SIZE) != want:
            sys.exit("the 4 MiB at offset {} have the wrong data".format(start))


def digest(image):
    extents, checksum = [], hashlib.sha256()
    image.diff_iterate(0, image.size(), None, lambda *extent: extents.append(extent), whole_object=True)
    for offset, length, exists in extents:
        if exists:
            checksum.update(str(offset).encode())
            checksum.update(image.read(offset, length))
    return checksum.hexdigest()


def main(verb, pool_name, name, changes):
    with rados.Rados(conffile="") as cluster, cluster.open_ioctx(pool_name) as pool, \
            rbd.Image(pool, name, read_only=verb in ("check", "digest")) as image:
        if verb == "fill":
            for offset in chunk_offsets(image):
                image.write(data_at(offset, CHUNK_SIZE), offset)
        elif verb == "change":
            offset = block_offset(image, int(changes))
            image.write(data_at(offset, BLOCK_SIZE), offset)
        elif verb == "digest":
            print(digest(image))
        else:
            check(pool, image, int(changes))


main(*sys.argv[1:])
