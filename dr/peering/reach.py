"""Tests from an rbd-mirror pod whether a peer is reachable. reach.go describes the input and the output."""
import concurrent.futures
import json
import socket
import sys

import rados

TIMEOUT = 15
request = json.load(sys.stdin)


def greet(address):
    host, port = address.rsplit(":", 1)
    try:
        with socket.create_connection((host.strip("[]"), int(port)), TIMEOUT) as connection:
            if connection.makefile("rb").read(6) != b"ceph v":
                return "something other than Ceph answers"
    except OSError as error:
        return str(error)


def log_in():
    if not request["key"]:
        return None
    options = {"mon_host": request["monHost"], "key": request["key"], "keyring": "/dev/null",
               "client_mount_timeout": str(TIMEOUT)}
    try:
        with rados.Rados(name=request["user"], conf=options) as cluster:
            if cluster.get_fsid() != request["fsid"]:
                return "another Ceph cluster answers at these addresses"
    except rados.Error as error:
        return str(error)


with concurrent.futures.ThreadPoolExecutor(256) as threads:
    login = threads.submit(log_in)
    results = dict(zip(request["addresses"], threads.map(greet, request["addresses"])))
print(json.dumps({"login": login.result(), "failures": {key: text for key, text in results.items() if text}}))
