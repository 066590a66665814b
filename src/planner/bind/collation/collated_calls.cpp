#include "planner/bind/collation/collated_calls.h"

#include <unordered_map>

#include "common/name_list.h"
#include "functions/aggregate/hypothetical.h"
#include "functions/regex/syntax.h"
#include "functions/registry.h"
#include "functions/text/collated_case.h"
#include "functions/text/collation_key.h"
#include "functions/text/collation_list.h"
#include "planner/logical/make.h"
#include "types/range/range_type_info.h"
#include "types/text/utf8.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/collation_tag.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// How a built-in function or operator depends on the collation.
enum class Sensitivity : std::uint8_t {
    kNone,
    kEquality,
    kOrder,
    kExtreme,  // returns one of its arguments, or reorders one
    kCase,
    kLike,
    kIlike,
    kRegex,
    kSubstring,
    kArrayEdit,
};

constexpr std::pair<Sensitivity, std::string_view> kSensitiveNames[] = {
    {Sensitivity::kEquality,
     "=,<>,@>,<@,&&,array_position,array_positions,hashtext,hashtextextended,hashbpchar,"
     "hashbpcharextended,hash_array,hash_array_extended,hash_record,hash_record_extended"},
    {Sensitivity::kOrder,
     "<,<=,>,>=,bttextcmp,bpcharcmp,btnamecmp,btnametextcmp,bttextnamecmp,btarraycmp,btrecordcmp,"
     "width_bucket"},
    {Sensitivity::kExtreme,
     "text_larger,text_smaller,bpchar_larger,bpchar_smaller,array_larger,array_smaller,array_sort"},
    {Sensitivity::kCase, "lower,upper,initcap,casefold"},
    {Sensitivity::kLike, "~~,!~~,like,notlike"},
    {Sensitivity::kIlike, "~~*,!~~*"},
    {Sensitivity::kRegex, "~,!~,~*,!~*"},
    {Sensitivity::kSubstring,
     "^@,starts_with,strpos,position,replace,split_part,string_to_array,string_to_table"},
    {Sensitivity::kArrayEdit, "array_remove,array_replace"},
};

Sensitivity sensitivity_of_name(std::string_view name) {
    static const auto* by_name = [] {
        auto all = std::make_unique<std::unordered_map<std::string_view, Sensitivity>>();
        for (const auto& [sensitivity, names] : kSensitiveNames)
            for (const std::string_view each : split_names(names)) all->emplace(each, sensitivity);
        // Such as texteq().
        for (const OperatorSpec& op : Registry::instance().all_operators())
            if (const ScalarFunction* function = Registry::instance().scalar(op.function);
                function && all->contains(op.name))
                all->emplace(function->signature.name, Sensitivity(all->at(op.name)));
        return all.release();
    }();
    if (name.starts_with("regexp_")) return Sensitivity::kRegex;
    const auto found = by_name->find(name);
    return found == by_name->end() ? Sensitivity::kNone : found->second;
}

Sensitivity sensitivity_of(const Expr& call, const ScalarFunction& function,
                           const OperatorSpec* op) {
    if (call.children.empty() || !has_collatable_values(call.children[0]->type.oid))
        return Sensitivity::kNone;
    // Only the functions of `record` compare the fields of a type that has a user-defined default class.
    if (std::ranges::count(function.signature.arguments, type_oid::kRecord) == 0 &&
        std::ranges::any_of(call.children, [](const ExprPtr& each) {
            return default_class_of(each->type.oid) && !takes_collation_tag(each->type.oid);
        }))
        return Sensitivity::kNone;
    // In `element <@ range`, the range type applies its own collation.
    if (call.children.size() == 2 && find_range_type(base_type(call.children[1]->type).oid))
        return Sensitivity::kNone;
    const Sensitivity found = sensitivity_of_name(op ? op->name : function.signature.name);
    if (function.routine)
        return found == Sensitivity::kOrder && function.routine->native ? found
                                                                        : Sensitivity::kNone;
    if (function.signature.name == "substring" && is_collatable_string(call.children[1]->type.oid))
        return Sensitivity::kRegex;
    return found;
}

