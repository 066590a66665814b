#include "functions/full_text/json_documents.h"

#include "types/json/json_tape.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

enum JsonPart : unsigned { kKeys = 1, kStrings = 2, kNumbers = 4, kBooleans = 8, kAllParts = 15 };

Result<unsigned> part_called(JsonbView name) {
    const bool is_string = name.kind() == JsonKind::kString;
    for (auto [known, part] : {std::pair("key", kKeys),
                               {"string", kStrings},
                               {"numeric", kNumbers},
                               {"boolean", kBooleans},
                               {"all", kAllParts}})
        if (is_string && equals_ignoring_case(name.text(), known)) return unsigned{part};
    return Error(SqlState::kInvalidParameterValue,
                 is_string ? fmt::format("wrong flag in flag array: \"{}\"", name.text())
                           : "flag array element is not a string")
        .hint("Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".");
}

Result<unsigned> parts_called(JsonbView names) {
    if (names.is_object())
        return Error(SqlState::kInvalidParameterValue,
                     "wrong flag type, only arrays and scalars are allowed");
    if (names.is_scalar()) return part_called(names);
    unsigned parts = 0;
    for (std::size_t at = 0; at < names.size(); ++at) parts |= TRY(part_called(names.item(at)));
    return parts;
}

/// Called for every token. `part` is a JsonPart, or 0 for null and punctuation.
using TokenVisitor = std::function<Status(unsigned part, std::string_view text)>;

Status visit_tokens(const JsonTape& tape, std::uint32_t at, const TokenVisitor& visit) {
    const JsonTape::Node& node = tape.nodes[at];
    if (node.kind == JsonKind::kNull) return visit(0, "null");
    if (node.kind < JsonKind::kNumber)
        return visit(kBooleans, node.kind == JsonKind::kTrue ? "true" : "false");
    if (node.kind < JsonKind::kArray)
        return visit(node.kind == JsonKind::kNumber ? kNumbers : kStrings, node.text());
    const bool is_object = node.kind == JsonKind::kObject;
    TRY(visit(0, is_object ? "{" : "["));
    for (std::uint32_t part = at + 1; part < node.end; part = tape.nodes[part].end) {
        if (part > at + 1) TRY(visit(0, ","));
        if (is_object) {
            TRY(visit(kKeys, tape.nodes[part++].text()));
            TRY(visit(0, ":"));
        }
        TRY(visit_tokens(tape, part, visit));
    }
    return visit(0, is_object ? "}" : "]");
}

Status visit_tokens(AnyJson document, const TokenVisitor& visit) {
    const std::string text = document.json_text();
    JsonTape tape;
    TRY(read_json_tape(text, JsonNumbers::kAsWritten, tape));
    return visit_tokens(tape, 0, visit);
}

}  // namespace

Result<TsVector> analyze_json(AnyJson document, std::optional<JsonbView> wanted,
                              const Analyzer& analyzer) {
    const unsigned parts = wanted ? TRY(parts_called(*wanted)) : kStrings;
    TsVector vector;
    int position = 0;
    TRY(visit_tokens(document, [&](unsigned part, std::string_view text) -> Status {
        const std::size_t before = vector.lexemes.size();
        if (part & parts) TRY(analyzer.add(text, position, vector));
        position += vector.lexemes.size() > before;
        return {};
    }));
    return vector;
}

Status change_json_strings(AnyJson document,
                           const std::function<Result<std::string>(std::string_view)>& change,
                           std::string& out) {
    std::string changed;
    TRY(visit_tokens(document, [&](unsigned part, std::string_view text) -> Status {
        if (part == kStrings)
            append_json_string(TRY(change(text)), changed);
        else if (part == kKeys)
            append_json_string(text, changed);
        else
            changed += text;
        return {};
    }));
    if (document.is_jsonb()) return parse_jsonb(changed, out);
    out += changed;
    return {};
}

}  // namespace aerolith::fts
