"""Reading what the mirror daemons have reported about the images of a pool.

This asks the OSD directly, because each of the three functions of the bindings has a fault:

- mirror_image_get_status frees memory that nobody has initialized if its request fails, which can crash the process.
- mirror_image_status_summary counts a copy as unknown unless the peer reports on it too, so in a one-way mirror it
  never counts any.
- mirror_image_status_list replaces the description of the state "unknown", which is how a demotion is confirmed, with
  that of a missing report.
"""
import errno
import struct
from typing import Any, Mapping

import rados
import rbd

from ops.encoding import Decoder, encode_text
from ops.omaps import MAX_OMAP

# This list is indexed by the values of librbd's enum.
STATES = ["unknown", "error", "syncing", "starting_replay", "replaying", "stopping_replay", "stopped"]
# librbd gives this answer for an image about which no daemon has reported.
MISSING = {"state": "down+unknown", "description": "status not found", "last_update": "1970-01-01 00:00:00"}
PAGE_SIZE = 256


def call(pool: rados.Ioctx, method: str, arguments: bytes) -> Decoder:
    """Calls a method of the object that has the reports. The binding has to be told how long the answer can be."""
    length = 1 << 16
    while True:
        try:
            return Decoder(pool.execute("rbd_mirroring", "rbd", method, arguments, length)[1])
        except rados.Error as error:
            if getattr(error, "errno", None) != errno.ERANGE or length >= MAX_OMAP:
                raise
        length *= 8


def decode_report(fields: Decoder) -> "dict[str, str]":
    state, description, updated, is_up = fields.byte(), fields.text(), fields.time(), fields.byte()
    return {"state": ("up+" if is_up else "down+") + STATES[state], "description": description,
            "last_update": updated.strftime("%Y-%m-%d %H:%M:%S")}


def decode_status(answer: Decoder) -> "tuple[dict[str, str], dict[str, dict[str, str]]]":
    """Returns the report of this cluster's daemon, which can be empty, and those of the peers by their mirror UUIDs."""
    fields = answer.fields()
    local, has_local = decode_report(fields), fields.byte()
    remote = {}
    for _ in range(fields.number()):
        mirror_uuid = fields.text()
        remote[mirror_uuid] = decode_report(fields)
    return local if has_local else {}, remote


def report_of(pool: rados.Ioctx, info: Mapping[str, Any]) -> Mapping[str, object]:
    """Returns the fields of the Go type Report. info is the result of the image's mirror_image_get_info."""
    if info["state"] != rbd.RBD_MIRROR_IMAGE_ENABLED:
        return MISSING
    try:
        local, remote = decode_status(call(pool, "mirror_image_status_get", encode_text(info["global_id"])))
    except rados.ObjectNotFound:
        return MISSING
    names = {peer["mirror_uuid"]: peer["site_name"] for peer in rbd.RBD().mirror_peer_list(pool)}
    return dict(local, peer_sites=[dict(report, site_name=names.get(uuid, "")) for uuid, report in remote.items()])


def replaying(pool: rados.Ioctx) -> "list[str]":
    """Returns the IDs of the images that this cluster's rbd-mirror is replaying. It doesn't open any image."""
    found: "list[str]" = []
    last_id = ""
    while True:
        try:
            answer = call(pool, "mirror_image_status_list", encode_text(last_id) + struct.pack("<Q", PAGE_SIZE))
        except rados.ObjectNotFound:
            return found
        # The answer has two maps: all images of the page, and then the reports of those that have any.
        image_count = answer.number()
        for _ in range(image_count):
            last_id = answer.text()
            answer.fields()
        for _ in range(answer.number()):
            image_id = answer.text()
            local, _remote = decode_status(answer)
            if local.get("state") == "up+replaying":
                found.append(image_id)
        if image_count < PAGE_SIZE:
            return found
