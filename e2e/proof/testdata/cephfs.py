"""Writes and reads in a file system. Usage: FILE-SYSTEM write PATH MIB | read PATH | pin DIRECTORY RANK"""
import hashlib, os, sys
import cephfs

name, verb, path, *more = sys.argv[1:]
client = cephfs.LibCephFS(auth_id='admin', conffile='/etc/ceph/ceph.conf')
client.conf_set('client_mount_timeout', '15')
client.mount(filesystem_name=name.encode())
if verb == 'pin':
    client.setxattr(path.encode(), 'ceph.dir.pin', more[0].encode(), 0)
else:
    if verb == 'write':
        try:
            client.mkdirs(os.path.dirname(path).encode(), 0o755)
        except cephfs.ObjectExists:
            pass
    file = client.open(path.encode(), 'w' if verb == 'write' else 'r', 0o644)
    digest, offset = hashlib.sha256(), 0
    while True:
        data = os.urandom(1 << 20) if verb == 'write' else client.read(file, offset, 1 << 20)
        if not data or verb == 'write' and offset == int(more[0]) << 20:
            break
        if verb == 'write':
            client.write(file, data, offset)
        digest.update(data)
        offset += len(data)
    if verb == 'write':
        client.fsync(file, False)
    client.close(file)
    print(digest.hexdigest())
client.shutdown()
