#include <charconv>

#include "types/behaviours.h"
#include "types/integer/integer.h"
#include "types/oid/object_names.h"
#include "types/oid/row_place.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Parses an unsigned 32-bit integer. As with strtoul(), negative input wraps around.
Result<std::uint32_t> parse_unsigned(std::string_view text, std::string_view type_name) {
    std::string_view digits = trim_spaces(text);
    bool negative = digits.starts_with('-');
    if (negative || digits.starts_with('+')) digits.remove_prefix(1);
    std::uint64_t value = 0;
    auto [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (failure == std::errc::invalid_argument || end != digits.data() + digits.size())
        return invalid_text(type_name, text);
    if (failure != std::errc() || value > (negative ? 0x80000000ull : 0xFFFFFFFFull)) {
        return error(SqlState::kNumericValueOutOfRange, "value \"{}\" is out of range for type {}",
                     text, type_name);
    }
    return static_cast<std::uint32_t>(negative ? 0 - value : value);
}

/// An unsigned integer type whose values are stored in the signed type T.
template <class T>
struct UnsignedType {
    static std::make_unsigned_t<T> of(Datum value) {
        return static_cast<std::make_unsigned_t<T>>(value.as<T>());
    }

    /// Replaces the functions of the signed type that depend on the sign.
    static void describe(TypeInfo& type) {
        type.print = [](Datum value, const FormatSettings&, std::string& out) {
            print_integer(of(value), out);
        };
        type.compare = [](Datum left, Datum right) -> int {
            return of(left) < of(right) ? -1 : of(left) > of(right);
        };
        type.hash = [](Datum value) { return hash_integer(of(value)); };
        type.encode_key = [](Datum value, std::string& out) { append_big(out, of(value)); };
    }
};

Result<Datum> parse_oid(std::string_view text, std::int32_t, const FormatSettings&, std::string&) {
    return Datum::of(static_cast<std::int32_t>(TRY(parse_unsigned(text, "oid"))));
}

bool is_number(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

constexpr Oid kRegoperator = 2204;

/// Parses an OID alias type. Accepts a name if the session has attached an ObjectNames.
Result<Datum> parse_registered(const TypeInfo& type, std::string_view text, std::int32_t,
                               const FormatSettings& settings, std::string&) {
    if (text == "-" && type.oid != type_oid::kRegoper) return Datum::of(std::int32_t{0});
    ObjectNames* names = is_number(text) ? nullptr : ObjectNames::of(settings);
    if (names) return Datum::of(static_cast<std::int32_t>(TRY(names->find(type.oid, text))));
    return Datum::of(static_cast<std::int32_t>(TRY(parse_unsigned(text, "oid"))));
}

/// Parses a transaction ID, which can also be octal (010) or hexadecimal (0x10). Negative input wraps around.
template <class T>
Result<Datum> parse_xid(std::string_view text, std::int32_t, const FormatSettings&, std::string&) {
    constexpr std::string_view kName = sizeof(T) == 4 ? "xid" : "xid8";
    const std::string digits(trim_spaces(text));
    char* end = nullptr;
    errno = 0;
    const auto value = static_cast<std::int64_t>(std::strtoull(digits.c_str(), &end, 0));
    if (digits.empty() || *end != 0) return invalid_text(kName, text);
    if (errno == ERANGE ||
        (sizeof(T) == 4 && (value < INT32_MIN || value > std::int64_t{UINT32_MAX})))
        return error(SqlState::kNumericValueOutOfRange, "value \"{}\" is out of range for type {}",
                     text, kName);
    return Datum::of(static_cast<T>(value));
}

void print_registered(const TypeInfo& type, Datum value, const FormatSettings& settings,
                      std::string& out) {
    const Oid oid = UnsignedType<std::int32_t>::of(value);
    if (oid == 0) {
        // Operator types print 0, because "-" is a valid operator name.
        out += type.oid == type_oid::kRegoper || type.oid == kRegoperator ? '0' : '-';
        return;
    }
    std::string name;
    if (ObjectNames* names = ObjectNames::of(settings)) name = names->name_of(type.oid, oid);
    if (name.empty())
        print_integer(oid, out);
    else
        out += name;
}

Result<Datum> parse_lsn(std::string_view text, std::int32_t, const FormatSettings&, std::string&) {
    std::uint32_t high = 0, low = 0;
    const char* last = text.data() + text.size();
    auto [slash, high_failure] = std::from_chars(text.data(), last, high, 16);
    if (high_failure != std::errc() || slash == last || *slash != '/')
        return invalid_text("pg_lsn", text);
    auto [end, low_failure] = std::from_chars(slash + 1, last, low, 16);
    if (low_failure != std::errc() || end != last) return invalid_text("pg_lsn", text);
    return Datum::of(static_cast<std::int64_t>(std::uint64_t{high} << 32 | low));
}

void print_lsn(Datum value, const FormatSettings&, std::string& out) {
    std::uint64_t lsn = UnsignedType<std::int64_t>::of(value);
    fmt::format_to(std::back_inserter(out), "{:X}/{:X}", lsn >> 32, lsn & 0xFFFFFFFF);
}

/// Parses the line number of an extended tid (see row_place.h). Returns false, appending nothing, if it is not one.
bool parse_extended_tid(std::string_view line, std::string& bytes) {
    if (line.size() < 4 || line.size() % 3 != 1 || line[0] != '1') return false;
    std::string far;
    for (line.remove_prefix(1); !line.empty(); line.remove_prefix(3)) {
        std::uint8_t byte = 0;
        auto [end, failure] = std::from_chars(line.data(), line.data() + 3, byte);
        if (failure != std::errc() || end != line.data() + 3) return false;
        far += static_cast<char>(byte);
    }
    append_extended_tid(far, bytes);
    return true;
}

Result<Datum> parse_tid(std::string_view text, std::int32_t, const FormatSettings&,
                        std::string& bytes) {
    std::uint32_t block = 0;
    std::uint16_t line = 0;
    std::string_view inner = trim_spaces(text);
    if (!inner.starts_with('(') || !inner.ends_with(')')) return invalid_text("tid", text);
    const char* last = inner.data() + inner.size() - 1;
    auto skip_spaces = [last](const char* at) {
        while (at < last && is_space(*at)) ++at;
        return at;
    };
    auto [comma, block_failure] = std::from_chars(skip_spaces(inner.data() + 1), last, block);
    if (block_failure != std::errc() || comma == last || *comma != ',')
        return invalid_text("tid", text);
    if (block == UINT32_MAX && parse_extended_tid({comma + 1, last}, bytes)) return Datum();
    auto [end, line_failure] = std::from_chars(skip_spaces(comma + 1), last, line);
    if (line_failure != std::errc() || end != last) return invalid_text("tid", text);
    append_standard_tid(std::uint64_t{block} << 16 | line, bytes);
    return Datum();
}

void print_tid(Datum value, const FormatSettings&, std::string& out) {
    const std::string_view place = value.as<std::string_view>();
    if (!is_extended_tid(place) || extended_tid_bytes(place) == std::string_view("\0\0", 2)) {
        const std::uint64_t tid = standard_tid_value(place);
        fmt::format_to(std::back_inserter(out), "({},{})", tid >> 16, tid & 0xFFFF);
        return;
    }
    fmt::format_to(std::back_inserter(out), "({},1", UINT32_MAX);
    for (char byte : extended_tid_bytes(place))
        fmt::format_to(std::back_inserter(out), "{:03}", static_cast<unsigned char>(byte));
    out += ')';
}

Result<Datum> receive_tid(std::string_view wire, std::int32_t, std::string& bytes) {
    if (!is_extended_tid(wire)) TRY(check_binary_size(wire, 6));
    bytes.append(wire);
    return Datum();
}

void encode_tid_key(Datum value, std::string& out) {
    append_escaped_key(value.as<std::string_view>(), out);
}

}  // namespace

void describe_oid(TypeInfo& type) {
    describe_int4(type);
    UnsignedType<std::int32_t>::describe(type);
    type.parse = parse_oid;
}

void describe_oid_alias(TypeInfo& type) {
    describe_oid(type);
    type.parse = parse_registered;
    type.print = print_registered;
}

void describe_xid(TypeInfo& type) {
    describe_oid(type);
    type.parse = parse_xid<std::int32_t>;
}

void describe_xid8(TypeInfo& type) {
    describe_int8(type);
    UnsignedType<std::int64_t>::describe(type);
    type.parse = parse_xid<std::int64_t>;
}

void describe_pg_lsn(TypeInfo& type) {
    describe_xid8(type);
    type.parse = parse_lsn;
    type.print = print_lsn;
}

void describe_tid(TypeInfo& type) {
    describe_text(type);
    type.parse = parse_tid;
    type.print = print_tid;
    type.receive = receive_tid;
    type.encode_key = encode_tid_key;
}

}  // namespace aerolith
