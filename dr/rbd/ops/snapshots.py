"""Taking snapshots of a volume that the peer's rbd-mirror may be following."""
import rbd

# This is CEPH_NOSNAP, the ID that librbd returns for a snapshot that doesn't exist.
NO_SNAPSHOT = 2**64 - 2


def without_quiescing(take):
    """Calls take with the flags for a snapshot, and returns its result, which is the snapshot's ID.

    By default, librbd first asks every client of the image to quiesce, and fails unless they all answer within a minute.
    The peer's rbd-mirror can't answer while the link is busy (findings/mirror-snapshot-fails-on-a-busy-link.sh). A
    snapshot is crash-consistent either way, so this skips the request.

    librbd then loses the error if it can't add the snapshot (findings/rbd-reports-a-failed-snapshot-as-taken.sh). In
    that case, a second attempt with the default flags raises it.
    """
    taken = take(rbd.RBD_SNAP_CREATE_SKIP_QUIESCE)
    return take(0) if taken == NO_SNAPSHOT else taken


def create_mirror_snapshot(image):
    """Takes a mirror snapshot of a primary image, and returns its ID."""
    return without_quiescing(image.mirror_image_create_snapshot)


def create_user_snapshot(image, name):
    """Takes a snapshot with this name, and returns its ID."""
    def take(flags):
        image.create_snap(name, flags)
        try:
            return image.snap_get_id(name)
        except rbd.ImageNotFound:
            return NO_SNAPSHOT

    return without_quiescing(take)
