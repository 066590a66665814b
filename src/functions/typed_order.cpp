#include "functions/typed_order.h"
#include "types/range/multirange.h"
#include "types/range/user_order.h"

namespace aerolith {

Result<int (*)(Datum, Datum)> comparison_of(const TypeInfo& type, bool is_for_equality) {
    if (type.compare) return type.compare;
    if (is_user_ordered_range(type.oid))
        return +[](Datum a, Datum b) {
            return compare_multiranges(ranges_of(a.as<std::string_view>()),
                                       ranges_of(b.as<std::string_view>()));
        };
    if (contains_user_order(type.oid)) return user_order_unsupported("a comparison", type.oid);
    return error(SqlState::kUndefinedFunction, "could not identify {} for type {}",
                 is_for_equality ? "an equality operator" : "a comparison function",
                 format_type({type.category == 'A' ? type.element : type.oid}));
}

Status compare_typed(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                     Vector& out) {
    bool has_nulls = detail::propagate_nulls(arguments, count, out);
    std::int32_t* results = out.data<std::int32_t>();
    const auto compare = TRY(comparison_of(type_info(arguments[0].type().oid), false));
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row))
            results[row] = 0;
        else
            results[row] = compare(arguments[0].at(row), arguments[1].at(row));
    }
    return {};
}

}  // namespace aerolith
