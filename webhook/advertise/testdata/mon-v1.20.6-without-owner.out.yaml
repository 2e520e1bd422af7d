# reason: not_a_rook_daemon
