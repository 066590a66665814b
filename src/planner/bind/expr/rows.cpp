#include "planner/bind/expr/rows.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/let.h"
#include "planner/bind/expr/qualifiers.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the position of a primary key column, which is NULL only where an outer join found no match.
std::optional<std::size_t> key_position(const ScopeTable& table) {
    const IndexDescriptor* key = table.relation ? table.relation->primary_key() : nullptr;
    if (!key || !table.scan) return {};
    for (const ScanColumn& column : table.scan->columns) {
        if (column.number != key->columns.front().number) continue;
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            if (table.columns[i].id == column.id) return i;
        }
    }
    return {};
}

/// Returns a column that is never NULL in a real row of `table`: the row key of a stored table, or otherwise a marker
/// column added below the join.
ExprPtr existence_of(BindContext& context, const ScopeTable& table) {
    if (table.scan) return make_column(row_key_of(context, *table.scan), {type_oid::kBytea});
    if (table.family)
        return make_column(table.family->columns.back().id, {type_oid::kOid});  // tableoid
    const Type boolean{type_oid::kBool};
    if (ColumnId mark = table.existence_mark()) return make_column(mark, boolean);
    auto marked = make_above<LogicalProject>(std::move(*table.place));
    for (const ScopeColumn& column : table.columns)
        marked->items.push_back(pass_through({column.id, column.name, column.type}));
    marked->items.push_back({context.new_output("", boolean), make_constant(Value::boolean(true))});
    *table.place = std::move(marked);
    return make_column(table.existence_mark(), boolean);
}

}  // namespace

Result<std::vector<ExprPtr>> bind_row_fields(BindContext& context, ast::ExprList row,
                                             const Scope& scope, ExprPlace place) {
    std::vector<ExprPtr> fields;
    for (const ast::Expr* field : row) {
        if (ExprPtr star = TRY(bind_row_star(context, *field, scope, place)))
            std::ranges::move(star->children, std::back_inserter(fields));
        else
            fields.push_back(TRY(bind_expr(context, *field, scope, place)));
    }
    return fields;
}

Result<ExprPtr> bind_row(BindContext& context, const ast::RowExpr& row, const Scope& scope,
                         ExprPlace place) {
    std::vector<ExprPtr> fields;
    RowCall call;
    for (const ast::Expr* field : row.fields) {
        ExprPtr star = TRY(bind_row_star(context, *field, scope, place));
        if (star) {
            for (ExprPtr& inner : star->children) fields.push_back(std::move(inner));
            continue;
        }
        ExprPtr value = TRY(bind_expr(context, *field, scope, place));
        call.literals.resize(fields.size());
        call.literals.push_back(value->type.oid == type_oid::kUnknown && value->is_constant());
        fields.push_back(TRY(context.coercer.resolve_unknown_literal(std::move(value))));
    }
    for (std::size_t i = 0; i < fields.size(); ++i) call.names.push_back(fmt::format("f{}", i + 1));
    return make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields), row.location,
                     std::move(call));
}

ExprPtr whole_row(BindContext& context, const ScopeTable& table, int location, bool is_value) {
    std::vector<ExprPtr> fields;
    RowCall call;
    const bool is_anonymous = table.is_function && table.row_type == type_oid::kRecord;
    for (const ScopeColumn& column : table.columns) {
        // A whole-row value of a named type has all current columns. An anonymous row and an expanded star have only
        // those that existed when the stored tree was created.
        const bool is_present_row = is_value && !table.is_join_alias;
        if (column.is_added() && (!is_present_row || is_anonymous)) continue;
        if (table.is_view && !column.in_star && !column.is_added()) continue;  // of FOR SYSTEM_TIME
        fields.push_back(column.reference(location));
        call.names.push_back(is_present_row && !column.is_aliased ? column.unaliased_name()
                                                                  : column.name);
    }
    call.alias = table.alias;
    const RelationPtr relation =
        is_value ? context.environment.catalog.relation(table.source) : nullptr;
    const Type type{relation && relation->row_type != kInvalidOid ? relation->row_type
                    : is_value                                    ? table.row_type
                                                                  : type_oid::kRecord};
    // Aliases of columns do not rename the fields of a type.
    if (const std::vector<RowField> own = context.row_types.fields_of_type(type.oid);
        own.size() == call.names.size())
        std::ranges::transform(own, call.names.begin(), &RowField::name);
    ExprPtr row = make_expr(ExprKind::kRow, type, std::move(fields), location);
    context.uses.note_columns(*row);
    if (!is_value) context.symbols.note_columns(*row);
    if (is_value && table.nullable && !context.recorder.is_on() &&
        (table.relation || table.place)) {
        std::optional<std::size_t> key = key_position(table);
        if (key && context.masks.contains(table.columns[*key].id)) key.reset();
        call.existence = static_cast<std::ptrdiff_t>(key.value_or(call.names.size()));
        if (!key) row->children.push_back(existence_of(context, table));
    } else if (is_value && table.presence) {
        call.existence = std::ssize(call.names);
        row->children.push_back(table.if_present(make_constant(Value::boolean(true))));
    }
    row->payload = std::move(call);
    return row;
}

