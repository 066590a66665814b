#include "session/session_function.h"

#include "functions/vectorise.h"

namespace aerolith {

Status call_for_each_row(SessionCall call, bool is_strict, EvalContext& context,
                         std::span<const Vector> arguments, std::size_t count, Vector& out) {
    if (is_strict) detail::propagate_nulls(arguments, count, out);
    std::vector<Value> values(arguments.size());
    for (std::size_t row = 0; row < count; ++row) {
        if (is_strict && out.is_null(row)) continue;
        for (std::size_t i = 0; i < arguments.size(); ++i) values[i] = arguments[i].value(row);
        out.set_value(row, TRY(call(*TRY(context.session()), values)));
    }
    return {};
}

}  // namespace aerolith
