#include "planner/rules/foreign/remote_expr.h"

#include <fmt/ranges.h>

#include "catalog/built_in_access.h"
#include "common/scoped_value.h"
#include "functions/text/text_functions.h"
#include "planner/logical/operators.h"
#include "planner/rules/condition_order.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Encloses the position of a parameter. No name or constant can contain this character.
constexpr char kPlaceholderMark = '\0';

/// The values of regclass and the related types are OIDs of the local catalog.
bool is_portable_type(Oid oid) {
    constexpr Oid kFirstGeneratedOid = 10000;  // lower OIDs are the same in all PostgreSQL servers
    const TypeInfo& type = type_info(oid);
    if (oid >= kFirstGeneratedOid || type.kind == 'p' || type.kind == 'c') return false;
    return type.category == 'A' && type.element != kInvalidOid ? is_portable_type(type.element)
                                                               : !type.name.starts_with("reg");
}

bool is_portable_function(const ScalarFunction& function) {
    return !function.routine && function.spec->volatility == Volatility::kImmutable &&
           is_postgresql_15_function(function.spec->oid);
}

/// The SQL names `character` and `bit` would imply a length of 1.
std::string with_remote_cast(std::string_view value, Type type) {
    return fmt::format("{}::{}", value,
                       type.typmod < 0 ? quoted_name(type_info(type.oid).name) : format_type(type));
}

/// The binder has replaced every comparison under another collation, but the remote default can be any.
std::string in_byte_order(std::string value, Oid type) {
    if (type_info(type).collation == kInvalidOid) return value;
    return fmt::format("({} COLLATE \"C\")", value);
}

/// Keeps the collation of in_byte_order() from affecting the functions that receive the result.
std::string with_default_collation(std::string value, Oid type) {
    if (type_info(type).collation == kInvalidOid) return value;
    return fmt::format("({} COLLATE \"default\")", value);
}

bool compares_order(const OperatorSpec& op) {
    return op.name == "<" || op.name == "<=" || op.name == ">" || op.name == ">=";
}

/// An assignment to such a type rejects the excess that a cast would cut off.
bool has_length_limit(Oid oid) {
    const TypeInfo& type = type_info(oid);
    return type.category == 'S' || type.category == 'V' || type.category == 'A';
}

}  // namespace

/// One traversal. After a failure it goes on with meaningless text.
class RemoteExprPrinter::Walk {
  public:
    Walk(RemoteExprPrinter& printer, const RemoteColumns& columns)
        : printer_(printer), columns_(columns) {}

    std::optional<std::string> result(std::string text) const {
        return has_failed_ ? std::nullopt : std::optional(std::move(text));
    }

    /// Returns whether this node should evaluate the expression, once for the whole remote statement.
    bool is_local(const Expr& expr) const {
        if (expr.kind == ExprKind::kColumn) return !columns_.contains(expr.column());
        if (expr.kind == ExprKind::kParameter || expr.is_constant()) return true;
        const auto is_remote = [this](ColumnId id) { return columns_.contains(id); };
        return !is_conditional_ && !contains_kind(expr, ExprKind::kAggregate) &&
               std::ranges::none_of(columns_read_by(expr), is_remote) && is_repeatable(expr);
    }

    std::string print(const Expr& expr) {
        if (has_failed_ || !is_portable_type(expr.type.oid)) return fail();
        if (is_local(expr)) return with_remote_cast(untyped(expr), {expr.type.oid});
        const bool skips_operands = expr.kind == ExprKind::kCase || expr.kind == ExprKind::kOr ||
                                    expr.kind == ExprKind::kCoalesce;
        const ScopedValue conditional(is_conditional_, is_conditional_ || skips_operands);
        return print_operation(expr);
    }

    std::string print_order(const std::vector<SortKey>& keys) {
        std::vector<std::string> items;
        for (const SortKey& key : keys)
            items.push_back(fmt::format("{} {} NULLS {}", ordered(*key.expr),
                                        key.descending ? "DESC" : "ASC",
                                        key.nulls_first ? "FIRST" : "LAST"));
        return fmt::format("{}", fmt::join(items, ", "));
    }

