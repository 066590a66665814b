#include "extensions/citext/citext.h"
#include "functions/registry.h"
#include "postgresql/extension_comments.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using type_oid::kBool, type_oid::kText, type_oid::kTextArray;
constexpr Oid kCitext = AvailableExtension::kExtensionType;

std::vector<AvailableExtension::Function> citext_functions() {
    constexpr Volatility kImmutable = Volatility::kImmutable;
    const std::vector<Oid> two{kCitext, kCitext}, with_text{kCitext, kCitext, kText};
// The last flag wins, so a caller's 'c' makes the match case-sensitive.
#define SEARCH(function, flags) \
    "pg_catalog." function "($1::pg_catalog.text, $2::pg_catalog.text, " flags ")"
#define FLAGS(n) "'i' OPERATOR(pg_catalog.||) $" #n
// The second argument as a regular expression that matches it literally.
#define LITERALLY "'***=' OPERATOR(pg_catalog.||) $2::pg_catalog.text"
#define LOWER(n) "pg_catalog.lower($" #n "::pg_catalog.text)"
#define COMPARE(op) LOWER(1) " OPERATOR(pg_catalog." op ") " LOWER(2)
#define MATCH(op) "$1::pg_catalog.text OPERATOR(pg_catalog." op ") $2::pg_catalog.text"
    std::vector<AvailableExtension::Function> functions{
        {"citext_eq", two, kBool, COMPARE("=")},
        {"citext_ne", two, kBool, COMPARE("<>")},
        {"citext_lt", two, kBool, COMPARE("<")},
        {"citext_le", two, kBool, COMPARE("<=")},
        {"citext_gt", two, kBool, COMPARE(">")},
        {"citext_ge", two, kBool, COMPARE(">=")},
        {"citext_pattern_lt", two, kBool, COMPARE("~<~")},
        {"citext_pattern_le", two, kBool, COMPARE("~<=~")},
        {"citext_pattern_gt", two, kBool, COMPARE("~>~")},
        {"citext_pattern_ge", two, kBool, COMPARE("~>=~")},
        {"citext_hash", {kCitext}, type_oid::kInt4, "pg_catalog.hashtext(" LOWER(1) ")"},
        {"citextsend",
         {kCitext},
         type_oid::kBytea,
         "pg_catalog.textsend($1::pg_catalog.text)",
         Volatility::kStable},
        {"citext_smaller", two, kCitext,
         "CASE WHEN " LOWER(1) " OPERATOR(pg_catalog.<) " LOWER(2) " THEN $1 ELSE $2 END",
         kImmutable, false, true},
        {"citext_larger", two, kCitext,
         "CASE WHEN " LOWER(1) " OPERATOR(pg_catalog.>) " LOWER(2) " THEN $1 ELSE $2 END",
         kImmutable, false, true},
        {"regexp_match", two, kTextArray, SEARCH("regexp_match", "'i'")},
        {"regexp_match", with_text, kTextArray, SEARCH("regexp_match", FLAGS(3))},
        {"regexp_matches", two, kTextArray, SEARCH("regexp_matches", "'i'"), kImmutable, true},
        {"regexp_matches", with_text, kTextArray, SEARCH("regexp_matches", FLAGS(3)), kImmutable,
         true},
        {"regexp_replace", with_text, kText, SEARCH("regexp_replace", "$3, 'i'")},
        {"regexp_replace",
         {kCitext, kCitext, kText, kText},
         kText,
         SEARCH("regexp_replace", "$3, " FLAGS(4))},
        {"regexp_split_to_array", two, kTextArray, SEARCH("regexp_split_to_array", "'i'")},
        {"regexp_split_to_array", with_text, kTextArray, SEARCH("regexp_split_to_array", FLAGS(3))},
        {"regexp_split_to_table", two, kText, SEARCH("regexp_split_to_table", "'i'"), kImmutable,
         true},
        {"regexp_split_to_table", with_text, kText, SEARCH("regexp_split_to_table", FLAGS(3)),
         kImmutable, true},
        {"strpos", two, type_oid::kInt4, "pg_catalog.strpos(" LOWER(1) ", " LOWER(2) ")"},
        {"replace",
         {kCitext, kCitext, kCitext},
         kText,
         "pg_catalog.regexp_replace($1::pg_catalog.text, " LITERALLY
         ", $3::pg_catalog.text, 'gi')"},
        {"split_part",
         {kCitext, kCitext, type_oid::kInt4},
         kText,
         "(pg_catalog.regexp_split_to_array($1::pg_catalog.text, " LITERALLY ", 'i'))[$3]"},
        {"translate", with_text, kText,
         "pg_catalog.translate(pg_catalog.translate($1::pg_catalog.text, " LOWER(
             2) ", $3), "
                "pg_catalog.upper($2::pg_catalog.text), $3)"},
    };
    for (std::string_view name : {"citext_cmp", "citext_pattern_cmp"})
        functions.push_back(
            {name, two, type_oid::kInt4, "pg_catalog.bttextcmp(" LOWER(1) ", " LOWER(2) ")"});
    for (Oid pattern : {kCitext, kText})
        functions.insert(functions.end(),
                         {{"texticlike", {kCitext, pattern}, kBool, MATCH("~~*")},
                          {"texticnlike", {kCitext, pattern}, kBool, MATCH("!~~*")},
                          {"texticregexeq", {kCitext, pattern}, kBool, MATCH("~*")},
                          {"texticregexne", {kCitext, pattern}, kBool, MATCH("!~*")}});
    return functions;
#undef COMPARE
#undef MATCH
#undef SEARCH
#undef FLAGS
#undef LITERALLY
#undef LOWER
}

