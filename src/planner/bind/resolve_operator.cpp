#include "functions/registry.h"
#include "planner/bind/context/symbols.h"
#include "planner/bind/resolve.h"
#include "types/range/range_type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

bool is_user_defined_operator(const OperatorSpec* spec) {
    return spec->oid >= kFirstUserOid;
}

/// Returns the recorded operator. Without one, returns the built-in operators and those that belong
/// to an extension's type.
std::vector<const OperatorSpec*> stored_operators(std::string_view name, Oid left, Oid right,
                                                  const Catalog& catalog, Oid known) {
    if (const auto user_defined = catalog.operators().find(known)) return {&user_defined->spec};
    const auto built_in = Registry::instance().operators(name);
    std::vector<const OperatorSpec*> specs(built_in.begin(), built_in.end());
    if (known != kInvalidOid) {
        std::erase_if(specs, [&](const OperatorSpec* spec) { return spec->oid != known; });
        return specs;
    }
    const TypePtr type = catalog.types().find(base_type({left}).oid);
    if (!type || type->kind != 'b' || base_type({right}).oid != type->oid) return specs;
    for (const auto& own : catalog.operators().named(type->schema, name))
        if (own->spec.left == type->oid && own->spec.right == type->oid)
            specs.push_back(&own->spec);
    return specs;
}

/// Returns the visible operators with this name and the right number of operands.
std::vector<const OperatorSpec*> operators_named(std::string_view name, Oid left, Oid right,
                                                 const CatalogScope& scope, OperatorUse use,
                                                 const std::string& key) {
    const std::size_t dot = name.rfind('.');
    const std::string_view schema = dot == name.npos ? std::string_view() : name.substr(0, dot);
    std::vector<Oid> path;
    if (!scope.catalog.operators().empty()) path = scope.search_path;
    if (use == OperatorUse::kImplied && !path.empty())
        for (Oid operand : {left, right})
            if (const TypePtr type = scope.catalog.types().find(base_type({operand}).oid);
                type && type->kind == 'b')
                path.push_back(type->schema);
    std::vector<const OperatorSpec*> specs =
        scope.symbols && scope.symbols->is_replaying()
            ? stored_operators(name.substr(dot + 1), left, right, scope.catalog,
                               scope.symbols->find(key))
            : RoutineScope{scope.catalog, path}.operators(schema, name.substr(dot + 1));
    std::erase_if(specs, [&](const OperatorSpec* spec) {
        return (spec->left == kInvalidOid) != (left == kInvalidOid);
    });
    return specs;
}

/// Returns the built-in operator that `function` implements, or null.
const OperatorSpec* built_in_operator_of(Oid function) {
    const std::span<const OperatorSpec> all = Registry::instance().all_operators();
    const auto found = std::ranges::find(all, function, &OperatorSpec::function);
    return found == all.end() ? nullptr : &*found;
}

/// Returns the operator's function if it returns a set, and otherwise null.
const SetFunction* set_function_of(const OperatorSpec& op, const Catalog& catalog) {
    if (!is_user_defined_operator(&op)) return nullptr;
    const RoutinePtr routine = catalog.routines().find(op.function);
    if (routine) return routine->descriptor.returns_set ? &routine->set : nullptr;
    return catalog.function(op.function) ? nullptr : Registry::instance().set(op.function);
}

}  // namespace

std::string operator_text(const ast::ObjectName& name) {
    if (!name.qualified()) return std::string(name.base());
    return fmt::format("{}.{}", name.parts[name.parts.size() - 2], name.base());
}

std::vector<const OperatorSpec*> RoutineScope::operators(std::string_view schema,
                                                         std::string_view name) const {
    const std::span<const OperatorSpec* const> built_in = Registry::instance().operators(name);
    if ((schema.empty() || schema == "pg_catalog") && catalog.operators().empty())
        return {built_in.begin(), built_in.end()};
    std::vector<const OperatorSpec*> all;
    auto add = [&](const OperatorSpec* spec) {
        const bool hidden = std::ranges::any_of(all, [&](const OperatorSpec* earlier) {
            return earlier->left == spec->left && earlier->right == spec->right;
        });
        if (!hidden) all.push_back(spec);
    };
    auto add_schema = [&](Oid oid) {
        if (oid == kPgCatalogSchema && all.empty())
            all.assign(built_in.begin(), built_in.end());
        else if (oid == kPgCatalogSchema)
            std::ranges::for_each(built_in, add);
        for (const auto& own : catalog.operators().named(oid, name)) add(&own->spec);
    };
    if (!schema.empty() && schema != "pg_temp") {
        if (const SchemaDescriptor* found = catalog.find_schema(schema)) add_schema(found->oid);
        return all;
    }
    if (schema.empty() && std::ranges::count(search_path, kPgCatalogSchema) == 0)
        add_schema(kPgCatalogSchema);
    for (Oid oid : search_path) {
        const SchemaDescriptor* place = catalog.schema(oid);
        if (place && place->name.starts_with(kTemporarySchema) != schema.empty()) add_schema(oid);
    }
    return all;
}