  private:
    std::string fail() {
        has_failed_ = true;
        return {};
    }
    std::string ordered(const Expr& expr) { return in_byte_order(print(expr), expr.type.oid); }
    /// REQUIRES: is_local(expr).
    std::string untyped(const Expr& expr) {
        if (!expr.is_constant()) return printer_.add_parameter(expr);
        return expr.value().is_null() ? "NULL"
                                      : single_quoted(printed_text(expr.value(), FormatSettings()));
    }
    std::string list(const Expr& expr, std::string_view separator, bool is_ordered = false) {
        std::vector<std::string> items;
        for (const ExprPtr& child : expr.children)
            items.push_back(is_ordered ? ordered(*child) : print(*child));
        return fmt::format("{}", fmt::join(items, separator));
    }
    std::string cast(const Expr& expr, Type type) {
        return with_remote_cast('(' + print(*expr.children[0]) + ')', type);
    }

    std::string print_operation(const Expr& expr) {
        constexpr std::string_view kTests[] = {"TRUE",      "NOT TRUE", "FALSE",
                                               "NOT FALSE", "UNKNOWN",  "NOT UNKNOWN"};
        switch (expr.kind) {
            case ExprKind::kColumn:
                return columns_.at(expr.column());
            case ExprKind::kFunction:
                return print_call(expr);
            case ExprKind::kAnd:
                return '(' + list(expr, " AND ") + ')';
            case ExprKind::kOr:
                return '(' + list(expr, " OR ") + ')';
            case ExprKind::kNot:
                return "(NOT " + list(expr, "") + ')';
            case ExprKind::kIsNull:
                return '(' + list(expr, "") + " IS NULL)";
            case ExprKind::kIsNotNull:
                return '(' + list(expr, "") + " IS NOT NULL)";
            case ExprKind::kBooleanTest:
                return fmt::format("({} IS {})", list(expr, ""),
                                   kTests[static_cast<std::size_t>(expr.get<BooleanTestKind>())]);
            case ExprKind::kDistinct:
            case ExprKind::kNullIf:
                return print_equality_form(expr);
            case ExprKind::kCase:
                return print_case(expr);
            case ExprKind::kCoalesce:
                return "COALESCE(" + list(expr, ", ") + ')';
            case ExprKind::kMinMax:
                return with_default_collation(
                    (expr.get<bool>() ? "GREATEST(" : "LEAST(") + list(expr, ", ", true) + ')',
                    expr.type.oid);
            case ExprKind::kAnyAll:
                return print_any_all(expr);
            case ExprKind::kArray:
                return with_remote_cast("ARRAY[" + list(expr, ", ") + ']', {expr.type.oid});
            case ExprKind::kInOut:
                if (volatility_of(expr) != Volatility::kImmutable) return fail();
                [[fallthrough]];
            case ExprKind::kRelabel:
                return cast(expr, {expr.type.oid});
            case ExprKind::kTypmod:
                return expr.get<bool>() || !has_length_limit(expr.type.oid) ? cast(expr, expr.type)
                                                                            : fail();
            case ExprKind::kAggregate:
                return print_aggregate(expr);
            default:
                return fail();
        }
    }

    std::string print_call(const Expr& expr) {
        const FunctionCall& call = expr.call();
        if (!is_portable_function(*call.function) || call.variadic_array) return fail();
        if (call.op && expr.children.size() == 1)
            return fmt::format("({} {})", call.op->name, list(expr, ""));
        if (call.op) return print_operator(*call.op, *expr.children[0], *expr.children[1]);
        if (call.is_cast && expr.children.size() == 1) return cast(expr, {expr.type.oid});
        return fmt::format("{}({})", quoted_name(call.function->signature.name), list(expr, ", "));
    }

    /// As in postgres_fdw, a string that is compared with a column has no type, because the remote column may be an enum.
    std::string print_operator(const OperatorSpec& op, const Expr& left, const Expr& right) {
        const auto operand = [&](const Expr& own, const Expr& other) {
            if (compares_order(op)) return ordered(own);
            const bool is_untyped = op.left == type_oid::kText && op.right == type_oid::kText &&
                                    is_local(own) && other.kind == ExprKind::kColumn &&
                                    !is_local(other);
            return is_untyped ? untyped(own) : print(own);
        };
        const std::string first = operand(left, right);
        return fmt::format("({} {} {})", first, op.name, operand(right, left));
    }

    /// IS DISTINCT FROM and NULLIF, whose first child is the equality of their operands.
    std::string print_equality_form(const Expr& expr) {
        const Expr& equality = *expr.children[0];
        if (!is_equality_call(equality) || !is_portable_function(*equality.call().function))
            return fail();
        if (expr.kind == ExprKind::kDistinct)
            return '(' + list(equality, " IS DISTINCT FROM ") + ')';
        return same_expr(*equality.children[0], *expr.children[1])
                   ? "NULLIF(" + list(equality, ", ") + ')'
                   : fail();
    }

