"""Controlling the mirroring of an image: enabling it, promoting and demoting, and taking mirror snapshots.

The mgr takes scheduled snapshots of the same images, so this module also manages the schedules and keeps our own
snapshots out of their way. Forced promotions are in failover.py.
"""
import calendar
import errno
import json
import re
import time

import rbd

from ops import connection
from ops.connection import mon_command
from ops.execution import Failure, fail_if_caller_is_gone
from ops.full_pools import full_pools
from ops.images import FIRST_KERNEL_WATCH, clients_of, mirror_snapshots
from ops.omaps import omap, set_omap
from ops.removal import make_writable
from ops.set_labels import remove_stale_label
from ops.snapshots import create_mirror_snapshot

DELETE_DELAY_OPTION = "rbd_mirroring_delete_delay"
SCHEDULES_OBJECT = "rbd_mirror_snapshot_schedule"
# An image is left to the mgr from this many seconds before a scheduled snapshot, so that ours has time to finish.
SCHEDULE_LEAD = 10
# A mgr that is this many seconds late counts as stopped. Both times together must stay well below a minute, which is
# the shortest interval and also the timeout of a request.
SCHEDULE_GRACE = 30
# An image without a schedule can get one at any time, whose shortest interval is this many seconds.
UNSCHEDULED = 60


def schedule_of(pool, image):
    """Returns the items of the most specific schedule that the mgr has stored in the pool for this image.

    This works without a mgr. It doesn't find a schedule for the whole cluster, which neither we nor Rook create.
    """
    levels = [str(pool.get_pool_id()) + suffix for suffix in ("//" + image.id(), "/", "")]
    stored = omap(pool, SCHEDULES_OBJECT, levels)
    return next((json.loads(stored[level]) for level in levels if level in stored), [])


def period_of(item):
    """Returns the interval of an item of a schedule in seconds."""
    return int(item["interval"][:-1]) * {"m": 60, "h": 3600, "d": 86400, "w": 604800}[item["interval"][-1]]


def next_due(pool, image):
    """Returns the Unix time of the image's next scheduled snapshot. It is in the past if that is unknown."""
    now = int(time.time())
    return min((last_due(item, now) + period_of(item) for item in schedule_of(pool, image)), default=now + UNSCHEDULED)


def last_due(item, now):
    """Returns the last Unix time, up to now, at which the mgr runs an item of a schedule, or 0 if that is unknown."""
    period = period_of(item)
    clock = re.search(r"(?:(\d{4})-(\d\d)-(\d\d).)?(\d\d):(\d\d):\d\d(?:([+-])(\d\d):(\d\d))?",
                      item.get("start_time") or "")
    if not clock:
        return 0 if staggers_schedules() else now - now % period
    year, month, day, hours, minutes, sign, zone_hours, zone_minutes = clock.groups("0")
    zone = (int(zone_hours) * 3600 + int(zone_minutes) * 60) * (-1 if sign == "-" else 1)
    if clock[1]:
        # Only Ceph 21 and later store a date.
        start = calendar.timegm(tuple(map(int, (year, month, day, hours, minutes, 0)))) - zone
    else:
        # Up to Ceph 20, the mgr adds the offset of the time zone, where it should subtract it.
        start = int(hours) * 3600 + int(minutes) * 60 + zone % 86400
    return now - (now - start) % period


def staggers_schedules():
    """Returns whether the mgr gives each image a time of its own if a schedule has no start time (ceph/ceph#66758)."""
    releases = re.findall(r"ceph version (\d+)", " ".join(mon_command("versions").get("mgr", {})))
    return any(int(release) >= 21 for release in releases)


def has_mgr_finished(pool, image, due):
    """Returns whether the image has the snapshot that was due, and no client that could be the mgr has it open."""
    try:
        times = [image.get_snap_timestamp(snapshot["id"]) for snapshot in mirror_snapshots(image)]
    except rbd.ImageNotFound:
        # A snapshot was removed while they were listed.
        return False
    # The timestamp comes from an OSD, whose clock can be slightly behind the mgr's.
    if all(calendar.timegm(taken.utctimetuple()) < due - 1 for taken in times):
        return False
    return all(client["isMirror"] or client["watch"] >= FIRST_KERNEL_WATCH for client in clients_of(pool, image))


def yield_to_schedule(pool, image):
    """Waits until a scheduled snapshot that is imminent or in progress has finished. Returns whether it has waited.

    librbd expects one mirror snapshot of an image at a time, and has no lock for that. Our clock is that of a node in
    the Ceph cluster, so it agrees with the mgr's.
    """
    soon = int(time.time()) + SCHEDULE_LEAD
    due = max((last_due(item, soon) for item in schedule_of(pool, image)), default=0)
    has_waited = False
    while time.time() < due + SCHEDULE_GRACE and not has_mgr_finished(pool, image, due):
        time.sleep(0.5)
        fail_if_caller_is_gone()
        has_waited = True
    return has_waited


