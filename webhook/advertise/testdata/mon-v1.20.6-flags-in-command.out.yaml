# reason: malformed
