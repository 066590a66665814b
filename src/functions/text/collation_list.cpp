#include "functions/text/collation_list.h"

#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/collated_case.h"
#include "types/text/collation.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Separates the sort key from the original string, whose bytes break ties.
constexpr char kEndOfKey = '!';

Status mark(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count; ++row)
        arguments[0].is_null(row) ? out.set_null(row) : out.set(row, arguments[0].at(row));
    return {};
}

Status sort_key(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                Vector& out) {
    const bool is_padded = base_type(arguments[0].type()).oid == type_oid::kBpchar;
    const Collation* collation = nullptr;
    std::string key;
    for (std::size_t row = 0; row < count; ++row) {
        TRY(context.check_interrupts());
        if (arguments[0].is_null(row) || arguments[1].is_null(row)) {
            out.set_null(row);
            continue;
        }
        const auto text = arguments[0].at(row).as<std::string_view>(),
                   name = arguments[1].at(row).as<std::string_view>();
        if (!collation || collation->name != name) collation = find_collation(name);
        key.clear();
        if (collation && !collation->locale.empty())
            TRY(append_sort_key(*collation,
                                is_padded ? text.substr(0, text.find_last_not_of(' ') + 1) : text,
                                key));
        out.set(row, Datum::of<std::string_view>((key += kEndOfKey) += text));
    }
    return {};
}

Status text_of_key(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row)) {
            out.set_null(row);
            continue;
        }
        const auto key = arguments[0].at(row).as<std::string_view>();
        out.set(row, Datum::of<std::string_view>(key.substr(key.find(kEndOfKey) + 1)));
    }
    return {};
}

template <LetterCase wanted>
Status in_collated_case(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    const Collation* collation = nullptr;
    std::string mapped;
    for (std::size_t row = 0; row < count; ++row) {
        TRY(context.check_interrupts());
        if (arguments[0].is_null(row) || arguments[1].is_null(row)) {
            out.set_null(row);
            continue;
        }
        const auto name = arguments[1].at(row).as<std::string_view>();
        if (!collation || collation->name != name) collation = find_collation(name);
        if (!collation)
            return error(SqlState::kUndefinedObject,
                         "collation \"{}\" for encoding \"UTF8\" does not exist", name);
        mapped.clear();
        append_in_case(wanted, *collation, arguments[0].at(row).as<std::string_view>(), mapped);
        out.set(row, Datum::of<std::string_view>(mapped));
    }
    return {};
}

constexpr FunctionSpec kCollationFunctions[] = {
    on_null(internal(collation_function::kLower, "aerolith.collated_lower(text, text) -> text",
                     in_collated_case<LetterCase::kLower>)),
    on_null(internal(collation_function::kUpper, "aerolith.collated_upper(text, text) -> text",
                     in_collated_case<LetterCase::kUpper>)),
    on_null(internal(collation_function::kInitcap, "aerolith.collated_initcap(text, text) -> text",
                     in_collated_case<LetterCase::kInitials>)),
    on_null(internal(collation_function::kCasefold,
                     "aerolith.collated_casefold(text, text) -> text",
                     in_collated_case<LetterCase::kFolded>)),
    on_null(internal(collation_function::kMark, "aerolith.collated(anyelement, text) -> anyelement",
                     mark)),
    on_null(
        internal(collation_function::kKey, "aerolith.collation_key(text, text) -> text", sort_key)),
    on_null(internal(collation_function::kOfKey, "aerolith.of_collation_key(text) -> text",
                     text_of_key)),
};

}  // namespace

std::span<const FunctionSpec> collation_functions() {
    return kCollationFunctions;
}

}  // namespace aerolith
