#include "copy/parquet/encodings.h"

#include <algorithm>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "types/number_loops.h"
#include "types/numeric/numeric.h"
#include "types/type_info.h"

namespace aerolith::parquet {
namespace {

/// Returns value number `index` of values that are packed with `bits` bits each, lowest bit first. Reads zeros beyond the
/// end. REQUIRES: bits <= 64, and the value does not begin after the end.
std::uint64_t unpacked(std::string_view packed, unsigned bits, std::size_t index) {
    const std::size_t bit = index * bits, left = packed.size() - bit / 8;
    unsigned __int128 window = 0;
    if (left >= sizeof window)
        std::memcpy(&window, packed.data() + bit / 8, sizeof window);
    else if (left > 0)
        std::memcpy(&window, packed.data() + bit / 8, left);
    const auto value = static_cast<std::uint64_t>(window >> bit % 8);
    return bits == 64 ? value : value & ((std::uint64_t{1} << bits) - 1);
}

/// Decodes DELTA_BINARY_PACKED. Sums wrap around, at 32 bits if `is_int32`.
Result<std::vector<std::int64_t>> take_deltas(std::string_view& in, std::size_t count,
                                              bool is_int32) {
    constexpr std::uint64_t kMaxBlockSize = 1 << 24;
    const std::uint64_t block_size = TRY(take_varint(in)), miniblocks = TRY(take_varint(in));
    if (TRY(take_varint(in)) != count || block_size > kMaxBlockSize || miniblocks == 0 ||
        block_size < miniblocks || block_size / miniblocks % 8 != 0)
        return corrupt("a page has an invalid header of deltas");
    const std::size_t miniblock_size = block_size / miniblocks;
    std::vector<std::int64_t> values;
    std::uint64_t last = 0;
    const auto add = [&](std::uint64_t delta) {
        last += delta;
        values.push_back(is_int32 ? static_cast<std::int32_t>(last)
                                  : static_cast<std::int64_t>(last));
    };
    add(static_cast<std::uint64_t>(TRY(take_zigzag(in))));
    while (values.size() < count) {
        const auto min_delta = static_cast<std::uint64_t>(TRY(take_zigzag(in)));
        const std::string_view widths = TRY(take_bytes(in, miniblocks));
        for (std::size_t block = 0; block < miniblocks && values.size() < count; ++block) {
            stop_point();
            const unsigned bits = static_cast<std::uint8_t>(widths[block]);
            if (bits > 64) return corrupt("a page has an invalid bit width");
            const std::string_view packed = TRY(take_bytes(in, miniblock_size / 8 * bits));
            for (std::size_t i = 0; i < miniblock_size && values.size() < count; ++i)
                add(min_delta + unpacked(packed, bits, i));
        }
    }
    return values;
}

template <class Stored, class Held>
void add_fixed(std::string_view bytes, std::vector<Datum>& out) {
    for (std::size_t at = 0; at < bytes.size(); at += sizeof(Stored))
        out.push_back(Datum::of<Held>(load_little<Stored>(bytes.data() + at)));
}

Status decode_plain(const Field& leaf, std::string_view in, std::size_t count,
                    std::vector<Datum>& out) {
    if (leaf.storage == Storage::kByteArray) {
        while (out.size() < count) out.push_back(Datum::of(TRY(take_prefixed(in))));
        return {};
    }
    const std::string_view bytes = TRY(
        take_bytes(in, leaf.storage == Storage::kBoolean ? (count + 7) / 8 : count * leaf.width));
    out.reserve(count);
    switch (leaf.storage) {
        case Storage::kBoolean:
            for (std::size_t i = 0; i < count; ++i)
                out.push_back(Datum::of(unpacked(bytes, 1, i) != 0));
            break;
        case Storage::kInt32:
            add_fixed<std::int32_t, std::int64_t>(bytes, out);
            break;
        case Storage::kInt64:
            add_fixed<std::int64_t, std::int64_t>(bytes, out);
            break;
        case Storage::kFloat:
            add_fixed<float, float>(bytes, out);
            break;
        case Storage::kDouble:
            add_fixed<double, double>(bytes, out);
            break;
        default:
            for (std::size_t i = 0; i < count; ++i)
                out.push_back(Datum::of(bytes.substr(i * leaf.width, leaf.width)));
    }
    return {};
}

Status decode_delta_lengths(std::string_view in, std::size_t count, std::vector<Datum>& out) {
    const std::vector<std::int64_t> lengths = TRY(take_deltas(in, count, true));
    for (const std::int64_t length : lengths)
        out.push_back(Datum::of(TRY(take_bytes(in, static_cast<std::uint64_t>(length)))));
    return {};
}

/// Each value is a prefix of the preceding one, followed by a suffix.
Status decode_delta_bytes(const Field& leaf, std::string_view in, std::size_t count, Arena& arena,
                          std::vector<Datum>& out) {
    const std::vector<std::int64_t> prefixes = TRY(take_deltas(in, count, true));
    TRY(decode_delta_lengths(in, count, out));
    std::string value;
    WorkCounter work;
    for (std::size_t i = 0; i < count; ++i) {
        if (prefixes[i] < 0 || prefixes[i] > std::ssize(value))
            return corrupt("a page has an invalid prefix length");
        value.resize(static_cast<std::size_t>(prefixes[i]));
        value += out[i].as<std::string_view>();
        if (leaf.width > 0 && value.size() != leaf.width)
            return corrupt("a value has the wrong length");
        work.add(value.size() + 1);
        out[i] = Datum::of(arena.copy(value));
    }
    return {};
}

Status decode_split(const Field& leaf, std::string_view in, std::size_t count, Arena& arena,
                    std::vector<Datum>& out) {
    if (in.size() != count * leaf.width) return corrupt("a page has the wrong length");
    char* const joined = static_cast<char*>(arena.allocate(in.size()));
    for (std::size_t byte = 0; byte < leaf.width; ++byte)
        for (std::size_t i = 0; i < count; ++i)
            joined[i * leaf.width + byte] = in[byte * count + i];
    return decode_plain(leaf, {joined, in.size()}, count, out);
}

void unpack_all(std::string_view packed, unsigned bits, std::span<std::uint32_t> out) {
    // The values that a load of eight bytes can read.
    const std::size_t inner =
        bits == 0 || packed.size() < 8 ? 0 : std::min(out.size(), (packed.size() - 7) * 8 / bits);
    const std::uint64_t mask = (std::uint64_t{1} << bits) - 1;
    const auto word_at = [&](std::size_t i) {
        return load_little<std::uint64_t>(packed.data() + i * bits / 8) >> i * bits % 8;
    };
    constexpr unsigned kMaxBitsOfFour = 14;
    std::size_t done = 0;
    for (; bits <= kMaxBitsOfFour && done + 4 <= inner; done += 4) {
        const std::uint64_t word = word_at(done);
        out[done] = static_cast<std::uint32_t>(word & mask);
        out[done + 1] = static_cast<std::uint32_t>(word >> bits & mask);
        out[done + 2] = static_cast<std::uint32_t>(word >> 2 * bits & mask);
        out[done + 3] = static_cast<std::uint32_t>(word >> 3 * bits & mask);
    }
    for (; done < inner; ++done) out[done] = static_cast<std::uint32_t>(word_at(done) & mask);
    for (std::size_t i = inner; i < out.size(); ++i)
        out[i] = static_cast<std::uint32_t>(unpacked(packed, bits, i));
}

std::int64_t bits_of_datum(Datum value, Oid type) {
    return dispatch_physical(physical_of_type(type), [&]<class T>() -> std::int64_t {
        if constexpr (std::is_same_v<T, std::string_view>)
            return static_cast<std::int64_t>(WideNumeric::decode(value.as<T>())->value);
        else if constexpr (std::is_integral_v<T>)
            return value.as<T>();
        else if constexpr (std::is_same_v<T, float>)
            return std::bit_cast<std::int32_t>(value.as<T>());
        else if constexpr (std::is_same_v<T, double>)
            return std::bit_cast<std::int64_t>(value.as<T>());
        else
            UNREACHABLE();
    });
}

/// Fills `out` from plain values. Returns false if they are not stored as numbers of at most eight bytes.
Result<bool> load_plain_integers(const Field& leaf, std::string_view in,
                                 std::span<std::int64_t> out) {
    const std::size_t width = leaf.width;
    const bool is_big_endian = leaf.storage == Storage::kFixedBytes;
    if (width == 0 || width > 8 || (is_big_endian && leaf.type.oid != type_oid::kNumeric))
        return false;
    const char* at = TRY(take_bytes(in, out.size() * width)).data();
    if (is_big_endian) {
        for (std::int64_t& value : out) {
            value = static_cast<std::int8_t>(*at++);
            for (std::size_t i = 1; i < width; ++i)
                value = value * 256 + static_cast<std::uint8_t>(*at++);
        }
    } else if (width == 8) {
        std::memcpy(out.data(), at, out.size_bytes());
    } else {
        for (std::size_t i = 0; i < out.size(); ++i) out[i] = load_little<std::int32_t>(at + 4 * i);
    }
    return true;
}

/// Converts stored integers, if that adds the same amount to the lowest and the highest, and therefore to all.
Result<bool> shift_integers(const Field& leaf, std::span<std::int64_t> values) {
    if (leaf.storage == Storage::kFloat || leaf.storage == Storage::kDouble) return true;
    Field as_integer = leaf;
    as_integer.storage = Storage::kInt64;
    const auto [low, high] = range_of(values);
    // These may stand for infinities, which are not shifted.
    const std::int64_t max = leaf.width == 4 ? INT32_MAX : INT64_MAX;
    if (low <= -max || high >= max) return false;
    std::array ends{Datum::of(low), Datum::of(high)};
    Arena arena(64);
    TRY(convert_stored(as_integer, ends, arena));
    const __int128 shift = __int128{bits_of_datum(ends[0], leaf.type.oid)} - low;
    if (shift != __int128{bits_of_datum(ends[1], leaf.type.oid)} - high) return false;
    if (shift != 0) scale_and_shift(values, 1, static_cast<std::int64_t>(shift), values.data());
    return true;
}

}  // namespace

bool has_integer_form(const Field& leaf) {
    constexpr int kMaxDigits = 18;
    if (leaf.type.oid == type_oid::kNumeric)
        return NumericModifier(leaf.type.typmod).precision <= kMaxDigits;
    const Physical physical = physical_of_type(leaf.type.oid);
    return physical != Physical::kBytes && physical_width(physical) <= sizeof(std::int64_t);
}

Status decode_integers(const Field& leaf, std::int64_t method, std::string_view in,
                       std::size_t count, std::vector<std::int64_t>& out) {
    out.resize(count);
    if (count > 0 && method == encoding::kPlain && TRY(load_plain_integers(leaf, in, out)) &&
        TRY(shift_integers(leaf, out)))
        return {};
    Arena arena;
    std::vector<Datum> values;
    TRY(decode_values(leaf, method, in, count, arena, values));
    TRY(convert_stored(leaf, values, arena));
    WorkCounter work;
    for (std::size_t i = 0; i < count; ++i)
        work.add(), out[i] = bits_of_datum(values[i], leaf.type.oid);
    return {};
}

Status decode_runs(std::string_view in, unsigned bits, std::size_t count,
                   std::vector<std::uint32_t>& out) {
    if (bits > 32) return corrupt("a page has an invalid bit width");
    WorkCounter work;
    for (out.clear(); out.size() < count;) {
        const std::uint64_t header = TRY(take_varint(in)), start = out.size();
        const std::size_t length = std::min<std::uint64_t>(header / 2, count);
        if (header % 2 == 0) {
            const std::uint64_t value = unpacked(TRY(take_bytes(in, (bits + 7) / 8)), bits, 0);
            out.resize(std::min(start + length, count), static_cast<std::uint32_t>(value));
        } else {
            // Some writers omit the padding of the last group of eight.
            out.resize(std::min(start + 8 * length, count));
            const std::string_view packed =
                TRY(take_bytes(in, ((out.size() - start) * bits + 7) / 8));
            unpack_all(packed, bits, std::span(out).subspan(start));
        }
        work.add(out.size() - start + 1);
    }
    return {};
}

void append_levels(std::span<const std::uint8_t> levels, std::string& out) {
    std::string runs;
    for (auto from = levels.begin(); from != levels.end();) {
        const auto end =
            std::find_if(from, levels.end(), [&](std::uint8_t level) { return level != *from; });
        append_varint(static_cast<std::uint64_t>(end - from) * 2, runs);
        runs += static_cast<char>(*from);
        from = end;
    }
    append_little(out, static_cast<std::uint32_t>(runs.size()));
    out += runs;
}

Result<std::string_view> take_prefixed(std::string_view& in) {
    const auto size = load_little<std::uint32_t>(TRY(take_bytes(in, sizeof(std::uint32_t))).data());
    return take_bytes(in, size);
}

Status decode_values(const Field& leaf, std::int64_t method, std::string_view in, std::size_t count,
                     Arena& arena, std::vector<Datum>& out) {
    using enum Storage;
    out.clear();
    if (count == 0) return {};
    if (method == encoding::kPlain) return decode_plain(leaf, in, count, out);
    if (method == encoding::kDeltaLength && leaf.storage == kByteArray)
        return decode_delta_lengths(in, count, out);
    if (method == encoding::kDeltaBytes &&
        (leaf.storage == kByteArray || leaf.storage == kFixedBytes))
        return decode_delta_bytes(leaf, in, count, arena, out);
    if (method == encoding::kByteStreamSplit && leaf.width > 0)
        return decode_split(leaf, in, count, arena, out);
    if (method == encoding::kDeltaInteger && (leaf.storage == kInt32 || leaf.storage == kInt64)) {
        const std::vector<std::int64_t> values =
            TRY(take_deltas(in, count, leaf.storage == kInt32));
        for (const std::int64_t value : values) out.push_back(Datum::of(value));
        return {};
    }
    if (method == encoding::kRle && leaf.storage == kBoolean) {
        std::vector<std::uint32_t> values;
        TRY(decode_runs(TRY(take_prefixed(in)), 1, count, values));
        for (const std::uint32_t value : values) out.push_back(Datum::of(value != 0));
        return {};
    }
    return not_supported(fmt::format("encoding {} of Parquet field \"{}\"", method, leaf.name));
}

}  // namespace aerolith::parquet
