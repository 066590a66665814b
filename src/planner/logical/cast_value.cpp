#include "planner/logical/cast_value.h"

#include "types/type_info.h"

namespace aerolith {

Result<Value> cast_value(const Expr& cast, const Value& value, const FormatSettings& format) {
    if (value.is_null()) return Value::null(cast.type);
    if (cast.kind == ExprKind::kTypmod)
        return fit_to_typmod(value.datum(), cast.type, cast.get<bool>());
    const std::string text = printed_text(cast.children[0]->type.oid, value.datum(), format);
    Value result = TRY(parse_typed(text, {cast.type.oid}, format));
    result.set_type(cast.type);
    return result;
}

bool is_constant_cast(const Expr& node) {
    if (node.kind != ExprKind::kTypmod && node.kind != ExprKind::kInOut) return false;
    // Only casts from strings: the text of a float or a bytea depends on a setting, although
    // PostgreSQL marks their output functions immutable.
    return node.children[0]->is_constant() &&
           (node.kind == ExprKind::kTypmod ||
            (type_info(node.children[0]->type.oid).category == 'S' &&
             volatility_of(node) == Volatility::kImmutable));
}

}  // namespace aerolith
