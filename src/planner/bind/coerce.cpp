#include "planner/bind/coerce.h"

#include "functions/misc/planned_calls.h"
#include "functions/registry.h"
#include "planner/bind/context/symbols.h"
#include "planner/bind/parent_row.h"
#include "planner/bind/polymorphic.h"
#include "planner/logical/make.h"
#include "types/range/range_type_info.h"
#include "types/text/qualified_name.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

enum class Pathway { kNone, kRelabel, kFunction, kInOut, kElements, kAncestorRow };

struct CoercionPathway {
    Pathway pathway = Pathway::kNone;
    Oid function = kInvalidOid;
};

bool allowed(CastContext needed, CastContext context) {
    auto rank = [](CastContext c) {
        return c == CastContext::kImplicit ? 0 : c == CastContext::kAssignment ? 1 : 2;
    };
    return rank(needed) <= rank(context);
}

std::optional<CastSpec> cast_between(Oid from, Oid to, const Catalog& catalog, Symbols* symbols) {
    if (symbols) return symbols->find_cast(from, to);
    const CastSpec* cast = catalog.cast(from, to);
    return cast ? std::optional(*cast) : std::nullopt;
}

/// A stored tree records such a cast under this key, so that it outlives NO INHERIT, DETACH PARTITION and NOT OF.
std::string ancestor_cast_key(const Symbols& symbols, Oid from, Oid to) {
    return symbols.key(Symbols::Kind::kAncestorRow, {}, std::array{from, to});
}

/// PostgreSQL's find_coercion_pathway: the cast table, then I/O conversion to and from string
/// types.
CoercionPathway find_pathway(Oid from, Oid to, CastContext context, const Catalog& catalog,
                             Symbols* symbols = nullptr) {
    from = base_type({from}).oid;
    to = base_type({to}).oid;
    if (from == to) return {Pathway::kRelabel};
    if (const std::optional<CastSpec> cast = cast_between(from, to, catalog, symbols)) {
        if (!allowed(cast->context, context)) return {};
        switch (cast->method) {
            case CastMethod::kBinary:
                return {is_json_string_cast(from, to) ? Pathway::kInOut : Pathway::kRelabel};
            case CastMethod::kFunction:
                return {Pathway::kFunction, cast->function};
            case CastMethod::kInOut:
                return {Pathway::kInOut};
        }
    }
    const TypeInfo* source = find_type(from);
    const TypeInfo* target = find_type(to);
    if (!source || !target) return {};
    if (source->kind == 'c' && to == type_oid::kRecord) return {Pathway::kRelabel};
    if (source->kind == 'c' && target->kind == 'c' &&
        (is_row_of_descendant(from, to, catalog) ||
         (symbols && symbols->find(ancestor_cast_key(*symbols, from, to)) == to)))
        return {Pathway::kAncestorRow};
    // The fields of an anonymous record are known only at run time.
    if (from == type_oid::kRecord && target->kind == 'c') return {Pathway::kInOut};
    if (target->element == type_oid::kRecord && source->element &&
        type_info(source->element).kind == 'c')
        return {Pathway::kElements};
    if (target->kind == 'p' && to != type_oid::kCstring) return {};
    // Records and void have a text form, too.
    if (context != CastContext::kImplicit && target->category == 'S' && source->print)
        return {Pathway::kInOut};
    if (source->kind == 'p') return {};
    if (context == CastContext::kExplicit && source->category == 'S') return {Pathway::kInOut};
    auto is_true_array = [](const TypeInfo& info) {
        return info.element && type_info(info.element).array == info.oid;
    };
    // int2vector and oidvector can be cast to arrays, but not the reverse.
    bool from_elements = source->element != kInvalidOid && source->category == 'A';
    if (from_elements && is_true_array(*target)) {
        CoercionPathway element =
            find_pathway(source->element, target->element, context, catalog, symbols);
        if (element.pathway != Pathway::kNone) return {Pathway::kElements};
    }
    return {};
}

bool is_any_nonarray(Oid oid) {
    return oid == type_oid::kAnyNonArray || oid == type_oid::kAnyCompatibleNonArray;
}

bool is_domain(Oid oid) {
    const TypeInfo* info = oid < kFirstCatalogType ? nullptr : find_type(oid);
    return info && info->kind == 'd';
}

