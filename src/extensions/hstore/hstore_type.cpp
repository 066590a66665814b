#include <strings.h>

#include "extensions/hstore/hstore.h"
#include "types/type_parts.h"

namespace aerolith::hstore {
namespace {

class HstoreReader {
  public:
    explicit HstoreReader(std::string_view text) : text_(text) {}

    Status read(Pairs& pairs) {
        for (skip_blanks(); at_ < text_.size(); skip_blanks()) {
            const Word key = TRY(word('='));
            skip_blanks();
            TRY(expect('='));
            TRY(expect('>'));
            skip_blanks();
            const Word value = TRY(word(','));
            pairs.add(key.text,
                      value.is_null ? std::nullopt : std::optional<std::string_view>(value.text));
            skip_blanks();
            if (at_ < text_.size()) TRY(expect(','));
        }
        return {};
    }

  private:
    struct Word {
        std::string text;
        bool is_null = false;
    };

    bool at_blank() const { return std::string_view(" \t\n\r\f").find(text_[at_]) != text_.npos; }
    void skip_blanks() {
        while (at_ < text_.size() && at_blank()) ++at_;
    }
    Error unexpected() const {
        if (at_ >= text_.size()) return Error(SqlState::kSyntaxError, "Unexpected end of string");
        std::size_t end = at_ + 1;
        while (end < text_.size() && (text_[end] & 0xC0) == 0x80) ++end;
        return error(SqlState::kSyntaxError, "Syntax error near \"{}\" at position {}",
                     text_.substr(at_, end - at_), at_);
    }
    Status expect(char wanted) {
        if (at_ >= text_.size() || text_[at_] != wanted) return unexpected();
        ++at_;
        return {};
    }

    /// Reads a key or a value. An unquoted one ends at white space or at `end`.
    Result<Word> word(char end) {
        if (at_ >= text_.size() || (end == '=' && text_[at_] == end)) return unexpected();
        const bool is_quoted = text_[at_] == '"';
        const std::size_t first = at_ += is_quoted;
        auto ends = [&] {
            return is_quoted ? text_[at_] == '"' : at_ > first && (text_[at_] == end || at_blank());
        };
        Word word;
        for (; at_ < text_.size() && !ends(); ++at_) {
            // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): && orders the accesses
            if (text_[at_] == '\\' && ++at_ == text_.size()) return unexpected();
            word.text += text_[at_];
        }
        if (is_quoted) TRY(expect('"'));
        word.is_null =
            !is_quoted && word.text.size() == 4 && strcasecmp(word.text.c_str(), "null") == 0;
        return word;
    }

    const std::string_view text_;
    std::size_t at_ = 0;
};

Result<Datum> parse_hstore(std::string_view text, std::int32_t, const FormatSettings&,
                           std::string& bytes) {
    Pairs pairs;
    TRY(HstoreReader(text).read(pairs));
    return pairs.finish(bytes);
}

void print_hstore(Datum value, const FormatSettings&, std::string& out) {
    const JsonbView pairs(value.as<std::string_view>());
    for (std::size_t at = 0; at < pairs.size(); ++at) {
        if (at > 0) out += ", ";
        append_quoted_element(pairs.key(at), out);
        out += "=>";
        if (pairs.member(at).kind() == JsonKind::kNull)
            out += "NULL";
        else
            append_quoted_element(pairs.member(at).text(), out);
    }
}

// Wire format, big-endian: count(i32), then two strings per pair, each as size(i32, -1 for NULL) and bytes.

void send_hstore(Datum value, std::string& out) {
    const JsonbView pairs(value.as<std::string_view>());
    auto send_text = [&](std::string_view text) {
        append_big(out, static_cast<std::uint32_t>(text.size()));
        out += text;
    };
    append_big(out, static_cast<std::uint32_t>(pairs.size()));
    for (std::size_t at = 0; at < pairs.size(); ++at) {
        send_text(pairs.key(at));
        if (pairs.member(at).kind() == JsonKind::kNull)
            append_big(out, UINT32_MAX);
        else
            send_text(pairs.member(at).text());
    }
}

Result<Datum> receive_hstore(std::string_view wire, std::int32_t, std::string& bytes) {
    auto take_text = [&]() -> Result<std::optional<std::string_view>> {
        const auto size = TRY(take_wire_number<std::uint32_t>(wire));
        if (size > INT32_MAX) return std::optional<std::string_view>();
        const std::string_view text = TRY(take_wire_bytes(wire, size));
        std::string checked;
        TRY(type_info(type_oid::kText).receive(text, -1, checked));
        return std::optional(text);
    };
    Pairs pairs;
    for (auto left = TRY(take_wire_number<std::uint32_t>(wire)); left > 0; --left) {
        const std::optional<std::string_view> key = TRY(take_text());
        if (!key) return null_key();
        pairs.add(*key, TRY(take_text()));
    }
    if (!wire.empty()) return invalid_binary();
    return pairs.finish(bytes);
}

/// Orders as PostgreSQL does: by all strings joined together, then by the number of pairs, then by the sizes.
void encode_hstore_key(Datum datum, std::string& out) {
    const auto pairs = pairs_of(datum.as<std::string_view>());
    for (const auto& [key, value] : pairs) out.append(key).append(value.value_or(""));
    append_big(out += '\0', static_cast<std::uint32_t>(pairs.size()));
    for (const auto& [key, value] : pairs) {
        append_big(out, static_cast<std::uint32_t>(key.size()));
        append_big(out, static_cast<std::uint32_t>(value ? 2 * value->size() : 1));
    }
}

NullableBytes text_of(JsonbView member) {
    return member.kind() == JsonKind::kNull ? NullableBytes() : member.text();
}

}  // namespace

void Pairs::add(std::string_view key, NullableBytes value) {
    std::string item(1, static_cast<char>(value ? JsonKind::kString : JsonKind::kNull));
    items_.try_emplace(std::string(key), item.append(value.value_or("")));
}

Datum Pairs::finish(std::string& bytes) const {
    std::vector<std::pair<std::string_view, JsonbView>> members;
    members.reserve(items_.size());
    for (const auto& [key, item] : items_) members.emplace_back(key, JsonbView(item));
    encode_jsonb_object(members, bytes);
    return {};
}

Value Pairs::value() const {
    std::string bytes;
    finish(bytes);
    return Value::of<std::string_view>({type_oid::kJsonb}, bytes);
}

std::vector<std::pair<std::string_view, NullableBytes>> pairs_of(std::string_view value) {
    const JsonbView object(value);
    std::vector<std::pair<std::string_view, NullableBytes>> pairs;
    for (std::size_t at = 0; at < object.size(); ++at)
        pairs.emplace_back(object.key(at), text_of(object.member(at)));
    return pairs;
}

NullableBytes fetch(std::string_view value, std::string_view key) {
    const std::optional<JsonbView> member = JsonbView(value).find(key);
    return member ? text_of(*member) : std::nullopt;
}

bool has_key(std::string_view value, std::string_view key) {
    return JsonbView(value).find(key).has_value();
}

Error null_key() {
    return Error(SqlState::kNullValueNotAllowed, "null value not allowed for hstore key");
}

void describe_hstore(TypeInfo& type) {
    type.parse = parse_hstore;
    type.print = print_hstore;
    type.receive = receive_hstore;
    type.send = send_hstore;
    order_by_key<encode_hstore_key>(type);
}

}  // namespace aerolith::hstore