    std::string print_case(const Expr& expr) {
        std::string text = "(CASE";
        for (std::size_t i = 0; i < expr.children.size(); ++i) {
            text += i + 1 == expr.children.size() ? " ELSE " : i % 2 == 0 ? " WHEN " : " THEN ";
            text += print(*expr.children[i]);
        }
        return expr.children.size() > 1 ? text + " END)" : fail();
    }

    std::string print_any_all(const Expr& expr) {
        const auto& call = expr.get<AnyAllCall>();
        if (!call.op || !is_portable_function(*call.comparison)) return fail();
        const Expr& scalar = *expr.children[0];
        const std::string left = compares_order(*call.op) ? ordered(scalar) : print(scalar);
        return fmt::format("({} {} {} ({}))", left, call.op->name, call.all ? "ALL" : "ANY",
                           print(*expr.children[1]));
    }

    std::string print_aggregate(const Expr& expr) {
        const auto& call = expr.get<AggregateCall>();
        const std::string_view name = call.function->signature.name;
        // The results of the JSON and XML aggregates depend on the session's settings.
        if (!is_postgresql_15_function(call.function->spec->oid) ||
            call.function->spec->ordered_set || call.is_distinct_by_order ||
            name.starts_with("json") || name.starts_with("xml"))
            return fail();
        const bool is_ordered = call.distinct || name == "min" || name == "max";
        std::string text = fmt::format("{}({}{}", name, call.distinct ? "DISTINCT " : "",
                                       call.star ? "*" : list(expr, ", ", is_ordered));
        if (!call.order.empty()) text += " ORDER BY " + print_order(call.order);
        text += ')';
        if (call.filter) text += " FILTER (WHERE " + print(*call.filter) + ')';
        return is_ordered ? with_default_collation(std::move(text), expr.type.oid) : text;
    }

    RemoteExprPrinter& printer_;
    const RemoteColumns& columns_;
    bool is_conditional_ = false;  // the expression need not be evaluated, so its errors must wait
    bool has_failed_ = false;
};

std::optional<std::string> RemoteExprPrinter::print(const Expr& expr,
                                                    const RemoteColumns& columns) {
    // A column of any type can be passed on, as text.
    if (expr.kind == ExprKind::kColumn && columns.contains(expr.column()))
        return columns.at(expr.column());
    if (hides_rows_ && may_raise(expr)) return std::nullopt;
    Walk walk(*this, columns);
    return walk.result(walk.print(expr));
}

std::optional<std::string> RemoteExprPrinter::print_assigned(const Expr& expr,
                                                             const RemoteColumns& columns) {
    return Walk(*this, columns).is_local(expr) ? add_parameter(expr) : print(expr, columns);
}

std::optional<std::string> RemoteExprPrinter::print_order(const std::vector<SortKey>& keys,
                                                          const RemoteColumns& columns) {
    const auto may_leak = [this](const SortKey& key) {
        return hides_rows_ && may_raise(*key.expr);
    };
    if (std::ranges::any_of(keys, may_leak)) return std::nullopt;
    Walk walk(*this, columns);
    return walk.result(walk.print_order(keys));
}

std::string RemoteExprPrinter::add_parameter(const Expr& value) {
    parameters_.push_back(&value);
    return fmt::format("{0}{1}{0}", kPlaceholderMark, parameters_.size() - 1);
}

std::string RemoteExprPrinter::finish(std::string_view sql,
                                      std::vector<ExprPtr>& parameters) const {
    std::string text;
    std::map<std::size_t, std::size_t> numbers;
    for (std::size_t at; (at = sql.find(kPlaceholderMark)) != sql.npos;) {
        const std::size_t end = sql.find(kPlaceholderMark, at + 1);
        const std::size_t position = std::stoul(std::string(sql.substr(at + 1, end - at - 1)));
        const auto [entry, is_new] = numbers.try_emplace(position, numbers.size() + 1);
        if (is_new) parameters.push_back(parameters_[position]->clone());
        text += fmt::format("{}${}", sql.substr(0, at), entry->second);
        sql.remove_prefix(end + 1);
    }
    return text.append(sql);
}

}  // namespace aerolith