/// Returns whether the type has elements, fields or bounds of a domain type. Input functions do not check their constraints.
bool holds_domains(Oid oid) {
    const TypeInfo* info = oid < kFirstCatalogType ? nullptr : find_type(oid);
    if (!info || info->kind == 'd') return false;
    auto is_checked = [](Oid part) { return is_domain(part) || holds_domains(part); };
    if (info->category == 'A') return is_checked(info->element);
    if (const RangeTypeInfo* range = find_range_type(oid)) return is_checked(range->element);
    return info->kind == 'c' && std::ranges::any_of(row_type_fields(*info), [&](const auto& field) {
               return is_checked(field.type.oid);
           });
}

/// Converts a value of a domain's base type to the domain, checking the domain's constraints.
ExprPtr as_domain(ExprPtr value, Type domain, bool is_explicit) {
    const int location = value->location;
    const FunctionCall check{Registry::instance().scalar(kDomainValueFunction), nullptr, true,
                             !is_explicit};
    return make_function_call(check, {domain.oid},
                              expr_list(std::move(value), make_oid_constant(domain.oid)), location);
}

/// Turns a whole-row reference without a named type, such as that of a subquery, into ROW(a, b, ...), as PostgreSQL does
/// for a cast. An unmatched row of an outer join thus becomes a row of NULLs. Leaves a record variable unchanged.
void expand_anonymous_row(Expr& row, Symbols* symbols) {
    RowCall& call = row.get<RowCall>();
    if (call.alias.empty() ||
        (!row.children.empty() && row.children[0]->kind == ExprKind::kParameter))
        return;
    call.alias.clear();
    call.existence = -1;
    row.children.resize(call.names.size());
    if (symbols) symbols->note_columns(row);
}

/// The row of a check, policy or trigger condition has the type record, because partitions share the stored tree. To
/// become a value of the table's type, it must stay a whole row, which includes later columns. Puts its columns in the
/// order of `fields`. Returns false, and changes nothing, for another row or if a field is missing.
bool arrange_own_row(Expr& row, std::span<const RowTypeField> fields, const Symbols* symbols) {
    RowCall& call = row.get<RowCall>();
    if (!symbols || !symbols->is_own_row(call.alias) || call.existence >= 0) return false;
    std::vector<ExprPtr> arranged;
    for (const RowTypeField& field : fields) {
        const auto found = std::ranges::find(call.names, field.name);
        if (found == call.names.end()) return false;
        arranged.push_back(row.children.begin()[found - call.names.begin()]->clone());
    }
    row.children = std::move(arranged);
    call.names.resize(fields.size());
    return true;
}

/// Adapts a stored ROW(...) to the current definition of its type: removes dropped fields and adds NULL for new ones.
/// For `positions`, see Symbols::field_positions().
void adapt_to_current_fields(Expr& row, const std::vector<std::ptrdiff_t>& positions) {
    RowCall& call = row.get<RowCall>();
    // A record variable already has the current fields.
    if (positions.empty() || !call.alias.empty()) return;
    call.literals.resize(row.children.size());
    std::vector<ExprPtr> fields;
    std::vector<bool> literals;
    for (const std::ptrdiff_t position : positions) {
        const auto at = static_cast<std::size_t>(position);
        const bool is_given = at < row.children.size();
        fields.push_back(is_given ? std::move(row.children[at])
                                  : make_constant(Value::null({type_oid::kUnknown})));
        literals.push_back(is_given && call.literals[at]);
    }
    row.children = std::move(fields);
    call.literals = std::move(literals);
    call.names.resize(positions.size());
}

/// Returns whether the text of a regclass constant names the table that is being created.
bool names_new_table(std::string_view text, const CatalogScope& scope) {
    if (!scope.new_table) return false;
    const RelationDescriptor& table = *scope.new_table;
    const Result<std::vector<std::string>> parts = split_name(text, NameKind::kRelation, {});
    if (!parts.ok() || parts->back() != table.name) return false;
    if (parts->size() > 1)
        return parts->front() == scope.catalog.schema(table.schema)->name ||
               (table.temporary && parts->front() == "pg_temp");
    const auto first = std::ranges::find_if(scope.search_path, [&](Oid schema) {
        return schema == table.schema || scope.catalog.find_relation(schema, table.name);
    });
    return first != scope.search_path.end() && *first == table.schema;
}

}  // namespace

