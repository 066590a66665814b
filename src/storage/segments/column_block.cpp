#include "storage/segments/column_block.h"

namespace aerolith {
namespace {

constexpr std::size_t kWidestInteger = sizeof(std::int64_t);

/// A NULL is as some other value, which keeps the range narrow.
PackedIntegers pack_integers(std::span<const RowValue> values) {
    const auto some = std::ranges::find(values, false, &RowValue::is_null);
    if (some == values.end()) return {};
    std::vector<std::int64_t> integers(values.size());
    for (std::size_t i = 0; i < values.size(); ++i)
        integers[i] = signed_integer((values[i].is_null ? *some : values[i]).bytes);
    return PackedIntegers(integers);
}

}  // namespace

std::int64_t signed_integer(std::string_view bytes) {
    switch (bytes.size()) {
        case 1:
            return load_little<std::int8_t>(bytes.data());
        case 2:
            return load_little<std::int16_t>(bytes.data());
        case 4:
            return load_little<std::int32_t>(bytes.data());
        default:
            return load_little<std::int64_t>(bytes.data());
    }
}

bool ColumnBlock::has_integers(PhysicalKind kind) {
    return kind != PhysicalKind::kVariable && fixed_size(kind) <= kWidestInteger;
}

ColumnBlock::ColumnBlock(PhysicalKind kind, std::span<const RowValue> values, char*& room) {
    if (std::ranges::any_of(values, &RowValue::is_null))
        for (const RowValue& value : values) nulls_.push_back(value.is_null);
    if (has_integers(kind)) {
        integers_ = pack_integers(values);
        return;
    }
    std::vector<std::string_view> texts(values.size());
    std::ranges::transform(values, texts.begin(), &RowValue::bytes);
    texts_ = PackedBytes(texts, room);
}

void ColumnBlock::unpack(BlockRows rows, Vector& out) const {
    const std::size_t width = physical_width(out.physical());
    if (out.physical() == Physical::kBytes) {
        texts_.unpack(rows, out.data<std::string_view>());
    } else if (width <= kWidestInteger) {
        integers_.unpack(rows, width, out.data<char>());
    } else {
        for (std::size_t i = 0; i < rows.count; ++i)
            texts_.at(rows[i]).copy(out.data<char>() + i * width, width);
    }
    if (nulls_.empty()) return;
    for (std::size_t i = 0; i < rows.count; ++i)
        if (nulls_[rows[i]]) out.set_null(i);
}

void ColumnBlock::unpack_codes(BlockRows rows, Selection& out) const {
    out.resize(rows.count);
    integers_.unpack(rows, sizeof out[0], out.data());
}

}  // namespace aerolith
