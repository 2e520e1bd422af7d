"""Ceph's binary encoding, for the few requests that we send to its object classes without librbd.

Clients and OSDs of different releases exchange these structs, so a new release only ever appends fields to one.
"""
import datetime
import struct


def encode_text(text: str) -> bytes:
    return struct.pack("<I", len(text.encode())) + text.encode()


def encode_struct(version: int, fields: bytes) -> bytes:
    """Encodes a struct as Ceph does: its version, the oldest version that can read it, its length and its fields."""
    return struct.pack("<BBI", version, 1, len(fields)) + fields


class Decoder:
    """Reads one value after the other. It raises a ValueError if the data ends too early."""

    def __init__(self, data: bytes) -> None:
        self.data, self.position = data, 0

    def take(self, length: int) -> bytes:
        start, self.position = self.position, self.position + length
        if self.position > len(self.data):
            raise ValueError("an answer of Ceph is shorter than its format requires")
        return self.data[start:self.position]

    def byte(self) -> int:
        return self.take(1)[0]

    def number(self) -> int:
        """Reads 32 bits, which is also how a list or a map begins with its length."""
        return int.from_bytes(self.take(4), "little")

    def text(self) -> str:
        return self.take(self.number()).decode(errors="replace")

    def time(self) -> datetime.datetime:
        seconds, _nanoseconds = struct.unpack("<II", self.take(8))
        return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)

    def fields(self) -> "Decoder":
        """Reads a whole struct, and returns its fields. The caller can ignore those at the end."""
        _version, _oldest_reader, length = struct.unpack("<BBI", self.take(6))
        return Decoder(self.take(length))
