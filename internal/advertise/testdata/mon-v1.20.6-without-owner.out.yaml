# reason: foreign_owner
