// The citext extension: a string type that preserves case but compares case-insensitively.
#include "extensions/support/definitions.h"
#include "functions/registry.h"
#include "functions/text/text_functions.h"
#include "functions/typed_order.h"
#include "types/behaviours.h"
#include "types/text/database_encoding.h"
#include "types/type_parts.h"

namespace aerolith {
namespace citext {
namespace {

std::string lowered(Datum value) {
    std::string text;
    lower_text(value.as<std::string_view>(), text);
    return text;
}

int compare(Datum left, Datum right) {
    return compare_bytes(lowered(left), lowered(right));
}

void describe_citext(TypeInfo& type) {
    const TypeInfo& text = type_info(type_oid::kText);
    describe_text(type);
    type.category = text.category;
    type.collation = text.collation;
    type.compare = compare;
    type.hash = [](Datum value) { return hash_bytes(lowered(value)); };
    type.extended_hash = [](std::string_view value, std::int64_t seed) {
        std::string buffer;
        return hash_text_extended(database_bytes(lowered(Datum::of(value)), buffer), seed);
    };
    type.encode_key = [](Datum value, std::string& out) { (out += lowered(value)) += '\0'; };
}

template <class Is>
std::string_view choose(std::string_view left, std::string_view right) {
    return Is::of(compare(Datum::of(left), Datum::of(right)), 0) ? left : right;
}

void add_pattern_matching(BuiltInExtension& extension) {
    constexpr struct {
        const char *function, *name, *negator, *estimators;
    } kMatches[] = {{"texticlike", "~~", "!~~", "iclike"},
                    {"texticnlike", "!~~", "~~", "icnlike"},
                    {"texticregexeq", "~", "!~", "icregexeq"},
                    {"texticregexne", "!~", "~", "icregexne"}};
    for (const auto& each : kMatches) {
        const std::string name = each.name, negator = each.negator;
        const Oid of_text = Registry::instance()
                                .find_operator(name + "*", type_oid::kText, type_oid::kText)
                                ->function;
        for (std::string_view pattern : {"citext", "text"})
            extension.functions.push_back(
                {fmt::format("{}(citext, {}) -> bool", each.function, pattern),
                 built_in_kernel(of_text),
                 {{name, "", negator, each.estimators, of_text},
                  {name + "*", "", negator + "*", each.estimators, of_text}}});
    }
}

/// The string functions call those for text. The last regular expression flag wins, so a caller's 'c' makes the match
/// case-sensitive. The prefix ***= makes a pattern literal.
std::string string_functions() {
    std::string script;
    const auto add = [&](std::string_view name, std::string_view more, std::string_view result,
                         std::string_view call) {
        script +=
            sql_function(fmt::format("{}(citext, citext{}) RETURNS {}", name, more, result), call);
    };
    for (const auto& [name, result] : {std::pair("regexp_match", "text[]"),
                                       {"regexp_matches", "SETOF text[]"},
                                       {"regexp_split_to_array", "text[]"},
                                       {"regexp_split_to_table", "SETOF text"}}) {
        add(name, "", result, fmt::format("pg_catalog.{}($1::text, $2::text, 'i')", name));
        add(name, ", text", result,
            fmt::format("pg_catalog.{}($1::text, $2::text, 'i' || $3)", name));
    }
    add("regexp_replace", ", text", "text",
        "pg_catalog.regexp_replace($1::text, $2::text, $3, 'i')");
    add("regexp_replace", ", text, text", "text",
        "pg_catalog.regexp_replace($1::text, $2::text, $3, 'i' || $4)");
    add("strpos", "", "integer", "pg_catalog.strpos(lower($1::text), lower($2::text))");
    add("replace", ", citext", "text",
        "pg_catalog.regexp_replace($1::text, '***=' || $2::text, $3::text, 'gi')");
    add("split_part", ", integer", "text",
        "(pg_catalog.regexp_split_to_array($1::text, '***=' || $2::text, 'i'))[$3]");
    add("translate", ", text", "text",
        "translate(translate($1::text, lower($2::text), $3), upper($2::text), $3)");
    return script;
}

}  // namespace
}  // namespace citext

BuiltInExtension citext_extension() {
    using namespace citext;
    BuiltInExtension extension{"citext", "1.6", extension_comment::citext};
    extension.types = {{"citext", describe_citext}};
    extension.functions = {
        {"citextsend(citext) -> bytea", send_kernel, {}, NativeFunction::kStable},
        {"citext_smaller(citext, citext) -> citext", vectorise<choose<IsLess>>},
        {"citext_larger(citext, citext) -> citext", vectorise<choose<IsGreater>>},
        {"citext_pattern_lt(citext, citext) -> bool",
         order_typed<IsLess>,
         {{"~<~", "~>~", "~>=~", "scalarlt"}}},
        {"citext_pattern_le(citext, citext) -> bool",
         order_typed<IsLessEqual>,
         {{"~<=~", "~>=~", "~>~", "scalarlt"}}},
        {"citext_pattern_gt(citext, citext) -> bool",
         order_typed<IsGreater>,
         {{"~>~", "~<~", "~<=~", "scalargt"}}},
        {"citext_pattern_ge(citext, citext) -> bool",
         order_typed<IsGreaterEqual>,
         {{"~>=~", "~<=~", "~<~", "scalargt"}}},
        {"citext_pattern_cmp(citext, citext) -> int4", compare_typed},
    };
    add_comparisons(extension, "citext");
    add_pattern_matching(extension);
    extension.script = R"(
        CREATE CAST (citext AS text) WITHOUT FUNCTION AS IMPLICIT;
        CREATE CAST (citext AS varchar) WITHOUT FUNCTION AS IMPLICIT;
        CREATE CAST (citext AS bpchar) WITHOUT FUNCTION AS ASSIGNMENT;
        CREATE CAST (text AS citext) WITHOUT FUNCTION AS ASSIGNMENT;
        CREATE CAST (varchar AS citext) WITHOUT FUNCTION AS ASSIGNMENT;)";
    // The aggregates of enums use the ordering of any type that they are given.
    constexpr Oid kMinOfEnums = 3527, kMaxOfEnums = 3526;
    extension.functions.push_back({.declaration = "min(citext) -> citext",
                                   .aggregate = Registry::instance().aggregate(kMinOfEnums)->spec});
    extension.functions.push_back({.declaration = "max(citext) -> citext",
                                   .aggregate = Registry::instance().aggregate(kMaxOfEnums)->spec});
    for (std::string_view source : {"bpchar", "bool", "inet"}) {
        const Oid to_text =
            Registry::instance().find_cast(built_in_type_named(source), type_oid::kText)->function;
        extension.functions.push_back(
            {fmt::format("citext({}) -> citext", source), built_in_kernel(to_text)});
        extension.script += fmt::format(
            "CREATE CAST ({0} AS citext) WITH FUNCTION citext({0}) AS ASSIGNMENT;", source);
    }
    extension.script += string_functions();
    extension.script +=
        sql_function("citext_hash(citext) RETURNS integer", "hashtext(lower($1::text))");
    extension.script += sql_function("citext_hash_extended(citext, bigint) RETURNS bigint",
                                     "hashtextextended(lower($1::text), $2)");
    extension.operator_classes = {ordered_class("citext_ops", "btree", "citext"),
                                  ordered_class("citext_ops", "hash", "citext"),
                                  ordered_class("citext_pattern_ops", "btree", "citext", false)};
    return extension;
}

}  // namespace aerolith
