#include <cstring>

#include "common/number_spelling.h"
#include "types/behaviours.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Accepts 32 hexadecimal digits, with an optional hyphen after each group of four and optional enclosing braces.
Result<Datum> parse_uuid_datum(std::string_view text, std::int32_t, const FormatSettings&,
                               std::string&) {
    std::string_view rest = text;
    bool braces = rest.starts_with('{');
    if (braces) {
        if (!rest.ends_with('}')) return invalid_text("uuid", text);
        rest = rest.substr(1, rest.size() - 2);
    }
    Uuid uuid;
    for (std::size_t byte = 0; byte < 16; ++byte) {
        int pair = 0;
        for (int digit = 0; digit < 2; ++digit, rest.remove_prefix(1)) {
            const int value = rest.empty() ? -1 : hex_digit_value(rest[0]);
            if (value < 0) return invalid_text("uuid", text);
            pair = pair * 16 + value;
        }
        uuid.bytes[byte] = static_cast<std::uint8_t>(pair);
        if (byte % 2 == 1 && byte < 15 && rest.starts_with('-')) rest.remove_prefix(1);
    }
    if (!rest.empty()) return invalid_text("uuid", text);
    return Datum::of(uuid);
}

void print_uuid_datum(Datum value, const FormatSettings&, std::string& out) {
    const Uuid uuid = value.as<Uuid>();
    constexpr char kDigits[] = "0123456789abcdef";
    for (std::size_t at = 0; at < 16; ++at) {
        if (at == 4 || at == 6 || at == 8 || at == 10) out += '-';
        out += kDigits[uuid.bytes[at] >> 4];
        out += kDigits[uuid.bytes[at] & 15];
    }
}

Result<Datum> receive_uuid_datum(std::string_view wire, std::int32_t, std::string&) {
    Uuid uuid;
    TRY(check_binary_size(wire, sizeof uuid.bytes));
    std::memcpy(uuid.bytes.data(), wire.data(), sizeof uuid.bytes);
    return Datum::of(uuid);
}

void send_uuid_datum(Datum value, std::string& out) {
    Uuid uuid = value.as<Uuid>();
    out.append(reinterpret_cast<const char*>(uuid.bytes.data()), uuid.bytes.size());
}

int compare_uuid_datum(Datum left, Datum right) {
    Uuid a = left.as<Uuid>(), b = right.as<Uuid>();
    int order = std::memcmp(a.bytes.data(), b.bytes.data(), a.bytes.size());
    return order < 0 ? -1 : order > 0;
}

std::uint64_t hash_uuid_datum(Datum value) {
    Uuid uuid = value.as<Uuid>();
    return hash_bytes({reinterpret_cast<const char*>(uuid.bytes.data()), uuid.bytes.size()});
}

}  // namespace

void describe_uuid(TypeInfo& type) {
    type.physical = Physical::kUuid;
    type.parse = parse_uuid_datum;
    type.print = print_uuid_datum;
    type.receive = receive_uuid_datum;
    type.send = send_uuid_datum;
    type.compare = compare_uuid_datum;
    type.hash = hash_uuid_datum;
    type.encode_key = send_uuid_datum;
}

}  // namespace aerolith
