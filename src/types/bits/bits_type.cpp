#include "types/behaviours.h"
#include "types/bits/bits.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr std::int32_t kLongest = 10 * 1024 * 1024 * 8;

Bits bits_of(Datum value) {
    return Bits::load(value.as<std::string_view>());
}

/// Checks the length against `typmod` and stores the bits. An explicit cast truncates or pads instead of failing.
template <bool varying>
Status fit(const Bits& bits, std::int32_t typmod, bool is_explicit, std::string& out) {
    const auto length = static_cast<std::size_t>(std::max(typmod, 0));
    if (typmod < 0 || bits.size() == length || (varying && bits.size() < length)) {
        bits.store(out);
        return {};
    }
    if (is_explicit) {
        bits.resized(length).store(out);
        return {};
    }
    if (varying)
        return error(SqlState::kStringDataRightTruncation,
                     "bit string too long for type bit varying({})", length);
    return error(SqlState::kStringDataLengthMismatch,
                 "bit string length {} does not match type bit({})", bits.size(), length);
}

template <bool varying>
Result<Datum> parse_bits_datum(std::string_view text, std::int32_t typmod, const FormatSettings&,
                               std::string& bytes) {
    TRY(fit<varying>(TRY(parse_bits(text)), typmod, false, bytes));
    return Datum();
}

void print_bits(Datum value, const FormatSettings&, std::string& out) {
    const Bits bits = bits_of(value);
    for (std::size_t at = 0; at < bits.size(); ++at) out += bits[at] ? '1' : '0';
}

void send_bits(Datum value, std::string& out) {
    const Bits bits = bits_of(value);
    append_big(out, static_cast<std::int32_t>(bits.size()));
    out += bits.bytes();
}

template <bool varying>
Result<Datum> receive_bits(std::string_view wire, std::int32_t typmod, std::string& bytes) {
    const auto size = TRY(take_wire_number<std::int32_t>(wire));
    if (size < 0)
        return Error(SqlState::kInvalidBinaryRepresentation,
                     "invalid length in external bit string");
    TRY(check_binary_size(wire, (static_cast<std::size_t>(size) + 7) / 8));
    TRY(fit<varying>(Bits(static_cast<std::size_t>(size), wire), typmod, false, bytes));
    return Datum();
}

template <bool varying>
Result<Datum> apply_length(Datum value, std::int32_t typmod, bool is_explicit, std::string& bytes) {
    TRY(fit<varying>(bits_of(value), typmod, is_explicit, bytes));
    return Datum();
}

int compare_bits_datum(Datum left, Datum right) {
    return compare_bits(bits_of(left), bits_of(right));
}

void encode_bits_key(Datum value, std::string& out) {
    const Bits bits = bits_of(value);
    append_escaped_key(bits.bytes(), out);
    append_big(out, static_cast<std::uint32_t>(bits.size()));
}

template <bool varying>
Result<std::int32_t> parse_length_of_bits(std::span<const std::int32_t> numbers) {
    return parse_length_modifier(numbers, varying ? "varbit" : "bit", kLongest);
}

template <bool varying>
void describe_bits(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = parse_bits_datum<varying>;
    type.print = print_bits;
    type.receive = receive_bits<varying>;
    type.send = send_bits;
    type.compare = compare_bits_datum;
    type.hash = [](Datum value) { return hash_bytes(value.as<std::string_view>()); };
    type.encode_key = encode_bits_key;
    type.print_typmod = [](std::int32_t typmod) { return fmt::format("({})", typmod); };
    type.parse_typmod = parse_length_of_bits<varying>;
    type.apply_typmod = apply_length<varying>;
}

}  // namespace

void describe_bit(TypeInfo& type) {
    describe_bits<false>(type);
}
void describe_varbit(TypeInfo& type) {
    describe_bits<true>(type);
}

}  // namespace aerolith
