#include "functions/text/trimming.h"

#include <bitset>

#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Removes the first character from `text` and returns it. Returns an empty string at the end.
std::string_view take_first_character(std::string_view& text) {
    const std::string_view first = text.substr(0, text.empty() ? 0 : utf8_length(text[0]));
    text.remove_prefix(first.size());
    return first;
}

std::bitset<256> set_of_bytes(std::string_view bytes, WorkCounter& work) {
    std::bitset<256> set;
    for (const char byte : bytes) {
        work.add();
        set.set(static_cast<unsigned char>(byte));
    }
    return set;
}

}  // namespace

std::optional<std::string_view> CharacterMap::find(std::string_view character) {
    constexpr std::size_t kLongSet = 256, kSearchesBeforeTable = 64;
    if (from_.size() > kLongSet && ++searches_ == kSearchesBeforeTable) {
        table_ = std::make_unique<decltype(table_)::element_type>();
        for (std::string_view from = from_, to = to_; !from.empty(); work_.add())
            table_->try_emplace(take_first_character(from), take_first_character(to));
    }
    work_.add(table_ ? 1 : 1 + from_.size());
    if (table_) {
        const auto found = table_->find(character);
        return found == table_->end() ? std::nullopt : std::optional(found->second);
    }
    // In UTF-8, a match of a whole character starts at a character boundary.
    const std::size_t at = from_.find(character);
    if (at == from_.npos) return std::nullopt;
    if (to_.empty()) return to_;
    std::string_view rest =
        to_.substr(character_offset(to_, count_characters(from_.substr(0, at))));
    return take_first_character(rest);
}

std::string_view trim_bytes_left(std::string_view bytes, std::string_view set) {
    WorkCounter work;
    const std::bitset<256> trimmed = set_of_bytes(set, work);
    for (; !bytes.empty() && trimmed[static_cast<unsigned char>(bytes.front())]; work.add())
        bytes.remove_prefix(1);
    return bytes;
}

std::string_view trim_bytes_right(std::string_view bytes, std::string_view set) {
    WorkCounter work;
    const std::bitset<256> trimmed = set_of_bytes(set, work);
    for (; !bytes.empty() && trimmed[static_cast<unsigned char>(bytes.back())]; work.add())
        bytes.remove_suffix(1);
    return bytes;
}

}  // namespace aerolith