Status check_deterministic(Sensitivity sensitivity, const DerivedCollation& arguments,
                           const CollationKeys& keys) {
    using enum Sensitivity;
    const std::string_view operation = sensitivity == kLike        ? "LIKE"
                                       : sensitivity == kIlike     ? "ILIKE"
                                       : sensitivity == kRegex     ? "regular expressions"
                                       : sensitivity == kSubstring ? "substring searches"
                                                                   : "";
    // LIKE and regular expressions do not need to know the collation.
    if (operation.empty() ||
        (arguments.conflict && (sensitivity == kLike || sensitivity == kIlike)) ||
        TRY(keys.rule(arguments, KeyUse::kEquality)).empty())
        return {};
    return error(SqlState::kFeatureNotSupported,
                 "nondeterministic collations are not supported for {}", operation);
}

/// Returns the variant of a function for nondeterministic collations, or kInvalidOid.
Oid collated_variant(std::string_view name, Sensitivity sensitivity, bool is_quantified) {
    using namespace collation_function;
    if (sensitivity == Sensitivity::kLike) return is_quantified ? kLikeAny : kLike;
    if (sensitivity == Sensitivity::kArrayEdit)
        return name == "array_remove" ? kArrayRemove : kArrayReplace;
    if (sensitivity != Sensitivity::kSubstring || is_quantified) return kInvalidOid;
    return name == "strpos" || name == "position" ? kStrpos
           : name == "replace"                    ? kReplace
           : name == "split_part"                 ? kSplitPart
           : name == "string_to_array"            ? kStringToArray
                                                  : kInvalidOid;
}

/// Makes LIKE, or a search in a string or an array, use a nondeterministic collation. Returns false if the collation is
/// deterministic, or if the function has no such variant.
Result<bool> use_collated_search(ExprPtr& call, std::string_view name, Sensitivity sensitivity,
                                 const DerivedCollation& arguments, const CollationKeys& keys) {
    const auto* quantified = std::get_if<AnyAllCall>(&call->payload);
    const Oid search = collated_variant(name, sensitivity, quantified);
    if (search == kInvalidOid || (arguments.conflict && sensitivity != Sensitivity::kArrayEdit))
        return false;
    const std::string rule = TRY(keys.rule(arguments, KeyUse::kEquality));
    if (rule.empty()) return false;
    const bool is_negated = name.ends_with("nlike") || name == "notlike";
    if (quantified)
        for (const bool flag : {is_negated, quantified->all})
            call->children.push_back(make_constant(Value::boolean(flag)));
    if (search == collation_function::kStringToArray && call->children.size() == 2)
        call->children.push_back(make_constant(Value::null({type_oid::kText})));
    call->children.push_back(make_constant(Value::text(rule)));
    call->kind = ExprKind::kFunction;
    call->payload = FunctionCall{Registry::instance().scalar(search)};
    if (is_negated && search == collation_function::kLike)
        call = make_predicate(ExprKind::kNot, std::move(call));
    return true;
}

/// Makes lower(), upper(), initcap(), casefold() and ILIKE change the case of letters as the collation does.
Status use_case_mapping(Expr& call, const OperatorSpec* like, const DerivedCollation& arguments,
                        const CollationKeys& keys) {
    const std::string_view name = like ? "" : call.call().function->signature.name;
    if (arguments.conflict)
        return error(SqlState::kIndeterminateCollation,
                     "could not determine which collation to use for {}",
                     like ? "ILIKE" : fmt::format("{}() function", name))
            .hint("Use the COLLATE clause to set the collation explicitly.");
    const Collation* collation = keys.effective(arguments);
    if (!collation || !has_own_case_mapping(*collation)) return {};
    const Registry& registry = Registry::instance();
    if (!like) {
        call.children.push_back(make_constant(Value::text(collation->name)));
        call.payload =
            FunctionCall{registry.scalar(name == "lower"     ? collation_function::kLower
                                         : name == "upper"   ? collation_function::kUpper
                                         : name == "initcap" ? collation_function::kInitcap
                                                             : collation_function::kCasefold)};
        return {};
    }
    for (ExprPtr& operand : call.children)
        operand = call_collation_function(collation_function::kLower, std::move(operand),
                                          collation->name);
    const OperatorSpec* op = registry.find_operator(like->name.substr(0, like->name.size() - 1),
                                                    like->left, like->right);
    if (auto* any = std::get_if<AnyAllCall>(&call.payload))
        *any = {registry.scalar(op->function), op, any->all};
    else
        call.payload = FunctionCall{registry.scalar(op->function), op};
    return {};
}