def await_schedule(pool, name):
    # Only an image that is open for writing learns about new snapshots.
    with rbd.Image(pool, name) as image:
        yield_to_schedule(pool, image)


def take_snapshot(pool, image):
    yield_to_schedule(pool, image)
    remove_stale_label(pool, image)
    return create_mirror_snapshot(image)


def demote(pool, image):
    # The caller has checked that the image is unused, but that was before the wait.
    if yield_to_schedule(pool, image):
        for client in clients_of(pool, image):
            if not client["isMirror"]:
                raise Failure("{name} at {address} has opened the image in the meantime. Run the command again when "
                              "nothing uses the volume".format(**client), errno.EBUSY)
    remove_stale_label(pool, image)
    image.mirror_image_demote()


MIRROR_ACTIONS = {
    "enable": lambda _, image: image.mirror_image_enable(rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT),
    "disable": lambda _, image: image.mirror_image_disable(False),
    "snapshot": take_snapshot,
    "demote": demote,
    "promote": lambda _, image: image.mirror_image_promote(False),
    "resync": lambda _, image: image.mirror_image_resync(),
}


def mirror(pool, action, name):
    """Calls librbd for one of MIRROR_ACTIONS, as `rbd mirror image ACTION` does.

    enable, snapshot, demote and promote each add a mirror snapshot, and disable removes them all. Two actions make
    rbd-mirror delete an image later: disable deletes the peer's copy, and resync deletes this image and copies it
    again.

    librbd needs several writes for most of these actions, so a kill can leave one of them unfinished. For example, the
    image can stay in the state "disabling", or be primary without being writable (see end_promotion).
    """
    with rbd.Image(pool, name) as image:
        MIRROR_ACTIONS[action](pool, image)
    if action in ("demote", "promote"):
        check_role(pool, name, action == "promote")


def check_role(pool, name, should_be_primary):
    """Raises a Failure if a promotion or a demotion has had no effect, and lets clients write to a primary image again.

    librbd reports success even if it couldn't add the snapshot that changes the role
    (findings/rbd-reports-a-failed-snapshot-as-taken.sh).
    """
    with rbd.Image(pool, name, read_only=True) as image:
        is_primary = bool(image.mirror_image_get_info()["primary"])
        if is_primary == should_be_primary:
            return
        if is_primary:
            make_writable(pool, image.id())
    raise Failure("Ceph couldn't add the snapshot for that. If the image has a snapshot limit, run rbd snap limit clear "
                  "{}/{} in the toolbox, and then run the command again".format(pool.name, name))


def schedule(pool, action, name, interval, start_time):
    """Adds or removes one interval in the mirror snapshot schedule of an image, in this cluster only.

    This is a single command that the mgr carries out, so a kill either prevents the change or doesn't affect it.
    """
    if action == "remove" and pool.name in full_pools():
        remove_stored_schedule(pool, name, interval)
        return
    request = {"prefix": "rbd mirror snapshot schedule " + action, "level_spec": pool.name + "/" + name,
               "interval": interval}
    if start_time:
        request["start_time"] = start_time
    code, _, message = connection.cluster.mgr_command(json.dumps(request), b"")
    if code != 0:
        raise Failure(message, -code)


def remove_stored_schedule(pool, name, interval):
    """Removes an interval without the mgr, which can't write to a full pool. It rereads the schedules every minute."""
    with rbd.Image(pool, name, read_only=True) as image:
        level = "{}//{}".format(pool.get_pool_id(), image.id())
    stored = json.loads(omap(pool, SCHEDULES_OBJECT, [level]).get(level, "[]"))
    items = [item for item in stored if item["interval"] != interval]
    set_omap(pool, SCHEDULES_OBJECT, {level: json.dumps(items) if items else ""})


def delete_delay(pool, name):
    if name:
        with rbd.Image(pool, name, read_only=True) as image:
            options = list(image.config_list())
    else:
        options = list(rbd.RBD().config_list(pool))
    for option in options:
        if option["name"] == DELETE_DELAY_OPTION and option["source"] != rbd.RBD_CONFIG_SOURCE_CONFIG:
            return {"seconds": int(option["value"]), "isSet": True}
    # Options that are set for the mirror daemon don't apply to this client, so look them up in the mons' configuration
    # database, starting with the most specific section.
    values = {entry["section"]: entry["value"] for entry in mon_command("config dump")
              if entry["name"] == DELETE_DELAY_OPTION}
    for section in ("client.rbd-mirror.a", "client.rbd-mirror", "client", "global"):
        if section in values:
            return {"seconds": int(values[section]), "isSet": True}
    return {"seconds": 0, "isSet": False}
