"""Finding out whether the clients of an image answer, before its exclusive lock is requested.

librbd keeps asking the owner for that lock, and blocklists it once its watch has expired. Whoever holds the lock also
waits for all other watchers, the peer's rbd-mirror included, while the application can't write.
"""
from __future__ import annotations

import ctypes
import errno
import json
import struct
from typing import NamedTuple

import rados
import rbd

from ops import connection
from ops.encoding import Decoder, encode_struct
from ops.execution import Failure
from ops.images import FIRST_KERNEL_WATCH
from ops.native import check_code, native

# librados rounds this down to whole seconds.
ANSWER_TIMEOUT_MS = 2000
# librbd and the kernel acknowledge an operation that they don't know, and do nothing else. An empty message would make
# them read the header again.
NO_OPERATION = encode_struct(1, struct.pack("<I", 0xffffffff))


class Answers(NamedTuple):
    """What the clients of an image have shown. mapping is the address of the application's client, or is empty."""
    is_owner_silent: bool
    is_watcher_silent: bool
    mapping: str


def notify(pool: rados.Ioctx, image_id: str) -> tuple[dict[int, int], set[int]]:
    """Returns the watch of each client that answers, by the client's number, and the numbers of the others.

    The bindings don't say who has answered.
    """
    library = native().rados
    reply, length = ctypes.c_void_p(), ctypes.c_size_t()
    with native().pool(pool.get_pool_id()) as handle:
        code = library.rados_notify2(handle, b"rbd_header." + image_id.encode(), NO_OPERATION, len(NO_OPERATION),
                                     ctypes.c_uint64(ANSWER_TIMEOUT_MS), ctypes.byref(reply), ctypes.byref(length))
    decoder = Decoder(ctypes.string_at(reply, length.value))
    library.rados_buffer_free(reply)
    if code != -errno.ETIMEDOUT or not length.value:
        check_code(code, "ask the clients of the image")
    answering = {}
    for _ in range(decoder.number()):
        client, watch = struct.unpack("<QQ", decoder.take(16))
        answering[client] = watch
        decoder.take(decoder.number())
    return answering, {struct.unpack("<QQ", decoder.take(16))[0] for _ in range(decoder.number())}


def ask_clients(pool: rados.Ioctx, name: str) -> Answers:
    # An image that is already open doesn't learn that its lock has changed hands.
    with rbd.Image(pool, name, read_only=True) as image:
        lockers = dict(image.list_lockers()).get("lockers", ())
        kernels = [watcher["addr"] for watcher in image.watchers_list() if watcher["cookie"] >= FIRST_KERNEL_WATCH]
        answering, silent = notify(pool, image.id())
    is_kernel_answering = any(watch >= FIRST_KERNEL_WATCH for watch in answering.values())
    for client, cookie, address in lockers:
        # Other cookies are those of advisory locks, which librbd never breaks.
        if not cookie.startswith("auto "):
            continue
        owner, is_kernel = int(client.split(".")[1]), int(cookie.split()[1]) >= FIRST_KERNEL_WATCH
        # A killed agent or mgr leaves its lock behind, and an idle application has no reason to break it.
        is_abandoned = not is_kernel and owner not in silent and is_kernel_answering
        if owner not in answering and not is_abandoned:
            return Answers(True, True, address)
        if is_kernel or not kernels:
            return Answers(False, bool(silent), address)
    return Answers(False, bool(silent), next(iter(kernels), ""))


def is_owner_silent(pool: rados.Ioctx, name: str) -> bool:
    return ask_clients(pool, name).is_owner_silent


def fail_unless_answering(pool: rados.Ioctx, name: str, needs_all_watchers: bool) -> str:
    """Raises a Failure if requesting the image's lock would harm its application, and otherwise returns the mapping."""
    answers = ask_clients(pool, name)
    if answers.is_owner_silent:
        raise Failure("the client at {} holds the lock of image {} and doesn't answer".format(answers.mapping, name),
                      errno.EHOSTDOWN)
    if answers.is_watcher_silent and needs_all_watchers:
        raise Failure("a client of image {} doesn't answer".format(name), errno.EHOSTUNREACH)
    return answers.mapping


def blocklisted(_: None) -> list[str]:
    """Returns the addresses in the blocklist, without its ranges."""
    request = json.dumps({"prefix": "osd blocklist ls", "format": "json"})
    code, output, message = connection.cluster.mon_command(request, b"")
    if code != 0:
        raise Failure("ceph osd blocklist ls: " + message, -code)
    # The ranges can follow as a second document.
    entries = json.JSONDecoder().raw_decode(output.decode().lstrip())[0]
    return [entry["addr"] for entry in (entries["blocklist"] if isinstance(entries, dict) else entries)]
