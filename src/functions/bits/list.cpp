#include <bit>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/bits/bits.h"
#include "types/integer/integer.h"

namespace aerolith {
namespace {

constexpr std::string_view kAnd = "AND", kOr = "OR", kXor = "XOR";

template <const std::string_view& name>
Status combine_bit_strings(std::string_view left, std::string_view right, std::string& out) {
    const Bits a = Bits::load(left), b = Bits::load(right);
    if (a.size() != b.size())
        return error(SqlState::kStringDataLengthMismatch,
                     "cannot {} bit strings of different sizes", name);
    std::string bytes;
    for (std::size_t i = 0; i < a.bytes().size(); ++i) {
        const char l = a.bytes()[i], r = b.bytes()[i];
        bytes += static_cast<char>(name == kAnd ? l & r : name == kOr ? l | r : l ^ r);
    }
    Bits(a.size(), bytes).store(out);
    return {};
}

void invert_bits(std::string_view value, std::string& out) {
    const Bits bits = Bits::load(value);
    std::string bytes = bits.bytes();
    for (char& byte : bytes) byte = static_cast<char>(~byte);
    Bits(bits.size(), bytes).store(out);
}

/// Shifts left, or right if `distance` is negative, and fills with zeros.
void shift_bits(std::string_view value, std::int64_t distance, std::string& out) {
    const Bits bits = Bits::load(value);
    const auto size = static_cast<std::int64_t>(bits.size());
    if (distance >= 0) {
        bits.part(static_cast<std::size_t>(distance), bits.size()).resized(bits.size()).store(out);
        return;
    }
    const std::int64_t zeros = std::min(-distance, size);
    Bits shifted(static_cast<std::size_t>(zeros));
    shifted.append(bits.part(0, static_cast<std::size_t>(size - zeros)));
    shifted.store(out);
}
void shift_left(std::string_view value, std::int32_t distance, std::string& out) {
    shift_bits(value, distance, out);
}
void shift_right(std::string_view value, std::int32_t distance, std::string& out) {
    shift_bits(value, -std::int64_t{distance}, out);
}

void join_bits(std::string_view left, std::string_view right, std::string& out) {
    Bits joined = Bits::load(left);
    joined.append(Bits::load(right));
    joined.store(out);
}

std::int32_t number_of_bits(std::string_view value) {
    return static_cast<std::int32_t>(Bits::load(value).size());
}
std::int32_t bytes_of_bits(std::string_view value) {
    return static_cast<std::int32_t>(Bits::load(value).bytes().size());
}
std::int64_t ones(std::string_view value) {
    std::int64_t count = 0;
    const Bits bits = Bits::load(value);
    for (char byte : bits.bytes()) count += std::popcount(static_cast<unsigned char>(byte));
    return count;
}

/// Positions start at 1. Positions before the first also count toward `count`.
Result<Bits> cut_bits(const Bits& bits, std::int64_t from, std::int64_t count) {
    if (count < 0) return Error(SqlState::kSubstringError, "negative substring length not allowed");
    const std::int64_t begin = std::max<std::int64_t>(from, 1), end = std::max(begin, from + count);
    return bits.part(static_cast<std::size_t>(begin - 1), static_cast<std::size_t>(end - begin));
}
Status substring_of_bits(std::string_view value, std::int32_t from, std::int32_t count,
                         std::string& out) {
    TRY(cut_bits(Bits::load(value), from, count)).store(out);
    return {};
}
void rest_of_bits(std::string_view value, std::int32_t from, std::string& out) {
    const Bits bits = Bits::load(value);
    bits.part(static_cast<std::size_t>(std::max(from, 1) - 1), bits.size()).store(out);
}

Status overlay_bits_for(std::string_view value, std::string_view piece, std::int32_t from,
                        std::int32_t count, std::string& out) {
    if (from <= 0) return Error(SqlState::kSubstringError, "negative substring length not allowed");
    std::int32_t behind = 0;
    if (__builtin_add_overflow(from, count, &behind)) return integer_out_of_range<std::int32_t>();
    const Bits bits = Bits::load(value);
    Bits changed = bits.part(0, static_cast<std::size_t>(from) - 1);
    changed.append(Bits::load(piece));
    changed.append(bits.part(static_cast<std::size_t>(std::max(behind, 1) - 1), bits.size()));
    changed.store(out);
    return {};
}
Status overlay_bits(std::string_view value, std::string_view piece, std::int32_t from,
                    std::string& out) {
    return overlay_bits_for(value, piece, from, number_of_bits(piece), out);
}

std::int32_t position_of_bits(std::string_view value, std::string_view piece) {
    const Bits wanted = Bits::load(piece), bits = Bits::load(value);
    if (bits.size() == 0) return 0;
    WorkCounter work;
    for (std::size_t at = 0; at + wanted.size() <= bits.size(); ++at) {
        work.add(1 + wanted.bytes().size());
        if (bits.part(at, wanted.size()) == wanted) return static_cast<std::int32_t>(at + 1);
    }
    return 0;
}

Status check_bit_index(const Bits& bits, std::int32_t at) {
    if (at >= 0 && static_cast<std::size_t>(at) < bits.size()) return {};
    return error(SqlState::kArraySubscriptError, "bit index {} out of valid range (0..{})", at,
                 static_cast<std::int64_t>(bits.size()) - 1);
}
Result<std::int32_t> get_one_bit(std::string_view value, std::int32_t at) {
    const Bits bits = Bits::load(value);
    TRY(check_bit_index(bits, at));
    return bits[static_cast<std::size_t>(at)];
}
Status set_one_bit(std::string_view value, std::int32_t at, std::int32_t bit, std::string& out) {
    Bits bits = Bits::load(value);
    TRY(check_bit_index(bits, at));
    if (bit != 0 && bit != 1)
        return Error(SqlState::kInvalidParameterValue, "new bit must be 0 or 1");
    bits.set(static_cast<std::size_t>(at), bit);
    bits.store(out);
    return {};
}

template <class Integer>
Result<Integer> bits_to_integer(std::string_view value) {
    const Bits bits = Bits::load(value);
    if (bits.size() > sizeof(Integer) * 8) return integer_out_of_range<Integer>();
    std::make_unsigned_t<Integer> number = 0;
    for (std::size_t at = 0; at < bits.size(); ++at)
        number = static_cast<std::make_unsigned_t<Integer>>(number << 1 | bits[at]);
    return static_cast<Integer>(number);
}

/// Converts the low `length` bits of `number`, sign-extended if `length` exceeds its width.
template <class Integer>
void integer_to_bits(Integer number, std::int32_t length, std::string& out) {
    constexpr std::int32_t kLongest = 2147483640;  // PostgreSQL ignores a greater length
    Bits bits(length < 1 || length > kLongest ? 1 : static_cast<std::size_t>(length));
    constexpr std::size_t kWidth = sizeof(Integer) * 8;
    WorkCounter work;
    for (std::size_t at = 0; at < bits.size(); ++at) {
        work.add();
        const std::size_t power = std::min(bits.size() - 1 - at, kWidth - 1);
        bits.set(at, number >> power & 1);
    }
    bits.store(out);
}

constexpr FunctionSpec kBitFunctions[] = {
    function(1681, "length(bit) -> integer", vectorise<number_of_bits>,
             "Number of bits in a bit string.", {"SELECT length(B'10111')", "5"}),
    function(1812, "bit_length(bit) -> integer", vectorise<number_of_bits>,
             "Number of bits in a bit string."),
    function(1682, "octet_length(bit) -> integer", vectorise<bytes_of_bits>,
             "Number of bytes in a bit string.", {"SELECT octet_length(B'1011111011')", "2"}),
    function(6162, "bit_count(bit) -> bigint", vectorise<ones>,
             "Number of bits that are set in a bit string.", {"SELECT bit_count(B'10111')", "4"}),
    function(1680, "substring(bit, integer, integer) -> bit", vectorise<substring_of_bits>,
             "Extracts the given number of bits, starting at a position.",
             {"SELECT substring(B'110010111' FROM 3 FOR 2)", "00"}),
    function(1699, "substring(bit, integer) -> bit", vectorise<rest_of_bits>,
             "Extracts the bits from a position to the end."),
    function(3030, "overlay(bit, bit, integer, integer) -> bit", vectorise<overlay_bits_for>,
             "Replaces the given number of bits, starting at a position, with another bit string.",
             {"SELECT overlay(B'01010101010101010' PLACING B'11111' FROM 2 FOR 3)",
              "0111110101010101010"}),
    function(3031, "overlay(bit, bit, integer) -> bit", vectorise<overlay_bits>,
             "Overwrites the bits starting at a position with another bit string."),
    function(
        1698, "position(bit, bit) -> integer", vectorise<position_of_bits>,
        "Position of the first occurrence of a substring in a bit string, or 0 if there is none.",
        {"SELECT position(B'010' IN B'000001101011')", "8"}),
    function(3032, "get_bit(bit, integer) -> integer", vectorise<get_one_bit>,
             "Extracts the bit at a position; the leftmost bit is bit 0.",
             {"SELECT get_bit(B'101010', 2)", "1"}),
    function(3033, "set_bit(bit, integer, integer) -> bit", vectorise<set_one_bit>,
             "Sets the bit at a position; the leftmost bit is bit 0.",
             {"SELECT set_bit(B'101010', 2, 0)", "100010"}),
    internal(1673, "bitand(bit, bit) -> bit", vectorise<combine_bit_strings<kAnd>>),
    internal(1674, "bitor(bit, bit) -> bit", vectorise<combine_bit_strings<kOr>>),
    internal(1675, "bitxor(bit, bit) -> bit", vectorise<combine_bit_strings<kXor>>),
    internal(1676, "bitnot(bit) -> bit", vectorise<invert_bits>),
    internal(1677, "bitshiftleft(bit, integer) -> bit", vectorise<shift_left>),
    internal(1678, "bitshiftright(bit, integer) -> bit", vectorise<shift_right>),
    internal(1679, "bitcat(bit varying, bit varying) -> bit varying", vectorise<join_bits>),
    internal(1683, "bit(integer, integer) -> bit", vectorise<integer_to_bits<std::int32_t>>),
    internal(2075, "bit(bigint, integer) -> bit", vectorise<integer_to_bits<std::int64_t>>),
    internal(1684, "int4(bit) -> integer", vectorise<bits_to_integer<std::int32_t>>),
    internal(2076, "int8(bit) -> bigint", vectorise<bits_to_integer<std::int64_t>>),
};

}  // namespace

std::span<const FunctionSpec> bit_string_functions() {
    return kBitFunctions;
}

}  // namespace aerolith
