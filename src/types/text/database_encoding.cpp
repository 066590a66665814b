#include "types/text/database_encoding.h"

#include <algorithm>
#include <vector>

#include "common/clip_text.h"
#include "common/statement_meter.h"
#include "common/stop_point.h"
#include "types/text/encoding_table.h"
#include "types/text/mule.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

// A placeholder is one of these bases plus the last one or two bytes of the character.
constexpr char32_t kOneBytePlaceholders = 0xF700, kTwoBytePlaceholders = 0xF0000,
                   kThreeBytePlaceholders = 0x100000;
constexpr char kSingleShift3 = '\x8F';  // begins every three-byte character of EUC

/// Returns 0 for the four-byte characters of EUC_TW, which have no placeholders.
char32_t placeholder_of(std::string_view character) {
    const char32_t last = static_cast<unsigned char>(character.back());
    if (character.size() == 1) return kOneBytePlaceholders + last;
    if (character.size() > 3) return 0;
    const char32_t previous = static_cast<unsigned char>(character[character.size() - 2]);
    return (character.size() == 2 ? kTwoBytePlaceholders : kThreeBytePlaceholders) +
           (previous << 8 | last);
}

/// Returns false if `code` is not a placeholder.
bool append_placeholder_bytes(char32_t code, const Encoding& database, std::string& out) {
    if (is_mule(database)) return append_mule_character(code, out);
    if (database.lengths == CharacterLengths::kSingle) {
        if (code < kOneBytePlaceholders + 0x80 || code > kOneBytePlaceholders + 0xFF) return false;
    } else {
        if (code < kTwoBytePlaceholders || (code & 0x8080) != 0x8080) return false;
        if (code >= kThreeBytePlaceholders) out += kSingleShift3;
        out += static_cast<char>(code >> 8);
    }
    out += static_cast<char>(code);
    return true;
}

/// Returns null for SQL_ASCII and MULE_INTERNAL.
const EncodingTable* repertoire_of(const Encoding& database) {
    return database.converter.empty() ? nullptr : &encoding_table(database);
}

/// Messages and the output of logical decoding may contain invalid UTF-8.
bool begins_with_multibyte_character(std::string_view text) {
    const std::size_t length = utf8_length(text[0]);
    return length > 1 && length <= text.size() && !is_continuation(text[0]) &&
           std::ranges::all_of(text.substr(1, length - 1), is_continuation);
}

/// Returns whether the client sends and receives the database bytes.
bool passes_database_bytes(const Encoding& conversion) {
    return conversion.client == conversion.database ||
           conversion.client->number == Encoding::kSqlAscii ||
           conversion.database->number == Encoding::kSqlAscii;
}

/// A client-only encoding may have ASCII bytes inside a character, which SQL_ASCII would take for quotes or escapes.
Status check_sql_ascii_input(const Encoding& client, std::string_view bytes) {
    if (client.is_server_encoding()) return check_encoded(client, bytes);
    const auto found = std::ranges::find_if(bytes, [](char c) { return (c & 0x80) != 0; });
    if (found == bytes.end()) return {};
    return error(SqlState::kCharacterNotInRepertoire,
                 "invalid byte value for encoding \"SQL_ASCII\": 0x{:02x}",
                 static_cast<unsigned char>(*found));
}

}  // namespace

const Encoding& database_encoding() {
    const StatementUse* use = StatementMeter::running_use();
    return *find_encoding(use ? std::int32_t{use->encoding} : Encoding::kUtf8);
}

bool is_utf8_database() {
    return database_encoding().number == Encoding::kUtf8;
}

void set_database_encoding(const Encoding& encoding) {
    if (const StatementUse* use = StatementMeter::running_use())
        use->encoding = static_cast<std::uint8_t>(encoding.number);
}

std::string_view database_bytes(std::string_view text, std::string& buffer,
                                const Encoding& database) {
    if (database.number == Encoding::kUtf8 || is_ascii(text)) return text;
    const EncodingTable* table = repertoire_of(database);
    buffer.clear();
    WorkCounter work;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t begin = at;
        if (begins_with_multibyte_character(text.substr(at))) {
            const char32_t code = next_character(text, at);
            if (!(table && table->encode(code, buffer)) &&
                !append_placeholder_bytes(code, database, buffer))
                buffer += text.substr(begin, at - begin);
        } else {
            buffer += text[at++];
        }
        work.add(at - begin);
    }
    return buffer;
}

