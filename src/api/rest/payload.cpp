#include "api/rest/payload.h"

#include <algorithm>

#include "api/rest/codes.h"
#include "api/rest/text.h"
#include "common/process_memory.h"

namespace aerolith::api::rest {
namespace {

Result<Payload> parse_json_rows(std::string_view body) {
    Result<Json> parsed = parse_request_json(body);
    if (!parsed.ok()) {
        const Diagnostic& cause = parsed.error().diagnostic();
        if (cause.state != SqlState::kInvalidTextRepresentation) return parsed.take_error();
        return pgrst<102>("Empty or invalid json").detail(cause.detail).at(cause.position);
    }
    Payload payload;
    if (parsed->kind == JsonKind::kArray)
        payload.rows = std::move(*parsed);
    else
        payload.rows.items.push_back(std::move(*parsed));
    for (const Json& row : payload.rows.items)
        if (row.kind != JsonKind::kObject)
            return pgrst<102>("The body must be a JSON object or an array of objects");
    return payload;
}

/// Checks that a CSV or form body may have `count` values. One byte of the body can take hundreds in memory.
Status check_text_value_count(std::int64_t count) {
    constexpr std::int64_t kMaxValues = 1'000'000, kValuesPerCheck = 8192, kBytesPerValue = 512;
    if (count > kMaxValues)
        return error(SqlState::kProgramLimitExceeded, "the body has more than {} values",
                     kMaxValues)
            .hint("Send the rows in several requests.");
    if (count % kValuesPerCheck == 0 && !process_memory::has_room_for(count * kBytesPerValue))
        return Error(SqlState::kOutOfMemory, "out of memory")
            .detail("The body of the request has too many values.");
    return {};
}

/// Reads the records of RFC 4180. As in PostgREST, the unquoted word NULL is the null value.
class CsvRecords {
  public:
    explicit CsvRecords(std::string_view text) : text_(text) { accept("\xEF\xBB\xBF"); }

    /// Returns the fields of the next record, or none at the end.
    Result<std::vector<Json>> next() {
        std::vector<Json> fields;
        while (accept("\n") || accept("\r")) {
        }
        if (at_ == text_.size()) return fields;
        do {
            TRY(check_text_value_count(++values_));
            fields.push_back(TRY(field()));
        } while (accept(","));
        if (at_ < text_.size() && text_[at_] != '\r' && text_[at_] != '\n')
            return failure("Unexpected text after a quoted CSV field");
        return fields;
    }
    Error failure(std::string message) const {
        return pgrst<102>(std::move(message)).at(static_cast<int>(at_));
    }

  private:
    bool accept(std::string_view token) {
        const bool matches = text_.substr(at_).starts_with(token);
        if (matches) at_ += token.size();
        return matches;
    }
    std::string_view take_until(std::string_view delimiters) {
        const std::string_view taken =
            text_.substr(at_, text_.find_first_of(delimiters, at_) - at_);
        at_ += taken.size();
        return taken;
    }
    Result<Json> field() {
        if (!accept("\"")) {
            const std::string_view text = take_until(",\r\n");
            return text == "NULL" ? Json::null() : Json::string(text);
        }
        for (Json value = Json::string("");; value.text += '"') {
            value.text += take_until("\"");
            if (!accept("\"")) return failure("Unterminated quoted CSV field");
            if (!accept("\"")) return value;
        }
    }

    std::string_view text_;
    std::size_t at_ = 0;
    std::int64_t values_ = 0;
};

Result<Payload> parse_csv_rows(std::string_view body) {
    constexpr std::size_t kMaxNameBytes = 255;  // every row gets a copy of the names
    TRY(check_request_text(body));
    CsvRecords records(body);
    const std::vector<Json> header = TRY(records.next());
    if (header.empty()) return records.failure("The CSV body has no header");
    for (const Json& name : header)
        if (name.text.size() > kMaxNameBytes)
            return records.failure("A name in the CSV header is too long");
    for (Payload payload{.is_text = true};;) {
        std::vector<Json> fields = TRY(records.next());
        if (fields.empty()) return payload;
        if (fields.size() != header.size())
            return records.failure("All lines must have same number of fields");
        Json& row = payload.rows.items.emplace_back(Json::object());
        for (std::size_t at = 0; at < fields.size(); ++at)
            row.members.emplace_back(header[at].text, std::move(fields[at]));
    }
}

Result<std::string> form_decoded(std::string_view text) {
    std::string spaced(text);
    std::ranges::replace(spaced, '+', ' ');
    std::optional<std::string> decoded = percent_decoded(spaced);
    if (!decoded) return pgrst<102>("Invalid percent encoding in the form");
    TRY(check_request_text(*decoded));
    return std::move(*decoded);
}

Result<Payload> parse_form_row(std::string_view body) {
    std::vector<std::pair<std::string, std::string>> values;
    while (!body.empty()) {
        const auto [entry, tail] = split_once(body, '&');
        body = tail;
        if (entry.empty()) continue;
        TRY(check_text_value_count(std::ssize(values) + 1));
        const auto [name, value] = split_once(entry, '=');
        values.emplace_back().first = TRY(form_decoded(name));
        values.back().second = TRY(form_decoded(value));
    }
    return payload_of(values);
}

Result<Payload> parse_rows(std::string_view type, std::string_view body) {
    if (type == "application/json") return parse_json_rows(body);
    if (type == "text/csv") return parse_csv_rows(body);
    if (type == "application/x-www-form-urlencoded") return parse_form_row(body);
    return pgrst<102>(fmt::format("Content-Type not acceptable: {}", type));
}

std::set<std::string> keys_of(const Json& row) {
    std::set<std::string> keys;
    for (const JsonMember& member : row.members) keys.insert(member.first);
    return keys;
}

}  // namespace

Payload payload_of(std::span<const std::pair<std::string, std::string>> values) {
    Payload payload{.is_text = true};
    Json& row = payload.rows.items.emplace_back(Json::object());
    for (const auto& [name, value] : values) row.members.emplace_back(name, Json::string(value));
    payload.keys = keys_of(row);
    return payload;
}

Result<Payload> parse_payload(std::string_view type, std::string_view body,
                              std::span<const std::string> columns) {
    Payload payload = TRY(parse_rows(type, body));
    payload.keys = std::set<std::string>(columns.begin(), columns.end());
    if (!columns.empty() || payload.rows.items.empty()) return payload;
    const Json& first = payload.rows.items[0];
    payload.keys = keys_of(first);
    for (const Json& row : payload.rows.items)
        if (!std::ranges::equal(row.members, first.members, {}, &JsonMember::first,
                                &JsonMember::first) &&
            keys_of(row) != payload.keys)
            return pgrst<102>("All object keys must match");
    return payload;
}

}  // namespace aerolith::api::rest