ExprPtr with_domain_checks(ExprPtr value) {
    const Type type = value->type;
    return is_domain(type.oid) || holds_domains(type.oid) ? as_domain(std::move(value), type, false)
                                                          : std::move(value);
}

bool is_binary_coercible(Oid from, Oid to, const Catalog& catalog) {
    return from == to || to == type_oid::kAny ||
           (!is_domain(to) &&
            find_pathway(from, to, CastContext::kImplicit, catalog).pathway == Pathway::kRelabel);
}

bool is_class_operand(Oid type, Oid declared, const Catalog& catalog) {
    const TypeInfo& base = type_info(base_type({type}).oid);
    if (type == declared || base.oid == declared) return true;
    switch (declared) {
        case type_oid::kAny:
        case type_oid::kAnyElement:
        case type_oid::kAnyCompatible:
            return true;
        case type_oid::kAnyArray:
        case type_oid::kAnyCompatibleArray:
            return base.is_array();
        case type_oid::kAnyNonArray:
        case type_oid::kAnyCompatibleNonArray:
            return !base.is_array();
        case type_oid::kRecord:
            return base.kind == 'c';
        case kAnyEnum:
            return base.kind == 'e';
        case kAnyRange:
        case kAnyCompatibleRange:
            return base.kind == 'r';
        case kAnyMultirange:
        case kAnyCompatibleMultirange:
            return base.kind == 'm';
        default:
            return is_binary_coercible(base.oid, declared, catalog);
    }
}

bool is_string_type(Oid oid) {
    const TypeInfo* info = find_type(oid);
    return info && info->category == 'S';
}

bool is_json_string_cast(Oid from, Oid to) {
    const auto is_json = [](Oid type) {
        return type == type_oid::kJson || type == type_oid::kJsonb;
    };
    return (is_json(from) && is_string_type(to)) || (is_json(to) && is_string_type(from));
}

Result<Oid> ParameterTypes::type_of(std::uint32_t index, int location) {
    if (index >= types_.size()) {
        if (!may_grow_ || index >= 65535) {
            return error(SqlState::kUndefinedParameter, "there is no parameter ${}", index + 1)
                .at(location);
        }
        types_.resize(index + 1, kInvalidOid);
    }
    if (types_[index] == kInvalidOid) types_[index] = type_oid::kUnknown;
    return types_[index];
}

std::vector<ast::FunctionArgument> ParameterTypes::without_void(
    ast::List<ast::FunctionArgument> arguments) const {
    std::vector<ast::FunctionArgument> kept;
    for (const ast::FunctionArgument& argument : arguments) {
        const auto* cast = argument.value->try_as<ast::TypeCast>();
        const bool is_void_cast = cast && cast->type->name.base() == "void";
        const auto* parameter =
            (is_void_cast ? cast->operand : argument.value)->try_as<ast::Param>();
        const auto index = static_cast<std::size_t>(parameter ? parameter->number - 1 : -1);
        if (index >= types_.size() || types_[index] != type_oid::kVoid) kept.push_back(argument);
    }
    return kept;
}

Status ParameterTypes::deduce(std::uint32_t index, Oid type, int location) {
    Oid& known = types_[index];
    if (known == type_oid::kUnknown || known == kInvalidOid) {
        known = type;
    } else if (known != type) {
        return error(SqlState::kAmbiguousParameter, "inconsistent types deduced for parameter ${}",
                     index + 1)
            .detail(fmt::format("{} versus {}", format_type({known}), format_type({type})))
            .at(location);
    }
    return {};
}

Result<std::vector<Oid>> ParameterTypes::finish() const {
    for (std::size_t i = 0; i < types_.size(); ++i) {
        if (types_[i] == type_oid::kUnknown || types_[i] == kInvalidOid) {
            return error(SqlState::kIndeterminateDatatype,
                         "could not determine data type of parameter ${}", i + 1);
        }
    }
    return types_;
}

Result<const ScalarFunction*> Coercer::use_function(Oid oid) const {
    const ScalarFunction* function = scope_.catalog.function(oid);
    if (!function)
        return error(SqlState::kUndefinedFunction, "function with OID {} does not exist", oid);
    TRY(scope_.use(*function));
    return function;
}

