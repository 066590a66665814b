#include "types/bytea/bytea.h"

#include "common/number_spelling.h"
#include "common/stop_point.h"
#include "types/behaviours.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Error bad_hex_digit(std::string_view rest) {
    return error(SqlState::kInvalidParameterValue, "invalid hexadecimal digit: \"{}\"",
                 rest.substr(0, utf8_length(rest[0])));
}

Result<Datum> parse_bytea_datum(std::string_view text, std::int32_t, const FormatSettings&,
                                std::string& bytes) {
    TRY(parse_bytea(text, bytes));
    return Datum();
}

void print_bytea_datum(Datum value, const FormatSettings& settings, std::string& out) {
    print_bytea(value.as<std::string_view>(), settings.bytea_output, out);
}

Result<Datum> receive_bytea_datum(std::string_view wire, std::int32_t, std::string& bytes) {
    bytes.append(wire);
    return Datum();
}

void encode_bytea_key(Datum value, std::string& out) {
    append_escaped_key(value.as<std::string_view>(), out);
}

}  // namespace

Status parse_bytea_escapes(std::string_view text, std::string& out) {
    auto octal = [&](std::size_t at, char last) {
        return at < text.size() && text[at] >= '0' && text[at] <= last;
    };
    WorkCounter work;
    for (std::size_t at = 0; at < text.size(); ++at) {
        work.add();
        if (text[at] != '\\') {
            out += text[at];
        } else if (octal(at + 1, '3') && octal(at + 2, '7') && octal(at + 3, '7')) {
            out += static_cast<char>((text[at + 1] - '0') << 6 | (text[at + 2] - '0') << 3 |
                                     (text[at + 3] - '0'));
            at += 3;
        } else if (at + 1 < text.size() && text[at + 1] == '\\') {
            out += '\\';
            ++at;
        } else {
            return Error(SqlState::kInvalidTextRepresentation,
                         "invalid input syntax for type bytea");
        }
    }
    return {};
}

void append_hex(std::string_view bytes, std::string& out) {
    constexpr char kDigits[] = "0123456789abcdef";
    for (char c : bytes) {
        out += kDigits[static_cast<unsigned char>(c) >> 4];
        out += kDigits[c & 0xF];
    }
}

Status parse_hex(std::string_view text, std::string& bytes) {
    for (std::size_t at = 0; at < text.size();) {
        if (text[at] == ' ' || text[at] == '\n' || text[at] == '\t' || text[at] == '\r') {
            ++at;
            continue;
        }
        int high = hex_digit_value(text[at]);
        if (high < 0) return bad_hex_digit(text.substr(at));
        if (at + 1 >= text.size()) {
            return error(SqlState::kInvalidParameterValue,
                         "invalid hexadecimal data: odd number of digits");
        }
        int low = hex_digit_value(text[at + 1]);
        if (low < 0) return bad_hex_digit(text.substr(at + 1));
        bytes += static_cast<char>(high << 4 | low);
        at += 2;
    }
    return {};
}

void print_bytea(std::string_view bytes, ByteaOutput form, std::string& out) {
    if (form == ByteaOutput::kHex) {
        out += "\\x";
        append_hex(bytes, out);
        return;
    }
    for (char c : bytes) {
        unsigned char byte = static_cast<unsigned char>(c);
        if (c == '\\')
            out += "\\\\";
        else if (byte < 0x20 || byte > 0x7E)
            fmt::format_to(std::back_inserter(out), "\\{:03o}", byte);
        else
            out += c;
    }
}

Status parse_bytea(std::string_view text, std::string& bytes) {
    if (text.starts_with("\\x")) return parse_hex(text.substr(2), bytes);
    std::string buffer;
    return parse_bytea_escapes(database_bytes(text, buffer), bytes);
}

void describe_bytea(TypeInfo& type) {
    describe_text(type);
    type.parse = parse_bytea_datum;
    type.print = print_bytea_datum;
    type.receive = receive_bytea_datum;
    type.encode_key = encode_bytea_key;
}

}  // namespace aerolith
