"""Lets Ceph free the space of the snapshots that have been removed, and prints the most that the pool has stored.

Usage: python3 -c SCRIPT POOL. Ceph frees nothing more until the next call, so the usage only grows in between, and no
peak can hide between two reports of the OSD. The result is in bytes, as Ceph compares them with the quota.
"""
import json
import sys
import time

import rados

with rados.Rados(conffile="") as cluster:
    def parse(code, output, message):
        if code:
            sys.exit(message)
        return json.loads(output or "null")

    def ask(prefix, format="json", **arguments):
        return parse(*cluster.mon_command(json.dumps(dict(arguments, prefix=prefix, format=format)), b""))

    def await_statistics():
        report = parse(*cluster.osd_command(0, json.dumps({"prefix": "flush_pg_stats"}), b""))
        # This command doesn't print anything in the JSON format.
        while ask("osd last-stat-seq", format="plain", id=0) < report:
            time.sleep(0.2)

    await_statistics()
    print(ask("osd pool get-quota", pool=sys.argv[1])["current_num_bytes"])
    ask("osd unset", key="nosnaptrim")
    while ask("osd dump")["removed_snaps_queue"]:
        time.sleep(0.2)
    ask("osd set", key="nosnaptrim")
    await_statistics()
