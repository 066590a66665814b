#pragma once

#include <algorithm>
#include <optional>
#include <set>

#include "common/oid.h"

namespace aerolith {

/// The tables whose rows a replication slot needs in the change stream. A table stands for its descendants too.
struct RecordedTables {
    std::optional<std::set<Oid>> named;  ///< nullopt stands for all tables of the database

    bool contains(Oid table) const { return !named || named->contains(table); }
    bool includes(const RecordedTables& other) const {
        return !named || (other.named && std::ranges::includes(*named, *other.named));
    }
    void add(const RecordedTables& other) {
        if (!other.named) named.reset();
        if (named) named->insert(other.named->begin(), other.named->end());
    }
    void fields(auto& archive) { archive(named); }
};

}  // namespace aerolith
