#include "planner/bind/resolve.h"

#include "functions/registry.h"
#include "planner/bind/call/named_notation.h"
#include "planner/bind/context/symbols.h"
#include "planner/bind/function_alias.h"
#include "planner/bind/polymorphic.h"
#include "planner/logical/make.h"
#include "types/range/range_type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

struct FunctionCandidate {
    ResolvedCall call;
    const Signature* signature;
    Oid schema = kPgCatalogSchema;
    const Routine* routine = nullptr;
};

template <class Function>
void add_candidates(const auto& functions, CallKind kind, const Function* ResolvedCall::*field,
                    std::string_view schema, std::vector<FunctionCandidate>& out) {
    for (const Function* function : functions) {
        if (function->signature.schema != schema) continue;
        out.push_back({{kind}, &function->signature});
        out.back().call.*field = function;
    }
}

ResolvedCall call_of(const Routine& routine) {
    ResolvedCall call;
    if (routine.descriptor.aggregate) {
        call.kind = CallKind::kAggregate;
        call.aggregate = &routine.aggregate;
    } else if (routine.descriptor.kind == 'w') {
        call.kind = CallKind::kWindow;
        call.scalar = &routine.scalar;  // for its parameter names, defaults and privileges
        call.window = aliased_window_function(routine.descriptor);
    } else if (routine.descriptor.returns_set) {
        call.kind = CallKind::kSet;
        call.set = &routine.set;
    } else {
        call.scalar = &routine.scalar;
    }
    return call;
}

/// Expands the declared argument types to `count` arguments, allowing for VARIADIC and defaults. Returns false if the
/// function cannot take that many.
bool expand(const Signature& signature, std::size_t count, bool variadic_call,
            CandidateSignature& out, ResolvedCall& call) {
    const std::vector<Oid>& declared = signature.arguments;
    if (signature.variadic_element != kInvalidOid && !variadic_call && count >= declared.size()) {
        std::size_t fixed = declared.size() - 1;
        out.arguments.assign(declared.begin(),
                             declared.begin() + static_cast<std::ptrdiff_t>(fixed));
        out.arguments.resize(count, signature.variadic_element);
        call.variadic_from =
            signature.variadic_element == type_oid::kAny ? -1 : static_cast<int>(fixed);
        call.variadic_element = signature.variadic_element;
        return true;
    }
    if (count > declared.size() || count + signature.defaults < declared.size()) return false;
    out.arguments.assign(declared.begin(), declared.begin() + static_cast<std::ptrdiff_t>(count));
    return true;
}

/// Lists the declared types in the order of the arguments `names`. Returns false if the names do not fit.
bool expand_named(FunctionCandidate& function, std::span<const std::string_view> names,
                  bool variadic_call, CandidateSignature& out) {
    const Signature& signature = *function.signature;
    // The elements of a variadic parameter have no names.
    if (signature.variadic_element != kInvalidOid && !variadic_call) return false;
    auto positions = match_argument_names(names, function.call.oid(), signature, function.routine);
    if (!positions) return false;
    for (std::size_t position : *positions) out.arguments.push_back(signature.arguments[position]);
    function.call.names.assign(names.begin(), names.end());
    function.call.positions = std::move(*positions);
    return true;
}

std::vector<CandidateSignature> fitting_candidates(std::vector<FunctionCandidate>& all,
                                                   std::size_t count,
                                                   std::span<const std::string_view> names,
                                                   bool variadic_call) {
    std::vector<CandidateSignature> fitting;
    for (std::size_t i = 0; i < all.size(); ++i) {
        CandidateSignature candidate;
        candidate.index = i;
        if (names.empty() ? expand(*all[i].signature, count, variadic_call, candidate, all[i].call)
                          : expand_named(all[i], names, variadic_call, candidate))
            fitting.push_back(std::move(candidate));
    }
    return fitting;
}

Error function_missing(std::string_view noun, std::string_view call, int location) {
    return error(SqlState::kUndefinedFunction, "{} {} does not exist", noun, call)
        .hint(fmt::format("No {} matches the given name and argument types. You might need to add "
                          "explicit type casts.",
                          noun))
        .at(location);
}

