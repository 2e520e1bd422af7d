"""The connection to Ceph that all operations share.

The variable cluster is only set after all modules have been imported. Other modules therefore have to refer to it as
connection.cluster, because importing it by name would leave them with None.
"""
import base64
import errno
import functools
import json
import os
import re
import sys

import rados

from ops.execution import Failure, run_program

# The toolbox connects as Ceph's admin, and the volume agent names its own user.
CEPH_USER = os.environ.get("ROOK_CLUSTERSET_CEPH_USER", "admin")
# The volume agent sets this variable for its connection to the other cluster.
IS_REMOTE = "ROOK_CLUSTERSET_CEPH_IS_REMOTE" in os.environ
# With the default of two threads for its callbacks, librbd 20.2.4 has a race that can crash the process.
THREADS_OPTION = "librados_thread_count"
# connect stores the connection to Ceph here.
cluster: rados.Rados = None
# These are the names of this process's own connections, in the form client.NUMBER.
own_clients = set()


def log_in(**options):
    global cluster
    cluster = rados.Rados(rados_id=CEPH_USER, conffile="", conf={THREADS_OPTION: "1", **options})
    cluster.connect()


def connect():
    """Connects to Ceph, or exits with a message on the standard error."""
    try:
        log_in()
        # Unless the mons demand encryption, prefer it. That never stops a read, and leaves no connection in clear text
        # when they begin to demand it. The option can't be set beforehand, because it would override theirs.
        if IS_REMOTE and "crc" in cluster.conf_get("ms_client_mode"):
            cluster.shutdown()
            log_in(ms_client_mode="secure crc")
        own_clients.add("client.{}".format(cluster.get_instance_id()))
    except rados.Error as error:
        if isinstance(error, rados.TimedOut):
            print(error, file=sys.stderr)
            sys.exit(errno.ETIMEDOUT)
        if getattr(error, "errno", None) == errno.EACCES:
            print("{}. {}".format(error, describe_rejection()), file=sys.stderr)
            sys.exit(errno.EACCES)
        print("{}{}".format(error, describe_login()), file=sys.stderr)
        sys.exit(1)


@functools.lru_cache(maxsize=None)
def client_version():
    """Returns the version of this container's Ceph programs and libraries, as "ceph version 20.2.4 ..."."""
    return run_program(["rbd", "--version"])


def key_type():
    """Returns the type of our key. A library that can't read the key doesn't tell, so this reads the keyring itself."""
    for path in filter(os.path.isfile, cluster.conf_get("keyring").split(",")):
        with open(path) as keyring:
            found = re.search(r"\[client\.{}\][^[]*?\bkey\s*=\s*(\S{{4}})".format(re.escape(CEPH_USER)), keyring.read())
        if found:
            return {1: "aes", 2: "aes256k"}.get(base64.b64decode(found[1])[0], "unknown")
    return "unknown"


def describe_rejection() -> str:
    """Returns the cause and the remedy for a key that the mons don't accept."""
    if IS_REMOTE:
        return "The other cluster has rejected the volume agent's key, which may have been rotated. Run connect again"
    if CEPH_USER == "admin":
        return ("Ceph has rejected the key of Rook's toolbox, which may have been rotated since the toolbox started. "
                "Restart the toolbox by deleting its pod, and run the command again")
    return "Ceph has rejected the volume agent's key, which may have been rotated. Restart the volume agent"


def describe_login():
    """Returns sentences for the error of a failed login. Ceph only reports an I/O error for a key that is too new."""
    try:
        version, kind = client_version().split()[2], key_type()
    except Exception:
        # The original error is worth more than this one.
        return ""
    text = ". The client has Ceph {}, and its key has the type {}".format(version, kind)
    numbers = tuple(map(int, re.findall(r"\d+", version)[:3]))
    if kind == "aes256k" and numbers < ((19, 2, 6) if numbers[:1] == (19,) else (20, 2, 4)):
        holder = "Rook's toolbox" if CEPH_USER == "admin" else "the volume agent"
        text += ", which that version can't read. Give {} the image of the CephCluster".format(holder)
    return text


def mon_command(prefix, **arguments):
    """Sends a command such as "mon dump" to the mons, and returns its decoded JSON output."""
    code, output, message = cluster.mon_command(json.dumps(dict(arguments, prefix=prefix, format="json")), b"")
    if code != 0:
        raise Failure("ceph {}: {}".format(prefix, message))
    return json.loads(output)
