# reason: mon_canary
