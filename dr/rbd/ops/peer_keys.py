"""The keys with which other clusters log in to this one. No operation returns a key."""
import errno
import hashlib
import json

import rbd

from ops import connection
from ops.connection import mon_command
from ops.execution import Failure
from ops.fencing import add_to_blocklist, peers_by_pool

# Ceph and Rook put the key of this user, which opens all pools, into their peer tokens.
SHARED_USER = "client.rbd-mirror-peer"
# This entry of the mons' key-value store has the hash of the last key of that user that a peer is known to have seen.
EXPOSURE_ENTRY = "rook-clusterset/exposed-peer-key"
# A session's entry in the blocklist has to outlast its connections to the OSDs, which never expire by themselves.
SESSION_BLOCK_SECONDS = 365 * 86400
# This key of a pool's rbd application marks a closed way back. It is part of the OSD map, so it can be written while
# the pool is full, and a peer's key can read it but never change it.
WAY_BACK_KEY = "rook-clusterset-way-back"


def is_way_back_closed(pool):
    connection.cluster.wait_for_latest_osdmap()
    return "rbd" in pool.application_list() and WAY_BACK_KEY in dict(pool.application_metadata_list("rbd"))


def mark_way_back(pool, is_closed):
    """Sets or removes the mark with a single command to the mons."""
    if is_closed:
        pool.application_metadata_set("rbd", WAY_BACK_KEY, "closed")
    elif is_way_back_closed(pool):
        pool.application_metadata_remove("rbd", WAY_BACK_KEY)


def users():
    return {user["entity"]: user for user in mon_command("auth ls")["auth_dump"]}


def hash_of_shared_key(all_users):
    shared = all_users.get(SHARED_USER)
    return shared and hashlib.sha256(shared["key"].encode()).hexdigest()


def config_key(verb, **arguments):
    request = dict(arguments, prefix="config-key " + verb, key=EXPOSURE_ENTRY)
    code, output, message = connection.cluster.mon_command(json.dumps(request), b"")
    if code not in (0, -errno.ENOENT):
        raise Failure(message, -code)
    return output.decode()


def peer_access(_, prefix):
    all_users = users()
    return {
        "osdCaps": {name: user["caps"].get("osd", "") for name, user in all_users.items() if name.startswith(prefix)},
        "sendingPools": [pool.name for pool, peers in peers_by_pool()
                         if any(peer["direction"] != rbd.RBD_MIRROR_PEER_DIRECTION_RX for peer in peers)
                         and not is_way_back_closed(pool)],
        "hasSharedUser": SHARED_USER in all_users,
        "wasSharedKeySeen": hash_of_shared_key(all_users) == config_key("get"),
    }


def note_shared_key_seen(_):
    """Stores the hash of the shared key with a single command."""
    digest = hash_of_shared_key(users())
    if digest:
        config_key("set", val=digest)


def end_sessions(_, user):
    """Adds the clients that are logged in as this user to the blocklist, and returns their number.

    A kill can leave some of them out, which the next call finds again.
    """
    addresses = set()
    for mon in mon_command("quorum_status")["quorum_names"]:
        request = json.dumps({"prefix": "sessions", "format": "json"})
        code, output, message = connection.cluster.mon_command(request, b"", target=mon)
        if code != 0:
            raise Failure("list the sessions of mon {}: {}".format(mon, message), -code)
        addresses.update("{addr}/{nonce}".format(**address) for session in json.loads(output)
                         if session["entity_name"] == user for address in session["addrs"]["addrvec"])
    add_to_blocklist(addresses, expire=float(SESSION_BLOCK_SECONDS))
    return len(addresses)


def mirror_needs(pool):
    data_pools, journaled = set(), []
    for namespace in [""] + rbd.RBD().namespace_list(pool):
        pool.set_namespace(namespace)
        for image_id, _ in rbd.RBD().mirror_image_info_list(pool):
            try:
                with rbd.Image(pool, image_id=image_id, read_only=True) as image:
                    data_pools.add(connection.cluster.pool_reverse_lookup(image.data_pool_id()))
                    if image.mirror_image_get_mode() == rbd.RBD_MIRROR_IMAGE_MODE_JOURNAL:
                        journaled.append(image.get_name())
            except rbd.ImageNotFound:
                continue
    return {"dataPools": sorted(data_pools - {pool.name, None}), "journaled": sorted(journaled)}
