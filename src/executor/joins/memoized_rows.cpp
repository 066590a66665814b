#include "executor/joins/memoized_rows.h"

#include "common/bytes.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

/// Estimated container overhead of an entry, and of each of its vectors.
constexpr std::size_t kEntryOverheadBytes = 200;

/// Uses the stored bytes, because the inner side can tell equal values such as 1.0 and 1.00 apart.
std::string parameter_key(const std::vector<Vector>& parameters, std::size_t row) {
    std::string key;
    for (const Vector& parameter : parameters) {
        key += static_cast<char>(parameter.is_null(row));
        if (parameter.is_null(row)) continue;
        dispatch_physical(parameter.physical(), [&]<class T>() {
            const T value = parameter.at(row).as<T>();
            if constexpr (std::is_same_v<T, std::string_view>) {
                append_little(key, value.size());
                key += value;
            } else {
                append_little(key, value);
            }
        });
    }
    return key;
}

}  // namespace

Status MemoizedRows::run(const std::vector<Vector>& parameters, std::size_t row,
                         PushTarget& target) {
    std::string key = parameter_key(parameters, row);
    if (const auto known = results_.find(key); known != results_.end()) {
        for (Chunk chunk : known->second)
            if (!TRY(target.push(chunk))) break;
        return {};
    }
    std::vector<Chunk> chunks;
    std::size_t bytes = kEntryOverheadBytes;
    bool is_complete = true;
    const auto record = [&](const Chunk& chunk) {
        Chunk& copy = chunks.emplace_back(Chunk{{}, chunk.size});
        for (const Vector& column : chunk.columns)
            copy.columns.push_back(column.flatten(chunk.size));
        bytes += memory_of(copy) + copy.columns.size() * kEntryOverheadBytes;
        if (bytes <= budget_.limit() / 4) return;
        is_complete = false;
        chunks.clear();
    };
    CallbackTarget recorder([&](Chunk& chunk) -> Result<bool> {
        if (is_complete) record(chunk);
        const bool wants_more = TRY(target.push(chunk));
        is_complete &= wants_more;
        return wants_more;
    });
    TRY(inner_.run(recorder));
    if (!is_complete) return {};
    const std::size_t added = bytes + key.size();
    if (budget_.exceeded(bytes_ + added)) {
        results_.clear();
        bytes_ = 0;
    }
    bytes_ += added;
    results_.emplace(std::move(key), std::move(chunks));
    return {};
}

}  // namespace aerolith
