#include "planner/bind/binder.h"
#include "types/type_info.h"

/// Row values: ROW(...), whole-row references, their fields and comparisons.
namespace aerolith {

/// The fields, with those that t.* stands for.
Result<std::vector<ExprPtr>> Binder::bind_row_fields(ast::ExprList row, const Scope& scope,
                                                     ExprPlace place) {
    std::vector<ExprPtr> fields;
    for (const ast::Expr* field : row) {
        ExprPtr star = TRY(bind_row_star(*field, scope, place));
        if (!star) {
            fields.push_back(TRY(bind_expr(*field, scope, place)));
            continue;
        }
        for (ExprPtr& inner : star->children) fields.push_back(std::move(inner));
    }
    return fields;
}

Result<ExprPtr> Binder::bind_row(const ast::RowExpr& row, const Scope& scope, ExprPlace place) {
    std::vector<ExprPtr> fields;
    RowCall call;
    for (const ast::Expr* field : row.fields) {
        ExprPtr star = TRY(bind_row_star(*field, scope, place));
        if (star) {
            for (ExprPtr& inner : star->children) fields.push_back(std::move(inner));
            continue;
        }
        ExprPtr value = TRY(bind_expr(*field, scope, place));
        call.literals.resize(fields.size());
        call.literals.push_back(value->type.oid == type_oid::kUnknown && value->is_constant());
        fields.push_back(TRY(coercer_.resolve_unknown_literal(std::move(value))));
    }
    for (std::size_t i = 0; i < fields.size(); ++i) call.names.push_back(fmt::format("f{}", i + 1));
    ExprPtr bound = make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields), row.location);
    bound->payload = std::move(call);
    return bound;
}

/// A column of the table's key: NULL only where an outer join found no row.
std::optional<std::size_t> Binder::key_position(const ScopeTable& table) const {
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

/// A column that is never NULL in a row of the table: the place of a stored one, else a mark that
/// goes through the join with the row.
ExprPtr Binder::existence_of(const ScopeTable& table) {
    if (table.scan) return make_column(row_key_of(*table.scan), {type_oid::kBytea});
    if (table.family)
        return make_column(table.family->columns.back().id, {type_oid::kOid});  // tableoid
    const Type boolean{type_oid::kBool};
    if (ColumnId mark = table.existence_mark()) return make_column(mark, boolean);
    auto marked = std::make_unique<LogicalProject>();
    for (const ScopeColumn& column : table.columns)
        marked->items.push_back(
            {{column.id, column.name, column.type}, make_column(column.id, column.type)});
    marked->items.push_back({new_output("", boolean), make_constant(Value::boolean(true))});
    marked->children.push_back(std::move(*table.place));
    *table.place = std::move(marked);
    return make_column(table.existence_mark(), boolean);
}

ExprPtr Binder::whole_row(const ScopeTable& table, int location, bool is_value) {
    std::vector<ExprPtr> fields;
    RowCall call;
    for (const ScopeColumn& column : table.columns) {
        fields.push_back(make_column(column.id, column.type, location));
        call.names.push_back(column.name);
    }
    call.alias = table.alias;
    const RelationPtr relation = is_value ? environment_.catalog.relation(table.source) : nullptr;
    const Type type{relation && relation->row_type != kInvalidOid ? relation->row_type
                    : is_value                                    ? table.row_type
                                                                  : type_oid::kRecord};
    // Aliases of columns do not rename the fields of a type.
    if (const std::vector<RowField> own = fields_of_type(type.oid);
        own.size() == call.names.size() && !recording_)
        std::ranges::transform(own, call.names.begin(), &RowField::name);
    ExprPtr row = make_expr(ExprKind::kRow, type, std::move(fields), location);
    note_columns(*row);
    if (is_value && table.nullable && !recording_ && (table.relation || table.place)) {
        const std::optional<std::size_t> key = key_position(table);
        call.existence = static_cast<std::ptrdiff_t>(key.value_or(call.names.size()));
        if (!key) row->children.push_back(existence_of(table));
    }
    row->payload = std::move(call);
    return row;
}

Result<ExprPtr> Binder::bind_row_star(const ast::Expr& expr, const Scope& scope, ExprPlace place,
                                      bool is_value) {
    if (const auto* ref = expr.try_as<ast::ColumnRef>(); ref && ref->star && !ref->parts.empty()) {
        std::string_view alias = ref->parts.back();
        std::string_view schema =
            ref->parts.size() >= 2 ? ref->parts[ref->parts.size() - 2] : std::string_view{};
        Scope::FoundTable found = TRY(scope.find_table(schema, alias, ref->location));
        if (!found.table) {
            if (ExprPtr record = TRY(bind_record_variable(ref->parts, ref->location)))
                return record;
        }
        if (!found.table)
            return error(SqlState::kUndefinedTable, "missing FROM-clause entry for table \"{}\"",
                         alias)
                .at(ref->location);
        return whole_row(*found.table, ref->location, is_value);
    }
    const auto* indirection = expr.try_as<ast::Indirection>();
    if (!indirection || indirection->steps.size() != 1 ||
        indirection->steps[0].kind != ast::IndirectionStep::Kind::kStar)
        return ExprPtr{};
    ExprPtr row = TRY(bind_expr(*indirection->operand, scope, place));
    if (row->kind == ExprKind::kRow) {
        if (is_value) return row;
        auto& call = row->get<RowCall>();
        row->children.resize(call.names.size());
        call.existence = -1;
        return row;
    }
    if (const std::vector<RowField> known = fields_of_row(*row); !known.empty()) {
        std::vector<ExprPtr> fields;
        RowCall call;
        for (std::size_t i = 0; i < known.size(); ++i) {
            fields.push_back(field_of(row->clone(), i, known[i].type, expr.location));
            call.names.push_back(known[i].name);
        }
        ExprPtr all =
            make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields), expr.location);
        all->payload = std::move(call);
        return all;
    }
    if (row->type.oid == type_oid::kRecord)
        return Error(SqlState::kFeatureNotSupported, "record type has not been registered")
            .at(expr.location);
    return error(SqlState::kWrongObjectType, "type {} is not composite",
                 format_type({row->type.oid}))
        .at(expr.location);
}

