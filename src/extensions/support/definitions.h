#pragma once

#include <optional>

#include "extensions/extensions.h"
#include "functions/array/null_elements.h"
#include "functions/vectorise.h"
#include "postgresql/extension_comments.h"
#include "types/type_parts.h"

// Helpers for defining a BuiltInExtension.
namespace aerolith {

/// Adds the functions <type>_eq, _ne, _lt, _le, _gt, _ge and _cmp, and the operators that joins and ordered indexes
/// support. `wrap` is written before and after the names of the four inequality operators.
void add_comparisons(BuiltInExtension& extension, std::string_view type,
                     std::string_view wrap = {});
/// Returns an operator class that stores values in their type's order.
OperatorClass ordered_class(std::string_view name, std::string_view method, std::string_view type,
                            bool is_default = true);
/// Returns the definition of a set-returning function.
NativeFunction set_function(std::string declaration, decltype(SetFunctionSpec::open) open,
                            unsigned traits = 0);
/// Returns the kernel of the built-in function with this OID.
ScalarKernel built_in_kernel(Oid function);

/// Returns CREATE FUNCTION for an immutable function. `head` is the name, the parameters and the RETURNS clause. The
/// names in `expression` are resolved once, when the function is created.
std::string sql_function(std::string_view head, std::string_view expression);

/// Derives the comparison and the hash function of a type from its key encoding.
template <void (*encode)(Datum, std::string&)>
void order_by_key(TypeInfo& type) {
    type.encode_key = encode;
    type.compare = [](Datum left, Datum right) {
        std::string a, b;
        encode(left, a);
        encode(right, b);
        return std::clamp(a.compare(b), -1, 1);
    };
    type.hash = [](Datum value) {
        std::string key;
        encode(value, key);
        return hash_bytes(key);
    };
}

/// Kernel that converts a value to its type's binary format.
Status send_kernel(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                   Vector& out);

/// Kernel that calls `kernel` with its two arguments exchanged.
template <ScalarKernel kernel>
Status commuted(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                Vector& out) {
    const Vector exchanged[] = {arguments[1], arguments[0]};
    return kernel(context, std::span<const Vector>(exchanged, 2), count, out);
}

/// A function of one row that needs the types of its arguments, their number, or NULLs. An empty Value is NULL.
using RowFunction = Result<Value> (*)(EvalContext& context, std::span<const Value> arguments);

/// Calls `fn` for each row, and stores its results in `out`.
Status call_by_row(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                   Vector& out, RowFunction fn, Nulls nulls);

/// Kernel that calls `fn` for each row.
template <RowFunction fn, Nulls nulls = Nulls::kReturnNull>
Status by_row(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
              Vector& out) {
    return call_by_row(context, arguments, count, out, fn, nulls);
}

inline NullableBytes nullable_bytes(const Value& value) {
    return value.is_null() ? NullableBytes() : value.as<std::string_view>();
}
/// Returns the text form of a value, or nullopt for NULL.
std::optional<std::string> printed_value(const Value& value, EvalContext& context);
/// Converts text or NULL to `type` with its input function, and checks domain constraints.
Result<Value> parsed_value(NullableBytes text, Type type, EvalContext& context);
/// Returns an index term of fixed length for a string. Different strings can have the same term.
std::string hashed_term(char kind, std::string_view text);

}  // namespace aerolith
