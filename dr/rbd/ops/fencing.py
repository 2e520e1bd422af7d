"""Finding out whether the peers of a cluster are out of reach, and shutting out a mirror daemon that waits for them."""
import concurrent.futures
import json
import re
import socket

import rbd

from ops import connection
from ops.execution import Failure

# A mon gets this many seconds to accept a connection. That is enough for TCP to repeat a lost packet.
MON_TIMEOUT = 3
MON_ADDRESS = re.compile(r"(?:\[([0-9a-fA-F:.]+)\]|(\d+\.\d+\.\d+\.\d+)):(\d+)")
# Ceph takes an address without a nonce, or with a nonce of 0, to mean all clients at that IP address.
CLIENT_ADDRESS = re.compile(r".+:\d+/[1-9]\d*")


def peers_by_pool():
    """Yields each pool that can hold images, as an open I/O context, with the list of its peers."""
    for pool_name in connection.cluster.list_pools():
        with connection.cluster.open_ioctx(pool_name) as pool:
            try:
                peers = list(rbd.RBD().mirror_peer_list(pool))
            except rbd.Error:
                continue
            yield pool, peers


def mons_of_peers():
    """Yields the stored addresses of the mons of each peer that sends images to one of our pools."""
    for pool, peers in peers_by_pool():
        for peer in peers:
            if peer["direction"] == rbd.RBD_MIRROR_PEER_DIRECTION_TX:
                continue
            try:
                hosts = rbd.RBD().mirror_peer_get_attributes(pool, peer["uuid"]).get("mon_host", "")
            except rbd.ImageNotFound:
                hosts = ""
            yield [(v6 or v4, int(port)) for v6, v4, port in MON_ADDRESS.findall(hosts)]


def is_mon_answering(address):
    # A proxy can accept a connection for a mon that is gone, but only the mon sends Ceph's banner.
    try:
        with socket.create_connection(address, MON_TIMEOUT) as mon:
            return bool(mon.recv(1))
    except OSError:
        return False


def peers_are_gone(_):
    """Returns whether no mon of any peer answers. It is false if the addresses of a peer are unknown."""
    peers = list(mons_of_peers())
    if not peers or not all(peers):
        return False
    addresses = {address for mons in peers for address in mons}
    threads = concurrent.futures.ThreadPoolExecutor(len(addresses))
    attempts = [threads.submit(is_mon_answering, address) for address in addresses]
    threads.shutdown(wait=False)
    return not any(attempt.result() for attempt in concurrent.futures.as_completed(attempts))


def blocklist(_, addresses):
    """Makes the OSDs refuse these clients for Ceph's default time of an hour, which ends their watches at once.

    Each address is one command to the mons, so a kill can leave some of them out.
    """
    add_to_blocklist(addresses)


def add_to_blocklist(addresses, **options):
    for address in addresses:
        if not CLIENT_ADDRESS.fullmatch(address):
            raise Failure("the address {} has no nonce, so it can stand for other clients too".format(address))
        request = dict(options, prefix="osd blocklist", blocklistop="add", addr=address)
        code, _, message = connection.cluster.mon_command(json.dumps(request), b"")
        if code != 0:
            raise Failure(message, -code)
    # An OSD waits for the map that a request names, so our next requests don't find the old watches.
    connection.cluster.wait_for_latest_osdmap()
