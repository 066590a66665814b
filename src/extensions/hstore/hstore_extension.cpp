#include <set>

#include "common/stop_point.h"
#include "extensions/hstore/hstore.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace hstore {
namespace {

bool is_defined(std::string_view pairs, std::string_view key) {
    return fetch(pairs, key).has_value();
}

/// Tests for all or any of the keys, ignoring NULLs.
template <bool all>
bool has_keys(std::string_view pairs, std::string_view keys) {
    for (const NullableBytes& key : byte_elements(keys)) {
        stop_point();
        if (key && has_key(pairs, *key) != all) return !all;
    }
    return all;
}

bool contains(std::string_view left, std::string_view right) {
    return jsonb_contains(JsonbView(left), JsonbView(right));
}

void keep_if(std::string_view pairs, std::string& out, auto keeps) {
    Pairs kept;
    for (const auto& [key, value] : pairs_of(pairs))
        if (keeps(key, value)) kept.add(key, value);
    kept.finish(out);
}

void delete_key(std::string_view pairs, std::string_view deleted, std::string& out) {
    keep_if(pairs, out, [&](std::string_view key, NullableBytes) { return key != deleted; });
}

template <bool keeps_listed>
void filter_keys(std::string_view pairs, std::string_view array, std::string& out) {
    const auto list = byte_elements(array);
    const std::set<NullableBytes> keys(list.begin(), list.end());
    keep_if(pairs, out, [&](std::string_view key, NullableBytes) {
        return keys.contains(key) == keeps_listed;
    });
}

void delete_pairs(std::string_view pairs, std::string_view deleted, std::string& out) {
    keep_if(pairs, out, [&](std::string_view key, NullableBytes value) {
        return !has_key(deleted, key) || fetch(deleted, key) != value;
    });
}

void concatenate(std::string_view left, std::string_view right, std::string& out) {
    Pairs all;
    for (std::string_view side : {right, left})
        for (const auto& [key, value] : pairs_of(side)) all.add(key, value);
    all.finish(out);
}

Result<Value> assign(EvalContext&, std::span<const Value> arguments) {
    if (arguments[1].is_null())
        return Error(SqlState::kNullValueNotAllowed,
                     "hstore subscript in assignment must not be null");
    Pairs all;
    all.add(arguments[1].as<std::string_view>(), nullable_bytes(arguments[2]));
    if (const NullableBytes old = nullable_bytes(arguments[0]))
        for (const auto& [key, value] : pairs_of(*old)) all.add(key, value);
    return all.value();
}

std::int32_t hash(std::string_view pairs) {
    return static_cast<std::int32_t>(hash_text_extended(pairs, 0));
}

// An index has one term for each key, and one for each pair.

TermQuery key_term(std::string_view key) {
    return TermQuery::of(hashed_term('k', key));
}

TermQuery pair_term(std::string_view key, NullableBytes value) {
    return TermQuery::of(hashed_term('p', fmt::format("{}={}", key, value.value_or(""))));
}

Status index_terms(std::string_view pairs, TermList& out) {
    for (const auto& [key, value] : pairs_of(pairs)) {
        out.add(key_term(key).term);
        out.add(pair_term(key, value).term);
    }
    return {};
}

Result<TermQuery> with_key(std::string_view key) {
    return key_term(key);
}

template <bool all>
Result<TermQuery> with_keys(std::string_view keys) {
    TermQuery query = all ? TermQuery::all_rows() : TermQuery::no_rows();
    for (const NullableBytes& key : byte_elements(keys)) {
        if (key && all) query.require(key_term(*key));
        if (key && !all) query.allow(key_term(*key));
    }
    return query;
}

Result<TermQuery> with_pairs(std::string_view pairs) {
    TermQuery query = TermQuery::all_rows();
    for (const auto& [key, value] : pairs_of(pairs)) query.require(pair_term(key, value));
    return query;
}

constexpr TermOperator kOperators[] = {
    {kInvalidOid, 0, with_key, "exist"},
    {kInvalidOid, 0, with_keys<false>, "exists_any"},
    {kInvalidOid, 0, with_keys<true>, "exists_all"},
    {kInvalidOid, 0, with_pairs, "hs_contains"},
    {kInvalidOid, 1, with_pairs, "hs_contained"},
};

}  // namespace
}  // namespace hstore

BuiltInExtension hstore_extension() {
    using namespace hstore;
    BuiltInExtension extension{"hstore", "1.8", extension_comment::hstore};
    extension.types = {{.name = "hstore",
                        .describe = describe_hstore,
                        .fetch = "fetchval",
                        .assign = "hstore_assign",
                        .is_jsonb = true}};
    extension.functions = {
        {"fetchval(hstore, text) -> text", vectorise<fetch>, {{"->"}}},
        {"hstore_assign(hstore, text, text) -> hstore",
         by_row<assign, Nulls::kCalled>,
         {},
         NativeFunction::kCalledOnNull},
        {"exist(hstore, text) -> bool", vectorise<has_key>, {{"?"}}},
        {"isexists(hstore, text) -> bool", vectorise<has_key>},
        {"exists_any(hstore, text[]) -> bool", vectorise<has_keys<false>>, {{"?|"}}},
        {"exists_all(hstore, text[]) -> bool", vectorise<has_keys<true>>, {{"?&"}}},
        {"defined(hstore, text) -> bool", vectorise<is_defined>},
        {"isdefined(hstore, text) -> bool", vectorise<is_defined>},
        {"slice(hstore, text[]) -> hstore", vectorise<filter_keys<true>>},
        {"delete(hstore, text) -> hstore", vectorise<delete_key>, {{"-"}}},
        {"delete(hstore, text[]) -> hstore", vectorise<filter_keys<false>>, {{"-"}}},
        {"delete(hstore, hstore) -> hstore", vectorise<delete_pairs>, {{"-"}}},
        {"hs_concat(hstore, hstore) -> hstore", vectorise<concatenate>, {{"||"}}},
        {"hs_contains(hstore, hstore) -> bool", vectorise<contains>, {{"@>", "<@"}}},
        {"hs_contained(hstore, hstore) -> bool", commuted<vectorise<contains>>, {{"<@", "@>"}}},
        {"hstore_hash(hstore) -> int4", vectorise<hash>},
        {"hstore_hash_extended(hstore, int8) -> int8", vectorise<hash_text_extended>},
        {"hstore_send(hstore) -> bytea", send_kernel},
    };
    std::ranges::move(conversions(), std::back_inserter(extension.functions));
    add_comparisons(extension, "hstore", "#");
    extension.script = R"(
        CREATE CAST (text[] AS hstore) WITH FUNCTION hstore(text[]);
        CREATE CAST (hstore AS json) WITH FUNCTION hstore_to_json(hstore);
        CREATE CAST (hstore AS jsonb) WITH FUNCTION hstore_to_jsonb(hstore);)";
    extension.operator_classes = {ordered_class("btree_hstore_ops", "btree", "hstore"),
                                  ordered_class("hash_hstore_ops", "hash", "hstore")};
    for (std::string_view name : {"gin_hstore_ops", "gist_hstore_ops"})
        extension.operator_classes.push_back({.name = name,
                                              .terms = index_terms,
                                              .operators = kOperators,
                                              .method = name.substr(0, name.find('_')),
                                              .native_type = "hstore"});
    return extension;
}

}  // namespace aerolith
