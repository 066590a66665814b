#include "storage/segments/dictionary.h"

#include "storage/segments/packed_bytes.h"

#include <boost/unordered/unordered_flat_map.hpp>

namespace aerolith {

bool Dictionary::write(std::span<const RowValue> values, std::vector<std::int64_t>& codes,
                       std::string& out) {
    constexpr std::size_t kLongestEntry = 256;
    constexpr std::int64_t kNull = -1;
    const std::size_t most = std::min(kVectorSize - 1, values.size() / 4);
    // In order of first occurrence
    boost::unordered_flat_map<std::string_view, std::int64_t> numbers;
    std::vector<std::string_view> sorted;
    bool with_null = false;
    codes.clear();
    for (const RowValue& value : values) {
        with_null |= value.is_null;
        if (value.is_null) {
            codes.push_back(kNull);
            continue;
        }
        if (value.bytes.size() > kLongestEntry) return false;
        const auto [entry, is_new] = numbers.try_emplace(value.bytes, std::ssize(sorted));
        if (is_new) sorted.push_back(value.bytes);
        if (sorted.size() > most) return false;
        codes.push_back(entry->second);
    }
    if (sorted.empty()) return false;
    std::ranges::sort(sorted);
    std::vector<std::int64_t> code_of(sorted.size());
    for (std::int64_t code = 0; std::string_view entry : sorted)
        code_of[static_cast<std::size_t>(numbers[entry])] = code++;
    for (std::int64_t& code : codes)
        code = code == kNull ? std::ssize(sorted) : code_of[static_cast<std::size_t>(code)];
    out += static_cast<char>(with_null);
    PackedBytes::write(sorted, out);
    return true;
}

Dictionary::Dictionary(std::string_view& bytes) {
    const bool with_null = bytes.front();
    bytes.remove_prefix(1);
    const PackedBytes sorted(bytes);
    entries_ = Vector(Type{type_oid::kBytea}, Physical::kBytes, sorted.size() + with_null);
    auto* entries = entries_.data<std::string_view>();
    for (std::size_t i = 0; i < sorted.size(); ++i) entries[i] = entries_.copy_bytes(sorted.at(i));
    if (with_null) entries_.set_null(sorted.size());
    sorted_ = {entries, sorted.size()};
    entries_.seal_as_dictionary(sorted.size() + with_null);
}

std::optional<std::uint32_t> Dictionary::find(const RowValue& value) const {
    if (value.is_null)
        return entries_.has_nulls() ? std::optional<std::uint32_t>(sorted_.size()) : std::nullopt;
    const auto entry = std::ranges::lower_bound(sorted_, value.bytes);
    if (entry == sorted_.end() || *entry != value.bytes) return std::nullopt;
    return entry - sorted_.begin();
}

}  // namespace aerolith