bool Coercer::can_coerce(Oid from, Oid to, CastContext context) const {
    if (from == to || to == type_oid::kAny || from == type_oid::kUnknown) return true;
    if (is_any_range(to)) return is_range_like(from, to);
    if (to == kAnyEnum) return type_info(from).kind == 'e';
    if (is_polymorphic(to)) {
        const bool is_array = type_info(from).category == 'A';
        return is_array ? !is_any_nonarray(to) : !is_any_array(to);
    }
    return find_pathway(from, to, context, scope_.catalog, scope_.symbols).pathway !=
           Pathway::kNone;
}

Result<ExprPtr> Coercer::coerce_unknown_constant(ExprPtr expr, Type to) const {
    int location = expr->location;
    if (expr->value().is_null()) return make_constant(Value::null(to), location);
    const TypeInfo& info = type_info(to.oid);
    if (!info.parse) {
        return error(SqlState::kFeatureNotSupported, "cannot accept a value of type {}", info.name)
            .at(location);
    }
    // The modifier is applied afterwards, so that its rules (assignment or explicit) are those of a
    // cast.
    Result<Value> value = read_literal(expr->value().as<std::string_view>(),
                                       {to.oid, to.oid == type_oid::kInterval ? to.typmod : -1});
    if (!value.ok()) return value.take_error().at(location);
    return make_constant(std::move(*value), location);
}

Result<Value> Coercer::read_literal(std::string_view text, Type type) const {
    Symbols* const symbols = scope_.symbols;
    if (symbols) {
        if (std::optional<Value> known = TRY(symbols->find_constant(text, type)))
            return std::move(*known);
    }
    Value value = TRY(parse_typed(text, type, eval_.format()));
    value.set_type({type.oid});
    if (symbols) symbols->note_constant(text, type, value);
    return value;
}

Result<std::optional<Value>> Coercer::read_relation_literal(std::string_view text) const {
    const Type regclass{type_oid::kRegclass};
    Symbols* const symbols = scope_.symbols;
    if (!symbols) return std::optional<Value>();
    std::optional<Value> known = TRY(symbols->find_constant(text, regclass));
    if (known || !(keep_form_ || symbols->is_recording())) return known;
    const Oid relation =
        names_new_table(text, scope_) ? scope_.new_table->oid : TRY(eval_.relation_oid(text));
    known = Value::of(regclass, static_cast<std::int32_t>(relation));
    symbols->note_constant(text, regclass, *known);
    return known;
}

