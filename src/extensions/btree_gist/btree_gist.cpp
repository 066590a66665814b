// The btree_gist extension (PostgreSQL manual, F.9). It enables scalar columns in GiST indexes, which are stored in the
// order of their types, and defines the distance operator.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension btree_gist_extension() {
    constexpr std::string_view kDifference = "greatest($1, $2) - least($1, $2)";
    constexpr struct {
        std::string_view prefix, type, result, expression;
    } kDistances[] = {{"cash", "money", "money", kDifference},
                      {"date", "date", "int4", kDifference},
                      {"float4", "float4", "float4", kDifference},
                      {"float8", "float8", "float8", kDifference},
                      {"int2", "int2", "int2", kDifference},
                      {"int4", "int4", "int4", kDifference},
                      {"int8", "int8", "int8", kDifference},
                      {"interval", "interval", "interval", kDifference},
                      {"oid", "oid", "oid", "abs($1::int8 - $2::int8)::oid"},
                      {"time", "time", "interval", kDifference},
                      {"ts", "timestamp", "interval", kDifference},
                      {"tstz", "timestamptz", "interval", kDifference}};
    BuiltInExtension extension{"btree_gist", "1.7", extension_comment::btree_gist};
    for (const auto& each : kDistances) {
        extension.script += sql_function(fmt::format("{0}_dist({1}, {1}) RETURNS {2} STRICT",
                                                     each.prefix, each.type, each.result),
                                         each.expression);
        extension.script += fmt::format(
            "CREATE OPERATOR <-> (LEFTARG = {1}, RIGHTARG = {1}, FUNCTION = {0}_dist, COMMUTATOR = "
            "<->);",
            each.prefix, each.type);
    }
    return extension;
}

}  // namespace aerolith