Error function_ambiguous(std::string_view noun, std::string_view call, int location) {
    return error(SqlState::kAmbiguousFunction, "{} {} is not unique", noun, call)
        .hint(fmt::format(
            "Could not choose a best candidate {}. You might need to add explicit type casts.",
            noun))
        .at(location);
}

/// Removes hidden candidates. Among candidates with the same argument types, the one in the earliest schema wins, and
/// within a schema a non-variadic one wins.
void drop_hidden(std::vector<CandidateSignature>& fitting,
                 const std::vector<FunctionCandidate>& all, std::span<const Oid> search_path) {
    auto gathers = [](const FunctionCandidate& one) { return one.call.variadic_from >= 0; };
    if (all.empty() || (!all.back().routine && std::ranges::none_of(all, gathers))) return;
    auto rank = [&](const CandidateSignature& candidate) {
        const FunctionCandidate& function = all[candidate.index];
        return std::pair(std::ranges::find(search_path, function.schema) - search_path.begin(),
                         function.call.variadic_from >= 0);
    };
    const std::vector<CandidateSignature> others = fitting;
    std::erase_if(fitting, [&](const CandidateSignature& candidate) {
        return std::ranges::any_of(others, [&](const CandidateSignature& other) {
            return other.arguments == candidate.arguments && rank(other) < rank(candidate);
        });
    });
}

/// Resolves a pseudo-type to a domain instead of its base type where the function can observe the difference: in a
/// user-defined function, when the base type is composite, or when the result is an array of that type.
void keep_domains(std::vector<Oid> declared, const FunctionCandidate& function,
                  const std::vector<Oid>& written, std::vector<Oid>& actual) {
    if (written == actual) return;
    const bool is_own = function.call.routine() != nullptr;
    std::vector<Oid> kept = actual;
    const bool builds_array = is_any_array(function.signature->result);
    for (std::size_t i = 0; i < kept.size(); ++i) {
        const bool is_element = declared[i] == type_oid::kAnyElement ||
                                declared[i] == type_oid::kAnyNonArray ||
                                declared[i] == type_oid::kAnyCompatible;
        if (is_element && (is_own || builds_array || type_info(actual[i]).kind == 'c'))
            kept[i] = written[i];
    }
    if (Oid result = function.signature->result; resolve_polymorphic(declared, result, kept))
        actual = kept;
}

Status resolve_call_types(ResolvedCall& call, CandidateSignature chosen, const Signature& signature,
                          std::span<const Oid> actual, std::string_view noun, std::string_view name,
                          int location) {
    call.argument_types = std::move(chosen.arguments);
    call.result = signature.result;
    call.has_polymorphic_default =
        signature.defaults > 0 && std::ranges::count_if(signature.arguments, is_polymorphic) >
                                      std::ranges::count_if(call.argument_types, is_polymorphic);
    const bool is_resolved = resolve_polymorphic(call.argument_types, call.result, actual);
    if (call.has_polymorphic_default) {
        call.argument_types.assign(actual.begin(), actual.end());
    } else if (!is_resolved) {
        for (std::size_t i = 0; i < std::min(actual.size(), signature.arguments.size()); ++i) {
            const Oid declared = signature.arguments[call.position_of(i)];
            if (actual[i] == type_oid::kUnknown &&
                (declared == kAnyCompatibleRange || declared == kAnyCompatibleMultirange))
                return error(
                    SqlState::kDatatypeMismatch,
                    "could not determine polymorphic type {} because input has type unknown",
                    format_type({declared}));
        }
        for (Oid type : actual) {
            if (type == type_oid::kUnknown) {
                return error(SqlState::kDatatypeMismatch,
                             "could not determine polymorphic type because input has type unknown");
            }
        }
        return function_missing(noun, call_signature_text("", name, actual, call.names), location);
    }
    if (call.variadic_from >= 0) {
        call.variadic_element = call.argument_types[static_cast<std::size_t>(call.variadic_from)];
    }
    return {};
}

