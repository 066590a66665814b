#include "executor/filters/runtime_filter.h"

#include <bit>
#include <cstring>

#include "storage/encoding/fields.h"

namespace aerolith {
namespace {

constexpr std::uint64_t kBloomBitsPerKey = 16, kExactBitsPerKey = 64;
/// Bitmaps of these sizes fit in the CPU cache, and clearing one costs about as much as a hundred rows.
constexpr std::uint64_t kExactBitsOfFew = 1 << 16, kExactBitsOfMany = 1 << 23, kManyKeys = 1024;

std::uint64_t mixed(std::int64_t key) {
    const std::uint64_t product = static_cast<std::uint64_t>(key) * 0x9E3779B97F4A7C15;
    return (product ^ product >> 32) * 0xD6E8FEB86659FD93;
}

std::uint64_t bloom_bits(std::uint64_t hash) {
    constexpr std::uint64_t kOne = 1;
    return kOne << (hash >> 58) | kOne << (hash >> 52 & 63) | kOne << (hash >> 46 & 63);
}

std::size_t bloom_word(std::uint64_t hash, std::size_t words) {
    return hash >> 14 & (words - 1);
}

std::uint64_t distance(std::int64_t from, std::int64_t to) {
    return static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
}

/// Calls `use(at)`, where `at(row)` returns the row's integer, or an arbitrary one for NULL.
void with_integers(const Vector& values, auto use) {
    const VectorView view = values.view();
    dispatch_physical(values.physical(), [&]<class T>() {
        if constexpr (!std::is_integral_v<T> || std::is_same_v<T, bool>)
            UNREACHABLE();
        else if (view.selection)
            use([view](std::size_t row) -> std::int64_t { return view.get<T>(row); });
        else
            use([view](std::size_t row) -> std::int64_t { return view.get_at<T>(row); });
    });
}

SelectionPtr rows_where(const Vector& values, std::size_t rows, auto is_key) {
    auto kept = std::make_shared<Selection>(rows);
    with_integers(values, [&kept, rows, is_key](auto at) {
        std::uint32_t* next = kept->data();
        for (std::uint32_t row = 0; row < rows; ++row) {
            *next = row;
            next += is_key(at(row));
        }
        kept->resize(static_cast<std::size_t>(next - kept->data()));
    });
    return kept;
}

}  // namespace

RuntimeFilter::RuntimeFilter(std::span<const std::int64_t> keys) {
    for (const std::int64_t key : keys)
        min_key_ = std::min(min_key_, key), max_key_ = std::max(max_key_, key);
    const std::uint64_t last = distance(min_key_, max_key_);
    is_exact_ = last < std::max(keys.size() * kExactBitsPerKey,
                                keys.size() < kManyKeys ? kExactBitsOfFew : kExactBitsOfMany);
    // The last bit of an exact bitmap stays clear and stands for all out-of-range values.
    words_.resize(is_exact_ ? (last + 1) / 64 + 1
                            : std::bit_ceil(keys.size() * kBloomBitsPerKey / 64 + 64));
    for (const std::int64_t key : keys) {
        if (is_exact_)
            words_[distance(min_key_, key) / 64] |= std::uint64_t{1}
                                                    << distance(min_key_, key) % 64;
        else
            words_[bloom_word(mixed(key), words_.size())] |= bloom_bits(mixed(key));
    }
}

Result<RuntimeFilter> RuntimeFilter::decode(std::string_view bytes) {
    RuntimeFilter filter;
    std::string words;
    FieldReader reader(bytes);
    reader(filter.min_key_, filter.max_key_, filter.is_exact_, words);
    filter.words_.resize(words.size() / sizeof(std::uint64_t));
    if (!reader.finish().ok() || words.empty() || words.size() != filter.bytes() ||
        !(filter.is_exact_ || std::has_single_bit(filter.words_.size())))
        return Error(SqlState::kProtocolViolation,
                     "received an invalid runtime filter from another node");
    std::memcpy(filter.words_.data(), words.data(), words.size());
    return filter;
}

std::string RuntimeFilter::encode() const {
    return encode_fields(min_key_, max_key_, is_exact_,
                         std::string(reinterpret_cast<const char*>(words_.data()), bytes()));
}

SelectionPtr RuntimeFilter::matching(const Vector& values, std::size_t rows) const {
    const std::uint64_t* words = words_.data();
    const std::size_t count = words_.size();
    if (is_exact_)
        return rows_where(
            values, rows,
            [ words, count, least = min_key_ ](std::int64_t value) __attribute__((always_inline)) {
                const std::uint64_t bit = std::min(distance(least, value), count * 64 - 1);
                return words[bit / 64] >> bit % 64 & 1;
            });
    return rows_where(
        values, rows, [ words, count ](std::int64_t value) __attribute__((always_inline)) {
            const std::uint64_t hash = mixed(value);
            return (bloom_bits(hash) & ~words[bloom_word(hash, count)]) == 0;
        });
}

void append_filter_keys(const Vector& values, std::size_t rows, std::vector<std::int64_t>& keys) {
    const VectorView view = values.view();
    with_integers(values, [&](auto at) {
        std::size_t size = keys.size();
        keys.resize(size + rows);
        for (std::size_t row = 0; row < rows; ++row) {
            keys[size] = at(row);
            size += !view.is_null(row);
        }
        keys.resize(size);
    });
}

}  // namespace aerolith