/// Makes a regular expression treat only ASCII characters as letters if the collation does. The pattern is the second
/// operand.
void use_regex_ctype(std::span<ExprPtr> operands, const DerivedCollation& arguments,
                     const CollationKeys& keys) {
    const Collation* collation = keys.effective(arguments);
    if (!collation || collation->case_mapping != CaseMapping::kAscii || operands.size() < 2 ||
        operands[1]->type.oid != type_oid::kText || operands[1]->is_null_constant())
        return;
    ExprPtr& pattern = operands[1];
    if (pattern->is_constant()) {
        const auto text = pattern->value().as<std::string_view>();
        if (is_ascii(text) && text.find('\\') == text.npos && text.find("[:") == text.npos) return;
    }
    constexpr Oid kConcatenate = 1258;
    pattern = make_function_call(
        {Registry::instance().scalar(kConcatenate)}, {type_oid::kText},
        expr_list(make_constant(Value::text(kAsciiCtypeDirector)), std::move(pattern)));
}

/// Returns the routine whose parameters have the collation of the arguments, or null if the called one is right.
const Routine* collated_routine(const Routine* routine, const DerivedCollation& arguments) {
    // PostgreSQL derives the collations of a BEGIN ATOMIC body when the function is created.
    if (!routine || routine->native || routine->is_self_contained() ||
        routine->descriptor.standard_body || !arguments.collation || arguments.conflict ||
        arguments.strength < DerivedCollation::Strength::kImplicit)
        return nullptr;
    return &routine->with_collation(*arguments.collation);
}

Status collate_extreme(ExprPtr& call, const DerivedCollation& arguments,
                       const CollationKeys& keys) {
    const bool is_tagged = takes_collation_tag(call->type.oid);
    if (is_tagged && call->kind == ExprKind::kMinMax) {
        for (ExprPtr& value : call->children)
            value = class_key_of(std::move(value), arguments.collation);
        call = class_key_of(std::move(call), nullptr);
        return {};
    }
    if (!is_tagged && default_class_of(call->type.oid)) return {};
    if (TRY(keys.replace(call->children, arguments, KeyUse::kExtreme)))
        call = value_of_key(std::move(call));
    return {};
}

/// Sorts the input by the keys of all arguments, so that duplicates are adjacent.
Status collate_distinct(Expr& call, std::span<const DerivedCollation> arguments,
                        const CollationKeys& keys) {
    auto& aggregate = call.get<AggregateCall>();
    if (aggregate.function->signature.name == "count" && aggregate.order.empty() &&
        aggregate.function->spec->oid < kFirstUserOid) {
        TRY(keys.replace_key(call.children[0], arguments[0], KeyUse::kEquality));
        return {};
    }
    std::vector<SortKey> order;
    bool needs_keys = false, is_nondeterministic = false;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        order.push_back({call.children[i]->clone()});
        needs_keys |= TRY(keys.replace_key(order.back().expr, arguments[i], KeyUse::kOrder));
        is_nondeterministic |= !TRY(keys.rule(arguments[i], KeyUse::kEquality)).empty();
    }
    if (!needs_keys) return {};
    // The keys would come from another evaluation than the arguments.
    if (is_volatile(call)) {
        if (!is_nondeterministic) return {};
        return not_supported(
            "DISTINCT over a volatile expression with a nondeterministic collation", call.location);
    }
    std::ranges::move(order, std::back_inserter(aggregate.order));
    aggregate.is_distinct_by_order = true;
    return {};
}

Status collate_hypothetical_set(Expr& call, std::span<const DerivedCollation> arguments,
                                const CollationKeys& keys) {
    std::vector<SortKey>& order = call.get<AggregateCall>().order;
    for (std::size_t i = 0; i < order.size(); ++i) {
        if (order[i].ignores_collation) continue;
        const std::size_t wanted = 1 + i, input = wanted + order.size();
        DerivedCollation both = arguments[wanted];
        TRY(both.combine(arguments[input], keys.catalog(), call.location));
        for (ExprPtr* value : {&call.children[wanted], &call.children[input], &order[i].expr})
            TRY(keys.replace_key(*value, both, KeyUse::kOrder));
    }
    return {};
}

}  // namespace

