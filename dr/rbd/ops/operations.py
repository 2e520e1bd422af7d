"""The table of all operations on RBD pools and images that a request can name.

The operations run in Rook's toolbox or in the volume agent, with Ceph's own bindings. The methods of the Go type Pool
document their arguments and results. The first argument of each operation is an I/O context for the request's pool,
which no other request uses.

The docstring of an operation that writes says what it writes, in which order, and what a kill leaves behind. A kill is
the sudden end of this process, for example because its pod is deleted. If only the caller goes away, the operations
that have started run to their end, unless they call fail_if_caller_is_gone.
"""
from ops import (clones, failover, fallbacks, fencing, fullness, images, mapping, mirror_status, mirroring, objects,
                 omaps, peer_keys, pools, preflight, progress, removal, restore, restrictions, sets, transport,
                 undeletion, verify, watchers)

OPERATIONS = {function.__name__: function for function in (
    preflight.preflight,

    pools.command, pools.mons, pools.pool_id, pools.data_pool_for, pools.pool_space, pools.free_space, pools.space,
    fullness.fullness,

    omaps.omap, omaps.whole_omap, omaps.omap_part, omaps.set_omap, omaps.remove_object,

    images.describe, images.report, images.descendants, images.clients, images.images, images.image_ids,
    images.deletions, images.image_versions, images.transfers, images.metadata, images.set_metadata,

    mapping.inherited_map_options, mapping.enable_lock,

    mirror_status.replaying,

    restrictions.set_restrictions,

    mirroring.await_schedule, mirroring.mirror, mirroring.schedule, mirroring.delete_delay,

    sets.can_take_sets, sets.take_set, sets.take_single, sets.clock, fallbacks.set_fallback, fallbacks.copy_fallback,

    watchers.is_owner_silent, watchers.blocklisted,

    clones.clone, clones.keep, clones.grow, clones.flatten,

    removal.remove_image, removal.delete_copy, removal.trash,

    objects.changed,

    progress.usage, progress.restore_progress,

    verify.object_map, verify.object_versions, verify.checksums, verify.block_sums, verify.holes, verify.rolled_back,
    verify.rewrite,

    failover.compare, failover.save, failover.saved, failover.hide, failover.promote_by_force, failover.end_promotion,
    failover.reveal,

    fencing.peers_are_gone, fencing.blocklist,

    peer_keys.peer_access, peer_keys.note_shared_key_seen, peer_keys.end_sessions, peer_keys.mirror_needs,
    peer_keys.is_way_back_closed, peer_keys.mark_way_back,

    transport.transport,

    restore.differing_sets, restore.note_differences, restore.restore, restore.replace_snapshots,

    undeletion.describe_deleted, undeletion.compare_deleted, undeletion.copy_for_undeletion, undeletion.undelete,
)}
