#pragma once

#include <algorithm>

#include "common/stop_point.h"
#include "functions/function.h"

namespace aerolith {

/// The arguments of one call, for a function that needs their types, their number or their NULLs.
struct ArgumentRow {
    EvalContext& context;
    std::span<const Vector> vectors;
    std::size_t row;
    Oid result_type;

    std::size_t size() const { return vectors.size(); }
    Oid type(std::size_t at) const { return vectors[at].type().oid; }
    bool is_null(std::size_t at) const { return vectors[at].is_null(row); }
    Datum datum(std::size_t at) const { return vectors[at].at(row); }
    std::string_view bytes(std::size_t at) const { return datum(at).as<std::string_view>(); }
};

/// Builds a kernel from `write(const ArgumentRow&, std::string& out)`, which writes the bytes of one result to the
/// empty string `out`. It returns Status, or Result<bool> where false means NULL. If one of the first `strict`
/// arguments is NULL, the result is NULL and `write` is not called.
template <auto write, std::size_t strict = 0>
Status row_by_row(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                  Vector& out) {
    const auto required = arguments.first(std::min(strict, arguments.size()));
    std::string bytes;
    for (ArgumentRow call{context, arguments, 0, out.type().oid}; call.row < count; ++call.row) {
        stop_point();
        bool has_result = std::ranges::none_of(
            required, [&](const Vector& argument) { return argument.is_null(call.row); });
        bytes.clear();
        if constexpr (std::is_same_v<decltype(write(call, bytes)), Status>) {
            if (has_result) TRY(write(call, bytes));
        } else {
            if (has_result) has_result = TRY(write(call, bytes));
        }
        if (has_result)
            out.set(call.row, Datum::of<std::string_view>(bytes));
        else
            out.set_null(call.row);
    }
    return {};
}

}  // namespace aerolith
