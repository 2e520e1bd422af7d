"""Find out which TCP ports accept a connection. Nothing is sent to them.

Usage: probe.py SECONDS ADDRESS,PORT,NODE...

A network plugin can take a moment to apply a policy to a new pod, so the script tries again for SECONDS while any
port answers. NODE is empty unless the address is that of a node.
"""

import json
import os
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

# A lost packet, or a network that is still coming up, mustn't pass for a policy.
QUIET_SECONDS = 3


def answers(target: str) -> bool:
    address, port, _ = target.split(",")
    try:
        socket.create_connection((address, int(port)), timeout=1).close()
    except OSError:
        # Some network plugins drop a packet, and others reject it.
        return False
    return True


def answering(targets: list[str], seconds: float) -> list[str]:
    began = last_answer = time.monotonic()
    with ThreadPoolExecutor() as pool:
        while True:
            found = [target for target, is_open in zip(targets, pool.map(answers, targets)) if is_open]
            now = time.monotonic()
            if found:
                last_answer = now
            if (found and now - began >= seconds) or now - last_answer >= QUIET_SECONDS:
                return found
            time.sleep(0.25)


def main() -> None:
    # A NetworkPolicy doesn't have to keep a pod from its own node.
    own_node = os.environ.get("OWN_NODE")
    targets = [target for target in sys.argv[2:] if target.split(",")[2] != own_node]
    result = json.dumps({"tried": targets, "answered": answering(targets, float(sys.argv[1]))})
    print(result)
    if "RESULT_FILE" in os.environ:
        with open(os.environ["RESULT_FILE"], "w", encoding="ascii") as file:
            file.write(result)


main()
