#pragma once

#include "executor/statements/required_version.h"

namespace aerolith {

/// Of a new relation and its types, as row_array() reads them.
inline Status take_oids(RelationDescriptor& relation, StatementContext& context) {
    // Other sessions take OIDs in between.
    constexpr int kTries = 16;
    const bool is_understood = require_version(kRowArraysVersion, {}, context).ok();
    relation.oid = TRY(context.new_oid());
    for (int tried = 0; is_understood && tried < kTries; ++tried) {
        const Oid array = relation.oid;
        relation.row_type = TRY(context.new_oid());
        relation.oid = TRY(context.new_oid());
        if (relation.row_type == array + 1) return {};
    }
    relation.row_type = TRY(context.new_oid());
    return {};
}

}  // namespace aerolith
