"""How operations run: the way they fail, and the threads and child processes that they share.

One process serves all requests except forced promotions and the search for holes, so the limits in this module apply
to all of those requests together.
"""
import concurrent.futures
import subprocess
import threading

# Work that visits every object of an image is split into up to this many shares. All images use the same workers.
MAX_SHARES = 8
workers = concurrent.futures.ThreadPoolExecutor(32)
# The toolbox often has a memory limit, so we limit the size and the number of reads, and the number of child processes.
MAX_READ = 1 << 20
MAX_READERS = 4
read_slots = threading.Semaphore(MAX_READERS)
readers = concurrent.futures.ThreadPoolExecutor(MAX_READERS)
process_slots = threading.Semaphore(3)
# server.main sets this event when the standard input ends.
caller_is_gone = threading.Event()


class Failure(Exception):
    """An error that is sent to the caller with its message, and with its errno if it has one."""

    def __init__(self, message, number=None):
        super().__init__(message)
        self.errno = number


def fail_if_caller_is_gone():
    """Stops an operation whose caller has exited, and so no longer holds its lock on the volume."""
    if caller_is_gone.is_set():
        raise Failure("the command has ended")


def run_program(arguments):
    """Runs a program and returns its output. If the program fails, its exit code becomes the errno of the Failure."""
    with process_slots:
        # The caller may have exited and given up its lock while we waited.
        fail_if_caller_is_gone()
        process = subprocess.run(arguments, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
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


def in_turns(items, work):
    """Calls work for each item, with one of the read slots. A call with many items doesn't hold up one with few."""
    def read(item):
        with read_slots:
            work(item)

    # The queue of the readers is fair, unlike a semaphore, and each call only has a few items in it.
    for first in range(0, len(items), MAX_READERS):
        futures = [readers.submit(read, item) for item in items[first:first + MAX_READERS]]
        # After an error, the caller closes the image, so no reader may still use it.
        concurrent.futures.wait(futures)
        for future in futures:
            future.result()
