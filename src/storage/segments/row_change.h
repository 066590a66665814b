#pragma once

#include <string_view>

#include "storage/timestamp.h"

namespace aerolith {

/// A new row version that is being applied to the store.
struct RowChange {
    std::string_view key, row;
    Timestamp commit;
    bool deleted = false;
    bool keeps_keys = false;  // the row has the same unique keys as its previous version

    void fields(auto& archive) { archive(key, row, commit, deleted, keeps_keys); }
};

}  // namespace aerolith