std::vector<Binder::RowField> Binder::fields_of_type(Oid type) const {
    std::vector<RowField> fields;
    if (type < kFirstUserOid) return fields;
    auto add = [&](const std::vector<ColumnDescriptor>& columns) {
        for (const ColumnDescriptor& column : columns)
            if (!column.dropped) fields.push_back({column.name, column.type});
    };
    if (const TypePtr composite = environment_.catalog.types().find(type))
        add(composite->attributes);
    else if (const RelationPtr relation = environment_.catalog.relation_of_type(type))
        add(relation->columns);
    return fields;
}

std::vector<Binder::RowField> Binder::fields_of_row(const Expr& record) const {
    std::vector<RowField> fields = fields_of_type(base_type(record.type).oid);
    if (!fields.empty()) return fields;
    if (record.kind == ExprKind::kFunction && record.call().function->routine) {
        for (const auto& [name, type] : record.call().function->routine->columns)
            fields.push_back(
                {std::string(name),
                 set_column_type(type, record.call().function->signature, record.children)});
    } else if (record.kind == ExprKind::kSetFunction) {
        const auto* function = record.get<const SetFunction*>();
        for (const auto& [name, type] : function->spec->columns)
            fields.push_back(
                {std::string(name), set_column_type(type, function->signature, record.children)});
    } else if (record.kind == ExprKind::kColumn) {
        if (auto known = row_fields_.find(record.column()); known != row_fields_.end())
            return known->second;
    } else if (record.kind == ExprKind::kSubquery &&
               record.get<SubqueryCall>().kind == SubqueryKind::kScalar) {
        const ColumnId column = record.get<SubqueryCall>().columns.front();
        if (auto known = row_fields_.find(column); known != row_fields_.end()) return known->second;
    } else if (record.kind == ExprKind::kRow) {
        const RowCall& call = record.get<RowCall>();
        for (std::size_t i = 0; i < call.names.size(); ++i)
            fields.push_back({call.names[i], record.children[i]->type});
    }
    return fields;
}

ExprPtr Binder::field_of(ExprPtr record, std::size_t position, Type type, int location) {
    std::vector<ExprPtr> child;
    child.push_back(std::move(record));
    ExprPtr field = make_expr(ExprKind::kField, type, std::move(child), location);
    field->payload = FieldRef{position};
    return field;
}

