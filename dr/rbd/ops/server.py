"""Reading requests from the standard input, running them, and writing the answers to the standard output.

Each request and each answer is one line of JSON, in the format that session.go defines. Requests run concurrently, so
the answers can come in any order.
"""
import json
import sys
import threading

from ops import connection, native
from ops.execution import caller_is_gone
from ops.full_pools import never_waiting
from ops.operations import OPERATIONS

output_lock = threading.Lock()


def run(operation, pool_name, args):
    # A request about the whole cluster doesn't name a pool.
    if not pool_name:
        return OPERATIONS[operation](None, *args)
    with connection.cluster.open_ioctx(pool_name) as pool, never_waiting(pool, operation, args):
        return OPERATIONS[operation](pool, *args)


def serve(request):
    """Runs one request, and prints its result or its error as one line of JSON."""
    answer = {"id": request["id"]}
    try:
        answer["result"] = run(request["operation"], request["pool"], request["args"] or [])
    except Exception as error:
        answer["error"] = {"message": str(error) or repr(error), "errno": getattr(error, "errno", None) or 0}
    with output_lock:
        print(json.dumps(answer), flush=True)


def main():
    """Serves each request in a thread of its own until the standard input ends, and then waits for those threads."""
    connection.connect()
    serving = []
    for line in sys.stdin:
        serving = [thread for thread in serving if thread.is_alive()]
        serving.append(threading.Thread(target=serve, args=(json.loads(line),)))
        serving[-1].start()
    # The input ends when the caller goes away. Changes that have already started are allowed to finish.
    caller_is_gone.set()
    for thread in serving:
        thread.join()
    if native.native_connection:
        native.native_connection.rados.rados_shutdown(native.native_connection.cluster)
    connection.cluster.shutdown()
