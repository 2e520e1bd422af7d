# reason: address_family_mismatch
