#include "backup/layer.h"

#include "common/varint.h"

namespace aerolith {

void append_to_layer(std::string& layer, std::string_view key,
                     std::optional<std::string_view> row) {
    append_sized(layer, key);
    append_varint(layer, row.has_value());
    if (row) append_sized(layer, *row);
}

Status LayeredRows::add(std::string layer) {
    std::string_view rest = layers_.emplace_back(std::move(layer)), last_key;
    std::vector<Entry> merged;
    constexpr std::size_t kLikelyBytesOfEntry = 64;
    merged.reserve(entries_.size() + rest.size() / kLikelyBytesOfEntry);
    auto older = entries_.begin();
    while (!rest.empty()) {
        Entry entry;
        std::uint64_t has_row = 0;
        if (!take_sized(rest, entry.key) || entry.key <= last_key || !take_varint(rest, has_row) ||
            has_row > 1 || (has_row && !take_sized(rest, entry.row)))
            return Error(SqlState::kDataCorrupted, "could not read the backup: row data is corrupt");
        last_key = entry.key;
        for (; older != entries_.end() && older->key <= entry.key; ++older)
            if (older->key != entry.key) merged.push_back(*older);
        if (has_row) merged.push_back(entry);
    }
    merged.insert(merged.end(), older, entries_.end());
    entries_ = std::move(merged);
    return {};
}

std::size_t LayeredRows::bytes() const {
    std::size_t bytes = entries_.size() * sizeof(Entry);
    for (const std::string& layer : layers_) bytes += layer.size();
    return bytes;
}

}  // namespace aerolith