Result<ExprPtr> bind_row_star(BindContext& context, const ast::Expr& expr, const Scope& scope,
                              ExprPlace place, bool is_value) {
    if (const auto* ref = expr.try_as<ast::ColumnRef>(); ref && ref->star && !ref->parts.empty()) {
        std::string_view alias = ref->parts.back();
        Scope::FoundTable found = TRY(find_qualified_table(context, *ref, scope));
        if (found.table) return whole_row(context, *found.table, ref->location, is_value);
        if (ExprPtr record = TRY(bind_record_variable(context, ref->parts, ref->location)))
            return record;
        return error(SqlState::kUndefinedTable, "missing FROM-clause entry for table \"{}\"", alias)
            .at(ref->location);
    }
    const auto* indirection = expr.try_as<ast::Indirection>();
    if (!indirection || indirection->steps.size() != 1 ||
        indirection->steps[0].kind != ast::IndirectionStep::Kind::kStar)
        return ExprPtr{};
    ExprPtr row = TRY(bind_expr(context, *indirection->operand, scope, place));
    if (row->kind == ExprKind::kRow && is_value) return row;
    if (ExprPtr all = expand_fields(context, *row, expr.location)) return all;
    if (row->type.oid == type_oid::kRecord)
        return Error(SqlState::kFeatureNotSupported, "record type has not been registered")
            .at(expr.location);
    return error(SqlState::kWrongObjectType, "type {} is not composite",
                 format_type({row->type.oid}))
        .at(expr.location);
}

ExprPtr expand_fields(BindContext& context, const Expr& record, int location) {
    const std::vector<RowField> known = context.row_types.fields_of_row(record);
    if (known.empty() && record.kind != ExprKind::kRow && type_info(record.type.oid).kind != 'c')
        return nullptr;
    const std::vector<std::string> symbols = context.symbols.field_names(record.type.oid);
    std::vector<ExprPtr> fields;
    RowCall call;
    for (std::size_t i = 0; i < known.size(); ++i) {
        const std::string& name = symbols.empty() ? known[i].name : symbols[i];
        if (name.empty()) continue;
        fields.push_back(record.kind == ExprKind::kRow
                             ? record.children[i]->clone()
                             : field_of(record.clone(), i, known[i], location));
        call.names.push_back(name);
    }
    return make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields), location,
                     std::move(call));
}

ExprPtr field_of(ExprPtr record, std::size_t position, const RowField& field, int location) {
    return make_expr(ExprKind::kField, field.type, expr_list(std::move(record)), location,
                     FieldRef{position, field.name, field.collation});
}

Result<ExprPtr> select_field(BindContext& context, ExprPtr row, std::string_view field,
                             int location) {
    field = context.symbols.field_name(row->type.oid, field);
    if (row->kind == ExprKind::kRow) {
        const RowCall& call = row->get<RowCall>();
        for (std::size_t i = 0; i < call.names.size(); ++i) {
            if (call.names[i] == field) return std::move(row->children[i]);
        }
        if (!call.alias.empty())
            return error(SqlState::kUndefinedColumn, "column {}.{} does not exist", call.alias,
                         field)
                .at(row->location);
    }
    const std::vector<RowField> known = context.row_types.fields_of_row(*row);
    if (const auto found = std::ranges::find(known, field, &RowField::name); found != known.end())
        return field_of(std::move(row), static_cast<std::size_t>(found - known.begin()), *found,
                        location);
    if (!known.empty() && row->type.oid != type_oid::kRecord)
        return error(SqlState::kUndefinedColumn, "column \"{}\" not found in data type {}", field,
                     format_type({row->type.oid}))
            .at(leftmost_location(*row));
    if (row->type.oid == type_oid::kRecord) {
        return error(SqlState::kUndefinedColumn,
                     "could not identify column \"{}\" in record data type", field)
            .at(leftmost_location(*row));
    }
    return error(SqlState::kWrongObjectType,
                 "column notation .{} applied to type {}, which is not a composite type", field,
                 format_type({row->type.oid}))
        .at(leftmost_location(*row));
}