/// Returns the routines of RoutineScope::named(), including the hidden ones. Which of them a call can see depends on
/// their parameter names and defaults.
std::vector<RoutinePtr> routines_including_hidden(const RoutineScope& scope,
                                                  std::string_view schema, std::string_view name) {
    const Catalog& catalog = scope.catalog;
    if (catalog.routines().empty()) return {};
    if (!schema.empty() && schema != "pg_temp") {
        const SchemaDescriptor* found = catalog.find_schema(schema);
        return found ? catalog.routines().named(found->oid, name) : std::vector<RoutinePtr>();
    }
    std::vector<RoutinePtr> all;
    for (Oid oid : scope.search_path) {
        // Any user can create a temporary function, so only a call qualified with pg_temp finds one.
        const SchemaDescriptor* place = catalog.schema(oid);
        if (!place || place->name.starts_with(kTemporarySchema) == schema.empty()) continue;
        for (RoutinePtr& routine : catalog.routines().named(oid, name))
            if (std::ranges::count(all, routine) == 0) all.push_back(std::move(routine));
    }
    return all;
}

/// Returns the built-in functions with this name, followed by `user_defined`.
std::vector<FunctionCandidate> function_candidates(std::string_view schema, std::string_view name,
                                                   std::span<const RoutinePtr> user_defined) {
    const Registry& registry = Registry::instance();
    std::vector<FunctionCandidate> all;
    const std::string_view within = schema == "pg_catalog" ? std::string_view() : schema;
    add_candidates(registry.scalars(name), CallKind::kScalar, &ResolvedCall::scalar, within, all);
    add_candidates(registry.aggregates(name), CallKind::kAggregate, &ResolvedCall::aggregate,
                   within, all);
    add_candidates(registry.sets(name), CallKind::kSet, &ResolvedCall::set, within, all);
    add_candidates(registry.windows(name), CallKind::kWindow, &ResolvedCall::window, within, all);
    for (const RoutinePtr& routine : user_defined)
        all.push_back({call_of(*routine), &routine->scalar.signature, routine->descriptor.schema,
                       routine.get()});
    return all;
}

}  // namespace

std::vector<RoutinePtr> RoutineScope::named(std::string_view schema, std::string_view name) const {
    std::vector<RoutinePtr> visible;
    for (RoutinePtr& routine : routines_including_hidden(*this, schema, name)) {
        // A routine in an earlier schema hides those with the same argument types.
        const bool hidden = std::ranges::any_of(visible, [&](const RoutinePtr& earlier) {
            return earlier->descriptor.schema != routine->descriptor.schema &&
                   earlier->scalar.signature.arguments == routine->scalar.signature.arguments;
        });
        if (!hidden) visible.push_back(std::move(routine));
    }
    return visible;
}

bool RoutineScope::finds(const Routine& routine, const std::vector<Oid>& types,
                         std::span<const std::string_view> names, bool variadic_call) const {
    const std::string& name = routine.descriptor.name;
    const std::vector<RoutinePtr> user_defined = routines_including_hidden(*this, {}, name);
    std::vector<FunctionCandidate> all = function_candidates({}, name, user_defined);
    std::vector<CandidateSignature> fitting =
        fitting_candidates(all, types.size(), names, variadic_call);
    drop_hidden(fitting, all, search_path);
    const bool has_exact = std::ranges::count(fitting, types, &CandidateSignature::arguments) > 0;
    // Without an exact match, qualifying the name can only exclude the candidates of other schemas.
    std::erase_if(fitting, [&](const CandidateSignature& candidate) {
        if (has_exact) return candidate.arguments != types;
        const FunctionCandidate& other = all[candidate.index];
        return other.schema == routine.descriptor.schema &&
               other.call.oid() != routine.descriptor.oid;
    });
    return fitting.size() == 1 && all[fitting.front().index].call.oid() == routine.descriptor.oid;
}