Result<ResolvedScalar> resolve_operator(std::string_view name, Oid left, Oid right,
                                        const Coercer& coercer, int location, OperatorUse use) {
    Symbols* const symbols = coercer.scope().symbols;
    // Explicit and implied uses search different schemas, so they need different keys.
    const std::array<std::string_view, 2> symbol{name, use == OperatorUse::kImplied ? "i" : ""};
    const std::string key =
        symbols ? symbols->key(Symbols::Kind::kOperator, symbol, std::array{left, right}) : "";
    const std::vector<const OperatorSpec*> specs =
        operators_named(name, left, right, coercer.scope(), use, key);
    const bool has_own = std::ranges::any_of(specs, is_user_defined_operator);
    const bool prefix = left == kInvalidOid;
    // An operator defined on a domain takes precedence over those of its base type.
    const OperatorSpec* chosen = nullptr;
    if (has_own)
        for (const OperatorSpec* spec : specs)
            if (spec->left == (left == type_oid::kUnknown ? right : left) &&
                spec->right == (right == type_oid::kUnknown ? left : right))
                chosen = spec;
    // All composite types use the operators of `record`, except as the elements of a range.
    const bool keeps_rows = has_own || find_range_type(base_type({left}).oid) ||
                            find_range_type(base_type({right}).oid);
    const auto plain = [&](Oid type) {
        const Oid base = base_type({type}).oid;
        const TypeInfo* info = base < kFirstCatalogType || keeps_rows ? nullptr : find_type(base);
        return info && info->kind == 'c' ? type_oid::kRecord : base;
    };
    left = plain(left);
    right = plain(right);
    const std::vector<Oid> actual = prefix ? std::vector{right} : std::vector{left, right};
    auto declared_of = [&](const OperatorSpec& spec) {
        return prefix ? std::vector{spec.right} : std::vector{spec.left, spec.right};
    };
    // If one operand is an untyped literal, first assume that it has the other operand's type.
    std::vector<Oid> guess = actual;
    if (!prefix && left == type_oid::kUnknown && right != type_oid::kUnknown) guess[0] = right;
    if (!prefix && right == type_oid::kUnknown && left != type_oid::kUnknown) guess[1] = left;
    for (const OperatorSpec* spec : specs) {
        if (!chosen && declared_of(*spec) == guess) chosen = spec;
    }
    if (!chosen) {
        std::vector<CandidateSignature> candidates;
        for (std::size_t i = 0; i < specs.size(); ++i) {
            std::vector<Oid> declared = declared_of(*specs[i]);
            Oid result = specs[i]->result;
            std::vector<Oid> settled = declared;
            bool has_unknown = std::ranges::find(actual, type_oid::kUnknown) != actual.end();
            if (!has_unknown && !resolve_polymorphic(settled, result, actual)) continue;
            candidates.push_back({std::move(declared), i});
        }
        candidates = select_candidates(std::move(candidates), actual, coercer);
        std::string text =
            prefix ? fmt::format("{} {}", name, format_type({right}))
                   : fmt::format("{} {} {}", format_type({left}), name, format_type({right}));
        if (candidates.empty()) {
            return error(SqlState::kUndefinedFunction, "operator does not exist: {}", text)
                .hint(prefix ? "No operator matches the given name and argument type. You might "
                               "need to add an explicit type cast."
                             : "No operator matches the given name and argument types. You might "
                               "need to add explicit type casts.")
                .at(location);
        }
        if (candidates.size() > 1) {
            return error(SqlState::kAmbiguousFunction, "operator is not unique: {}", text)
                .hint(
                    "Could not choose a best candidate operator. You might need to add explicit "
                    "type casts.")
                .at(location);
        }
        chosen = specs[candidates.front().index];
    }
    if (symbols) {
        symbols->note(key, chosen->oid);
        if (is_user_defined_operator(chosen)) symbols->note_use({chosen->oid});
    }
    ResolvedScalar resolved;
    resolved.op = !is_user_defined_operator(chosen) || coercer.keeps_form()
                      ? chosen
                      : built_in_operator_of(chosen->function);
    if (!set_function_of(*chosen, coercer.scope().catalog))
        resolved.function = TRY(coercer.use_function(chosen->function));
    else if (use == OperatorUse::kStandalone)
        resolved.op = chosen;
    else if (use == OperatorUse::kWritten)
        return Error(SqlState::kWrongObjectType,
                     "op ANY/ALL (array) requires operator not to return a set")
            .at(location);
    else
        return error(SqlState::kDatatypeMismatch, "operator {} must not return a set", name)
            .at(location);
    resolved.argument_types = declared_of(*chosen);
    resolved.result = chosen->result;
    if (!resolve_polymorphic(resolved.argument_types, resolved.result, actual)) {
        return error(SqlState::kDatatypeMismatch,
                     "could not determine polymorphic type because input has type unknown")
            .at(location);
    }
    if (use == OperatorUse::kImplied && is_user_defined_operator(chosen) &&
        resolved.result != type_oid::kBool)
        return error(SqlState::kDatatypeMismatch,
                     "operator {} must return type boolean, not type {}", name,
                     format_type({resolved.result}))
            .at(location);
    return resolved;
}

Result<ExprPtr> make_operator(std::string_view name, ExprPtr left, ExprPtr right,
                              const Coercer& coercer, int location, OperatorUse use) {
    ResolvedScalar resolved = TRY(resolve_operator(name, left ? left->type.oid : kInvalidOid,
                                                   right->type.oid, coercer, location, use));
    std::vector<ExprPtr> children;
    if (left)
        children.push_back(
            TRY(coercer.coerce_argument(std::move(left), resolved.argument_types.front())));
    children.push_back(
        TRY(coercer.coerce_argument(std::move(right), resolved.argument_types.back())));
    if (!resolved.function)
        return make_expr(ExprKind::kSetFunction, {resolved.result}, std::move(children), location,
                         set_function_of(*resolved.op, coercer.scope().catalog));
    return make_function_call({resolved.function, resolved.op}, {resolved.result},
                              std::move(children), location);
}

}  // namespace aerolith
