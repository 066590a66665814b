// ASCII armor (RFC 4880, section 6).
#include <openssl/evp.h>

#include <boost/crc.hpp>

#include "common/stop_point.h"
#include "extensions/pgcrypto/crypto.h"
#include "functions/set/value_rows.h"
#include "types/array/array.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith::pgcrypto {
namespace {

constexpr std::size_t kBytesPerLine = 57;

/// REQUIRES: `bytes` fits in one line.
std::string base64_line(std::string_view bytes) {
    unsigned char line[kBytesPerLine / 3 * 4 + 1];
    const int size = EVP_EncodeBlock(line, reinterpret_cast<const unsigned char*>(bytes.data()),
                                     static_cast<int>(bytes.size()));
    return {line, line + size};
}

std::string checksum_line(std::string_view data) {
    boost::crc_optimal<24, 0x864cfb, 0xb704ce, 0, false, false> crc;
    for (std::size_t at = 0; at < data.size(); at += 4096, stop_point())
        crc.process_bytes(data.data() + at, std::min<std::size_t>(4096, data.size() - at));
    std::string bytes;
    append_big(bytes, static_cast<std::uint32_t>(crc.checksum()));
    return '=' + base64_line(bytes.substr(1));
}

void write_armor(std::string_view data, std::string_view headers, std::string& out) {
    out += fmt::format("-----BEGIN PGP MESSAGE-----\n{}\n", headers);
    for (std::size_t at = 0; at < data.size(); at += kBytesPerLine)
        out += base64_line(data.substr(at, kBytesPerLine)) + '\n';
    out += checksum_line(data) + "\n-----END PGP MESSAGE-----\n";
}

void armor(std::string_view data, std::string& out) {
    write_armor(data, {}, out);
}

Status check_header(NullableBytes text, std::string_view what) {
    if (!text)
        return error(SqlState::kNullValueNotAllowed, "null value not allowed for header {}", what);
    const std::pair<bool, std::string_view> faults[] = {
        {!is_ascii(*text), "non-ASCII characters"},
        {what == "key" && text->find(": ") != text->npos, "\": \""},
        {text->find('\n') != text->npos, "newlines"}};
    for (const auto& [applies, fault] : faults)
        if (applies)
            return error(SqlState::kInvalidParameterValue, "header {} must not contain {}", what,
                         fault);
    return {};
}

Status armor_with_headers(std::string_view data, std::string_view key_array,
                          std::string_view value_array, std::string& out) {
    const std::size_t dimensions = ArrayView(key_array).dimension_count();
    if (dimensions > 1 || dimensions != ArrayView(value_array).dimension_count())
        return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts");
    const auto keys = byte_elements(key_array), values = byte_elements(value_array);
    if (keys.size() != values.size())
        return Error(SqlState::kArraySubscriptError, "mismatched array dimensions");
    std::string headers;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        TRY(check_header(keys[i], "key"));
        TRY(check_header(values[i], "value"));
        headers += fmt::format("{}: {}\n", *keys[i], *values[i]);
    }
    write_armor(data, headers, out);
    return {};
}

Error corrupt_armor() {
    return crypto_error("Corrupt ascii-armor");
}

struct ArmorParts {
    std::vector<std::string_view> headers;
    std::string base64;
    std::string_view checksum;
};

Result<ArmorParts> split_armor(std::string_view text) {
    ArmorParts parts;
    bool has_begun = false, is_in_body = false;
    for (; !text.empty(); stop_point()) {
        std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(text.size(), line.size() + 1));
        line.remove_suffix(line.ends_with('\r'));
        if (!has_begun)
            has_begun = line.starts_with("-----BEGIN") && line.ends_with("-----");
        else if (line.starts_with("-----END"))
            return parts;
        else if (line.empty())
            is_in_body = true;
        else if (!is_in_body)
            parts.headers.push_back(line);
        else if (line = trim_spaces(line); line.size() == 5 && line[0] == '=')
            parts.checksum = line;
        else
            std::ranges::remove_copy_if(line, std::back_inserter(parts.base64), is_space);
    }
    return corrupt_armor();
}

Status dearmor(std::string_view text, std::string& out) {
    const ArmorParts parts = TRY(split_armor(text));
    const std::string& base64 = parts.base64;
    out.resize(base64.size());
    const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                     reinterpret_cast<const unsigned char*>(base64.data()),
                                     static_cast<int>(base64.size())) -
                     base64.ends_with('=') - base64.ends_with("==");
    if (size < 0) return corrupt_armor();
    out.resize(static_cast<std::size_t>(size));
    if (parts.checksum != checksum_line(out)) return corrupt_armor();
    return {};
}

Result<std::unique_ptr<SetSource>> armor_headers(EvalContext&, std::span<const Value> arguments) {
    const ArmorParts parts = TRY(split_armor(arguments[0].as<std::string_view>()));
    PendingRows rows;
    for (std::string_view line : parts.headers) {
        const std::size_t colon = line.find(": ");
        if (colon == line.npos) return corrupt_armor();
        rows.push_back({Value::text(line.substr(0, colon)), Value::text(line.substr(colon + 2))});
    }
    return listed_rows(std::move(rows), {"key", "value"});
}

}  // namespace

std::vector<NativeFunction> armor_functions() {
    return {{"armor(bytea) -> text", vectorise<armor>},
            {"armor(bytea, text[], text[]) -> text", vectorise<armor_with_headers>},
            {"dearmor(text) -> bytea", vectorise<dearmor>},
            set_function("pgp_armor_headers(text, OUT key text, OUT value text) -> setof record",
                         armor_headers)};
}

}  // namespace aerolith::pgcrypto