Result<ExprPtr> Coercer::coerce(ExprPtr expr, Type to, CastContext context, int location) const {
    Oid from = expr->type.oid;
    if (location < 0) location = expr->location;
    bool is_explicit = context == CastContext::kExplicit;
    if (from == to.oid) return apply_typmod(std::move(expr), to, is_explicit);
    if (to.oid == type_oid::kAny || is_polymorphic(to.oid)) return expr;
    if (is_domain(to.oid)) {
        if (from == type_oid::kUnknown && expr->kind == ExprKind::kParameter) {
            TRY(parameters_.deduce(expr->get<ParameterRef>().index, to.oid, expr->location));
            expr->type = {to.oid};
        }
        ExprPtr value = TRY(coerce(std::move(expr), base_type(to), context, location));
        return as_domain(std::move(value), to, is_explicit);
    }
    if (expr->kind == ExprKind::kRow && from == type_oid::kRecord && type_info(to.oid).kind == 'c')
        return coerce_row(std::move(expr), to, context);
    if (expr->kind == ExprKind::kArray && type_info(from).element == type_oid::kRecord &&
        type_info(to.oid).is_array()) {
        const Oid element = type_info(to.oid).element;
        for (ExprPtr& part : expr->children) {
            const Type wanted = part->type.oid == from ? to : Type{element};
            part = TRY(coerce(std::move(part), wanted, context));
        }
        expr->type = to;
        return expr;
    }
    if (is_domain(from)) {
        const Type base = base_type(expr->type);
        expr = make_expr(ExprKind::kRelabel, base, expr_list(std::move(expr)), location, false);
        return coerce(std::move(expr), to, context, location);
    }
    if (from == type_oid::kUnknown && expr->is_constant()) {
        // A relation name needs a catalog lookup, so this cast becomes a function call on text.
        if (to.oid == type_oid::kRegclass) {
            if (expr->value().is_null()) return make_constant(Value::null(to), location);
            if (auto relation = TRY(read_relation_literal(expr->value().as<std::string_view>())))
                return make_constant(std::move(*relation), location);
            expr->payload = Value::text(expr->value().as<std::string_view>());
            expr->type = {type_oid::kText};
            from = type_oid::kText;
            context = CastContext::kExplicit;
        } else {
            ExprPtr constant = TRY(coerce_unknown_constant(std::move(expr), to));
            if (holds_domains(to.oid)) return as_domain(std::move(constant), to, is_explicit);
            return apply_typmod(std::move(constant), to, is_explicit);
        }
    }
    if (from == type_oid::kUnknown && expr->kind == ExprKind::kParameter) {
        TRY(parameters_.deduce(expr->get<ParameterRef>().index, to.oid, expr->location));
        expr->type = {to.oid};
        if (holds_domains(to.oid)) return as_domain(std::move(expr), to, is_explicit);
        return apply_typmod(std::move(expr), to, is_explicit);
    }
    CoercionPathway pathway =
        from == type_oid::kUnknown
            ? CoercionPathway{Pathway::kInOut}
            : find_pathway(from, to.oid, context, scope_.catalog, scope_.symbols);
    ExprPtr converted;
    std::vector<ExprPtr> child;
    child.push_back(std::move(expr));
    switch (pathway.pathway) {
        case Pathway::kNone:
            return error(SqlState::kCannotCoerce, "cannot cast type {} to {}", format_type({from}),
                         format_type({to.oid}))
                .at(location);
        case Pathway::kAncestorRow:
            if (scope_.symbols)
                scope_.symbols->note(ancestor_cast_key(*scope_.symbols, from, to.oid), to.oid);
            if (!keep_form_) return as_row_of_ancestor(std::move(child[0]), to.oid);
            [[fallthrough]];  // deparsed like any other cast
        case Pathway::kRelabel:
            converted = make_expr(ExprKind::kRelabel, {to.oid}, std::move(child), location);
            break;
        case Pathway::kInOut:
            converted =
                make_expr(ExprKind::kInOut, {to.oid}, std::move(child), location, is_explicit);
            if (holds_domains(to.oid)) return as_domain(std::move(converted), to, is_explicit);
            break;
        case Pathway::kElements: {
            // The type modifier applies to the elements.
            ExprPtr element =
                make_expr(ExprKind::kElement, {type_info(from).element}, {}, location);
            child.push_back(
                TRY(coerce(std::move(element), {type_info(to.oid).element, to.typmod}, context)));
            converted = make_expr(ExprKind::kArrayCast, to, std::move(child), location);
            break;
        }
        case Pathway::kFunction: {
            const ScalarFunction* function = TRY(use_function(pathway.function));
            if (scope_.symbols && function->routine) scope_.symbols->note_use({pathway.function});
            // Cast functions may also take the modifier and whether the cast is explicit.
            if (function->signature.arguments.size() >= 2)
                child.push_back(make_constant(Value::int4(to.typmod)));
            if (function->signature.arguments.size() >= 3)
                child.push_back(make_constant(Value::boolean(is_explicit)));
            converted = make_function_call({function, nullptr, true, !is_explicit}, {to.oid},
                                           std::move(child), location);
            break;
        }
    }
    if (pathway.pathway != Pathway::kFunction) converted->payload = is_explicit;
    return apply_typmod(std::move(converted), to, is_explicit);
}

/// Coerces ROW(...) to a composite type, field by field.
Result<ExprPtr> Coercer::coerce_row(ExprPtr row, Type to, CastContext context) const {
    const std::vector<RowTypeField> fields = row_type_fields(type_info(to.oid));
    RowCall& call = row->get<RowCall>();
    if (context != CastContext::kImplicit || !arrange_own_row(*row, fields, scope_.symbols))
        expand_anonymous_row(*row, scope_.symbols);
    if (scope_.symbols) adapt_to_current_fields(*row, scope_.symbols->field_positions(to.oid));
    auto cannot = [&](std::string detail) {
        return error(SqlState::kCannotCoerce, "cannot cast type record to {}",
                     format_type({to.oid}))
            .detail(std::move(detail))
            .at(row->location);
    };
    if (call.names.size() < fields.size()) return cannot("Input has too few columns.");
    if (call.names.size() > fields.size()) return cannot("Input has too many columns.");
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (i < call.literals.size() && call.literals[i])
            row->children[i]->type = {type_oid::kUnknown};
        const Oid from = row->children[i]->type.oid;
        if (!can_coerce(from, fields[i].type.oid, context))
            return cannot(fmt::format("Cannot cast type {} to {} in column {}.",
                                      format_type({from}), format_type({fields[i].type.oid}),
                                      i + 1));
        row->children[i] = TRY(coerce(std::move(row->children[i]), fields[i].type, context));
        call.names[i] = fields[i].name;
    }
    row->type = {to.oid};
    return row;
}

