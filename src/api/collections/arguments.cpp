#include "api/collections/arguments.h"
#include <algorithm>
#include <charconv>
#include "functions/json/documents/field_path.h"

namespace aerolith::api::collections {

Result<Arguments> Arguments::of(const Json& object, std::string_view label,
                                std::initializer_list<std::string_view> known) {
    if (object.kind != JsonKind::kObject)
        return error(SqlState::kInvalidParameterValue, "{} must be a JSON object", label);
    for (const JsonMember& member : object.members)
        if (std::ranges::count(known, member.first) == 0)
            return error(SqlState::kInvalidParameterValue, "unknown option \"{}\" of {}",
                         member.first, label)
                .hint(fmt::format("The options are: {}.", fmt::join(known, ", ")));
    return Arguments(object, label);
}

const Json* Arguments::find(std::string_view name) const {
    const Json* member = find_member(*object_, name);
    return member && member->kind != JsonKind::kNull ? member : nullptr;
}

std::string Arguments::json(std::string_view name) const {
    const Json* member = find(name);
    return member ? json_text(*member) : std::string();
}

Result<std::string> Arguments::string(std::string_view name) const {
    const Json* member = find(name);
    if (!member) return std::string();
    if (member->kind != JsonKind::kString || member->text.empty())
        return invalid(name, "a nonempty string");
    return member->text;
}

Result<bool> Arguments::flag(std::string_view name) const {
    const Json* member = find(name);
    if (!member || member->kind == JsonKind::kFalse) return false;
    if (member->kind != JsonKind::kTrue) return invalid(name, "true or false");
    return true;
}

Result<std::int64_t> Arguments::count(std::string_view name) const {
    const Json* member = find(name);
    if (!member) return 0;
    std::int64_t number = -1;
    const std::string_view text = member->text;
    if (member->kind != JsonKind::kNumber ||
        std::from_chars(text.begin(), text.end(), number).ptr != text.end() || number < 0)
        return invalid(name, "a nonnegative integer");
    return number;
}

Error Arguments::invalid(std::string_view name, std::string_view expected) const {
    return error(SqlState::kInvalidParameterValue, "\"{}\" of {} must be {}", name, label_,
                 expected);
}

Result<std::string> request_jsonb(std::string_view text) {
    TRY(check_request_text(text));
    TRY(check_json_expansion(text));
    std::string bytes;
    Status parsed = parse_jsonb(text, bytes);
    if (parsed.ok()) return bytes;
    TRY(parse_request_json(text));  // Its error has a position.
    return parsed.take_error();
}

Result<std::string> embedded_id(std::string_view json) {
    const std::string bytes = TRY(request_jsonb(json));
    const JsonbView document(bytes);
    if (!document.is_object())
        return Error(SqlState::kInvalidParameterValue, "a document must be a JSON object");
    DocumentField id = document.find("_id");
    if (!id) return std::string();
    if (id->is_object() && id->size() == 1 && id->key(0) == "$oid") id = id->member(0);
    if (id->kind() != JsonKind::kString && id->kind() != JsonKind::kNumber)
        return Error(SqlState::kInvalidParameterValue,
                     "\"_id\" of a document must be a string or a number");
    TRY(check_document_id(id->text()));
    return std::string(id->text());
}

Status check_document_id(std::string_view id) {
    constexpr std::size_t kMaxBytes = 1024;
    if (!id.empty() && id.size() <= kMaxBytes) return {};
    return error(SqlState::kInvalidParameterValue, "a document id must have 1 to {} bytes",
                 kMaxBytes);
}

Result<std::vector<SortField>> parse_sort_fields(const Json& object) {
    constexpr std::size_t kMaxFields = 16;
    if (object.kind != JsonKind::kObject || object.members.size() > kMaxFields)
        return error(SqlState::kInvalidParameterValue,
                     "sort and index keys must be a JSON object with at most {} fields",
                     kMaxFields);
    std::vector<SortField> fields;
    for (const auto& [path, direction] : object.members) {
        TRY(parse_plain_field_path(path));
        if (direction.kind != JsonKind::kNumber ||
            (direction.text != "1" && direction.text != "-1"))
            return error(SqlState::kInvalidParameterValue,
                         "the direction of field \"{}\" must be 1 or -1", path);
        fields.push_back({path, direction.text == "-1"});
    }
    return fields;
}

}  // namespace aerolith::api::collections
