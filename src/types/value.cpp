#include "types/value.h"

#include <cstring>

namespace aerolith {

Result<Value> parse_typed(std::string_view text, Type type, const FormatSettings& format) {
    const TypeInfo& info = type_info(type.oid);
    if (!info.parse)
        return error(SqlState::kFeatureNotSupported, "cannot accept a value of type {}", info.name);
    std::string bytes;
    const Datum parsed = TRY(info.parse(text, type.typmod, format, bytes));
    return Value::from(type, info.physical, info.result_datum(parsed, bytes));
}

Result<Value> fit_to_typmod(Datum datum, Type type, bool is_explicit) {
    const TypeInfo& info = type_info(type.oid);
    std::string bytes;
    const Datum fitted = TRY(info.apply_typmod(datum, type.typmod, is_explicit, bytes));
    return Value::from(type, info.physical, info.result_datum(fitted, bytes));
}

std::string printed_text(Oid type, Datum datum, const FormatSettings& format) {
    std::string text;
    type_info(type).print(datum, format, text);
    return text;
}

bool same_image(const Value& left, const Value& right) {
    if (left.is_null() || right.is_null()) return left.is_null() && right.is_null();
    return dispatch_physical(type_info(left.type().oid).physical, [&]<class T>() {
        T a = left.datum().as<T>(), b = right.datum().as<T>();
        if constexpr (std::is_same_v<T, std::string_view>)
            return a == b;
        else
            // NOLINTNEXTLINE(bugprone-suspicious-memory-comparison,bugprone-raw-memory-*): bitwise
            return std::memcmp(&a, &b, sizeof(T)) == 0;
    });
}

}  // namespace aerolith
