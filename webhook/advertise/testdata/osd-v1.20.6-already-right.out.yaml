# reason: already_right
