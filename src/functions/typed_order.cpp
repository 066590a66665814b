#include "functions/typed_order.h"
#include "types/array/array.h"
#include "types/range/multirange.h"
#include "types/user_defined/value_order.h"

namespace aerolith {

Result<int (*)(Datum, Datum)> comparison_of(const TypeInfo& type, bool is_for_equality) {
    if (type.category == 'A' && contains_user_order(type.oid)) {
        if (is_for_equality)
            return +[](Datum a, Datum b) -> int {
                return !are_arrays_equal(a.as<std::string_view>(), b.as<std::string_view>());
            };
        return +[](Datum a, Datum b) {
            return compare_arrays(a.as<std::string_view>(), b.as<std::string_view>());
        };
    }
    if (type.compare) return type.compare;
    if (is_user_ordered_range(type.oid))
        return +[](Datum a, Datum b) {
            return compare_multiranges(ranges_of(a.as<std::string_view>()),
                                       ranges_of(b.as<std::string_view>()));
        };
    return no_comparison_for(type.category == 'A' ? type.element : type.oid, is_for_equality);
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
