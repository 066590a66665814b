#include "functions/registry.h"

#include <map>
#include <unordered_map>

#include "common/assert.h"
#include "common/name_list.h"
#include "functions/families.h"
#include "functions/function.h"
#include "functions/json/path/language.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

const std::map<std::string_view, const TypeInfo*>& types_by_sql_name() {
    static const auto* names = [] {
        auto* map = new std::map<std::string_view, const TypeInfo*>;
        for (const TypeInfo* type : all_types()) {
            map->try_emplace(type->sql_name, type);
            map->try_emplace(type->name, type);
        }
        return map;
    }();
    return *names;
}

Oid named_type(std::string_view name) {
    auto found = types_by_sql_name().find(name);
    if (found == types_by_sql_name().end()) {
        fmt::print(stderr, "unknown type in a signature: {}\n", name);
        UNREACHABLE();
    }
    return found->second->oid;
}

void parse_argument(std::string_view text, Signature& signature) {
    if (std::size_t equals = text.find('='); equals != text.npos) {
        ++signature.defaults;
        text = trim_spaces(text.substr(0, equals));
    }
    bool variadic = text.starts_with("variadic ");
    if (variadic) text = trim_spaces(text.substr(9));
    Oid type = named_type(text);
    if (variadic) {
        bool any = type == type_oid::kAny;
        Oid element = type_info(type).element;
        if (type == type_oid::kAnyArray) element = type_oid::kAnyElement;
        if (type == type_oid::kAnyCompatibleArray) element = type_oid::kAnyCompatible;
        signature.variadic_element = any ? type_oid::kAny : element;
    }
    signature.arguments.push_back(type);
}

/// Parses a signature such as "name(integer, variadic text[]) -> setof text". Types are given by SQL name ("double
/// precision", "integer[]") or by pg_type name ("timestamptz"). Signatures are compile-time constants, so an invalid
/// one aborts the process. The result points into `text`.
Signature parse_signature(std::string_view text) {
    Signature signature;
    std::size_t open = text.find('('), arrow = text.find(") -> ");
    ASSERT(open != text.npos && arrow != text.npos);
    signature.name = text.substr(0, open);
    if (std::size_t dot = signature.name.find('.'); dot != signature.name.npos) {
        signature.schema = signature.name.substr(0, dot);
        signature.name.remove_prefix(dot + 1);
    }
    for (const std::string_view argument : split_names(text.substr(open + 1, arrow - open - 1)))
        parse_argument(argument, signature);
    std::string_view result = text.substr(arrow + 5);
    signature.returns_set = result.starts_with("setof ");
    if (signature.returns_set) result.remove_prefix(6);
    signature.result = named_type(result);
    return signature;
}

using Kind = OperatorSpec::Kind;
using enum OperatorSpec::Kind;
using enum CastContext;
using enum CastMethod;

constexpr OperatorSpec kOperatorFacts[] = {
#define OPERATOR(oid, name, left, right, result, function, commutator, negator, kind) \
    {oid, name, left, right, result, function, commutator, negator, kind},
#include "postgresql/operators.def"
#undef OPERATOR
};

constexpr CastSpec kCastFacts[] = {
#define CAST(source, target, context, method, function) {source, target, context, method, function},
#include "postgresql/casts.def"
#undef CAST
    // Added by PostgreSQL 18; the functions are in text/binary_list.cpp.
    {type_oid::kInt2, type_oid::kBytea, kExplicit, kFunction, 15837},
    {type_oid::kInt4, type_oid::kBytea, kExplicit, kFunction, 15838},
    {type_oid::kInt8, type_oid::kBytea, kExplicit, kFunction, 15839},
    {type_oid::kBytea, type_oid::kInt2, kExplicit, kFunction, 15840},
    {type_oid::kBytea, type_oid::kInt4, kExplicit, kFunction, 15841},
    {type_oid::kBytea, type_oid::kInt8, kExplicit, kFunction, 15842},
};

std::uint64_t pair_of(Oid left, Oid right) {
    return std::uint64_t{left} << 32 | right;
}

template <class T>
using FunctionsByName = std::map<std::string_view, std::vector<const T*>>;

template <class T>
std::span<const T* const> named(const FunctionsByName<T>& map, std::string_view name) {
    auto found = map.find(name);
    if (found == map.end()) return {};
    return found->second;
}

}  // namespace

struct Registry::Tables {
    std::vector<ScalarFunction> scalars;
    std::vector<AggregateFunction> aggregates;
    std::vector<SetFunction> sets;
    std::vector<SetFunction> single_rows;  // see row_of_function()
    std::vector<WindowFunction> windows;
    std::vector<OperatorSpec> operators;
    std::vector<CastSpec> casts;

    FunctionsByName<ScalarFunction> scalars_by_name;
    FunctionsByName<AggregateFunction> aggregates_by_name;
    FunctionsByName<SetFunction> sets_by_name;
    FunctionsByName<WindowFunction> windows_by_name;
    FunctionsByName<OperatorSpec> operators_by_name;
    std::unordered_map<Oid, const ScalarFunction*> scalars_by_oid;
    std::unordered_map<Oid, const AggregateFunction*> aggregates_by_oid;
    std::unordered_map<Oid, const OperatorSpec*> operators_by_oid;
    std::unordered_map<std::uint64_t, const CastSpec*> casts_by_pair;

