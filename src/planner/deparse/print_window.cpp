#include "planner/deparse/deparser.h"

namespace aerolith {

void Deparser::put_window_call(const Expr& expr) {
    const auto& call = expr.get<WindowCall>();
    // The call of a user-defined window function is the only argument of the built-in one.
    const auto* alias =
        expr.children.empty() ? nullptr : std::get_if<FunctionCall>(&expr.children[0]->payload);
    if (alias && alias->function && alias->function->routine &&
        alias->function->routine->descriptor.kind == 'w') {
        put(*expr.children[0], false);
    } else if (!put_json(expr)) {
        if (call.aggregate) {
            put_aggregate_head(*call.aggregate, expr, false);
        } else {
            put_name(call.function->signature);
            out_ += '(';
            put_list(expr.children);
        }
        out_ += ')';
    }
    put_filter(call.filter);
    out_ += " OVER ";
    if (!call.syntax->name.empty())
        out_ += names_.quoted(call.syntax->name);
    else
        put_window(*call.syntax, *call.window);
}

void Deparser::put_window(const ast::WindowDefinition& syntax, const WindowSpecification& window) {
    out_ += '(';
    bool first = true;
    auto space = [&] {
        if (!std::exchange(first, false)) out_ += ' ';
    };
    if (!syntax.reference.empty()) {
        space();
        out_ += names_.quoted(syntax.reference);
    } else if (!window.partition.empty()) {
        space();
        out_ += "PARTITION BY ";
        for (const ExprPtr& key : window.partition) {
            if (&key != window.partition.data()) out_ += ", ";
            put_sort_expression({}, *key, false);
        }
    }
    if (!syntax.order_by.empty()) {
        space();
        out_ += "ORDER BY ";
        put_keys(window.order);
    }
    if (syntax.has_frame) {
        static constexpr std::string_view kUnits[] = {"RANGE", "ROWS", "GROUPS"};
        static constexpr std::string_view kExclusions[] = {"", " EXCLUDE CURRENT ROW",
                                                           " EXCLUDE GROUP", " EXCLUDE TIES"};
        space();
        out_ += kUnits[static_cast<int>(syntax.mode)];
        out_ += " BETWEEN ";
        put_frame_bound(window.start);
        out_ += " AND ";
        put_frame_bound(window.end);
        out_ += kExclusions[static_cast<int>(syntax.exclusion)];
    }
    out_ += ')';
}

void Deparser::put_frame_bound(const WindowFrameBound& bound) {
    using Kind = WindowFrameBound::Kind;
    if (bound.kind == Kind::kCurrentRow) {
        out_ += "CURRENT ROW";
        return;
    }
    bool preceding = bound.kind == Kind::kPreceding || bound.kind == Kind::kUnboundedPreceding;
    if (bound.offset)
        put(*bound.offset, false);
    else
        out_ += "UNBOUNDED";
    out_ += preceding ? " PRECEDING" : " FOLLOWING";
}

void Deparser::put_named_windows(const QueryRecord& query) {
    for (std::size_t i = 0; i < query.windows.size(); ++i) {
        const ast::WindowDefinition& syntax = query.syntax->windows[i];
        if (i == 0)
            keyword(" WINDOW ", -8, 8, 1);
        else
            out_ += ", ";
        out_ += names_.quoted(syntax.name) + " AS ";
        put_window(syntax, query.windows[i]);
    }
}

}  // namespace aerolith
