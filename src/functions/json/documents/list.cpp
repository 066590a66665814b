// The SQL functions that collections are built from (docs/api/collections.md).
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <list>

#include "functions/families.h"
#include "functions/json/documents/filter.h"
#include "functions/json/documents/value_order.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

/// Parses a constant filter once per batch.
Status each_matches_filter(EvalContext& context, std::span<const Vector> arguments,
                           std::size_t count, Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    DocumentFilter filter;
    const char* parsed = nullptr;
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const auto bytes = arguments[1].at(row).as<std::string_view>();
        if (std::exchange(parsed, bytes.data()) != bytes.data())
            filter = TRY(parse_document_filter(JsonbView(bytes)));
        const JsonbView document(arguments[0].at(row).as<std::string_view>());
        out.data<bool>()[row] = TRY(matches_document_filter(filter, document, context));
    }
    return {};
}

Status single_field_key(std::string_view document, std::string_view field, std::string& out) {
    DocumentField value = JsonbView(document);
    for (const FieldPathStep& step : TRY(parse_field_path(field))) {
        value = value->find(step.name);
        if (!value) break;
        if (value->is_array())
            return error(SqlState::kInvalidParameterValue,
                         "an ordered index on field \"{}\" cannot store an array", field)
                .hint("Use an index with \"multikey\": true for a field that holds arrays.");
    }
    append_document_key(value, out);
    return {};
}

Status all_field_keys(std::string_view document, std::string_view field, std::string& out) {
    const std::vector<FieldPathStep> path = TRY(parse_field_path(field));
    ArrayBuilder keys(type_oid::kBytea);
    any_field_element(JsonbView(document), path, [&](DocumentField value) {
        if (value && !value->is_scalar()) return false;
        std::string key;
        append_document_key(value, key);
        keys.add(Datum::of<std::string_view>(key));
        return false;
    });
    keys.finish(out);
    return {};
}

Status field_sort_key(std::string_view document, std::string_view field, bool descending,
                      std::string& out) {
    const std::vector<FieldPathStep> path = TRY(parse_field_path(field));
    out += document_sort_key(JsonbView(document), path, descending);
    return {};
}

/// Implements RFC 7396 by merging the sorted members of both objects.
Status append_merge_patched(DocumentField target, JsonbView patch, std::size_t depth,
                            std::string& out) {
    if (!patch.is_object()) {
        out += patch.bytes();
        return {};
    }
    if (depth > kMaxDocumentQueryDepth)
        return error(SqlState::kStatementTooComplex,
                     "merge patch is nested more than {} levels deep", kMaxDocumentQueryDepth);
    std::vector<std::pair<std::string_view, JsonbView>> members;
    std::list<std::string> patched;
    const std::size_t size = target && target->is_object() ? target->size() : 0;
    std::size_t old = 0;
    for (std::size_t at = 0; at < patch.size(); ++at) {
        const std::string_view key = patch.key(at);
        for (; old < size && compare_jsonb_keys(target->key(old), key) < 0; ++old)
            members.emplace_back(target->key(old), target->member(old));
        DocumentField before;
        if (old < size && target->key(old) == key) before = target->member(old++);
        if (patch.member(at).kind() == JsonKind::kNull) continue;
        TRY(append_merge_patched(before, patch.member(at), depth + 1, patched.emplace_back()));
        members.emplace_back(key, JsonbView(patched.back()));
    }
    for (; old < size; ++old) members.emplace_back(target->key(old), target->member(old));
    encode_jsonb_object(members, out);
    return {};
}

Status merge_patch_document(std::string_view document, std::string_view patch, std::string& out) {
    return append_merge_patched(JsonbView(document), JsonbView(patch), 1, out);
}

/// The content covers updates that bypass the version trigger, and the creation time a deleted and recreated document.
void document_entity_tag(std::string_view document, std::int64_t version, std::int64_t created_at,
                         std::string& out) {
    fmt::format_to(std::back_inserter(out), "{}-{:016x}", version,
                   XXH3_64bits_withSeed(document.data(), document.size(),
                                        static_cast<std::uint64_t>(created_at)));
}

constexpr FunctionSpec kDocumentQueryFunctions[] = {
    function(15500, "aerolith.document_matches(jsonb, jsonb) -> boolean", each_matches_filter,
             "Tests whether a document matches a MongoDB-style filter.",
             {R"(SELECT aerolith.document_matches('{"a": [1, 5]}', '{"a": {"$gt": 3}}'))", "t"}),
    function(
        15501, "aerolith.document_key(jsonb, text) -> bytea", vectorise<single_field_key>,
        "Returns the key of a field for an ordered index. Fails if the path leads into an array.",
        {R"(SELECT aerolith.document_key('{"a": "b"}', 'a'))", "\\x046200"}),
    function(15502, "aerolith.document_keys(jsonb, text) -> bytea[]", vectorise<all_field_keys>,
             "Returns the keys of all scalar values of a field, for a multikey index.",
             {R"(SELECT cardinality(aerolith.document_keys('{"a": [1, 5]}', 'a')))", "2"}),
    function(15503, "aerolith.document_sort_key(jsonb, text, boolean) -> bytea",
             vectorise<field_sort_key>,
             "Returns the key of the smallest value of a field, or of the largest if the last "
             "argument is true.",
             {R"(SELECT aerolith.document_sort_key('{"a": [1, "b"]}', 'a', true))", "\\x046200"}),
    function(
        15505, "aerolith.document_patch(jsonb, jsonb) -> jsonb", vectorise<merge_patch_document>,
        "Applies a JSON merge patch (RFC 7396) to a document.",
        {R"(SELECT aerolith.document_patch('{"a": 1}', '{"a": null, "b": 2}'))", R"({"b": 2})"}),
    function(15506, "aerolith.document_etag(jsonb, bigint, timestamptz) -> text",
             vectorise<document_entity_tag>,
             "Returns the ETag of a document from its content, version and creation time.",
             {"SELECT left(aerolith.document_etag('{}', 7, now()), 2)", "7-"}),
};

}  // namespace

std::span<const FunctionSpec> document_functions() {
    return kDocumentQueryFunctions;
}

}  // namespace aerolith