void Binder::remember_fields(const ProjectItem& target) {
    if (target.expr->type.oid != type_oid::kRecord) return;
    if (std::vector<RowField> fields = fields_of_row(*target.expr); !fields.empty())
        row_fields_[target.column.id] = std::move(fields);
}

Type set_column_type(Oid declared, const Signature& function,
                     const std::vector<ExprPtr>& arguments) {
    std::vector<Oid> actual;
    for (const ExprPtr& argument : arguments) actual.push_back(argument->type.oid);
    return {settled_type(declared, function.arguments, actual)};
}

Result<ExprPtr> Binder::select_field(ExprPtr row, std::string_view field, int location) {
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
    const std::vector<RowField> known = fields_of_row(*row);
    if (const auto found = std::ranges::find(known, field, &RowField::name); found != known.end())
        return field_of(std::move(row), static_cast<std::size_t>(found - known.begin()),
                        found->type, location);
    if (!known.empty() && row->type.oid != type_oid::kRecord)
        return error(SqlState::kUndefinedColumn, "column \"{}\" not found in data type {}", field,
                     format_type({row->type.oid}))
            .at(location);
    if (row->type.oid == type_oid::kRecord) {
        return error(SqlState::kUndefinedColumn,
                     "could not identify column \"{}\" in record data type", field)
            .at(location);
    }
    return error(SqlState::kWrongObjectType,
                 "column notation .{} applied to type {}, which is not a composite type", field,
                 format_type({row->type.oid}))
        .at(location);
}

/// t.f for f(t).
Result<ExprPtr> Binder::bind_computed_column(const ast::ColumnRef& ref, const Scope& scope) {
    const RoutineScope routines{environment_.catalog, environment_.search_path};
    if (routines.named("", ref.parts.back()).empty())
        return Error(SqlState::kUndefinedFunction, "no such function");
    ast::ColumnRef row = ref;
    row.parts = ref.parts.first(ref.parts.size() - 1);
    row.star = true;
    ast::FunctionArgument argument;
    argument.value = &row;
    ast::FunctionCall call;
    call.location = ref.location;
    call.name.parts = ref.parts.last(1);
    call.arguments = {&argument, 1};
    return bind_function(call, scope, ExprPlace::kWhere);
}

/// A row is NULL when all its fields are, and not NULL when none is.
Result<ExprPtr> Binder::bind_row_null_test(ExprPtr row, bool negated, int location) {
    std::vector<ExprPtr> parts;
    // A field that is a row is NULL only as a whole, which a test of its own would not ask.
    if (std::ranges::any_of(row->children, [](const ExprPtr& field) {
            return field->type.oid == type_oid::kRecord ||
                   type_info(base_type(field->type).oid).kind == 'c';
        })) {
        parts.push_back(std::move(row));
        return make_expr(negated ? ExprKind::kIsNotNull : ExprKind::kIsNull, {type_oid::kBool},
                         std::move(parts), location);
    }
    for (std::size_t i = 0; i < row->get<RowCall>().names.size(); ++i) {
        std::vector<ExprPtr> child;
        child.push_back(std::move(row->children[i]));
        parts.push_back(make_expr(negated ? ExprKind::kIsNotNull : ExprKind::kIsNull,
                                  {type_oid::kBool}, std::move(child), location));
    }
    if (parts.empty()) return make_constant(Value::boolean(true), location);
    if (parts.size() == 1) return std::move(parts.front());
    return make_expr(ExprKind::kAnd, {type_oid::kBool}, std::move(parts), location);
}