Status collate_call(ExprPtr& call, const DerivedCollation& arguments, const CollationKeys& keys) {
    if (arguments.strength == DerivedCollation::Strength::kNone) return {};
    if (call->kind == ExprKind::kMinMax) return collate_extreme(call, arguments, keys);
    auto* plain = std::get_if<FunctionCall>(&call->payload);
    auto* any = std::get_if<AnyAllCall>(&call->payload);
    if (!plain && !any) return {};
    const ScalarFunction*& function = plain ? plain->function : any->comparison;
    const OperatorSpec* op = plain ? plain->op : any->op;
    if (const Routine* routine = collated_routine(function->routine, arguments))
        function = &routine->scalar;
    const Sensitivity sensitivity = sensitivity_of(*call, *function, op);
    if (TRY(use_collated_search(call, function->signature.name, sensitivity, arguments, keys)))
        return {};
    TRY(check_deterministic(sensitivity, arguments, keys));
    // The pattern of substring(text, text, text) has the syntax of SIMILAR TO.
    if (sensitivity == Sensitivity::kRegex &&
        (function->signature.name != "substring" || call->children.size() == 2))
        use_regex_ctype(call->children, arguments, keys);
    if (sensitivity == Sensitivity::kExtreme) return collate_extreme(call, arguments, keys);
    if (sensitivity == Sensitivity::kCase) return use_case_mapping(*call, nullptr, arguments, keys);
    if (sensitivity == Sensitivity::kIlike && op)
        return use_case_mapping(*call, op, arguments, keys);
    if (sensitivity == Sensitivity::kEquality || sensitivity == Sensitivity::kOrder)
        TRY(keys.replace(call->children, arguments,
                         sensitivity == Sensitivity::kOrder ? KeyUse::kOrder : KeyUse::kEquality));
    return {};
}

Status collate_call(SetFunctionItem& call, const DerivedCollation& arguments,
                    const CollationKeys& keys) {
    if (!call.function->routine) {
        const Sensitivity sensitivity = sensitivity_of_name(call.function->signature.name);
        if (sensitivity == Sensitivity::kRegex) use_regex_ctype(call.arguments, arguments, keys);
        return check_deterministic(sensitivity, arguments, keys);
    }
    if (const Routine* routine = collated_routine(call.function->routine, arguments))
        call.function = &routine->set;
    return {};
}

Status collate_aggregate(Expr& call, std::span<const DerivedCollation> arguments,
                         std::span<const DerivedCollation> order, const CollationKeys& keys) {
    auto& aggregate = call.get<AggregateCall>();
    if (is_hypothetical_set(*aggregate.function))
        return collate_hypothetical_set(call, arguments, keys);
    // A user-defined ordered-set aggregate has the signature text of its built-in equivalent.
    const std::string_view declaration = aggregate.function->spec->signature;
    const std::string_view name = declaration.substr(0, declaration.find('('));
    for (std::size_t i = 0; i < order.size(); ++i) {
        if (aggregate.order[i].ignores_collation) continue;
        if (!TRY(keys.replace_key(aggregate.order[i].expr, order[i], KeyUse::kOrder)) ||
            !aggregate.function->spec->ordered_set || name == "percentile_disc")
            continue;
        // Other ordered-set aggregates compare their input themselves; mode() only for equality.
        if (name != "mode" || !TRY(keys.rule(order[i], KeyUse::kEquality)).empty())
            return not_supported(fmt::format("{}() with this collation", name), call.location);
    }
    if (!aggregate.distinct || aggregate.is_distinct_by_order || is_min_or_max(call)) return {};
    return collate_distinct(call, arguments, keys);
}

bool is_min_or_max(const Expr& call) {
    const AggregateFunction* function =
        call.kind == ExprKind::kAggregate ? call.get<AggregateCall>().function
        : call.kind == ExprKind::kWindow  ? call.get<WindowCall>().aggregate
                                          : nullptr;
    return function && call.children.size() == 1 &&
           (function->signature.name == "min" || function->signature.name == "max") &&
           (function->spec->oid < kFirstUserOid || is_case_insensitive_string(call.type.oid));
}

}  // namespace aerolith