Result<ExprPtr> bind_row_null_test(ExprPtr row, bool negated, int location) {
    const auto test = [&](ExprPtr value) {
        return make_expr(negated ? ExprKind::kIsNotNull : ExprKind::kIsNull, {type_oid::kBool},
                         expr_list(std::move(value)), location);
    };
    // A nested row counts as NULL only if the field itself is NULL. Splitting the test would wrongly recurse into its
    // fields.
    if (std::ranges::any_of(row->children, [](const ExprPtr& field) {
            return field->type.oid == type_oid::kRecord ||
                   type_info(base_type(field->type).oid).kind == 'c';
        })) {
        return test(std::move(row));
    }
    std::vector<ExprPtr> parts;
    for (std::size_t i = 0; i < row->get<RowCall>().names.size(); ++i)
        parts.push_back(test(std::move(row->children[i])));
    if (parts.empty()) return make_constant(Value::boolean(true), location);
    return make_connective(ExprKind::kAnd, std::move(parts), location);
}

Result<ExprPtr> compare_rows(BindContext& context, std::string_view name, std::vector<ExprPtr> left,
                             std::vector<ExprPtr> right, int location) {
    if (left.size() != right.size())
        return error(SqlState::kSyntaxError, "unequal number of entries in row expressions")
            .at(location);
    if (left.empty())
        return error(SqlState::kFeatureNotSupported, "cannot compare rows of zero length")
            .at(location);
    constexpr std::size_t kMaxEntries = 1664;  // each pair of entries nests the comparison deeper
    if (left.size() > kMaxEntries)
        return error(SqlState::kTooManyColumns, "ROW expressions can have at most {} entries",
                     kMaxEntries)
            .at(location);
    auto compare = [&](std::string_view op, std::size_t i) {
        return make_operator(op, left[i]->clone(), right[i]->clone(), context.coercer, location);
    };
    if (name == "=" || name == "<>") {
        std::vector<ExprPtr> parts;
        parts.reserve(left.size());
        for (std::size_t i = 0; i < left.size(); ++i) parts.push_back(TRY(compare(name, i)));
        return make_connective(name == "=" ? ExprKind::kAnd : ExprKind::kOr, std::move(parts),
                               location);
    }
    std::string strictly(name);
    std::erase(strictly, '=');
    if (name != "<" && name != "<=" && name != ">" && name != ">=" && strictly != "~<~" &&
        strictly != "~>~") {
        return error(SqlState::kFeatureNotSupported,
                     "could not determine interpretation of row comparison operator {}", name)
            .hint("Row comparison operators must be associated with btree operator families.")
            .at(location);
    }
    // The first unequal pair decides the result. A NULL in an earlier pair makes it NULL.
    std::vector<ExprPtr> steps;
    std::vector<Let> lets(left.size());
    for (std::size_t i = 0; i + 1 < left.size(); ++i) {
        left[i] = lets[i].share(std::move(left[i]));
        right[i] = lets[i].share(std::move(right[i]));
        steps.push_back(TRY(compare("<>", i)));
        steps.push_back(TRY(compare(strictly, i)));
    }
    const bool is_first_repeatable = lets[0].empty();
    ExprPtr result = TRY(compare(name, left.size() - 1));
    while (!steps.empty()) {
        ExprPtr strict = std::move(steps.back());
        steps.pop_back();
        ExprPtr differs = std::move(steps.back());
        steps.pop_back();
        ExprPtr unknown =
            make_expr(ExprKind::kIsNull, {type_oid::kBool}, expr_list(differs->clone()), location);
        auto branches = expr_list(std::move(unknown), make_constant(Value::null({type_oid::kBool})),
                                  std::move(differs), std::move(strict), std::move(result));
        result = std::move(lets[steps.size() / 2])
                     .around(make_expr(ExprKind::kCase, {type_oid::kBool}, std::move(branches),
                                       location));
    }
    if (left.size() == 1 || !is_first_repeatable || name.starts_with('~')) return result;
    // Add the condition implied by the first pair, which an index scan can use.
    ExprPtr implied = TRY(compare(name.starts_with('<') ? "<=" : ">=", 0));
    return make_connective(ExprKind::kAnd, expr_list(std::move(implied), std::move(result)),
                           location);
}

}  // namespace aerolith
