"""Operations on RBD pools and images. They run in Rook's toolbox or in the volume agent, with Ceph's own bindings.

Each line of the standard input is a request, and each line of the standard output is an answer. Requests run
concurrently, so answers can come in any order. session.go defines the JSON format. OPERATIONS, at the end of this file,
lists the functions that a request can name, and the methods of the Go type Pool document their arguments and results.
The first argument of each operation is an I/O context for the request's pool, which no other request uses.

The docstring of an operation that writes says what it writes, in which order, and what a kill leaves behind. A kill is
the sudden end of this process, for example because its pod is deleted. If only the caller goes away, the operations
that have started run to their end, unless they call fail_if_caller_is_gone.

The loader in session.go puts the text of this script in the variable SOURCE, and promote_by_force passes that text to a
second process as a command-line argument. The script therefore has to be a single ASCII file of less than 128 KiB.
"""
import base64
import calendar
import concurrent.futures
import contextlib
import ctypes
import errno
import hashlib
import heapq
import itertools
import json
import os
import re
import struct
import subprocess
import sys
import threading
import time

import rados
import rbd


# --- Shared state and limits ------------------------------------------------------------------------------------------

# The toolbox connects as Ceph's admin, and the volume agent names its own user.
CEPH_USER = os.environ.get("ROOK_CLUSTERSET_CEPH_USER", "admin")
# HEAD is the snapshot ID with which RADOS reads the current data of an object.
HEAD = rados.LIBRADOS_SNAP_HEAD
# Work that visits every object of an image is split into up to this many shares. All images use the same workers.
MAX_SHARES = 8
workers = concurrent.futures.ThreadPoolExecutor(32)
# The toolbox often has a memory limit, so we limit the size and the number of reads, and the number of child processes.
MAX_READ = 1 << 20
read_slots = threading.Semaphore(4)
process_slots = threading.Semaphore(3)
# main sets this event when the standard input ends.
caller_is_gone = threading.Event()
# connect stores the connection to Ceph here.
cluster = None
# These are the names of this script's own connections, in the form client.NUMBER.
own_clients = set()


class Failure(Exception):
    """An error that is sent to the caller with its message, and with its errno if it has one."""

    def __init__(self, message, number=None):
        super().__init__(message)
        self.errno = number


def fail_if_caller_is_gone():
    """Stops an operation whose caller has exited, and so no longer holds its lock on the volume."""
    if caller_is_gone.is_set():
        raise Failure("the command has ended")


