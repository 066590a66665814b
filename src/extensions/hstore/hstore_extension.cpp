#include "extensions/hstore/hstore.h"
#include "functions/registry.h"
#include "postgresql/extension_comments.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using type_oid::kBool, type_oid::kJson, type_oid::kJsonb, type_oid::kText, type_oid::kTextArray;
constexpr Oid kHstore = AvailableExtension::kExtensionType;

// The functions compute on jsonb and convert their result back to hstore through its text form.
#define JSONB(n) "$" #n "::pg_catalog.jsonb"
#define OP(name) " OPERATOR(pg_catalog." name ") "
#define EACH(n) "pg_catalog.jsonb_each_text(" JSONB(n) ") e"
#define QUOTED(text)                                  \
    "'\"'" OP("||") "pg_catalog.regexp_replace(" text \
                    ", '[\"\\\\]', '\\\\\\&', 'g')" OP("||") "'\"'"
#define PAIR(key, value) QUOTED(key) OP("||") "'=>'" OP("||") "COALESCE(" QUOTED(value) ", 'NULL')"
#define AS_HSTORE(text) "(" text ")::@extschema@.hstore"
/// Builds an hstore from the rows e(key, value).
#define PAIRS(rows)                                                  \
    AS_HSTORE("SELECT COALESCE(pg_catalog.string_agg(" PAIR("e.key", \
                                                            "e.value") ", ','), '') FROM " rows)
#define FROM_JSONB(value) PAIRS("pg_catalog.jsonb_each_text(" value ") e")

std::vector<AvailableExtension::Function> hstore_functions() {
    std::vector<AvailableExtension::Function> functions{
        {"fetchval", {kHstore, kText}, kText, JSONB(1) OP("->>") "$2"},
        {"exist", {kHstore, kText}, kBool, JSONB(1) OP("?") "$2"},
        {"hstore", {kText, kText}, kHstore, AS_HSTORE(PAIR("$1", "$2"))},
        {"hstore",
         {kTextArray, kTextArray},
         kHstore,
         "CASE WHEN $1 IS NOT NULL THEN " FROM_JSONB(
             "pg_catalog.jsonb_object($1, COALESCE($2, "
             "pg_catalog.array_fill(NULL::pg_catalog.text, "
             "ARRAY[pg_catalog.cardinality($1)])))") " END"},
        {"hstore_to_json", {kHstore}, kJson, JSONB(1) "::pg_catalog.json"},
        {"hstore_to_jsonb", {kHstore}, kJsonb, JSONB(1)}};
    const AvailableExtension::Function strict[] = {
        {"defined", {kHstore, kText}, kBool, "(" JSONB(1) OP("->>") "$2) IS NOT NULL"},
        {"slice_array",
         {kHstore, kTextArray},
         kTextArray,
         "ARRAY(SELECT " JSONB(1) OP("->>") "k FROM pg_catalog.unnest($2) k)"},
        {"slice", {kHstore, kTextArray}, kHstore, PAIRS(EACH(1) " WHERE e.key" OP("=") "ANY ($2)")},
        {"hs_concat", {kHstore, kHstore}, kHstore, FROM_JSONB(JSONB(1) OP("||") JSONB(2))},
        {"delete", {kHstore, kText}, kHstore, FROM_JSONB(JSONB(1) OP("-") "$2")},
        {"delete", {kHstore, kTextArray}, kHstore, FROM_JSONB(JSONB(1) OP("-") "$2")},
        {"delete",
         {kHstore, kHstore},
         kHstore,
         PAIRS(EACH(1) " WHERE NOT " JSONB(2)
                   OP("@>") "pg_catalog.jsonb_build_object(e.key, e.value)")},
        {"hstore", {kTextArray}, kHstore, FROM_JSONB("pg_catalog.jsonb_object($1)")},
        {"akeys", {kHstore}, kTextArray, "ARRAY(SELECT e.key FROM " EACH(1) ")"},
        {"avals", {kHstore}, kTextArray, "ARRAY(SELECT e.value FROM " EACH(1) ")"},
        {"hstore_to_array",
         {kHstore},
         kTextArray,
         "ARRAY(SELECT pg_catalog.unnest(ARRAY[e.key, e.value]) FROM " EACH(1) ")"},
        {"hstore_to_matrix",
         {kHstore},
         kTextArray,
         "ARRAY(SELECT ARRAY[e.key, e.value] FROM " EACH(1) ")"},
        {"skeys", {kHstore}, kText, "e.key FROM " EACH(1), Volatility::kImmutable, true},
        {"svals", {kHstore}, kText, "e.value FROM " EACH(1), Volatility::kImmutable, true},
        {"each",
         {kHstore},
         type_oid::kRecord,
         "e.key, e.value FROM " EACH(1),
         Volatility::kImmutable,
         true,
         true,
         {"key", "value"}}};
    for (const AvailableExtension::Function& function : strict)
        functions.emplace_back(function).strict = true;
    return functions;
}

#undef JSONB
#undef OP
#undef EACH
#undef QUOTED
#undef PAIR
#undef AS_HSTORE
#undef PAIRS
#undef FROM_JSONB

std::vector<AvailableExtension::Operator> hstore_operators() {
    std::vector<AvailableExtension::Operator> operators;
    auto as_of = [&](std::string_view name, Oid right, Oid left_there, Oid right_there) {
        operators.push_back(
            {name, kHstore, right,
             Registry::instance().find_operator(name, left_there, right_there)->function});
    };
    for (std::string_view name : {"=", "<>"}) as_of(name, kHstore, kAnyEnum, kAnyEnum);
    for (std::string_view name : {"@>", "<@"}) as_of(name, kHstore, kJsonb, kJsonb);
    for (std::string_view name : {"?|", "?&"}) as_of(name, kTextArray, kJsonb, kTextArray);
    as_of("?", kText, kJsonb, kText);
    operators.push_back({"->", kHstore, kText,
                         Registry::instance().find_operator("->>", kJsonb, kText)->function,
                         kText});
    operators.insert(operators.end(),
                     {{"->", kHstore, kTextArray, kInvalidOid, kTextArray, "slice_array"},
                      {"||", kHstore, kHstore, kInvalidOid, kHstore, "hs_concat"},
                      {"-", kHstore, kText, kInvalidOid, kHstore, "delete"},
                      {"-", kHstore, kTextArray, kInvalidOid, kHstore, "delete"},
                      {"-", kHstore, kHstore, kInvalidOid, kHstore, "delete"},
                      {"%%", kInvalidOid, kHstore, kInvalidOid, kTextArray, "hstore_to_array"},
                      {"%#", kInvalidOid, kHstore, kInvalidOid, kTextArray, "hstore_to_matrix"}});
    return operators;
}

}  // namespace

AvailableExtension hstore_extension() {
    return {"hstore",
            "1.8",
            extension_comment::hstore,
            hstore_functions(),
            "hstore",
            hstore_operators(),
            {{kHstore, kJsonb, CastContext::kExplicit, CastMethod::kBinary}},
            {},
            {{kHstore, kJson, "hstore_to_json"}, {kTextArray, kHstore, "hstore"}}};
}

}  // namespace aerolith
