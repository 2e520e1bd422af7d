"""The connection to Ceph that all operations share.

The variable cluster is only set after all modules have been imported. Other modules therefore have to refer to it as
connection.cluster, because importing it by name would leave them with None.
"""
import errno
import json
import os
import sys

import rados

from ops.execution import Failure

# The toolbox connects as Ceph's admin, and the volume agent names its own user.
CEPH_USER = os.environ.get("ROOK_CLUSTERSET_CEPH_USER", "admin")
# With the default of two threads for its callbacks, librbd 20.2.4 has a race that can crash the process.
THREADS_OPTION = "librados_thread_count"
# connect stores the connection to Ceph here.
cluster = None
# These are the names of this process's own connections, in the form client.NUMBER.
own_clients = set()


def connect():
    """Connects to Ceph, or exits with a message on the standard error."""
    global cluster
    try:
        cluster = rados.Rados(rados_id=CEPH_USER, conffile="", conf={THREADS_OPTION: "1"})
        cluster.connect()
        own_clients.add("client.{}".format(cluster.get_instance_id()))
    except rados.Error as error:
        print(error, file=sys.stderr)
        sys.exit(errno.ETIMEDOUT if isinstance(error, rados.TimedOut) else 1)


def mon_command(prefix, **arguments):
    """Sends a command such as "mon dump" to the mons, and returns its decoded JSON output."""
    code, output, message = cluster.mon_command(json.dumps(dict(arguments, prefix=prefix, format="json")), b"")
    if code != 0:
        raise Failure("ceph {}: {}".format(prefix, message))
    return json.loads(output)
