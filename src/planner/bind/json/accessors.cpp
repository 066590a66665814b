#include "planner/bind/expr/columns.h"
#include "planner/bind/json/json_binder.h"
#include "types/json/json_tree.h"
#include "types/user_defined/user_defined_type.h"

// The simplified accessor of SQL:2023: j.a[0] is JSON_QUERY(j, 'lax $.a[0]' WITH CONDITIONAL WRAPPER).
namespace aerolith {

Result<ExprPtr> JsonBinder::bind_accessors(ExprPtr document,
                                           ast::List<ast::IndirectionStep> steps) {
    using Step = ast::IndirectionStep::Kind;
    Input input{
        TRY(coercer_.coerce(std::move(document), {type_oid::kJsonb}, CastContext::kExplicit))};
    auto subscript = [&](const ast::Expr* syntax,
                         std::string_view otherwise) -> Result<std::string> {
        if (!syntax) return std::string(otherwise);
        ExprPtr index = TRY(
            coercer_.coerce(TRY(bind_expr(*syntax)), {type_oid::kInt4}, CastContext::kAssignment));
        if (index->is_non_null_constant()) return std::to_string(index->value().as<std::int32_t>());
        input.passed.push_back(std::move(index));
        return '$' + input.names.emplace_back(fmt::format("i{}", input.passed.size()));
    };
    std::string text = "$";
    for (const ast::IndirectionStep& step : steps) {
        const auto* key = step.kind == Step::kIndex ? step.upper->try_as<ast::Constant>() : nullptr;
        if (step.kind == Step::kStar) {
            text += ".*";
        } else if (step.kind == Step::kField ||
                   (key && key->type == ast::Constant::Type::kString)) {
            append_json_string(key ? key->text : step.field, text += '.');
        } else {
            text += '[';
            if (step.kind == Step::kSlice) text += TRY(subscript(step.lower, "0")) + " to ";
            text += TRY(subscript(step.upper, "last")) + ']';
        }
    }
    ast::Constant path;
    path.type = ast::Constant::Type::kString;
    path.text = text;
    ast::JsonQuery query;
    query.location = steps[0].location;
    query.function = ast::JsonQueryKind::kQuery;
    query.path = &path;
    query.wrapper = ast::JsonWrapper::kConditional;
    return bind_query(query, std::move(input));
}

Result<ExprPtr> JsonBinder::bind_dotted(const ast::ColumnRef& name,
                                        ast::List<ast::IndirectionStep> steps, Error failure) {
    // If the table exists, the error is a misspelled column, not a JSON member access.
    if (name.star || (failure.state() != SqlState::kUndefinedTable &&
                      failure.state() != SqlState::kFeatureNotSupported))
        return failure;
    for (std::size_t parts = std::min<std::size_t>(name.parts.size() - 1, 3); parts > 0; --parts) {
        ast::ColumnRef column = name;
        column.parts = name.parts.first(parts);
        Result<ExprPtr> document = bind_column_ref(context_, column, scope_);
        if (!document.ok() && document.error().state() == SqlState::kAmbiguousColumn)
            return document;
        if (!document.ok() || !is_json(base_type((*document)->type).oid)) continue;
        std::vector<ast::IndirectionStep> all;
        for (std::string_view member : name.parts.subspan(parts))
            all.push_back({.kind = ast::IndirectionStep::Kind::kField,
                           .field = member,
                           .location = name.location});
        all.insert(all.end(), steps.begin(), steps.end());
        return bind_accessors(std::move(*document), all);
    }
    return failure;
}

}  // namespace aerolith
