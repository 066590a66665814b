#include "planner/logical/cast_value.h"

#include "types/type_info.h"

namespace aerolith {

Result<Value> cast_value(const Expr& cast, const Value& value, const FormatSettings& format) {
    if (value.is_null()) return Value::null(cast.type);
    const TypeInfo& to = type_info(cast.type.oid);
    std::string text, bytes;
    Datum result;
    if (cast.kind == ExprKind::kTypmod) {
        result = TRY(to.apply_typmod(value.datum(), cast.type.typmod, cast.get<bool>(), bytes));
    } else {
        type_info(cast.children[0]->type.oid).print(value.datum(), format, text);
        result = TRY(to.parse(text, -1, format, bytes));
    }
    return Value::from(
        cast.type, to.physical,
        to.physical == Physical::kBytes ? Datum::of<std::string_view>(bytes) : result);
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