Result<ExprPtr> Binder::compare_rows(std::string_view name, std::vector<ExprPtr> left,
                                     std::vector<ExprPtr> right, int location) {
    if (left.size() != right.size())
        return error(SqlState::kSyntaxError, "unequal number of entries in row expressions")
            .at(location);
    if (left.empty())
        return error(SqlState::kFeatureNotSupported, "cannot compare rows of zero length")
            .at(location);
    auto compare = [&](std::string_view op, std::size_t i) {
        return make_operator(op, left[i]->clone(), right[i]->clone(), coercer_, location);
    };
    if (name == "=" || name == "<>") {
        std::vector<ExprPtr> parts;
        for (std::size_t i = 0; i < left.size(); ++i) parts.push_back(TRY(compare(name, i)));
        if (parts.size() == 1) return std::move(parts.front());
        return make_expr(name == "=" ? ExprKind::kAnd : ExprKind::kOr, {type_oid::kBool},
                         std::move(parts), location);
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
    // Decided by the first pair that is not equal; a NULL before it leaves the whole unknown.
    std::vector<ExprPtr> steps;
    for (std::size_t i = 0; i + 1 < left.size(); ++i) {
        steps.push_back(TRY(compare("<>", i)));
        steps.push_back(TRY(compare(strictly, i)));
    }
    ExprPtr result = TRY(compare(name, left.size() - 1));
    while (!steps.empty()) {
        ExprPtr strict = std::move(steps.back());
        steps.pop_back();
        ExprPtr differs = std::move(steps.back());
        steps.pop_back();
        std::vector<ExprPtr> unknown, branches;
        unknown.push_back(differs->clone());
        branches.push_back(
            make_expr(ExprKind::kIsNull, {type_oid::kBool}, std::move(unknown), location));
        branches.push_back(make_constant(Value::null({type_oid::kBool})));
        branches.push_back(std::move(differs));
        branches.push_back(std::move(strict));
        branches.push_back(std::move(result));
        result = make_expr(ExprKind::kCase, {type_oid::kBool}, std::move(branches), location);
    }
    if (left.size() == 1 || name.starts_with('~')) return result;
    // What the first pair says alone, in a form that an index serves.
    std::vector<ExprPtr> both;
    both.push_back(TRY(compare(name.starts_with('<') ? "<=" : ">=", 0)));
    both.push_back(std::move(result));
    return make_expr(ExprKind::kAnd, {type_oid::kBool}, std::move(both), location);
}

/// A query of several columns as one row value.
Result<ExprPtr> Binder::bind_row_of_query(const ast::SelectStatement& query, std::size_t columns,
                                          const Scope& scope, ExprPlace place, int location,
                                          std::vector<Type>& types) {
    if (recording_) return not_supported("a row compared with a subquery in a view", location);
    SelectOutput output = TRY(bind_inner_select(query, scope, place));
    if (output.columns.size() > columns)
        return error(SqlState::kSyntaxError, "subquery has too many columns").at(location);
    if (output.columns.size() < columns)
        return error(SqlState::kSyntaxError, "subquery has too few columns").at(location);
    std::vector<ExprPtr> fields;
    RowCall call;
    for (const OutputColumn& column : output.columns) {
        fields.push_back(make_column(column.id, column.type));
        call.names.push_back(column.name);
        types.push_back(column.type);
    }
    ExprPtr row = make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields));
    row->payload = std::move(call);
    auto project = std::make_unique<LogicalProject>();
    OutputColumn column = new_output("row", row->type);
    project->items.push_back({column, std::move(row)});
    project->children.push_back(std::move(output.plan));
    SubqueryCall subquery;
    subquery.columns.push_back(column.id);
    subquery.plan = std::shared_ptr<LogicalOp>(std::move(project));
    auto expr = std::make_unique<Expr>(ExprKind::kSubquery, Type{type_oid::kRecord}, location);
    expr->payload = std::move(subquery);
    return expr;
}

Result<ExprPtr> Binder::bind_row_sub_link_comparison(std::string_view name,
                                                     const ast::RowExpr& left,
                                                     const ast::SubLink& right, const Scope& scope,
                                                     ExprPlace place, int location) {
    std::vector<ExprPtr> first, second;
    for (const ast::Expr* field : left.fields)
        first.push_back(TRY(bind_expr(*field, scope, place)));
    std::vector<Type> types;
    ExprPtr row = TRY(bind_row_of_query(*right.query, first.size(), scope, place, location, types));
    for (std::size_t i = 0; i < types.size(); ++i) {
        std::vector<ExprPtr> child;
        child.push_back(row->clone());
        second.push_back(make_expr(ExprKind::kField, types[i], std::move(child), right.location));
        second.back()->payload = FieldRef{i};
    }
    return compare_rows(name, std::move(first), std::move(second), location);
}

}  // namespace aerolith