std::vector<AvailableExtension::Operator> citext_operators() {
    const Registry& registry = Registry::instance();
    std::vector<AvailableExtension::Operator> operators;
    struct Facts {
        std::string_view name, commutator, negator, estimators;
        std::string_view by = {};  // the text operator or the function that implements it
    };
    auto add = [&](const Facts& op, Oid right, const OperatorSpec* built_in) {
        operators.push_back({op.name, kCitext, right, built_in ? built_in->function : kInvalidOid,
                             kBool, built_in ? "" : op.by, op.commutator, op.negator,
                             op.estimators});
    };
    // The enum comparison operators use the ordering of whatever type they are given, and indexes support them.
    for (const Facts& op : {Facts{"=", "=", "<>", "eq"},
                            {"<>", "<>", "=", "neq"},
                            {"<", ">", ">=", "scalarlt"},
                            {"<=", ">=", ">", "scalarle"},
                            {">", "<", "<=", "scalargt"},
                            {">=", "<=", "<", "scalarge"}})
        add(op, kCitext, registry.find_operator(op.name, kAnyEnum, kAnyEnum));
    for (const Facts& op : {Facts{"~<~", "~>~", "~>=~", "scalarlt", "citext_pattern_lt"},
                            {"~<=~", "~>=~", "~>~", "scalarlt", "citext_pattern_le"},
                            {"~>~", "~<~", "~<=~", "scalargt", "citext_pattern_gt"},
                            {"~>=~", "~<=~", "~<~", "scalargt", "citext_pattern_ge"}})
        add(op, kCitext, nullptr);
    for (const Facts& op : {Facts{"~", "", "!~", "icregexeq", "~*"},
                            {"~*", "", "!~*", "icregexeq", "~*"},
                            {"!~", "", "~", "icregexne", "!~*"},
                            {"!~*", "", "~*", "icregexne", "!~*"},
                            {"~~", "", "!~~", "iclike", "~~*"},
                            {"~~*", "", "!~~*", "iclike", "~~*"},
                            {"!~~", "", "~~", "icnlike", "!~~*"},
                            {"!~~*", "", "~~*", "icnlike", "!~~*"}})
        for (Oid pattern : {kCitext, kText})
            add(op, pattern, registry.find_operator(op.by, kText, kText));
    return operators;
}

std::vector<CastSpec> citext_casts() {
    using enum CastContext;
    constexpr Oid kInet = 869;
    std::vector<CastSpec> casts{{kCitext, kText, kImplicit, CastMethod::kBinary},
                                {kCitext, type_oid::kVarchar, kImplicit, CastMethod::kBinary},
                                {kCitext, type_oid::kBpchar, kAssignment, CastMethod::kBinary},
                                {kText, kCitext, kAssignment, CastMethod::kBinary},
                                {type_oid::kVarchar, kCitext, kAssignment, CastMethod::kBinary}};
    for (Oid source : {type_oid::kBpchar, type_oid::kBool, kInet})
        if (const CastSpec* to_text = Registry::instance().find_cast(source, kText))
            casts.push_back({source, kCitext, kAssignment, to_text->method, to_text->function});
    return casts;
}

}  // namespace

AvailableExtension citext_extension() {
    return {"citext",
            "1.6",
            extension_comment::citext,
            citext_functions(),
            "citext",
            citext_operators(),
            citext_casts(),
            {{"min", "citext_smaller"}, {"max", "citext_larger"}}};
}

}  // namespace aerolith
