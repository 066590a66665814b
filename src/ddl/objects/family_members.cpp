#include "ddl/objects/family_members.h"

#include <fmt/ranges.h>

#include "catalog/built_in_families.h"
#include "catalog/object_parts.h"
#include "catalog/user_index_methods.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/operator_family.h"
#include "functions/type_functions.h"

namespace aerolith {
namespace {

/// The highest strategy and support numbers of an access method (PostgreSQL manual, "Interfacing Extensions to
/// Indexes").
struct MethodNumbers {
    std::string_view method;
    int strategies, functions;
};
constexpr MethodNumbers kMethodNumbers[] = {{"btree", 5, 6},          {"hash", 1, 3},
                                            {"gist", INT16_MAX, 12},  {"gin", INT16_MAX, 7},
                                            {"spgist", INT16_MAX, 7}, {"brin", INT16_MAX, 15},
                                            {"bloom", 1, 2}};

Error invalid_member(std::string message) {
    return Error(SqlState::kInvalidObjectDefinition, std::move(message));
}

std::string_view member_word(const FamilyMember& member) {
    return member.is_function ? "function" : "operator";
}

std::string member_text(const FamilyMember& member, StatementContext& context) {
    return fmt::format("{} {}({},{})", member_word(member), member.number,
                       display_type_name(member.left, context),
                       display_type_name(member.right, context));
}

/// Returns a member with the item's number and its operand types, if it has any.
Result<FamilyMember> member_place(const ast::FamilyItem& item, std::string_view method,
                                  StatementContext& context) {
    const auto* numbers = std::ranges::find(kMethodNumbers, method, &MethodNumbers::method);
    if (numbers == std::end(kMethodNumbers))
        return not_supported(
            fmt::format("a user-defined operator class for access method \"{}\"", method));
    FamilyMember member;
    member.is_function = item.is_function;
    const int highest = item.is_function ? numbers->functions : numbers->strategies;
    if (item.number < 1 || item.number > highest)
        return invalid_member(fmt::format("invalid {} number {}, must be between 1 and {}",
                                          member_word(member), item.number, highest));
    member.number = static_cast<std::int16_t>(item.number);
    if (const std::vector<Oid> types = TRY(types_named(item.operand_types, context));
        !types.empty())
        std::tie(member.left, member.right) = std::pair(types.front(), types.back());
    return member;
}

Status resolve_member_operator(const ast::FamilyItem& item, FamilyMember& member, Oid class_type,
                               StatementContext& context) {
    if (member.left == kInvalidOid) member.left = member.right = class_type;
    if (member.left == kInvalidOid)
        return Error(SqlState::kSyntaxError,
                     "operator argument types must be specified in ALTER OPERATOR FAMILY");
    const QualifiedName name(item.object.name);
    const OperatorSpec* found = exact_operator(name, member.left, member.right, context);
    if (!found)
        return error(SqlState::kUndefinedFunction, "operator does not exist: {} {} {}",
                     display_type_name(member.left, context), name.text(),
                     display_type_name(member.right, context));
    if (item.sort_family.empty() && found->result != type_oid::kBool)
        return invalid_member("index search operators must return boolean");
    member.object = found->oid;
    return {};
}

Status resolve_member_function(const ast::FamilyItem& item, FamilyMember& member,
                               std::string_view method, Oid class_type, StatementContext& context) {
    const QualifiedName name(item.object.name);
    std::vector<Oid> arguments = TRY(types_named(item.object.argument_types, context));
    if (const auto named = functions_named(name, context);
        !item.object.arguments_given && named.size() == 1)
        arguments = named[0]->signature.arguments;
    Result<const ScalarFunction*> callable = exact_function(name, arguments, context);
    const std::string argument_oids = fmt::to_string(fmt::join(arguments, " "));
    const TypeFunction* listed = nullptr;
    for (const TypeFunction& each : type_functions())
        if ((name.schema.empty() || name.schema == "pg_catalog") && each.name == name.name &&
            (!item.object.arguments_given || each.arguments == argument_oids))
            listed = &each;
    if (!callable.ok() && !listed) return callable.take_error();
    member.object = callable.ok() ? (*callable)->spec->oid : listed->oid;
    if (member.number == 1 && (method == "btree" || method == "hash")) {
        const bool compares = method == "btree";
        const std::string_view role = compares ? "btree comparison functions" : "hash function 1";
        if (arguments.size() != (compares ? 2U : 1U))
            return invalid_member(
                fmt::format("{} must have {}", role, compares ? "two arguments" : "one argument"));
        if ((callable.ok() ? (*callable)->signature.result : listed->result) != type_oid::kInt4)
            return invalid_member(fmt::format("{} must return integer", role));
        if (member.left == kInvalidOid)
            std::tie(member.left, member.right) = std::pair(arguments.front(), arguments.back());
    }
    if (member.number == 3 && method == "btree") {
        if (arguments.size() != 5)
            return invalid_member("btree in_range functions must have five arguments");
        if ((callable.ok() ? (*callable)->signature.result : listed->result) != type_oid::kBool)
            return invalid_member("btree in_range functions must return boolean");
        if (member.left == kInvalidOid)
            std::tie(member.left, member.right) = std::pair(arguments[0], arguments[2]);
    }
    if (member.left == kInvalidOid) member.left = member.right = class_type;
    if (member.left != kInvalidOid) return {};
    return invalid_member("associated data types must be specified for index support function");
}

bool has_same_place(const FamilyMember& a, const FamilyMember& b) {
    return std::tie(a.is_function, a.number, a.left, a.right) ==
           std::tie(b.is_function, b.number, b.left, b.right);
}

/// Returns the class of the family that has a member in the place of `member`, or null.
const OperatorClassDescriptor* class_with_place(const FamilyMember& member, Oid family,
                                                const Catalog& catalog) {
    for (const auto& [oid, each] : catalog.objects<OperatorClassDescriptor>())
        for (const FamilyMember& other : each->members)
            if (each->family == family && has_same_place(member, other)) return each.get();
    return nullptr;
}

}  // namespace

Result<FamilyMember> make_family_member(const ast::FamilyItem& item,
                                        const OperatorFamilyDescriptor& family, Oid class_type,
                                        StatementContext& context) {
    const std::string_view method = base_index_method(family.method, context.catalog());
    FamilyMember member = TRY(member_place(item, method, context));
    if (!item.sort_family.empty()) {
        member.sort_family = TRY(operator_family_named(item.sort_family, "btree", context));
        if (method != "gist" && method != "spgist")
            return invalid_member(fmt::format(
                "access method \"{}\" does not support ordering operators", family.method));
    }
    TRY(item.is_function ? resolve_member_function(item, member, method, class_type, context)
                         : resolve_member_operator(item, member, class_type, context));
    const auto is_same = [&](const FamilyMember& other) {
        return has_same_place(member, other) && member_exists(other, context.catalog());
    };
    if (std::ranges::any_of(family.members, is_same) || has_built_in_member(family.oid, member) ||
        class_with_place(member, family.oid, context.catalog()))
        return error(SqlState::kDuplicateObject, "{} already exists in operator family \"{}\"",
                     member_text(member, context), family.name);
    member.oid = TRY(context.new_oid());
    return member;
}

Status drop_family_member(const ast::FamilyItem& item, OperatorFamilyDescriptor& family,
                          StatementContext& context) {
    const FamilyMember place =
        TRY(member_place(item, base_index_method(family.method, context.catalog()), context));
    if (has_built_in_member(family.oid, place))
        return required_by_system(member_text(place, context) + " of " +
                                  object_of(family, context).text());
    std::erase_if(family.members, [&](const FamilyMember& each) {
        return !member_exists(each, context.catalog());
    });
    if (std::erase_if(family.members,
                      [&](const FamilyMember& each) { return has_same_place(place, each); }) > 0)
        return {};
    if (const OperatorClassDescriptor* owner =
            class_with_place(place, family.oid, context.catalog()))
        return error(SqlState::kDependentObjectsStillExist, "cannot drop {} because {} requires it",
                     member_text(place, context), object_of(*owner, context).text());
    return error(SqlState::kUndefinedObject, "{} does not exist in operator family \"{}\"",
                 member_text(place, context), family.name);
}

}  // namespace aerolith
