"""Direct calls into Ceph's C and C++ libraries, for the features that the Python bindings don't offer.

Verifying and repairing a copy needs three of them: the checksum of an object, the ranges that an object really stores,
and an atomic compare-and-write.
"""
import contextlib
import ctypes
import errno
import os
import struct
import threading

from ops.connection import CEPH_USER, THREADS_OPTION, own_clients
from ops.execution import Failure
from ops.objects import HEAD

native_connection = None
native_connection_lock = threading.Lock()


def check_code(code, action):
    """Returns the result of a C function, or raises a Failure if that result is a negative errno."""
    if code < 0:
        raise Failure("{}: {}".format(action, os.strerror(-code)), -code)
    return code


# Only the C++ interface of librados, which is stable since Ceph 14, can tell where an object has holes. This is the
# symbol of int IoCtx::mapext(const std::string& name, uint64_t offset, size_t length, std::map<uint64_t, uint64_t>&).
MAPEXT = ("_ZN8librados7v14_2_05IoCtx6mapextERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE"
          "mmRSt3mapImmSt4lessImESaISt4pairIKmmEEE")


class CppString(ctypes.Structure):
    """A std::string of libstdc++, the library that the name of the symbol stands for."""
    _fields_ = [("text", ctypes.c_char_p), ("length", ctypes.c_size_t), ("capacity", ctypes.c_size_t * 2)]


class CppMap(ctypes.Structure):
    """A std::map of libstdc++, which is a tree of CppMapNodes. If it is empty, first and last point to its header."""
    _fields_ = [("comparison", ctypes.c_void_p), ("header", ctypes.c_int), ("root", ctypes.c_void_p),
                ("first", ctypes.c_void_p), ("last", ctypes.c_void_p), ("count", ctypes.c_size_t)]


class CppMapNode(ctypes.Structure):
    _fields_ = [("color", ctypes.c_int), ("parent", ctypes.c_void_p), ("left", ctypes.c_void_p),
                ("right", ctypes.c_void_p), ("key", ctypes.c_uint64), ("value", ctypes.c_uint64)]


class NativeConnection:
    """A second connection, for three functions of Ceph's libraries that the Python bindings lack."""

    def __init__(self):
        self.rados, self.rbd = ctypes.CDLL("librados.so.2"), ctypes.CDLL("librbd.so.1")
        self.rados.rados_get_instance_id.restype = ctypes.c_uint64
        self.rbd.rbd_read.restype = self.rbd.rbd_compare_and_write.restype = ctypes.c_ssize_t
        self.cluster = ctypes.c_void_p()
        check_code(self.rados.rados_create(ctypes.byref(self.cluster), CEPH_USER.encode()), "create a connection")
        check_code(self.rados.rados_conf_read_file(self.cluster, None), "read ceph.conf")
        check_code(self.rados.rados_conf_set(self.cluster, b"rbd_cache", b"false"), "turn off the cache")
        check_code(self.rados.rados_conf_set(self.cluster, THREADS_OPTION.encode(), b"1"), "limit the threads")
        check_code(self.rados.rados_connect(self.cluster), "connect")
        own_clients.add("client.{}".format(self.rados.rados_get_instance_id(self.cluster)))

    @contextlib.contextmanager
    def pool(self, number, snapshot=HEAD):
        handle = ctypes.c_void_p()
        check_code(self.rados.rados_ioctx_create2(self.cluster, ctypes.c_int64(number), ctypes.byref(handle)),
                   "open a pool")
        try:
            self.rados.rados_ioctx_snap_set_read(handle, ctypes.c_uint64(snapshot))
            yield handle
        finally:
            self.rados.rados_ioctx_destroy(handle)

    @contextlib.contextmanager
    def image(self, pool_number, name):
        handle = ctypes.c_void_p()
        with self.pool(pool_number) as pool:
            check_code(self.rbd.rbd_open(pool, name.encode(), ctypes.byref(handle), None), "open the image")
            try:
                yield handle
            finally:
                self.rbd.rbd_close(handle)

    def checksum(self, pool, name):
        """Asks the OSD for the checksum of a whole object. Returns None if that fails, as for a missing object."""
        xxhash64 = 1
        # librados takes a length of 0 to mean the whole object.
        whole = ctypes.c_size_t(0)
        result = ctypes.create_string_buffer(12)
        code = self.rados.rados_checksum(pool, name.encode(), xxhash64, bytes(8), ctypes.c_size_t(8), whole,
                                         ctypes.c_uint64(0), whole, result, ctypes.c_size_t(len(result)))
        count, value = struct.unpack("<IQ", result.raw)
        return "{:x}".format(value) if code >= 0 and count == 1 else None

    def stored_extents(self, pool, name, size):
        """Returns the offset and the length of each range that the OSD stores in the first size bytes of an object.

        The list is empty for a missing object, and in an erasure-coded pool, which doesn't say what it stores. With
        a build of librados that lacks the function, the whole object counts as stored, and the preflight says so.

        This depends on the layout of C++ objects, so session.go gives its only caller a process of its own.
        """
        if not hasattr(self.rados, MAPEXT):
            return [(0, size)]
        found = CppMap()
        found.first = found.last = ctypes.addressof(found) + CppMap.header.offset
        # An IoCtx only consists of the handle that the C interface uses.
        code = getattr(self.rados, MAPEXT)(ctypes.byref(pool), ctypes.byref(CppString(name.encode(), len(name))),
                                           ctypes.c_uint64(0), ctypes.c_size_t(size), ctypes.byref(found))
        if code in (-errno.ENOENT, -errno.EOPNOTSUPP):
            return []
        check_code(code, "list the extents of an object")
        extents, addresses = [], [found.root]
        while addresses:
            address = addresses.pop()
            if address:
                node = CppMapNode.from_address(address)
                extents.append((node.key, node.value))
                addresses += [node.left, node.right]
                # This is the delete operator of C++.
                self.rados._ZdlPv(ctypes.c_void_p(address))
        return extents

    def write_back(self, image, offset, length):
        """Overwrites a range of an image with the data that the range already has.

        Returns False, and doesn't write, if another client has changed the range since it was read. The OSD compares
        and writes in one atomic step, so that client's write is never lost.
        """
        data = ctypes.create_string_buffer(length)
        position, size = ctypes.c_uint64(offset), ctypes.c_size_t(length)
        if check_code(self.rbd.rbd_read(image, position, size, data), "read the image") != length:
            raise Failure("the image has been shrunk")
        code = self.rbd.rbd_compare_and_write(image, position, size, data, data, ctypes.byref(ctypes.c_uint64()), 0)
        has_changed = code == -errno.EILSEQ
        if has_changed:
            return False
        check_code(code, "write to the image")
        return True


def native():
    """Returns the NativeConnection. Most requests don't need it, so it is only opened on first use."""
    global native_connection
    with native_connection_lock:
        if native_connection is None:
            native_connection = NativeConnection()
        return native_connection
