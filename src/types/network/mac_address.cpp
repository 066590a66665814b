#include <array>
#include <cstdio>

#include "common/number_spelling.h"
#include "types/behaviours.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr std::size_t kMac = 6, kMac8 = 8;

/// The accepted formats as scanf patterns. The final %1s detects trailing garbage.
constexpr const char* kMacForms[] = {
    "%x:%x:%x:%x:%x:%x%1s",   "%x-%x-%x-%x-%x-%x%1s",    "%2x%2x%2x:%2x%2x%2x%1s",
    "%2x%2x%2x-%2x%2x%2x%1s", "%2x%2x.%2x%2x.%2x%2x%1s", "%2x%2x-%2x%2x-%2x%2x%1s",
    "%2x%2x%2x%2x%2x%2x%1s",
};

Result<Datum> parse_mac(std::string_view text, std::int32_t, const FormatSettings&,
                        std::string& bytes) {
    const std::string input(text);
    std::array<unsigned, kMac> octets{};
    char junk[2];
    bool is_read = false;
    for (const char* form : kMacForms) {
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
        is_read = std::sscanf(input.c_str(), form, &octets[0], &octets[1], &octets[2], &octets[3],
                              &octets[4], &octets[5], junk) == static_cast<int>(kMac);
#pragma GCC diagnostic pop
        if (is_read) break;
    }
    if (!is_read) return invalid_text("macaddr", text);
    for (unsigned octet : octets) {
        if (octet > 255)
            return error(SqlState::kNumericValueOutOfRange,
                         "invalid octet value in \"macaddr\" value: \"{}\"", text);
        bytes += static_cast<char>(octet);
    }
    return Datum();
}

/// Parses pairs of hex digits with an optional, consistent separator. A 6-byte address gets ff:fe inserted in the
/// middle.
Result<Datum> parse_mac8(std::string_view text, std::int32_t, const FormatSettings&,
                         std::string& bytes) {
    std::string_view rest = trim_spaces(text);
    char spacer = '\0';
    while (rest.size() > 1) {
        const int high = hex_digit_value(rest[0]), low = hex_digit_value(rest[1]);
        if (high < 0 || low < 0 || bytes.size() == kMac8) return invalid_text("macaddr8", text);
        bytes += static_cast<char>(high << 4 | low);
        rest.remove_prefix(2);
        if (rest.empty() || std::string_view(":-.").find(rest[0]) == std::string_view::npos)
            continue;
        if (spacer != '\0' && spacer != rest[0]) return invalid_text("macaddr8", text);
        spacer = rest[0];
        rest.remove_prefix(1);
    }
    if (bytes.size() == kMac) bytes.insert(kMac / 2, "\xFF\xFE");
    if (bytes.size() != kMac8) return invalid_text("macaddr8", text);
    return Datum();
}

void print_octets(Datum value, const FormatSettings&, std::string& out) {
    std::string_view separator;
    for (char c : value.as<std::string_view>()) {
        fmt::format_to(std::back_inserter(out), "{}{:02x}", separator,
                       static_cast<unsigned char>(c));
        separator = ":";
    }
}

template <std::size_t size>
Result<Datum> receive_octets(std::string_view wire, std::int32_t, std::string& bytes) {
    TRY(check_binary_size(wire, size));
    bytes += wire;
    return Datum();
}

Result<Datum> receive_mac8(std::string_view wire, std::int32_t, std::string& bytes) {
    if (wire.size() != kMac) return receive_octets<kMac8>(wire, -1, bytes);
    bytes += wire.substr(0, kMac / 2);
    bytes += "\xFF\xFE";
    bytes += wire.substr(kMac / 2);
    return Datum();
}

void append_octets(Datum value, std::string& out) {
    out += value.as<std::string_view>();
}

int compare_octets(Datum left, Datum right) {
    const int order = left.as<std::string_view>().compare(right.as<std::string_view>());
    return order < 0 ? -1 : order > 0;
}

void describe_octets(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.print = print_octets;
    type.send = append_octets;
    type.compare = compare_octets;
    type.hash = [](Datum value) { return hash_bytes(value.as<std::string_view>()); };
    type.encode_key = append_octets;
}

}  // namespace

void describe_macaddr(TypeInfo& type) {
    describe_octets(type);
    type.parse = parse_mac;
    type.receive = receive_octets<kMac>;
}
void describe_macaddr8(TypeInfo& type) {
    describe_octets(type);
    type.parse = parse_mac8;
    type.receive = receive_mac8;
}

}  // namespace aerolith
