#include "types/bits/bits.h"

#include <algorithm>

#include "common/bytes.h"
#include "common/number_spelling.h"
#include "common/stop_point.h"
#include "types/text/utf8.h"

namespace aerolith {

Bits Bits::load(std::string_view stored) {
    return {load_little<std::uint32_t>(stored.data()), stored.substr(sizeof(std::uint32_t))};
}

void Bits::store(std::string& out) const {
    append_little(out, static_cast<std::uint32_t>(size_));
    out += bytes_;
}

void Bits::set(std::size_t at, bool one) {
    const auto mask = static_cast<char>(0x80 >> (at % 8));
    char& byte = bytes_[at / 8];
    byte = static_cast<char>(one ? byte | mask : byte & ~mask);
}

void Bits::clear_rest() {
    bytes_.resize((size_ + 7) / 8);
    if (size_ % 8) bytes_.back() = static_cast<char>(bytes_.back() & (0xFF00 >> (size_ % 8)));
}

Bits Bits::part(std::size_t at, std::size_t count) const {
    at = std::min(at, size_);
    Bits taken(std::min(count, size_ - at));
    const std::size_t shift = at % 8;
    for (std::size_t i = 0; i < taken.bytes_.size(); ++i) {
        const std::size_t from = at / 8 + i;
        int pair = static_cast<unsigned char>(bytes_[from]) << 8;
        if (from + 1 < bytes_.size()) pair |= static_cast<unsigned char>(bytes_[from + 1]);
        taken.bytes_[i] = static_cast<char>(pair >> (8 - shift));
    }
    taken.clear_rest();
    return taken;
}

Bits Bits::resized(std::size_t size) const {
    return {size, bytes_};
}

void Bits::append(const Bits& more) {
    const std::size_t shift = size_ % 8;
    size_ += more.size_;
    if (shift == 0) {
        bytes_ += more.bytes_;
        return;
    }
    for (char c : more.bytes_) {
        const auto byte = static_cast<unsigned char>(c);
        bytes_.back() = static_cast<char>(bytes_.back() | byte >> shift);
        bytes_ += static_cast<char>(byte << (8 - shift));
    }
    clear_rest();
}

Result<Bits> parse_bits(std::string_view text) {
    const bool is_hexadecimal = text.starts_with('x') || text.starts_with('X');
    if (is_hexadecimal || text.starts_with('b') || text.starts_with('B')) text.remove_prefix(1);
    const std::size_t width = is_hexadecimal ? 4 : 1;
    Bits bits(text.size() * width);
    WorkCounter work;
    for (std::size_t i = 0; i < text.size(); ++i) {
        work.add();
        const char c = text[i];
        const int value = hex_digit_value(c);
        if (value < 0 || value >> width) {
            return error(SqlState::kInvalidTextRepresentation, "\"{}\" is not a valid {} digit",
                         text.substr(i, utf8_length(c)), is_hexadecimal ? "hexadecimal" : "binary");
        }
        for (std::size_t bit = 0; bit < width; ++bit)
            bits.set(i * width + bit, value >> (width - 1 - bit) & 1);
    }
    return bits;
}

int compare_bits(const Bits& left, const Bits& right) {
    const std::size_t common = std::min(left.bytes().size(), right.bytes().size());
    const int order = left.bytes().compare(0, common, right.bytes(), 0, common);
    if (order != 0) return order < 0 ? -1 : 1;
    return left.size() < right.size() ? -1 : left.size() > right.size();
}

}  // namespace aerolith