    void add_functions() {
        Families families = all_families();
        for (auto list : families.scalars)
            for (const FunctionSpec& spec : list)
                scalars.push_back({&spec, parse_signature(spec.signature)});
        for (auto list : families.aggregates)
            for (const AggregateSpec& spec : list)
                aggregates.push_back({&spec, parse_signature(spec.signature)});
        for (auto list : families.sets)
            for (const SetFunctionSpec& spec : list) {
                const SetFunction function{&spec, parse_signature(spec.signature)};
                (function.signature.returns_set ? sets : single_rows).push_back(function);
            }
        for (const WindowSpec& spec : window_functions())
            windows.push_back({&spec, parse_signature(spec.signature)});
        for (const WindowFunction& function : windows)
            windows_by_name[function.signature.name].push_back(&function);
        for (const ScalarFunction& function : scalars) {
            scalars_by_name[function.signature.name].push_back(&function);
            bool added = scalars_by_oid.emplace(function.spec->oid, &function).second;
            ASSERT(added);
        }
        for (const AggregateFunction& function : aggregates) {
            aggregates_by_name[function.signature.name].push_back(&function);
            aggregates_by_oid[function.spec->oid] = &function;
        }
        for (const SetFunction& function : sets)
            sets_by_name[function.signature.name].push_back(&function);
    }

    /// Registers the operators and casts whose function is implemented, and clears commutator and negator links to
    /// missing operators.
    void add_operators_and_casts() {
        for (const OperatorSpec& spec : kOperatorFacts)
            if (scalars_by_oid.contains(spec.function)) operators.push_back(spec);
        for (const OperatorSpec& spec : operators) {
            operators_by_oid[spec.oid] = &spec;
            operators_by_name[spec.name].push_back(&spec);
        }
        for (OperatorSpec& spec : operators) {
            if (!operators_by_oid.contains(spec.commutator)) spec.commutator = kInvalidOid;
            if (!operators_by_oid.contains(spec.negator)) spec.negator = kInvalidOid;
        }
        for (const CastSpec& spec : kCastFacts) {
            if (spec.method == kFunction && !scalars_by_oid.contains(spec.function)) continue;
            casts.push_back(spec);
        }
        for (const CastSpec& spec : casts) casts_by_pair[pair_of(spec.source, spec.target)] = &spec;
    }
};

Registry::Registry() {
    register_json_path_language(&kJsonPathLanguage);
    auto* tables = new Tables;
    tables->add_functions();
    tables->add_operators_and_casts();
    tables_ = tables;
}

const Registry& Registry::instance() {
    static const Registry registry;
    return registry;
}

std::span<const ScalarFunction* const> Registry::scalars(std::string_view name) const {
    return named(tables_->scalars_by_name, name);
}
std::span<const AggregateFunction* const> Registry::aggregates(std::string_view name) const {
    return named(tables_->aggregates_by_name, name);
}
std::span<const SetFunction* const> Registry::sets(std::string_view name) const {
    return named(tables_->sets_by_name, name);
}
std::span<const WindowFunction* const> Registry::windows(std::string_view name) const {
    return named(tables_->windows_by_name, name);
}
std::span<const OperatorSpec* const> Registry::operators(std::string_view name) const {
    return named(tables_->operators_by_name, name);
}

const ScalarFunction* Registry::scalar(Oid oid) const {
    auto found = tables_->scalars_by_oid.find(oid);
    return found == tables_->scalars_by_oid.end() ? nullptr : found->second;
}

const SetFunction* Registry::set(Oid oid) const {
    for (const SetFunction& function : tables_->single_rows)
        if (function.spec->oid == oid) return &function;
    for (const SetFunction& function : all_sets())
        if (function.spec->oid == oid) return &function;
    return nullptr;
}

const AggregateFunction* Registry::aggregate(Oid oid) const {
    auto found = tables_->aggregates_by_oid.find(oid);
    return found == tables_->aggregates_by_oid.end() ? nullptr : found->second;
}

std::string_view Registry::argument_names(Oid function) const {
    static constexpr std::pair<Oid, std::string_view> kNames[] = {
#define ARGUMENTS(oid, names) {oid, names},
#include "functions/tables/argument_names.def"
#undef ARGUMENTS
    };
    for (const auto& [oid, names] : kNames)
        if (oid == function) return names;
    return {};
}

const OperatorSpec* Registry::find_operator(Oid oid) const {
    auto found = tables_->operators_by_oid.find(oid);
    return found == tables_->operators_by_oid.end() ? nullptr : found->second;
}

const OperatorSpec* Registry::find_operator(std::string_view name, Oid left, Oid right) const {
    for (const OperatorSpec* candidate : operators(name))
        if (candidate->left == left && candidate->right == right) return candidate;
    return nullptr;
}

const CastSpec* Registry::find_cast(Oid source, Oid target) const {
    auto found = tables_->casts_by_pair.find(pair_of(source, target));
    return found == tables_->casts_by_pair.end() ? nullptr : found->second;
}

std::span<const ScalarFunction> Registry::all_scalars() const {
    return tables_->scalars;
}
std::span<const AggregateFunction> Registry::all_aggregates() const {
    return tables_->aggregates;
}
std::span<const SetFunction> Registry::all_sets() const {
    return tables_->sets;
}
std::span<const WindowFunction> Registry::all_windows() const {
    return tables_->windows;
}
std::span<const OperatorSpec> Registry::all_operators() const {
    return tables_->operators;
}
std::span<const CastSpec> Registry::all_casts() const {
    return tables_->casts;
}

}  // namespace aerolith
