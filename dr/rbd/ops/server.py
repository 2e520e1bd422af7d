"""Reading requests from the standard input, running them, and writing the answers to the standard output.

Each request and each answer is one line of JSON, in the format that session.go defines. Requests run concurrently, so
the answers can come in any order.
"""
import contextlib
import json
import sys
import threading

from ops import connection, native
from ops.execution import caller_is_gone
from ops.operations import OPERATIONS

output_lock = threading.Lock()


def serve(request):
    """Runs one request, and prints its result or its error as one line of JSON."""
    answer = {"id": request["id"]}
    try:
        # A request about the whole cluster doesn't name a pool, and gets an empty context manager in its place.
        with connection.cluster.open_ioctx(request["pool"]) if request["pool"] else contextlib.ExitStack() as pool:
            answer["result"] = OPERATIONS[request["operation"]](pool, *(request["args"] or []))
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