def run_program(arguments, stdin=""):
    """Runs a program and returns its output. If the program fails, its exit code becomes the errno of the Failure."""
    with process_slots:
        # The caller may have exited and given up its lock while we waited. A promotion must not start after that.
        fail_if_caller_is_gone()
        process = subprocess.run(arguments, input=stdin.encode(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    if process.returncode != 0:
        raise Failure(process.stderr.decode(errors="replace").strip(), process.returncode)
    return process.stdout.decode()


def in_parallel(items, work):
    """Splits the items into shares, calls work for each share in parallel, and joins the lists that it returns."""
    shares = [items[first::MAX_SHARES] for first in range(min(MAX_SHARES, len(items)))]
    futures = [workers.submit(work, share) for share in shares]
    # After an error, the caller closes the image, so no worker may still use it.
    concurrent.futures.wait(futures)
    return [result for future in futures for result in future.result()]


def mon_command(prefix, **arguments):
    """Sends a command such as "mon dump" to the mons, and returns its decoded JSON output."""
    code, output, message = cluster.mon_command(json.dumps(dict(arguments, prefix=prefix, format="json")), b"")
    if code != 0:
        raise Failure("ceph {}: {}".format(prefix, message))
    return json.loads(output)


# --- Calls into Ceph's C libraries ------------------------------------------------------------------------------------

native_connection = None
native_connection_lock = threading.Lock()


def check_code(code, action):
    """Returns the result of a C function, or raises a Failure if that result is a negative errno."""
    if code < 0:
        raise Failure("{}: {}".format(action, os.strerror(-code)), -code)
    return code


# Only the C++ interface of librados, which is stable since Ceph 14, can tell where an object has holes. This is the
# symbol of int IoCtx::mapext(const std::string& name, uint64_t offset, size_t length, std::map<uint64_t, uint64_t>&).
MAPEXT = ("_ZN8librados7v14_2_05IoCtx6mapextERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE"
          "mmRSt3mapImmSt4lessImESaISt4pairIKmmEEE")


class CppString(ctypes.Structure):
    """A std::string of libstdc++, the library that the name of the symbol stands for."""
    _fields_ = [("text", ctypes.c_char_p), ("length", ctypes.c_size_t), ("capacity", ctypes.c_size_t * 2)]


class CppMap(ctypes.Structure):
    """A std::map of libstdc++, which is a tree of CppMapNodes. If it is empty, first and last point to its header."""
    _fields_ = [("comparison", ctypes.c_void_p), ("header", ctypes.c_int), ("root", ctypes.c_void_p),
                ("first", ctypes.c_void_p), ("last", ctypes.c_void_p), ("count", ctypes.c_size_t)]


class CppMapNode(ctypes.Structure):
    _fields_ = [("color", ctypes.c_int), ("parent", ctypes.c_void_p), ("left", ctypes.c_void_p),
                ("right", ctypes.c_void_p), ("key", ctypes.c_uint64), ("value", ctypes.c_uint64)]


class NativeConnection:
    """A second connection, for three functions of Ceph's libraries that the Python bindings lack."""

    def __init__(self):
        self.rados, self.rbd = ctypes.CDLL("librados.so.2"), ctypes.CDLL("librbd.so.1")
        self.rados.rados_get_instance_id.restype = ctypes.c_uint64
        self.rbd.rbd_read.restype = self.rbd.rbd_compare_and_write.restype = ctypes.c_ssize_t
        self.cluster = ctypes.c_void_p()
        check_code(self.rados.rados_create(ctypes.byref(self.cluster), CEPH_USER.encode()), "create a connection")
        check_code(self.rados.rados_conf_read_file(self.cluster, None), "read ceph.conf")
        check_code(self.rados.rados_conf_set(self.cluster, b"rbd_cache", b"false"), "turn off the cache")
        check_code(self.rados.rados_connect(self.cluster), "connect")
        own_clients.add("client.{}".format(self.rados.rados_get_instance_id(self.cluster)))

    @contextlib.contextmanager
    def pool(self, number, snapshot=HEAD):
        handle = ctypes.c_void_p()
        check_code(self.rados.rados_ioctx_create2(self.cluster, ctypes.c_int64(number), ctypes.byref(handle)),
                   "open a pool")
        try:
            self.rados.rados_ioctx_snap_set_read(handle, ctypes.c_uint64(snapshot))
            yield handle
        finally:
            self.rados.rados_ioctx_destroy(handle)

    @contextlib.contextmanager
    def image(self, pool_number, name):
        handle = ctypes.c_void_p()
        with self.pool(pool_number) as pool:
            check_code(self.rbd.rbd_open(pool, name.encode(), ctypes.byref(handle), None), "open the image")
            try:
                yield handle
            finally:
                self.rbd.rbd_close(handle)

    def checksum(self, pool, name):
        """Asks the OSD for the checksum of a whole object. Returns None if that fails, as for a missing object."""
        xxhash64 = 1
        # librados takes a length of 0 to mean the whole object.
        whole = ctypes.c_size_t(0)
        result = ctypes.create_string_buffer(12)
        code = self.rados.rados_checksum(pool, name.encode(), xxhash64, bytes(8), ctypes.c_size_t(8), whole,
                                         ctypes.c_uint64(0), whole, result, ctypes.c_size_t(len(result)))
        count, value = struct.unpack("<IQ", result.raw)
        return "{:x}".format(value) if code >= 0 and count == 1 else None

    def stored_extents(self, pool, name, size):
        """Returns the offset and the length of each range that the OSD stores in the first size bytes of an object.

        The list is empty for a missing object, and in an erasure-coded pool, which doesn't say what it stores. With
        a build of librados that lacks the function, the whole object counts as stored.
        """
        if not hasattr(self.rados, MAPEXT):
            return [(0, size)]
        found = CppMap()
        found.first = found.last = ctypes.addressof(found) + CppMap.header.offset
        # An IoCtx only consists of the handle that the C interface uses.
        code = getattr(self.rados, MAPEXT)(ctypes.byref(pool), ctypes.byref(CppString(name.encode(), len(name))),
                                           ctypes.c_uint64(0), ctypes.c_size_t(size), ctypes.byref(found))
        if code in (-errno.ENOENT, -errno.EOPNOTSUPP):
            return []
        check_code(code, "list the extents of an object")
        extents, addresses = [], [found.root]
        while addresses:
            address = addresses.pop()
            if address:
                node = CppMapNode.from_address(address)
                extents.append((node.key, node.value))
                addresses += [node.left, node.right]
                # This is the delete operator of C++.
                self.rados._ZdlPv(ctypes.c_void_p(address))
        return extents

    def write_back(self, image, offset, length):
        """Overwrites a range of an image with the data that the range already has.

        Returns False, and doesn't write, if another client has changed the range since it was read. The OSD compares
        and writes in one atomic step, so that client's write is never lost.
        """
        data = ctypes.create_string_buffer(length)
        position, size = ctypes.c_uint64(offset), ctypes.c_size_t(length)
        if check_code(self.rbd.rbd_read(image, position, size, data), "read the image") != length:
            raise Failure("the image has been shrunk")
        code = self.rbd.rbd_compare_and_write(image, position, size, data, data, ctypes.byref(ctypes.c_uint64()), 0)
        has_changed = code == -errno.EILSEQ
        if has_changed:
            return False
        check_code(code, "write to the image")
        return True


def native():
    """Returns the NativeConnection. Most requests don't need it, so it is only opened on first use."""
    global native_connection
    with native_connection_lock:
        if native_connection is None:
            native_connection = NativeConnection()
        return native_connection


# --- The cluster and its pools ----------------------------------------------------------------------------------------

def command(_, *args):
    """Runs the rbd program with these arguments, and returns its output. rbd exits with an errno if it fails.

    What this writes depends on the arguments. rbd is a separate process, so it can still finish after a kill.
    """
    return run_program(("rbd",) + args)


def versions(_):
    """Returns the versions of the daemons, and that of this pod's own Ceph programs and libraries."""
    return list(mon_command("versions")["overall"]) + [run_program(["rbd", "--version"])]


def mons(_):
    return ["{type}:{addr}".format(**address)
            for mon in mon_command("mon dump")["mons"] for address in mon["public_addrs"]["addrvec"]]


def pool_id(pool):
    return pool.get_pool_id()


def data_pool_for(pool, original):
    default = {option["name"]: option["value"] for option in rbd.RBD().config_list(pool)}["rbd_default_data_pool"]
    return next((name for name in (default, original) if name and cluster.pool_exists(name)), "")


# --- Omaps and plain RADOS objects ------------------------------------------------------------------------------------

# This limits the memory that the records of another cluster can take.
MAX_OMAP = 32 << 20


def omap(pool, name, keys):
    with rados.ReadOpCtx() as operation:
        entries, _ = pool.get_omap_vals_by_keys(operation, tuple(keys))
        try:
            pool.operate_read_op(operation, name)
        except rados.ObjectNotFound:
            return {}
        return {key: (value or b"").decode(errors="replace") for key, value in entries}


def omap_entries(pool, name, prefix):
    """Yields the keys that have a prefix, with their values. It reads in pages, because the OSD limits an answer."""
    after = ""
    while True:
        with rados.ReadOpCtx() as operation:
            entries, _ = pool.get_omap_vals(operation, after, prefix, 256)
            try:
                pool.operate_read_op(operation, name)
            except rados.ObjectNotFound:
                return
            entries = [(key, value or b"") for key, value in entries]
        if not entries:
            return
        yield from entries
        after = entries[-1][0]


def whole_omap(pool, name):
    found, size = {}, 0
    for key, value in omap_entries(pool, name, ""):
        size += len(key) + len(value)
        if size > MAX_OMAP:
            raise Failure("object {} has more than {} bytes of records".format(name, MAX_OMAP))
        found[key] = value.decode(errors="replace")
    return found


def set_omap(pool, name, entries):
    """Sets keys in the omap of an object, and removes the keys whose value is empty.

    All changes are part of one atomic write, so a kill leaves either all of them or none.
    """
    with rados.WriteOpCtx() as operation:
        for key, value in entries.items():
            if value:
                pool.set_omap(operation, (key,), (value.encode(),))
            else:
                pool.remove_omap_keys(operation, (key,))
        pool.operate_write_op(operation, name)


def remove_object(pool, name):
    """Deletes an object and its omap in one atomic write. It isn't an error if the object doesn't exist."""
    try:
        pool.remove_object(name)
    except rados.ObjectNotFound:
        pass


# --- Describing and listing images ------------------------------------------------------------------------------------

FEATURES = {"deep-flatten": rbd.RBD_FEATURE_DEEP_FLATTEN, "non-primary": rbd.RBD_FEATURE_NON_PRIMARY,
            "journaling": rbd.RBD_FEATURE_JOURNALING, "exclusive-lock": rbd.RBD_FEATURE_EXCLUSIVE_LOCK}
MIRROR_STATES = {rbd.RBD_MIRROR_IMAGE_ENABLED: "enabled", rbd.RBD_MIRROR_IMAGE_DISABLING: "disabling"}
# These two lists are indexed by the values of librbd's enums.
SNAPSHOT_STATES = ["primary", "demoted", "non-primary", "demoted"]
REPORT_STATES = ["unknown", "error", "syncing", "starting_replay", "replaying", "stopping_replay", "stopped"]

# The other entries of the trash are images that librbd is removing or migrating.
RESTORABLE_SOURCES = ("USER", "MIRRORING")


def describe(pool, name):
    """Returns the fields of the Go type Image, or an empty result if the image doesn't exist."""
    # rbd-mirror can remove or replace the image while we read it, so try up to three times.
    for is_last_attempt in (False, False, True):
        try:
            image = rbd.Image(pool, name, read_only=True)
        except rbd.ImageNotFound:
            return {}
        with image:
            try:
                return describe_image(pool, image)
            except (rbd.ImageNotFound, rbd.InvalidArgument) as error:
                if is_last_attempt:
                    raise Failure(str(error))


def describe_image(pool, image):
    snapshots = list(image.list_snaps())
    description = {
        "id": image.id(), "create_timestamp": image.create_timestamp().ctime(), "size": image.size(),
        "period": object_set_size(image), "stripe_count": image.stripe_count(),
        "features": [name for name, bit in FEATURES.items() if image.features() & bit],
        "op_features": ["clone-child"] if image.op_features() & rbd.RBD_OPERATION_FEATURE_CLONE_CHILD else [],
        "snapshots": [describe_snapshot(image, snapshot) for snapshot in snapshots
                      if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_MIRROR],
        "user_snapshots": [{"id": snapshot["id"], "name": snapshot["name"]} for snapshot in snapshots
                           if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER],
    }
    if image.data_pool_id() != pool.get_pool_id():
        description["data_pool"] = cluster.pool_reverse_lookup(image.data_pool_id())
    try:
        parent = image.get_parent_image_spec()
        description["parent"] = {"pool": parent["pool_name"], "image": parent["image_name"]}
    except rbd.ImageNotFound:
        pass
    info = image.mirror_image_get_info()
    if info["state"] in MIRROR_STATES:
        uses_snapshots = image.mirror_image_get_mode() == rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT
        states = [entry["namespace"]["state"] for entry in description["snapshots"]]
        # Ceph also derives the primary flag from the newest snapshot, but it reads the snapshots again, so its answer
        # may not match our list.
        is_primary = states[-1] == "primary" if states else bool(info["primary"])
        description["mirroring"] = {"state": MIRROR_STATES[info["state"]], "global_id": info["global_id"],
                              "mode": "snapshot" if uses_snapshots else "journal", "primary": is_primary}
        if not is_primary:
            description["report"] = report_of(pool, image)
        elif states:
            links = [snapshot["mirror"]["mirror_peer_uuids"] for snapshot in snapshots if snapshot.get("mirror")]
            description["unlinked"] = not links[-1]
    return description


def describe_snapshot(image, snapshot):
    mirror = snapshot["mirror"]
    namespace = {"state": SNAPSHOT_STATES[mirror["state"]], "complete": bool(mirror["complete"])}
    if mirror["state"] >= rbd.RBD_SNAP_MIRROR_STATE_NON_PRIMARY:
        namespace.update(primary_mirror_uuid=mirror["primary_mirror_uuid"], primary_snap_id=mirror["primary_snap_id"])
    return {"id": snapshot["id"], "name": snapshot["name"], "size": snapshot["size"], "namespace": namespace,
            "timestamp": image.get_snap_timestamp(snapshot["id"]).ctime()}


def mirror_snapshots(image):
    return [snapshot for snapshot in image.list_snaps() if snapshot.get("mirror")]


def report(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return report_of(pool, image)


def report_of(pool, image):
    def describe_site(site):
        if "state" not in site:
            return {}
        return {"state": ("up+" if site["up"] else "down+") + REPORT_STATES[site["state"]],
                "description": site["description"], "last_update": site["last_update"].strftime("%Y-%m-%d %H:%M:%S")}

    status = image.mirror_image_get_status()
    names = {peer["mirror_uuid"]: peer["site_name"] for peer in rbd.RBD().mirror_peer_list(pool)}
    peers = [dict(describe_site(site), site_name=names.get(site["mirror_uuid"], ""))
             for site in status["remote_statuses"]]
    return dict(describe_site(status), peer_sites=peers)


def descendants(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return ["/".join(filter(None, (child["pool"], child["pool_namespace"], child["image"])))
                for child in image.list_descendants() if not child["trash"]]


# The kernel numbers its watches from here (CEPH_LINGER_ID_START), whereas librbd uses memory addresses.
FIRST_KERNEL_WATCH = 0xffff << 48
# This caches the words in the output of rados listwatchers, which include the client names of the mirror daemons.
mirror_daemons = set()
mirror_daemons_lock = threading.Lock()


def clients(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return clients_of(pool, image)


def clients_of(pool, image):
    watchers = [{"address": entry["addr"], "name": "client.{}".format(entry["id"]), "watch": entry["cookie"]}
                for entry in image.watchers_list()]
    watchers = [watcher for watcher in watchers if watcher["name"] not in own_clients]
    # Like librbd, we recognize mirror daemons by their watch on the rbd_mirroring object. The bindings can't list the
    # watchers of an object, so this needs the rados program.
    with mirror_daemons_lock:
        if any(watcher["watch"] < FIRST_KERNEL_WATCH and watcher["name"] not in mirror_daemons for watcher in watchers):
            mirror_daemons.update(run_program(["rados", "--pool", pool.name, "listwatchers", "rbd_mirroring"]).split())
        return [dict(watcher, isMirror=watcher["name"] in mirror_daemons) for watcher in watchers]


def images(pool):
    found = []
    for namespace in [""] + rbd.RBD().namespace_list(pool):
        pool.set_namespace(namespace)
        names = {image["id"]: image["name"] for image in rbd.RBD().list2(pool)}
        for image_id, info in rbd.RBD().mirror_image_info_list(pool):
            if image_id in names:
                found.append({"namespace": namespace, "name": names[image_id], "globalID": info["global_id"],
                              "isPrimary": bool(info["primary"])})
    return found


def image_ids(pool):
    return {image["name"]: image["id"] for image in rbd.RBD().list2(pool)}


def deletions(pool, name):
    """Returns the entries of the trash that had this name. It doesn't open any image."""
    return [describe_deletion(entry) for entry in rbd.RBD().trash_list(pool)
            if entry["name"] == name and entry["source"] in RESTORABLE_SOURCES]


def describe_deletion(entry):
    return {"id": entry["id"], "isCopy": entry["source"] == "MIRRORING",
            "moved": entry["deletion_time"].strftime("%Y-%m-%dT%H:%M:%SZ"),
            "expires": entry["deferment_end_time"].strftime("%Y-%m-%dT%H:%M:%SZ")}


def image_versions(pool):
    """Returns a string for each mirrored image that changes whenever its header or its mirroring state does."""
    # librbd keeps the mirroring state of each image in this omap, and its size, features and snapshots in its header.
    states = dict(omap_entries(pool, "rbd_mirroring", "image_"))
    mirrored = [image for image in rbd.RBD().list2(pool) if "image_" + image["id"] in states]

    def versions_in(share):
        found = []
        with cluster.open_ioctx(pool.name) as own_pool:
            for image in share:
                with contextlib.suppress(rados.ObjectNotFound):
                    own_pool.stat("rbd_header." + image["id"])
                    state = states["image_" + image["id"]].hex()
                    version = "{} {} {}".format(image["id"], own_pool.get_last_version(), state)
                    found.append((image["name"], version))
        return found

    return dict(in_parallel(mirrored, versions_in))


def replaying(pool):
    """Counts the images that a running rbd-mirror reports as replaying, with one request for the whole pool."""
    summary = rbd.RBD().mirror_image_status_summary(pool)
    return sum(count for state, count in summary if state == rbd.MIRROR_IMAGE_STATUS_STATE_REPLAYING)


def transfers(_):
    """Counts the copies in all pools whose newest mirror snapshot is incomplete."""
    count = 0
    for pool_name in cluster.list_pools():
        with cluster.open_ioctx(pool_name) as pool:
            try:
                is_mirrored = rbd.RBD().mirror_mode_get(pool) != rbd.RBD_MIRROR_MODE_DISABLED
            except rbd.Error:
                # The pool can't hold images.
                continue
            if not is_mirrored:
                continue
            for entry in images(pool):
                pool.set_namespace(entry["namespace"])
                snapshots = [] if entry["isPrimary"] else describe(pool, entry["name"]).get("snapshots")
                if snapshots and not snapshots[-1]["namespace"]["complete"]:
                    count += 1
    return count


# --- Image metadata ---------------------------------------------------------------------------------------------------

def metadata_value(image, key):
    # metadata_list can return the value of another key (findings/rbd-python-shifts-image-metadata.sh).
    try:
        return image.metadata_get(key)
    except KeyError:
        return ""


def metadata(pool, namespace, name, keys):
    pool.set_namespace(namespace)
    with rbd.Image(pool, name, read_only=True) as image:
        return {key: metadata_value(image, key) for key in keys}


def set_metadata(pool, name, key, value):
    """Sets one key in the metadata of an image, or removes the key if the value is empty.

    This is a single write to the image's header, so a kill leaves either the old value or the new one.
    """
    with rbd.Image(pool, name) as image:
        if value:
            image.metadata_set(key, value)
        elif metadata_value(image, key):
            image.metadata_remove(key)


# --- Mirroring --------------------------------------------------------------------------------------------------------

DELETE_DELAY_OPTION = "rbd_mirroring_delete_delay"
# An image is left to the mgr from this many seconds before a scheduled snapshot, so that ours has time to finish.
SCHEDULE_LEAD = 10
# A mgr that is this many seconds late counts as stopped. Both times together must stay well below a minute, which is
# the shortest interval and also the timeout of a request.
SCHEDULE_GRACE = 30


def schedule_of(pool, image):
    """Returns the items of the most specific schedule that the mgr has stored in the pool for this image.

    This works without a mgr. It doesn't find a schedule for the whole cluster, which neither we nor Rook create.
    """
    levels = [str(pool.get_pool_id()) + suffix for suffix in ("//" + image.id(), "/", "")]
    stored = omap(pool, "rbd_mirror_snapshot_schedule", levels)
    return next((json.loads(stored[level]) for level in levels if level in stored), [])


def last_due(item, now):
    """Returns the last Unix time, up to now, at which the mgr of Ceph 18 to 20 runs an item of a schedule."""
    period = int(item["interval"][:-1]) * {"m": 60, "h": 3600, "d": 86400}[item["interval"][-1]]
    start = 0
    clock = re.search(r"(\d\d):(\d\d):\d\d(?:([+-])(\d\d):(\d\d))?", item.get("start_time") or "")
    if clock:
        hours, minutes, sign, zone_hours, zone_minutes = clock.groups("0")
        zone = (int(zone_hours) * 3600 + int(zone_minutes) * 60) * (-1 if sign == "-" else 1)
        # The mgr adds the offset of the time zone, where it should subtract it.
        start = int(hours) * 3600 + int(minutes) * 60 + zone % 86400
    return now - (now - start) % period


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
    return image.mirror_image_create_snapshot()


def demote(pool, image):
    # The caller has checked that the image is unused, but that was before the wait.
    if yield_to_schedule(pool, image):
        for client in clients_of(pool, image):
            if not client["isMirror"]:
                raise Failure("{name} at {address} has opened the image in the meantime. Run the command again when "
                              "nothing uses the volume".format(**client), errno.EBUSY)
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


def schedule(pool, action, name, interval, start_time):
    """Adds or removes one interval in the mirror snapshot schedule of an image, in this cluster only.

    This is a single command that the mgr carries out, so a kill either prevents the change or doesn't affect it.
    """
    request = {"prefix": "rbd mirror snapshot schedule " + action, "level_spec": pool.name + "/" + name,
               "interval": interval}
    if start_time:
        request["start_time"] = start_time
    code, _, message = cluster.mgr_command(json.dumps(request), b"")
    if code != 0:
        raise Failure(message, -code)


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


# --- Free space -------------------------------------------------------------------------------------------------------

def pool_space(_, name):
    """Returns how many more bytes the named pool can store before it is full or reaches one of its quotas."""
    stats = {entry["name"]: entry["stats"] for entry in mon_command("df")["pools"]}.get(name)
    if not stats:
        raise Failure("ceph df doesn't list pool {} yet. Check that a mgr is running, and try again".format(name))
    quota = mon_command("osd pool get-quota", pool=name)
    limits = [stats["max_avail"]]
    if quota["quota_max_bytes"]:
        limits.append(quota["quota_max_bytes"] - stats["stored"])
    if quota["quota_max_objects"]:
        # This is the default size of an image's objects.
        limits.append((quota["quota_max_objects"] - stats["objects"]) * (4 << 20))
    return {"dataPool": name, "available": max(0, min(limits))}


def free_space(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        return free_space_of(image)


def free_space_of(image):
    return pool_space(None, cluster.pool_reverse_lookup(image.data_pool_id()))


def space(pool, name, is_exact=False):
    with rbd.Image(pool, name, read_only=True) as image:
        return space_of(image, is_exact)


def space_of(image, is_exact=False):
    """Returns the free space in the image's data pool, and the number of bytes that the image has allocated."""
    return dict(free_space_of(image), used=allocated_bytes(image, is_exact))


def allocated_bytes(image, is_exact=False):
    """Unless is_exact is true, each object counts with its full size, which fast-diff knows without asking for it."""
    extents = []
    image.diff_iterate(0, image.size(), None, lambda offset, length, exists: extents.append(length),
                       whole_object=not is_exact)
    return sum(extents)


# --- Cloning and removing images --------------------------------------------------------------------------------------

# Ceph 18 can't clone a mirror snapshot, and its first releases lack the argument clone_format. No release can clone an
# image without the feature layering.
CANNOT_CLONE_ERRORS = (rbd.InvalidArgument, rbd.FunctionNotSupported, TypeError)
# A clone gets these features if its parent has them. The others are about mirroring, or are set by librbd itself.
CLONE_FEATURES = (rbd.RBD_FEATURE_LAYERING | rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_OBJECT_MAP
                  | rbd.RBD_FEATURE_FAST_DIFF | rbd.RBD_FEATURE_DEEP_FLATTEN)


def listed_name(pool, image):
    """Returns the image's name in the directory of the pool. librbd looks a parent up there, so an alias won't do."""
    key = "id_" + image.id()
    # The value begins with its length.
    return dict(omap_entries(pool, "rbd_directory", key))[key][4:].decode()


def clone(pool, name, snapshot, target):
    """Creates the image target as a writable clone of the snapshot with this ID. It writes in this order:

    1. It removes any existing image named target.
    2. It creates the clone, which inherits the metadata of its parent.
    3. It removes the inherited metadata one key at a time, except for the options of librbd.

    A kill can leave no image named target, or a clone that still has some of its parent's metadata. The parent's data
    never changes, and another call starts again from the first step.
    """
    remove_image(pool, target)
    with rbd.Image(pool, name, read_only=True) as image:
        parent = listed_name(pool, image)
        options = {"features": image.features() & CLONE_FEATURES}
        if image.data_pool_id() != pool.get_pool_id():
            options["data_pool"] = cluster.pool_reverse_lookup(image.data_pool_id())
    try:
        rbd.RBD().clone(pool, parent, snapshot, pool, target, clone_format=2, **options)
    except CANNOT_CLONE_ERRORS as error:
        raise Failure(str(error), errno.EOPNOTSUPP)
    with rbd.Image(pool, target) as image:
        # The keys that begin with conf_ are options of librbd. The others describe the parent.
        for key in [key for key, _ in image.metadata_list() if not key.startswith("conf_")]:
            image.metadata_remove(key)


# This must be equal to KeptSnapshot in kept.go.
KEPT_SNAPSHOT = "kept"
# keep gives an image this snapshot for a moment, to clone its head.
TEMPORARY_SNAPSHOT = "rook-clusterset-temporary"


def keep(pool, name, snapshot, target):
    """Preserves the snapshot with this ID, or the head if it is 0, as the image target. It writes in this order:

    1. It removes any existing image named target.
    2. For the head, it takes a temporary snapshot.
    3. It clones the snapshot, as clone does.
    4. It removes the temporary snapshot, which Ceph keeps out of sight for as long as the clone exists.
    5. It gives the clone the snapshot KEPT_SNAPSHOT.

    The data of the original image never changes. A kill can leave the temporary snapshot, or an unfinished target.
    Another call starts again from the first step, and replaces both.
    """
    remove_image(pool, target, KEPT_SNAPSHOT)
    if snapshot:
        clone(pool, name, snapshot, target)
    else:
        with rbd.Image(pool, name) as image:
            with contextlib.suppress(rbd.ImageNotFound):
                image.remove_snap(TEMPORARY_SNAPSHOT)
            image.create_snap(TEMPORARY_SNAPSHOT)
            try:
                snapshot = image.snap_get_id(TEMPORARY_SNAPSHOT)
                clone(pool, name, snapshot, target)
            finally:
                image.remove_snap(TEMPORARY_SNAPSHOT)
    with rbd.Image(pool, target) as image:
        image.create_snap(KEPT_SNAPSHOT)
        return {"id": image.id(), "snapshot": image.snap_get_id(KEPT_SNAPSHOT), "parentSnapshot": snapshot,
                "size": image.size()}


def grow(pool, name, size):
    """Enlarges the image to this size in bytes, and never shrinks it. A kill leaves the old size or the new one."""
    with rbd.Image(pool, name) as image:
        if image.size() < size:
            image.resize(size)


def flatten(pool, name):
    """Makes a clone independent. librbd first copies the objects that the clone lacks, and then detaches its parent.

    The data that clients see never changes. A kill can leave a clone that has some of the objects and still depends on
    its parent, and another call finishes the work.
    """
    with rbd.Image(pool, name) as image:
        image.flatten()


def remove_image(pool, name, snapshot=None):
    """Removes the named snapshot, if one is given, and then the image. It isn't an error if either is already gone.

    A kill can leave the image without that snapshot, or with only a part of its objects.
    """
    image_id = id_of(pool, name)
    if snapshot:
        with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name) as image:
            image.remove_snap(snapshot)
    with contextlib.suppress(rbd.ImageNotFound):
        rbd.RBD().remove(pool, name)
    # With the option rbd_move_to_trash_on_remove, librbd has only moved the image.
    if image_id:
        remove_from_trash(pool, image_id)


def id_of(pool, name):
    """Returns the ID of the image that has this name, or None."""
    with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name, read_only=True) as image:
        return image.id()
    return None


def remove_from_trash(pool, image_id):
    with contextlib.suppress(rbd.ImageNotFound):
        rbd.RBD().trash_remove(pool, image_id, force=True)


def delete_copy(pool, name, image_id):
    """Deletes the image with this ID, which either still has the name or is in the trash. It writes in this order:

    1. It disables the image's mirroring, makes it writable, and removes its snapshots.
    2. If the image has the name, it shrinks the image to nothing. rbd-mirror can't create a new copy while the name is
       taken, so the space is free before that copy needs it.
    3. It removes the image.

    It fails with EBUSY before the first write if a client other than rbd-mirror has the image open.

    A kill can leave an image that isn't mirrored and has lost some of its data, and another call finishes the work.
    """
    has_name = id_of(pool, name) == image_id
    if not has_name and not any(entry["id"] == image_id for entry in rbd.RBD().trash_list(pool)):
        return
    # rbd-mirror may be deleting the same image.
    with contextlib.suppress(rbd.ImageNotFound, rados.ObjectNotFound):
        fail_if_in_use(pool, image_id)
        detach_copy(pool, image_id)
        with rbd.Image(pool, image_id=image_id) as image:
            remove_user_snapshots(image)
            if has_name:
                image.resize(0)
    if has_name and id_of(pool, name) == image_id:
        remove_image(pool, name)
    remove_from_trash(pool, image_id)


def fail_if_in_use(pool, image_id):
    with rbd.Image(pool, image_id=image_id, read_only=True) as image:
        users = [client["name"] for client in clients_of(pool, image) if not client["isMirror"]]
    if users:
        raise Failure("these clients have the image open: " + ", ".join(users), errno.EBUSY)


def detach_copy(pool, image_id):
    """Turns a mirrored image, or a copy in the trash, into an ordinary one. It refuses an image that has clones."""
    with rbd.Image(pool, image_id=image_id) as image:
        clones = ["{pool}/{image}".format(**child) for child in image.list_children2()]
        if clones:
            raise Failure("it has clones, which may be in the trash. Delete or flatten them, and run the command "
                          "again: " + ", ".join(clones), errno.ENOTEMPTY)
        if image.mirror_image_get_info()["state"] in MIRROR_STATES:
            image.mirror_image_disable(True)
    make_writable(pool, image_id)


def make_writable(pool, image_id):
    features_and_mask = struct.pack("<QQ", 0, rbd.RBD_FEATURE_NON_PRIMARY)
    pool.execute("rbd_header." + image_id, "rbd", "set_features", features_and_mask)


def remove_user_snapshots(image):
    for snapshot in list(image.list_snaps()):
        if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER:
            image.remove_snap2(snapshot["name"], rbd.RBD_SNAP_REMOVE_UNPROTECT)


def trash(pool, key):
    """Lists the images that rbd-mirror has moved to the trash. It never visits the objects that hold their data."""
    def describe_entry(entry):
        with rbd.Image(pool, image_id=entry["id"], read_only=True) as image:
            has_map = image.features() & rbd.RBD_FEATURE_FAST_DIFF and not image.flags()
            return dict(describe_deletion(entry), name=entry["name"], metadata=metadata_value(image, key),
                        bytes=allocated_bytes(image) if has_map else image.size(), isUpperBound=not has_map,
                        clones=["{pool}/{image}".format(**child) for child in image.list_children2()])

    def describe_share(share):
        found = []
        for entry in share:
            # rbd-mirror can delete an image while we read it.
            with contextlib.suppress(rbd.ImageNotFound):
                found.append(describe_entry(entry))
        return found

    return in_parallel([entry for entry in rbd.RBD().trash_list(pool) if entry["source"] == "MIRRORING"],
                       describe_share)


# --- The objects of an image ------------------------------------------------------------------------------------------
#
# An image stores its data in numbered RADOS objects, which only exist once they have been written. An object set is the
# smallest range of the image that consists of whole objects. Unless the image is striped, that is a single object.

def divide_rounding_up(dividend, divisor):
    return -(-dividend // divisor)


def object_set_size(image):
    """Returns the size of an object set in bytes, which the Go type Image calls Period."""
    return image.stat()["obj_size"] * image.stripe_count()


def object_names(image):
    """Returns a function that takes the number of an object set, and lists the names of the objects in that set."""
    prefix, stripe_count = image.block_name_prefix(), image.stripe_count()
    return lambda number: ["{}.{:016x}".format(prefix, number * stripe_count + column)
                           for column in range(stripe_count)]


@contextlib.contextmanager
def open_at_snapshot(pool, name, snapshot):
    """Opens an image at a snapshot, or at its head if the ID is 0. It is read-only, so it doesn't block a writer."""
    fail_if_caller_is_gone()
    with rbd.Image(pool, name, read_only=True) as image:
        if snapshot:
            image.set_snap_by_id(snapshot)
        yield image


def object_count(image, size):
    """Returns how many objects the image can have at this size."""
    return divide_rounding_up(size, object_set_size(image)) * image.stripe_count()


def without_repeats(ascending):
    return (number for number, _ in itertools.groupby(ascending))


class ObjectMap:
    """The object map of a snapshot of an image, or of its head if the ID is 0.

    state is "valid", "invalid" or "absent". Clients enter an object in the map before they write to it, and they read
    zeros for an object that a valid map lacks, whatever the object holds.
    """

    # The header has its own length, two version bytes, another length and the number of entries. Each entry has two
    # bits, and is 0 if the object doesn't exist. One of the other values marks the object as unchanged for fast-diff,
    # but that is wrong after a rollback, so we don't tell them apart.
    HEADER = struct.Struct("<IBBIQ")
    ENTRIES_PER_BYTE = 4

    def __init__(self, pool, image, snapshot):
        self.pool = pool
        self.name = "rbd_object_map." + image.id() + (".{:016x}".format(snapshot) if snapshot else "")
        sizes = {entry["id"]: entry["size"] for entry in image.list_snaps()}
        self.count = object_count(image, sizes.get(snapshot, image.size()))
        self.state = "absent"
        if image.features() & rbd.RBD_FEATURE_OBJECT_MAP:
            self.state = "valid" if self.is_usable(image.id(), snapshot) else "invalid"

    def is_usable(self, image_id, snapshot):
        try:
            _, flags = self.pool.execute("rbd_header." + image_id, "rbd", "get_flags",
                                         struct.pack("<Q", snapshot or HEAD))
            header = self.pool.read(self.name, self.HEADER.size)
        except rados.ObjectNotFound:
            return False
        if struct.unpack("<Q", flags)[0] & rbd.RBD_FLAG_OBJECT_MAP_INVALID or len(header) < self.HEADER.size:
            return False
        length, _, oldest_version, _, entries = self.HEADER.unpack(header)
        is_known_format = length == self.HEADER.size - 4 and oldest_version == 1
        return is_known_format and entries >= self.count

    def numbers(self, first=0):
        """Yields the numbers of the objects that a valid map has, in ascending order from first."""
        position, end = first // self.ENTRIES_PER_BYTE, divide_rounding_up(self.count, self.ENTRIES_PER_BYTE)
        # Most callers only want a few objects, and the agent reads the other cluster's map over a slow link.
        length = 1 << 10
        while position < end:
            entries = self.pool.read(self.name, min(length, end - position), self.HEADER.size + position)
            if not entries:
                raise Failure("the object map {} ends early. Run the command again".format(self.name))
            for match in re.finditer(b"[^\\x00]", entries):
                for index in range(self.ENTRIES_PER_BYTE):
                    number = (position + match.start()) * self.ENTRIES_PER_BYTE + index
                    exists = entries[match.start()] >> (6 - 2 * index) & 3
                    if exists and first <= number < self.count:
                        yield number
            position, length = position + len(entries), min(16 * length, MAX_READ)


def possible_objects(pool, image, snapshots):
    """Returns the numbers of the objects that can exist in the image's head or in one of these snapshots."""
    maps = [ObjectMap(pool, image, snapshot) for snapshot in [0] + snapshots]
    if all(entry.state == "valid" for entry in maps):
        return list(without_repeats(heapq.merge(*(entry.numbers() for entry in maps))))
    return all_objects(image)


def all_objects(image):
    return range(object_count(image, max([image.size()] + [snapshot["size"] for snapshot in image.list_snaps()])))


def scan_objects(image, numbers, visit):
    """Calls visit(number, stat) for these data objects of the image, and returns the results that aren't None.

    stat(snapshot) returns the version and the modification time that the object has in a snapshot, or None if it
    doesn't exist there. This compares snapshots without reading their data.
    """
    prefix, data_pool_id = image.block_name_prefix(), image.data_pool_id()

    def scan_share(share):
        with cluster.open_ioctx2(data_pool_id) as objects:
            def stat(snapshot):
                objects.set_read(snapshot)
                try:
                    _, modified = objects.stat("{}.{:016x}".format(prefix, number))
                except rados.ObjectNotFound:
                    return None
                return objects.get_last_version(), time.mktime(modified)

            results = []
            for number in share:
                result = visit(number, stat)
                if result is not None:
                    results.append(result)
            return results

    return in_parallel(numbers, scan_share)


def objects_changed_since(pool, image, snapshot):
    """Returns the numbers of the objects that have been written, created or deleted since the snapshot."""
    return scan_objects(image, possible_objects(pool, image, [snapshot]),
                        lambda number, stat: number if stat(snapshot) != stat(HEAD) else None)


def changed(pool, name, snapshot):
    with rbd.Image(pool, name, read_only=True) as image:
        return bool(objects_changed_since(pool, image, snapshot))


# --- Verifying and repairing a copy -----------------------------------------------------------------------------------

# This must be equal to BlockSize in checksums.go.
BLOCK_SIZE = 4 << 10
# One compare-and-write covers at most this many bytes.
MAX_REWRITE = 256 << 10
# To notice a rollback, we read the times of this many objects at the start of an image, and of as many that are spread
# over it. We only compare the data of a few of them.
ROLLBACK_SAMPLES = 128
ROLLBACK_CHECKSUMS = 3


def inherited_sets(image):
    """Returns the number of object sets in which a clone reads the objects that it lacks from its parent."""
    return divide_rounding_up(image.overlap(), object_set_size(image))


def object_map(pool, name):
    with rbd.Image(pool, name, read_only=True) as image:
        found, stripe_count = ObjectMap(pool, image, 0), image.stripe_count()
        if found.state != "valid":
            return {"state": found.state, "sets": found.count // stripe_count}
        inherited = inherited_sets(image)
        own = without_repeats(number // stripe_count for number in found.numbers(inherited * stripe_count))
        return {"state": found.state, "sets": inherited + sum(1 for _ in own)}


def object_versions(pool, name, snapshot, first, limit):
    """Returns the fields of the Go type Versions, which explains the marks that can stand in place of a version."""
    with open_at_snapshot(pool, name, snapshot) as image:
        prefix, data_pool_id, stripe_count = image.block_name_prefix(), image.data_pool_id(), image.stripe_count()
        inherited, known = inherited_sets(image), ObjectMap(pool, image, snapshot)
    has_map, count = known.state == "valid", known.count // stripe_count

    # mapped collects the objects that the map has in the sets that we visit.
    mapped = set()

    def mapped_sets():
        for number in known.numbers(first * stripe_count):
            mapped.add(number)
            yield number // stripe_count

    candidates = range(first, count)
    if has_map:
        candidates = without_repeats(heapq.merge(range(first, inherited), mapped_sets()))
    # Only the start of one more set shows that mapped has all objects of the last one.
    numbers = list(itertools.islice(candidates, limit + 1))
    end = numbers.pop() if len(numbers) > limit else count

    def versions_in(share):
        with cluster.open_ioctx2(data_pool_id) as objects:
            objects.set_read(snapshot or HEAD)

            def version(number):
                try:
                    objects.stat("{}.{:016x}".format(prefix, number))
                except rados.ObjectNotFound:
                    if number // stripe_count < inherited:
                        return "parent"
                    return "empty" if number in mapped else "-"
                is_hidden = has_map and number not in mapped
                return "-" if is_hidden else str(objects.get_last_version())

            found = ((number, [version(number * stripe_count + column) for column in range(stripe_count)])
                     for number in share)
            return [(number, ",".join(versions)) for number, versions in found
                    if number < inherited or set(versions) != {"-"}]

    return {"sets": dict(in_parallel(numbers, versions_in)), "end": end, "hasMap": has_map}


def checksums(pool, name, snapshot, numbers):
    with open_at_snapshot(pool, name, snapshot) as image:
        names_in, data_pool_id = object_names(image), image.data_pool_id()

    def checksums_in(share):
        with native().pool(data_pool_id, snapshot or HEAD) as objects:
            found = ((number, [native().checksum(objects, object_name) for object_name in names_in(number)])
                     for number in share)
            return [(number, ",".join(sums)) for number, sums in found if all(sums)]

    return dict(in_parallel(numbers, checksums_in))


def block_sums(pool, name, snapshot, numbers):
    """Returns 8 bytes for each block of the object sets: zeros for a block of zeros, or the start of its SHA-256."""
    with open_at_snapshot(pool, name, snapshot) as image:
        set_size, size = object_set_size(image), image.size()

        def sums_at(offset, length):
            with read_slots:
                data = image.read(offset, length)
                blocks = (data[start:start + BLOCK_SIZE] for start in range(0, length, BLOCK_SIZE))
                return b"".join(bytes(8) if block == bytes(len(block)) else hashlib.sha256(block).digest()[:8]
                                for block in blocks)

        def sums_of(number):
            fail_if_caller_is_gone()
            end = min(size, (number + 1) * set_size)
            sums = [sums_at(offset, min(MAX_READ, end - offset)) for offset in range(number * set_size, end, MAX_READ)]
            return number, base64.b64encode(b"".join(sums)).decode()

        return dict(in_parallel(numbers, lambda share: [sums_of(number) for number in share]))


def holes(pool, name, snapshot, numbers):
    """Returns one byte for each block of the object sets: 0 if the OSDs store any part of the block, and else 1."""
    with open_at_snapshot(pool, name, snapshot) as image:
        names_in, data_pool_id = object_names(image), image.data_pool_id()
        set_size, stripe_unit, stripe_count = object_set_size(image), image.stripe_unit(), image.stripe_count()

    def ranges_in_set(column, offset, length):
        """Yields the start and the end of the ranges of an object set that an extent of one of its objects holds."""
        end = offset + length
        while offset < end:
            stripe, within_unit = divmod(offset, stripe_unit)
            start = (stripe * stripe_count + column) * stripe_unit + within_unit
            size = min(stripe_unit - within_unit, end - offset)
            yield start, start + size
            offset += size

    def holes_of(objects, number):
        blocks = bytearray([1]) * divide_rounding_up(set_size, BLOCK_SIZE)
        for column, object_name in enumerate(names_in(number)):
            for extent in native().stored_extents(objects, object_name, set_size // stripe_count):
                for start, end in ranges_in_set(column, *extent):
                    first, after_last = start // BLOCK_SIZE, divide_rounding_up(end, BLOCK_SIZE)
                    blocks[first:after_last] = bytes(after_last - first)
        return base64.b64encode(blocks).decode()

    def holes_in(share):
        with native().pool(data_pool_id, snapshot or HEAD) as objects:
            return [(number, holes_of(objects, number)) for number in share]

    return dict(in_parallel(numbers, holes_in))


def rolled_back(pool, name, snapshot, since):
    """Returns whether a sample of the objects in a snapshot shows a rollback at the Unix time since, or later."""
    with open_at_snapshot(pool, name, snapshot) as image:
        names_in, data_pool_id = object_names(image), image.data_pool_id()
        count = divide_rounding_up(image.size(), object_set_size(image))
        targets = [entry["id"] for entry in image.list_snaps()
                   if entry["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER and entry["id"] < snapshot]
    # On a volume that is nearly empty, most data is at the start.
    numbers = set(range(min(count, ROLLBACK_SAMPLES))) | set(range(0, count, count // ROLLBACK_SAMPLES + 1))

    def checksum(object_name, at):
        with native().pool(data_pool_id, at) as objects:
            return native().checksum(objects, object_name)

    with cluster.open_ioctx2(data_pool_id) as objects:
        def modified(object_name, at):
            objects.set_read(at)
            try:
                return time.mktime(objects.stat(object_name)[1])
            except rados.ObjectNotFound:
                return None

        # A rollback sets the time of every object, so one older object rules it out.
        recent = []
        for object_name in (names_in(number)[0] for number in sorted(numbers)):
            written = modified(object_name, snapshot)
            if written is not None and written < since:
                return False
            if written is not None:
                recent.append((written, object_name))

        # A busy application can write to all of them too, but it doesn't bring back the data of a snapshot. The oldest
        # objects are the least likely to have been overwritten after a rollback. The times are whole seconds, so
        # among equal ones, prefer those far from the start of the image, where a file system writes first.
        for written, object_name in sorted(reversed(recent), key=lambda entry: entry[0])[:ROLLBACK_CHECKSUMS]:
            current = checksum(object_name, snapshot)
            changed_after = [target for target in targets if modified(object_name, target) not in (None, written)]
            if current and any(checksum(object_name, target) == current for target in changed_after):
                return True
    return False


def fail_if_map_hides(pool, image, set_number):
    """Refuses an object set that has data which the image's object map hides, because any write would reveal it."""
    known, first = ObjectMap(pool, image, 0), set_number * image.stripe_count()
    if known.state != "valid":
        return

    def is_hidden(number, stat):
        # Clients enter an object in the map before they create it, and delete it before they clear its entry.
        before = stat(HEAD)
        is_unmapped = before is not None and next(known.numbers(number), None) != number
        return number if is_unmapped and stat(HEAD) == before else None

    for number in scan_objects(image, range(first, first + image.stripe_count()), is_hidden):
        raise Failure("its object map lacks object {}, which has data, so a repair could change what the application "
                      "reads. Stop the application, rebuild the map with rbd object-map rebuild, and check the data "
                      "before you run this command again".format(number))


def rewrite(pool, name, extents):
    """Overwrites extents of a primary image with the data that they have, so that the next snapshot transfers them.

    It goes through the extents in the given order, with one compare-and-write for each piece of up to MAX_REWRITE
    bytes. If another client writes to a piece at the same time, it tries again with each half, down to a single block.
    The writes allocate space for ranges that were trimmed.

    The data that clients see never changes. After a kill, or if the caller goes away, only some of the extents have
    been rewritten, so the copy can still differ in the others.
    """
    with rbd.Image(pool, name, read_only=True) as image:
        size, stripe_unit = image.size(), image.stripe_unit()
        for number in {extent["offset"] // object_set_size(image) for extent in extents}:
            fail_if_map_hides(pool, image, number)

    def write_back(offset, length):
        fail_if_caller_is_gone()
        is_written = native().write_back(image, offset, length)
        # A block that another client has just written will be transferred anyway.
        if not is_written and length > BLOCK_SIZE:
            half = divide_rounding_up(length, 2 * BLOCK_SIZE) * BLOCK_SIZE
            write_back(offset, half)
            write_back(offset + half, length - half)

    with native().image(pool.get_pool_id(), name) as image:
        for extent in extents:
            offset, end = extent["offset"], min(size, extent["offset"] + extent["length"])
            while offset < end:
                # One compare-and-write can't cross the end of a stripe unit.
                length = min(MAX_REWRITE, stripe_unit - offset % stripe_unit, end - offset)
                write_back(offset, length)
                offset += length


# --- Forced failover --------------------------------------------------------------------------------------------------
#
# A forced promotion rolls a half-copied image back to data that is too old, and deletes the snapshot that has the right
# data. For such an image, the caller therefore runs compare, save, hide, promote_by_force, restore and reveal, in that
# order, and finally removes the saved image. docs/decisions/013-restore-a-half-copied-image-in-place.md explains why.

# save writes this metadata key last, so an image that has it holds the whole snapshot.
SAVED_KEY = "rook-clusterset.io/saved-snapshot"
# Only one image is copied at a time, so that the check for free space accounts for the earlier copies.
copy_lock = threading.Lock()


def compare(pool, name, complete, incomplete):
    """Compares the two snapshots of an interrupted transfer, and returns the true fields of the Go type Comparison."""
    with rbd.Image(pool, name, read_only=True) as image:
        # The mirror daemon writes this object just before it copies data. Its modification time marks the start of the
        # transfer, and comes from the same clock as the times of the data objects.
        try:
            transfer_start = time.mktime(pool.stat("rbd_mirror_snapshot.{}.{}.0".format(image.id(), incomplete))[1])
        except rados.ObjectNotFound:
            transfer_start = None

        def visit(_, stat):
            old, new = stat(complete), stat(incomplete)
            facts = set()
            if old is not None:
                facts.add("completeHasData")
            # Checking the snapshot a second time rules out a write between the two reads.
            if stat(HEAD) != new and stat(incomplete) == new:
                facts.add("headDiffers")
            if old != new:
                is_time_unknown = new is None or transfer_start is None or new[1] == transfer_start
                if is_time_unknown:
                    facts.add("changedAtUnknownTime")
                else:
                    facts.add("changedBeforeCopy" if new[1] < transfer_start else "changedDuringCopy")
            return facts or None

        # A forced promotion adds a snapshot before it rolls the image back, and its kill can leave objects that no map
        # has.
        is_untouched = mirror_snapshots(image)[-1]["id"] == incomplete
        numbers = possible_objects(pool, image, [complete, incomplete]) if is_untouched else all_objects(image)
        return {fact: True for facts in scan_objects(image, numbers, visit) for fact in facts}


def save(pool, name, target, record):
    """Preserves the snapshot that the record names as the image target. It writes in this order:

    1. It removes any existing image named target.
    2. It clones the snapshot. If Ceph can't clone it, it copies the snapshot instead, unless the copy would take more
       than nine tenths of the free space.
    3. It checks that the snapshot still exists, and then stores the record in the target's metadata, under SAVED_KEY.

    The data of the original image never changes. A kill can leave no image named target, or one without the record,
    which saved and restore don't accept. Another call starts again from the first step.
    """
    snapshot = record["snapshot"]
    remove_image(pool, target)
    with rbd.Image(pool, name, read_only=True) as image:
        options = {"features": rbd.RBD_FEATURE_LAYERING}
        if image.data_pool_id() != pool.get_pool_id():
            options["data_pool"] = cluster.pool_reverse_lookup(image.data_pool_id())
        try:
            rbd.RBD().clone(pool, listed_name(pool, image), snapshot, pool, target, clone_format=2, **options)
        except CANNOT_CLONE_ERRORS:
            image.set_snap_by_id(snapshot)
            with copy_lock:
                sizes = space_of(image)
                if sizes["used"] > sizes["available"] * 0.9:
                    raise Failure(
                        "a copy needs {used} bytes, but pool {dataPool} has only {available} free".format(**sizes))
                image.copy(pool, target, **options)
    # A read from a snapshot that has been removed doesn't fail, but returns the wrong data.
    with rbd.Image(pool, name, read_only=True) as image:
        if snapshot not in [entry["id"] for entry in image.list_snaps()]:
            raise Failure("rbd-mirror has removed the snapshot in the meantime")
    with rbd.Image(pool, target) as image:
        image.metadata_set(SAVED_KEY, json.dumps(record))


def saved(pool, name):
    """Returns the record that save has stored in an image, or None if the image or the record doesn't exist."""
    try:
        with rbd.Image(pool, name, read_only=True) as image:
            return json.loads(metadata_value(image, SAVED_KEY) or "null")
    except rbd.ImageNotFound:
        return None


def hide(pool, name, alias):
    """Makes an image available under the alias instead of its name.

    librbd and the kernel find an image through the object rbd_id.NAME. Ceph refuses to rename an image that isn't
    primary, so this moves only that object, and the directory of the pool keeps the name. It first writes rbd_id.ALIAS,
    and then removes rbd_id.NAME.

    A kill between the two writes leaves the image available under both names, and another call finishes hiding it.
    """
    pool.write_full("rbd_id." + alias, pool.read("rbd_id." + name))
    pool.remove_object("rbd_id." + name)


def promote_by_force(pool, *args):
    """Runs promote_or_exit in a second process, because ending its process is the only way to stop a promotion.

    It writes what promote_or_exit writes. If only this process is killed, the second one continues the promotion.
    """
    request = {"id": 0, "operation": "promote_or_exit", "pool": pool.name, "args": args}
    answer = json.loads(run_program([sys.executable, "-c", globals()["SOURCE"]], json.dumps(request)))
    if "error" in answer:
        raise Failure(answer["error"]["message"], answer["error"]["errno"])


def promote_or_exit(pool, name, newest, is_complete):
    """Promotes an image by force, but ends the whole process if rbd-mirror has received more data in the meantime.

    newest is the ID of the newest mirror snapshot that the caller has seen, and is_complete says whether it was
    complete. Only promote_by_force may request this operation. All writes are those of librbd's promotion, in this
    order:

    1. It creates an empty "orphan" snapshot, and waits for rbd-mirror to close the image. Ceph can skip this step if
       the newest snapshot is a demotion.
    2. If the image is half-copied, it rolls the image back to the last complete snapshot.
    3. It creates a primary mirror snapshot, which makes the image primary. It also deletes the two snapshots of an
       interrupted transfer.
    4. It removes the non-primary feature, which makes the image writable.

    A kill or an exit before step 3 leaves an image that isn't primary and can have the orphan snapshot. After a kill in
    step 2, that image is also partly rolled back. Another call promotes it. A kill between steps 3 and 4 leaves a
    primary image that clients can't write to, which needs end_promotion.
    """
    expected = (newest, is_complete)

    def check_unchanged(image):
        try:
            copies = [(snapshot["id"], snapshot["mirror"]["complete"]) for snapshot in mirror_snapshots(image)
                      if snapshot["mirror"]["primary_mirror_uuid"]]
        except rbd.ImageNotFound:
            # The promotion has removed a snapshot while they were listed.
            return
        # A pair is greater if its snapshot is newer, or if the same snapshot has become complete.
        if any(copy > expected for copy in copies):
            print("rbd-mirror has received more data in the meantime", file=sys.stderr, flush=True)
            # The promotion is still waiting for the daemon, so it hasn't rolled the image back yet.
            os._exit(1)

    with rbd.Image(pool, name) as image, concurrent.futures.ThreadPoolExecutor(1) as thread:
        check_unchanged(image)
        promotion = thread.submit(image.mirror_image_promote, True)
        while concurrent.futures.wait([promotion], timeout=0.2).not_done:
            with rbd.Image(pool, name, read_only=True) as current:
                check_unchanged(current)
        promotion.result()


def end_promotion(pool, name):
    """Removes the non-primary feature from an image, which is the last step of Ceph's own promotion.

    librbd doesn't offer a way to repeat only that step, so this changes the image's header directly. That is one atomic
    write, so a kill leaves the feature either set or removed.
    """
    with rbd.Image(pool, name, read_only=True) as image:
        make_writable(pool, image.id())


def sets_to_compare(pool, image, snapshot):
    """Returns the offsets of the object sets in which the image can differ from a clone of the snapshot."""
    size, stripe_count, set_size = image.size(), image.stripe_count(), object_set_size(image)
    # A clone keeps its parent's snapshot alive, but a resync replaces the whole image.
    if snapshot not in [entry["id"] for entry in image.list_snaps()]:
        return range(0, size, set_size)
    offsets = {number // stripe_count * set_size for number in objects_changed_since(pool, image, snapshot)}
    return sorted(offset for offset in offsets if offset < size)


def differing_set(image, source, offset):
    """Returns the source's data for an object set, or None if the image has the same. A short source ends in zeros."""
    length = min(object_set_size(image), image.size() - offset)
    source_length = min(length, max(0, source.size() - offset))
    data = (source.read(offset, source_length) if source_length else b"").ljust(length, b"\0")
    return None if data == image.read(offset, length) else data


def has_kept_data(pool, name, source_name, snapshot, parent_snapshot):
    with rbd.Image(pool, name, read_only=True) as image, open_at_snapshot(pool, source_name, snapshot) as source:
        if image.size() < source.size():
            return False
        for offset in sets_to_compare(pool, image, parent_snapshot):
            fail_if_caller_is_gone()
            with read_slots:
                if differing_set(image, source, offset) is not None:
                    return False
        return True


def restore(pool, name, source_name):
    """Writes the data that save has preserved in the image source_name back into a primary image.

    The image must be hidden, because this would overwrite whatever a client has written. It writes in this order:

    1. It resizes the image to the size in the saved record.
    2. It rebuilds the object map, if the image has one.
    3. It overwrites each object set that differs from the saved image, several at a time, and then flushes the writes.
    4. It replaces the image's mirror snapshots, as replace_snapshots does.
    5. It removes the record from the saved image, which marks the restore as finished. The caller removes that image.

    A kill before the last step can leave the image with a mix of the saved data and the data from after the promotion,
    and with its old snapshots. The saved image then still has its data and its record, so another call finishes the
    restore. After the last step, another call fails before it writes anything.

    For a recovery point, it only grows the image and does step 3. The peer may be following the image's snapshots, and
    rbd-mirror doesn't copy that a range was deallocated, so zeros are then written like any other data.
    """
    with rbd.Image(pool, name) as image, rbd.Image(pool, source_name) as source:
        record = json.loads(source.metadata_get(SAVED_KEY))
        point = record.get("point")
        if point:
            # The PVC already has the image's size.
            image.resize(max(record["size"], image.size()))
        else:
            image.resize(record["size"])
            if image.features() & rbd.RBD_FEATURE_OBJECT_MAP:
                # A rollback that was killed leaves an object map that doesn't match the objects.
                image.rebuild_object_map()

        def restore_set(offset):
            data = differing_set(image, source, offset)
            if data is None:
                return
            if data == bytes(len(data)) and not point:
                image.write_zeroes(offset, len(data))
            else:
                image.write(data, offset)

        def restore_share(share):
            for offset in share:
                with read_slots:
                    restore_set(offset)
            return []

        snapshot = point["parentSnapshot"] if point else record["snapshot"]
        in_parallel(sets_to_compare(pool, image, snapshot), restore_share)
        image.flush()
        if point:
            return
        # The older snapshots hold a state that the volume was never in, and a resync would copy them first.
        replace_snapshots_of(pool, image)
        source.metadata_remove(SAVED_KEY)


def replace_snapshots(pool, name):
    """Leaves a primary image with a single mirror snapshot. The image's data doesn't change.

    It first takes a new mirror snapshot, if the pool sends to a peer, and then removes the older mirror snapshots one
    at a time. A kill can leave some of the older ones, and another call removes them.
    """
    with rbd.Image(pool, name) as image:
        replace_snapshots_of(pool, image)


def replace_snapshots_of(pool, image):
    # Ceph only takes a mirror snapshot if the pool sends to a peer. Otherwise, keep the newest existing one.
    sends_to_peer = any(peer["direction"] != rbd.RBD_MIRROR_PEER_DIRECTION_RX
                        for peer in rbd.RBD().mirror_peer_list(pool))
    kept_id = take_snapshot(pool, image) if sends_to_peer else mirror_snapshots(image)[-1]["id"]
    for snapshot in mirror_snapshots(image):
        if snapshot["id"] < kept_id:
            image.remove_snap_by_id(snapshot["id"])


def reveal(pool, name, alias):
    """Undoes hide, and doesn't write anything if the alias doesn't exist.

    It first writes rbd_id.NAME, provided that the directory of the pool still lists the hidden image under that name,
    and then removes rbd_id.ALIAS. A kill between the two writes leaves the image available under both names.
    """
    try:
        encoded_id = pool.read("rbd_id." + alias)
    except rados.ObjectNotFound:
        return
    with rbd.Image(pool, alias, read_only=True) as image:
        if {"id": image.id(), "name": name} in list(rbd.RBD().list2(pool)):
            pool.write_full("rbd_id." + name, encoded_id)
    pool.remove_object("rbd_id." + alias)


# --- Serving requests -------------------------------------------------------------------------------------------------

# Each line has the operations of one section of this file.
OPERATIONS = {function.__name__: function for function in (
    command, versions, mons, pool_id, data_pool_for,
    omap, whole_omap, set_omap, remove_object,
    describe, report, descendants, clients, images, image_ids, deletions, image_versions, replaying, transfers,
    metadata, set_metadata,
    await_schedule, mirror, schedule, delete_delay,
    pool_space, free_space, space,
    clone, keep, grow, flatten, remove_image, delete_copy, trash,
    changed,
    object_map, object_versions, checksums, block_sums, holes, rolled_back, rewrite,
    compare, save, saved, hide, promote_by_force, promote_or_exit, end_promotion, has_kept_data, restore,
    replace_snapshots, reveal,
)}
output_lock = threading.Lock()


def serve(request):
    """Runs one request, and prints its result or its error as one line of JSON."""
    answer = {"id": request["id"]}
    try:
        # A request about the whole cluster doesn't name a pool, and gets an empty context manager in its place.
        with cluster.open_ioctx(request["pool"]) if request["pool"] else contextlib.ExitStack() as pool:
            answer["result"] = OPERATIONS[request["operation"]](pool, *(request["args"] or []))
    except Exception as error:
        answer["error"] = {"message": str(error) or repr(error), "errno": getattr(error, "errno", None) or 0}
    with output_lock:
        print(json.dumps(answer), flush=True)


def connect():
    """Connects to Ceph, or exits with a message on the standard error."""
    global cluster
    try:
        cluster = rados.Rados(rados_id=CEPH_USER, conffile="")
        cluster.connect()
        own_clients.add("client.{}".format(cluster.get_instance_id()))
    except rados.Error as error:
        print(error, file=sys.stderr)
        sys.exit(errno.ETIMEDOUT if isinstance(error, rados.TimedOut) else 1)


def main():
    """Serves each request in a thread of its own until the standard input ends, and then waits for those threads."""
    connect()
    serving = []
    for line in sys.stdin:
        serving = [thread for thread in serving if thread.is_alive()]
        serving.append(threading.Thread(target=serve, args=(json.loads(line),)))
        serving[-1].start()
    # The input ends when the caller goes away. Changes that have already started are allowed to finish.
    caller_is_gone.set()
    for thread in serving:
        thread.join()
    if native_connection:
        native_connection.rados.rados_shutdown(native_connection.cluster)
    cluster.shutdown()


if __name__ == "__main__":
    main()
