#include "planner/bind/expr/column_names.h"

#include <cstdint>

#include "parser/ast/expressions.h"
#include "parser/ast/json.h"
#include "parser/ast/select.h"
#include "parser/ast/xml.h"
#include "planner/logical/operators.h"

namespace aerolith {
namespace {

/// A strong name in a subexpression overrides a weak one: SELECT CASE WHEN a THEN b ELSE c::text END is named c.
struct Name {
    enum class Strength : std::uint8_t { kNone, kWeak, kStrong } strength = Strength::kNone;
    std::string text = "?column?";

    static Name strong(std::string_view text) { return {Strength::kStrong, std::string(text)}; }
    Name or_weak(std::string_view other) && {
        if (strength == Strength::kStrong) return std::move(*this);
        return {Strength::kWeak, std::string(other)};
    }
};

Name name_of(const ast::Expr& expr, const Expr* bound);

Name name_of_indirection(const ast::Indirection& node, const Expr* bound) {
    for (std::size_t i = node.steps.size(); i-- > 0;) {
        if (node.steps[i].kind == ast::IndirectionStep::Kind::kField)
            return Name::strong(node.steps[i].field);
    }
    return name_of(*node.operand, bound);
}

/// Returns the name of the column of the subquery in `bound` that was written at `location`.
std::optional<std::string> subquery_column_name(const Expr& bound, int location) {
    std::optional<std::string> name;
    walk(bound, [&](const Expr& node) {
        if (node.kind != ExprKind::kSubquery || node.location != location) return;
        const auto& call = node.get<SubqueryCall>();
        for (const OutputColumn& column : typed_output_columns(*call.plan))
            if (call.columns.size() == 1 && column.id == call.columns[0]) name = column.name;
    });
    return name;
}

Name name_of_sublink(const ast::SubLink& link, const Expr* bound) {
    if (link.sub_kind == ast::SubLinkKind::kExists) return Name::strong("exists");
    if (link.sub_kind == ast::SubLinkKind::kArray) return Name::strong("array");
    if (link.sub_kind != ast::SubLinkKind::kScalar) return {};
    if (const auto name = bound ? subquery_column_name(*bound, link.location) : std::nullopt;
        name && !name->empty())
        return Name::strong(*name);
    if (link.query->targets.empty()) return {};
    const ast::Target& target = link.query->targets.front();
    return Name::strong(target.alias.empty() ? column_name_of(*target.expr)
                                             : std::string(target.alias));
}

std::string_view name_of_value_function(const ast::SqlValueFunction& function) {
    static constexpr std::string_view kNames[] = {
        "current_date",   "current_time",    "current_timestamp", "localtime",
        "localtimestamp", "current_role",    "current_user",      "user",
        "session_user",   "current_catalog", "current_schema"};
    return kNames[static_cast<int>(function.value)];
}

Name name_of(const ast::Expr& expr, const Expr* bound) {
    switch (expr.kind) {
        case ast::ExprKind::kColumnRef: {
            const auto& parts = expr.as<ast::ColumnRef>().parts;
            return parts.empty() ? Name() : Name::strong(parts.back());
        }
        case ast::ExprKind::kFunctionCall:
            return Name::strong(expr.as<ast::FunctionCall>().name.base());
        case ast::ExprKind::kTypeCast: {
            const auto& cast = expr.as<ast::TypeCast>();
            return name_of(*cast.operand, bound).or_weak(cast.type->name.base());
        }
        case ast::ExprKind::kCase: {
            const auto& node = expr.as<ast::CaseExpr>();
            return (node.otherwise ? name_of(*node.otherwise, bound) : Name()).or_weak("case");
        }
        case ast::ExprKind::kCoalesce:
            return Name::strong("coalesce");
        case ast::ExprKind::kMinMax:
            return Name::strong(expr.as<ast::MinMaxExpr>().greatest ? "greatest" : "least");
        case ast::ExprKind::kArray:
            return Name::strong("array");
        case ast::ExprKind::kRow:
            return Name::strong("row");
        case ast::ExprKind::kGrouping:
            return Name::strong("grouping");
        case ast::ExprKind::kCollate:
            return name_of(*expr.as<ast::CollateExpr>().operand, bound);
        case ast::ExprKind::kOperator:
            return expr.as<ast::Operator>().op_kind == ast::OperatorKind::kNullIf
                       ? Name::strong("nullif")
                       : Name();
        case ast::ExprKind::kIndirection:
            return name_of_indirection(expr.as<ast::Indirection>(), bound);
        case ast::ExprKind::kJsonCall: {
            const auto& json = expr.as<ast::JsonCall>();
            if (json.form == ast::JsonCall::Form::kArrayOfQuery) return Name::strong("json_array");
            return json.form == ast::JsonCall::Form::kTest ? Name() : name_of(*json.call, bound);
        }
        case ast::ExprKind::kJsonQuery: {
            static constexpr std::string_view kNames[] = {"json_exists", "json_value",
                                                          "json_query"};
            return Name::strong(kNames[static_cast<int>(expr.as<ast::JsonQuery>().function)]);
        }
        case ast::ExprKind::kXml: {
            const auto form = expr.as<ast::XmlExpr>().form;
            if (form == ast::XmlExpr::Form::kIsDocument) return {};
            return Name::strong(ast::xml_form_name(form));
        }
        case ast::ExprKind::kSubLink:
            return name_of_sublink(expr.as<ast::SubLink>(), bound);
        case ast::ExprKind::kSqlValueFunction:
            return Name::strong(name_of_value_function(expr.as<ast::SqlValueFunction>()));
        default:
            return {};
    }
}

}  // namespace

std::string column_name_of(const ast::Expr& expr, const Expr* bound) {
    return name_of(expr, bound).text;
}

}  // namespace aerolith
