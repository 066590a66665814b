#include "functions/text/collation_list.h"

#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/collated_case.h"
#include "functions/text/collation_key.h"
#include "types/user_defined/collation_tag.h"

namespace aerolith {
namespace {

Status mark(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count; ++row)
        arguments[0].is_null(row) ? out.set_null(row) : out.set(row, arguments[0].at(row));
    return {};
}

/// Maps the strings of the first argument. The second argument, if any, is a constant KeyRule.
template <auto map>
Status with_mapped_strings(EvalContext& context, std::span<const Vector> arguments,
                           std::size_t count, Vector& out) {
    if (count == 0) return {};
    const KeyRule rule =
        KeyRule::parse(arguments.size() > 1 ? arguments[1].at(0).as<std::string_view>() : "");
    const StringMapper mapper = map;
    std::string mapped;
    for (std::size_t row = 0; row < count; ++row) {
        TRY(context.check_interrupts());
        if (arguments[0].is_null(row)) {
            out.set_null(row);
            continue;
        }
        mapped.clear();
        TRY(map_strings(arguments[0].type().oid, arguments[0].at(row).as<std::string_view>(), rule,
                        mapper, mapped));
        out.set(row, Datum::of<std::string_view>(mapped));
    }
    return {};
}

Status with_collation_tags(const ArgumentRow& call, std::string& out) {
    append_with_collation_tag(call.type(0), call.bytes(0), find_collation(call.bytes(1)), out);
    return {};
}

template <LetterCase wanted>
Status append_collated_case(Oid, std::string_view text, const Collation* collation,
                            std::string& out) {
    if (!collation)
        return Error(SqlState::kUndefinedObject, "this server's ICU version lacks the collation");
    return append_in_case(wanted, *collation, text, out);
}

template <LetterCase wanted>
constexpr ScalarKernel kInCollatedCase = with_mapped_strings<append_collated_case<wanted>>;

Status collation_for(EvalContext&, std::span<const Vector>, std::size_t, Vector&) {
    return not_supported("pg_collation_for() in this context");
}

constexpr FunctionSpec kCollationFunctions[] = {
    on_null(internal(collation_function::kLower,
                     "aerolith.collated_lower(anyelement, text) -> anyelement",
                     kInCollatedCase<LetterCase::kLower>)),
    on_null(internal(collation_function::kUpper,
                     "aerolith.collated_upper(anyelement, text) -> anyelement",
                     kInCollatedCase<LetterCase::kUpper>)),
    on_null(internal(collation_function::kInitcap,
                     "aerolith.collated_initcap(anyelement, text) -> anyelement",
                     kInCollatedCase<LetterCase::kInitials>)),
    on_null(internal(collation_function::kCasefold,
                     "aerolith.collated_casefold(anyelement, text) -> anyelement",
                     kInCollatedCase<LetterCase::kFolded>)),
    on_null(internal(collation_function::kMark, "aerolith.collated(anyelement, text) -> anyelement",
                     mark)),
    internal(collation_function::kKey, "aerolith.collation_key(anyelement, text) -> anyelement",
             with_mapped_strings<append_reversible_key>),
    internal(collation_function::kComparisonKey,
             "aerolith.comparison_key(anyelement, text) -> anyelement",
             with_mapped_strings<append_comparison_key>),
    internal(collation_function::kClassKey, "aerolith.class_key(anyelement, text) -> anyelement",
             row_by_row<with_collation_tags, 1>),
    internal(collation_function::kOfKey, "aerolith.of_collation_key(anyelement) -> anyelement",
             with_mapped_strings<append_text_of_key>),
    on_null(stable(function(collation_function::kCollationFor, "pg_collation_for(\"any\") -> text",
                            collation_for, "The name of the argument's collation.",
                            {"SELECT pg_collation_for('a' COLLATE \"C\")", "\"C\""}))),
};

}  // namespace

std::span<const FunctionSpec> collation_functions() {
    return kCollationFunctions;
}

}  // namespace aerolith