Result<ExprPtr> Coercer::apply_typmod(ExprPtr expr, Type to, bool is_explicit) const {
    if (to.typmod < 0 || expr->type.typmod == to.typmod) return expr;
    const TypeInfo& info = type_info(to.oid);
    if (!info.apply_typmod) {
        expr->type.typmod = to.typmod;
        return expr;
    }
    int location = expr->location;
    if (expr->is_null_constant()) return make_constant(Value::null(to), location);
    if (expr->is_constant() && !keep_form_)
        return make_constant(TRY(fit_to_typmod(expr->value().datum(), to, is_explicit)), location);
    return make_expr(ExprKind::kTypmod, to, expr_list(std::move(expr)), location, is_explicit);
}

Result<ExprPtr> Coercer::coerce_argument(ExprPtr expr, Oid to) const {
    // Keep the composite type: a function that takes `record` reads the current field names from it.
    if (to == type_oid::kRecord && type_info(base_type(expr->type).oid).kind == 'c') return expr;
    return coerce(std::move(expr), {to}, CastContext::kImplicit);
}

Result<ExprPtr> Coercer::coerce_clause(ExprPtr expr, Oid to, std::string_view construct) const {
    const Oid from = expr->type.oid;
    if (!can_coerce(from, to, CastContext::kAssignment) ||
        (to == type_oid::kBool && is_string_type(from))) {
        return error(SqlState::kDatatypeMismatch, "argument of {} must be type {}, not type {}",
                     construct, format_type({to}), format_type({from}))
            .at(expr->location);
    }
    return coerce(std::move(expr), {to}, CastContext::kAssignment);
}

Result<Oid> Coercer::common_type(std::span<const Expr* const> exprs,
                                 std::string_view context) const {
    Oid chosen = exprs.front()->type.oid;
    bool all_same = chosen != type_oid::kUnknown;
    for (const Expr* expr : exprs) all_same = all_same && expr->type.oid == chosen;
    if (all_same) return chosen;
    chosen = base_type({chosen}).oid;
    for (const Expr* expr : exprs.subspan(1)) {
        Oid next = base_type({expr->type.oid}).oid;
        if (next == type_oid::kUnknown || next == chosen) continue;
        if (chosen == type_oid::kUnknown) {
            chosen = next;
            continue;
        }
        const TypeInfo& chosen_info = type_info(chosen);
        const TypeInfo& next_info = type_info(next);
        if (next_info.category != chosen_info.category) {
            return error(SqlState::kDatatypeMismatch, "{} types {} and {} cannot be matched",
                         context, format_type({chosen}), format_type({next}))
                .at(expr->location);
        }
        if (!chosen_info.preferred && can_coerce(chosen, next, CastContext::kImplicit) &&
            !can_coerce(next, chosen, CastContext::kImplicit)) {
            chosen = next;
        }
    }
    return chosen == type_oid::kUnknown ? type_oid::kText : chosen;
}

Result<ExprPtr> Coercer::coerce_to_common(ExprPtr expr, Oid type, std::string_view context) const {
    Oid from = expr->type.oid;
    if (from == type) return expr;
    if (!can_coerce(from, type, CastContext::kImplicit)) {
        return error(SqlState::kCannotCoerce, "{} could not convert type {} to {}", context,
                     format_type({from}), format_type({type}))
            .at(expr->location);
    }
    return coerce(std::move(expr), {type}, CastContext::kImplicit);
}

Result<ExprPtr> Coercer::resolve_unknown(ExprPtr expr) const {
    if (expr->type.oid != type_oid::kUnknown) return expr;
    return coerce(std::move(expr), {type_oid::kText}, CastContext::kImplicit);
}

Result<ExprPtr> Coercer::resolve_unknown_literal(ExprPtr expr) const {
    return expr->kind == ExprKind::kParameter ? std::move(expr) : resolve_unknown(std::move(expr));
}

}  // namespace aerolith
