#include "functions/families.h"
#include "functions/spec.h"
#include "types/array/array.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

/// Enum functions. An enum value is represented by the sort position of its label.
namespace aerolith {
namespace {

using Labels = std::vector<EnumLabelValue>;

/// enum_first and enum_last. Only the argument's type is used, so its value may be NULL.
template <bool last>
Status end_label(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    const TypeInfo& type = type_info(arguments[0].type().oid);
    const Labels labels = enum_labels(type);
    if (labels.empty())
        return error(SqlState::kObjectNotInPrerequisiteState, "enum {} contains no values",
                     type.sql_name);
    TRY(check_enum_label_usable(type, last ? labels.back() : labels.front()));
    for (std::size_t row = 0; row < count; ++row)
        out.set(row, Datum::of((last ? labels.back() : labels.front()).place));
    return {};
}

/// enum_range(value) and enum_range(first, last). A NULL bound means the start or the end of the enum.
Status label_range(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    const Oid type = arguments[0].type().oid;
    const Labels labels = enum_labels(type_info(type));
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row) {
        ArrayBuilder array(type);
        const auto inside = [&](std::int64_t place) {
            if (arguments.size() == 1) return true;
            return (arguments[0].is_null(row) ||
                    place >= arguments[0].at(row).as<std::int64_t>()) &&
                   (arguments[1].is_null(row) || place <= arguments[1].at(row).as<std::int64_t>());
        };
        for (const EnumLabelValue& label : labels) {
            if (!inside(label.place)) continue;
            TRY(check_enum_label_usable(type_info(type), label));
            array.add(Datum::of(label.place));
        }
        bytes.clear();
        array.finish(bytes);
        out.set(row, Datum::of<std::string_view>(bytes));
    }
    return {};
}

template <class Is>
Status choose(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row) || arguments[1].is_null(row)) {
            out.set_null(row);
            continue;
        }
        const auto left = arguments[0].at(row).as<std::int64_t>(),
                   right = arguments[1].at(row).as<std::int64_t>();
        out.set(row, Datum::of(Is()(left, right) ? left : right));
    }
    return {};
}

constexpr FunctionSpec kEnumFunctions[] = {
    internal(3524, "enum_smaller(anyenum, anyenum) -> anyenum", choose<std::less<>>),
    internal(3525, "enum_larger(anyenum, anyenum) -> anyenum", choose<std::greater<>>),
    stable(on_null(function(3528, "enum_first(anyenum) -> anyenum", end_label<false>,
                            "First value of the argument's enum type."))),
    stable(on_null(function(3529, "enum_last(anyenum) -> anyenum", end_label<true>,
                            "Last value of the argument's enum type."))),
    stable(on_null(function(3530, "enum_range(anyenum, anyenum) -> anyarray", label_range,
                            "Ordered array of the enum values between two bounds; a null bound "
                            "means the first or last value."))),
    stable(on_null(function(3531, "enum_range(anyenum) -> anyarray", label_range,
                            "Ordered array of all values of the argument's enum type."))),
};

}  // namespace

std::span<const FunctionSpec> enum_functions() {
    return kEnumFunctions;
}

}  // namespace aerolith
