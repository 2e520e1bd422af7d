# reason: floating_mon