Result<std::string_view> text_of_database_bytes(std::string_view bytes, std::string& buffer,
                                                const Encoding& database) {
    TRY(check_encoded(database, bytes));
    if (database.number == Encoding::kUtf8 || is_ascii(bytes)) return bytes;
    const EncodingTable* table = repertoire_of(database);
    buffer.clear();
    WorkCounter work;
    for (std::size_t at = 0; at < bytes.size();) {
        const std::string_view character =
            bytes.substr(at, encoded_length(database.lengths, bytes.substr(at)));
        char32_t code = static_cast<unsigned char>(character[0]);
        if (code >= 0x80) code = table ? table->decode(character) : 0;
        if (!code)
            code = is_mule(database) ? mule_placeholder(character) : placeholder_of(character);
        if (!code) return untranslatable(character, database.name, "UTF8");
        append_character(code, buffer);
        work.add(character.size());
        at += character.size();
    }
    return std::string_view(buffer);
}

std::string_view clip_database_text(std::string_view text, std::size_t limit) {
    // No character has more than twice as many bytes as in UTF-8.
    if (text.size() <= limit / 2 || is_utf8_database()) return clip_text(text, limit);
    std::string buffer;
    for (std::size_t at = 0, bytes = 0; at < text.size(); at += utf8_length(text[at])) {
        bytes += database_bytes(text.substr(at, utf8_length(text[at])), buffer).size();
        if (bytes > limit) return text.substr(0, at);
    }
    return text;
}

bool is_in_repertoire(char32_t code, const Encoding& database) {
    if (code < 0x80 || database.number == Encoding::kUtf8) return true;
    const EncodingTable* table = repertoire_of(database);
    std::string unused;
    return table && table->encode(code, unused);
}

Status append_escaped_character(char32_t code, std::string& out) {
    const std::size_t begin = out.size();
    append_character(code, out);
    const Encoding& database = database_encoding();
    if (is_in_repertoire(code, database)) return {};
    if (database.converter.empty())
        return error(SqlState::kFeatureNotSupported,
                     "conversion between UTF8 and {} is not supported", database.name);
    return untranslatable(out.substr(begin), "UTF8", database.name);
}

Result<const Encoding*> client_conversion(const Encoding& client, const Encoding& database) {
    TRY(check_conversion(client, database));
    if (database.number == Encoding::kUtf8) return &client;
    static const auto* by_client = [] {
        std::vector<std::vector<Encoding>> all;
        for (std::int32_t i = 0; const Encoding* outer = find_encoding(i); ++i) {
            std::vector<Encoding>& row = all.emplace_back();
            for (std::int32_t k = 0; const Encoding* inner = find_encoding(k); ++k)
                row.push_back(
                    {Encoding::kConversion, outer->name, "", outer->lengths, "", outer, inner});
        }
        return new std::vector<std::vector<Encoding>>(std::move(all));
    }();
    return &(*by_client)[static_cast<std::size_t>(client.number)]
                        [static_cast<std::size_t>(database.number)];
}

const Encoding& database_conversion() {
    return *client_conversion(database_encoding(), database_encoding()).value();
}

Status decode_for_database(const Encoding& conversion, std::string_view bytes, std::string& out) {
    const Encoding &client = *conversion.client, &database = *conversion.database;
    std::string buffer;
    if (passes_database_bytes(conversion)) {
        if (database.number == Encoding::kSqlAscii) TRY(check_sql_ascii_input(client, bytes));
        out += TRY(text_of_database_bytes(bytes, buffer, database));
        return {};
    }
    if (is_mule(client) || is_mule(database)) {
        std::string converted;
        TRY(convert_mule(bytes, client, database, converted));
        out += TRY(text_of_database_bytes(converted, buffer, database));
        return {};
    }
    const std::size_t begin = out.size();
    TRY(decode_text(client, bytes, out));
    return encode_text(database, std::string_view(out).substr(begin), buffer);
}

Status encode_from_database(const Encoding& conversion, std::string_view text, std::string& out) {
    const Encoding &client = *conversion.client, &database = *conversion.database;
    std::string buffer;
    if (passes_database_bytes(conversion)) {
        const std::string_view bytes = database_bytes(text, buffer, database);
        if (&client != &database) TRY(check_encoded(client, bytes));
        out += bytes;
        return {};
    }
    if (is_mule(client) || is_mule(database))
        return convert_mule(database_bytes(text, buffer, database), database, client, out);
    for (std::size_t at = 0; at < text.size();) {
        if (!begins_with_multibyte_character(text.substr(at)))
            ++at;
        else if (append_placeholder_bytes(next_character(text, at), database, buffer))
            return untranslatable(buffer, database.name, client.name);
    }
    return encode_text(client, text, out);
}

}  // namespace aerolith
