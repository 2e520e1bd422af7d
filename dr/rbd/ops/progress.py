"""What a caller needs to show the progress of long work. Its operations only read."""
import array
from collections.abc import Callable, Sequence

import rados
import rbd

from ops.execution import MAX_READERS, in_turns
from ops.objects import HEAD, ObjectMap, divide_rounding_up, scan_objects

MAX_OFFSETS = 4096
# Without an object map, each object costs a request to an OSD.
MAX_PROBES = 1024

# This has the bytes that each running restore has gone through, and their total, by the names of pool and image.
restores: dict[tuple[str, str], tuple[int, int]] = {}


def usage(pool: rados.Ioctx, name: str) -> dict[str, object]:
    """Returns the fields of the Go type Usage."""
    numbers: Sequence[int]
    with rbd.Image(pool, name, read_only=True) as image:
        object_size, object_map = image.stat()["obj_size"], ObjectMap(pool, image, 0)
        if object_map.state == "valid":
            # A list would need five times as much memory.
            numbers, weight = array.array("Q", object_map.numbers()), 1
        else:
            # File systems put their metadata at powers of two, which an even stride could hit every time.
            weight = divide_rounding_up(object_map.count, MAX_PROBES) | 1
            numbers = sorted(scan_objects(image, range(0, object_map.count, weight),
                                          lambda number, stat: number if stat(HEAD) else None))
    stride = max(1, divide_rounding_up(len(numbers), MAX_OFFSETS))
    return {"bytes": len(numbers) * weight * object_size,
            "offsets": [number * object_size for number in numbers[::stride]]}


def restore_in_turns(pool: rados.Ioctx, name: str, offsets: list[int], size: int, write: Callable[[int], None]) -> None:
    """Is in_turns for the pieces of a restore, which have the given size, and keeps restore_progress up to date."""
    try:
        for first in range(0, len(offsets), MAX_READERS):
            restores[pool.name, name] = first * size, len(offsets) * size
            in_turns(offsets[first:first + MAX_READERS], write)
    finally:
        restores.pop((pool.name, name), None)


def restore_progress(pool: rados.Ioctx, name: str) -> tuple[int, int]:
    return restores.get((pool.name, name), (0, 0))
