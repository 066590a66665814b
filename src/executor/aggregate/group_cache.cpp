#include "executor/aggregate/group_cache.h"

#include <bit>

namespace aerolith {
namespace {

constexpr unsigned kWordBits = 64, kCodeBits = std::bit_width(kVectorSize - 1);

template <class T>
std::uint64_t bits_of(const T& value) {
    std::uint64_t bits = 0;
    std::memcpy(&bits, &value, std::min(sizeof value, sizeof bits));
    return bits;
}

/// The arbitrary payload of a NULL is packed too. That is harmless: it only gives a group more than one word.
void pack_values(const Vector& values, unsigned at, std::vector<std::uint64_t>& words) {
    const bool is_decimal = values.decimal_form().has_value();
    const VectorView view = is_decimal ? values.decimals() : values.view();
    dispatch_physical(is_decimal ? Physical::kInt64 : values.physical(), [&]<class T>() {
        for (std::size_t row = 0; row < words.size(); ++row)
            words[row] |= bits_of(view.get<T>(row)) << at;
    });
}

}  // namespace

bool GroupCache::pack(const std::vector<Vector>& values, std::size_t rows) {
    columns_.resize(values.size());
    words_.assign(rows, 0);
    std::size_t at = 0;
    for (std::size_t i = 0; i < values.size(); ++i) {
        const Vector& column = values[i];
        const bool is_coded = column.dictionary_size() > 0;
        const Column form{is_coded ? column.dictionary() : Vector(),
                          columns_[i].has_nulls || (!is_coded && column.has_nulls()),
                          column.decimal_form() ? column.decimal_form()->scale : -1};
        if (!form.dictionary.shares_buffer(columns_[i].dictionary) ||
            form.scale != columns_[i].scale || form.has_nulls != columns_[i].has_nulls) {
            columns_[i] = form;
            clear(slots_.size());
        }
        const std::size_t bits = is_coded          ? kCodeBits
                                 : form.scale >= 0 ? kWordBits
                                                   : physical_width(column.physical()) * 8;
        if (at + bits + form.has_nulls > kWordBits) return false;
        const VectorView view = column.nulls_view();
        if (is_coded) {
            for (std::size_t row = 0; row < rows; ++row)
                words_[row] |= std::uint64_t{view.selection[row]} << at;
        } else {
            pack_values(column, static_cast<unsigned>(at), words_);
        }
        at += bits;
        for (std::size_t row = 0; row < rows && form.has_nulls; ++row)
            words_[row] |= std::uint64_t{view.is_null(row)} << at;
        at += form.has_nulls;
    }
    return true;
}

void GroupCache::clear(std::size_t slots) {
    slots_.assign(slots, {0, kEmpty});
    shift_ = std::countl_zero(slots) + 1;
    used_ = 0;
}

GroupCache::Slot& GroupCache::slot_of(std::uint64_t word) {
    constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;  // Fibonacci hashing
    std::size_t at = word * kGoldenRatio >> shift_;
    while (slots_[at].word != word && slots_[at].group != kEmpty)
        at = (at + 1) & (slots_.size() - 1);
    return slots_[at];
}

bool GroupCache::find(const std::vector<Vector>& values, std::size_t rows, std::size_t group_count,
                      std::vector<std::uint32_t>& groups, Selection& unknown) {
    std::size_t slots = std::bit_ceil(std::max<std::size_t>(group_count * 4, 256));
    if (group_count == 0 || slots > max_slots_ || !pack(values, rows)) return false;
    // Many dictionary entries may map to one group, so the cache can fill up with few groups.
    if (used_ * 2 >= slots_.size() && slots_.size() * 2 <= std::min(max_slots_, 4 * kVectorSize))
        slots = std::max(slots, slots_.size() * 2);
    if (slots > slots_.size()) clear(slots);
    groups.resize(rows);
    for (std::uint32_t row = 0; row < rows; ++row) {
        groups[row] = slot_of(words_[row]).group;
        if (groups[row] == kEmpty) unknown.push_back(row);
    }
    return true;
}

void GroupCache::learn(std::uint32_t row, std::uint32_t group) {
    Slot& slot = slot_of(words_[row]);
    if (slot.group != kEmpty || used_ * 2 >= slots_.size()) return;
    slot = {words_[row], group};
    ++used_;
}

}  // namespace aerolith
