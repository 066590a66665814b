#pragma once

#include <algorithm>
#include <optional>
#include <set>

#include "common/oid.h"

namespace aerolith {

/// The tables whose rows a replication slot needs in the change stream. A table stands for its descendants too.
struct RecordedTables {
    std::optional<std::set<Oid>> named;  ///< nullopt stands for all tables of the database
    bool published = false;  ///< also the tables that a publication includes when they are written

    bool contains(Oid table) const { return !named || named->contains(table); }
    bool includes(const RecordedTables& other) const {
        return !named || (other.named && std::ranges::includes(*named, *other.named) &&
                          (published || !other.published));
    }
    void add(const RecordedTables& other) {
        if (!other.named) named.reset();
        if (named) named->insert(other.named->begin(), other.named->end());
        published |= other.published;
    }
    void fields(auto& archive) { archive(named, published); }
};

}  // namespace aerolith