Result<ResolvedCall> resolve_function(std::string_view schema, std::string_view name,
                                      std::span<const ExprPtr> arguments, bool variadic_call,
                                      const Coercer& coercer, int location,
                                      const RoutineScope* routines,
                                      std::span<const std::string_view> names) {
    const std::vector<Oid> written = type_oids_of(arguments);
    std::vector<Oid> actual;
    for (const ExprPtr& argument : arguments) actual.push_back(base_type(argument->type).oid);
    Symbols* const symbols = routines ? coercer.scope().symbols : nullptr;
    std::string key;
    if (symbols && symbols->is_active()) {
        std::vector<std::string_view> parts{schema, name, variadic_call ? "v" : ""};
        for (std::string_view argument : names) parts.push_back(argument);
        key = symbols->key(Symbols::Kind::kFunction, parts, written);
    }
    std::vector<RoutinePtr> user_defined;
    const Oid known = symbols ? symbols->find(key) : kInvalidOid;
    if (known) {
        if (RoutinePtr routine = routines->catalog.routines().find(known))
            user_defined.push_back(std::move(routine));
    } else if (routines && !(symbols && symbols->is_replaying())) {
        user_defined = routines_including_hidden(*routines, schema, name);
    }
    std::vector<FunctionCandidate> all = function_candidates(schema, name, user_defined);
    if (known)
        std::erase_if(all, [&](const FunctionCandidate& one) {
            return !one.routine && one.call.oid() != known;
        });
    std::vector<CandidateSignature> fitting =
        fitting_candidates(all, actual.size(), names, variadic_call);
    if (routines) drop_hidden(fitting, all, routines->search_path);
    const std::string_view noun = routines ? routines->noun : "function";
    auto call_text = [&] { return call_signature_text(schema, name, actual, names); };
    auto finish = [&](CandidateSignature& chosen) -> Result<ResolvedCall> {
        FunctionCandidate& candidate = all[chosen.index];
        // As in PostgreSQL, the argument marked VARIADIC must be written at its parameter's position.
        if (variadic_call && !names.empty() && candidate.call.positions.back() + 1 != names.size())
            return function_missing(noun, call_text(), location);
        keep_domains(chosen.arguments, candidate, written, actual);
        TRY(resolve_call_types(candidate.call, std::move(chosen), *candidate.signature, actual,
                               noun, name, location));
        if (symbols) symbols->note(key, candidate.call.oid());
        return candidate.call;
    };
    for (const std::vector<Oid>* types : {&written, &std::as_const(actual)}) {
        const auto exact = std::ranges::find(fitting, *types, &CandidateSignature::arguments);
        if (exact == fitting.end()) continue;
        if (all[exact->index].schema != kPgCatalogSchema &&
            std::ranges::count(fitting, *types, &CandidateSignature::arguments) > 1)
            return function_ambiguous(noun, call_text(), location);
        return finish(*exact);
    }
    // Discard candidates whose polymorphic types are inconsistent.
    std::erase_if(fitting, [&](const CandidateSignature& candidate) {
        std::vector<Oid> declared = candidate.arguments;
        Oid result = all[candidate.index].signature->result;
        bool has_unknown = std::ranges::find(actual, type_oid::kUnknown) != actual.end();
        return !has_unknown && !resolve_polymorphic(declared, result, actual);
    });
    std::vector<CandidateSignature> left = select_candidates(std::move(fitting), actual, coercer);
    if (left.empty()) return function_missing(noun, call_text(), location);
    if (left.size() > 1) {
        // Prefer plain signatures to expanded variadic ones.
        std::erase_if(left, [&](const CandidateSignature& candidate) {
            return all[candidate.index].call.variadic_from >= 0 && left.size() > 1;
        });
    }
    if (left.size() != 1) return function_ambiguous(noun, call_text(), location);
    return finish(left.front());
}

Type set_column_type(Oid declared, const Signature& function,
                     const std::vector<ExprPtr>& arguments) {
    return {resolved_polymorphic_type(declared, function.arguments, type_oids_of(arguments))};
}

}  // namespace aerolith
