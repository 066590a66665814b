#include "ddl/objects/range_type.h"

#include "catalog/built_in_classes.h"
#include "catalog/class_order.h"
#include "catalog/native_code.h"
#include "common/clip_text.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/operator_family.h"
#include "ddl/objects/user_classes.h"
#include "ddl/tables/table_builder.h"
#include "functions/registry.h"
#include "planner/bind/collation/keys.h"
#include "types/text/collation.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

using RangeOptions = std::map<std::string_view, const ast::Option*>;

Result<RangeOptions> read_range_options(ast::List<ast::Option> options) {
    constexpr std::string_view kNames[] = {"subtype",   "subtype_opclass", "collation",
                                           "canonical", "subtype_diff",    "multirange_type_name"};
    RangeOptions found;
    for (const ast::Option& option : options) {
        if (std::ranges::count(kNames, option.name) == 0)
            return error(SqlState::kSyntaxError, "type attribute \"{}\" not recognized",
                         option.name);
        if (!found.emplace(option.name, &option).second)
            return conflicting_options().at(option.location);
        if (option.name == "canonical")
            return not_supported(fmt::format("a range type with the option {}", option.name),
                                 option.location)
                .detail(
                    "A canonical function takes a shell type, so it must be a C or internal "
                    "function.")
                .hint(
                    "Remove the option and the shell type, and normalize the bounds before storing "
                    "them.");
    }
    if (!found.contains("subtype"))
        return Error(SqlState::kSyntaxError, "type attribute \"subtype\" is required");
    return found;
}

Result<Oid> range_subtype(const ast::Option& option, bool has_class, StatementContext& context) {
    const TypeInfo& type = type_info(TRY(option_type(option, context)));
    const std::string name = display_type_name(type.oid, context);
    if (type.kind == 'p')
        return error(SqlState::kDatatypeMismatch, "range subtype cannot be {}", name);
    if (!has_class && !type.encode_key && !has_default_order(type.oid))
        return error(SqlState::kUndefinedObject,
                     "data type {} has no default operator class for access method \"btree\"", name)
            .hint(
                "You must specify an operator class for the range type or define a default "
                "operator "
                "class for the subtype.");
    TRY(require_usage(type.oid, context));
    return type.oid;
}

Result<const Collation*> range_collation(const ast::Option& option, Oid subtype,
                                         StatementContext& context) {
    if (type_info(subtype).collation == kInvalidOid)
        return Error(SqlState::kWrongObjectType,
                     "range collation specified but subtype does not support collation");
    const QualifiedName name = TRY(option_name(option));
    std::vector<std::string_view> parts{name.name};
    if (!name.schema.empty()) parts.insert(parts.begin(), name.schema);
    return find_collation(TRY(key_collation({parts, option.location}, {subtype}, context)));
}

/// Applies subtype_opclass. A pattern class has the order of the collation "C", which replaces `collation`.
Status apply_subtype_class(const ast::Option& option, RangeDefinition& range,
                           const Collation*& collation, StatementContext& context) {
    const QualifiedName name = TRY(option_name(option));
    std::vector<std::string_view> parts{name.name};
    if (!name.schema.empty()) parts.insert(parts.begin(), name.schema);
    TRY(require_schema_usage(name.schema, context));
    if (const auto chosen = find_user_class({parts, option.location}, "btree", context)) {
        range.operator_class = chosen->oid;
        return check_class_accepts(*chosen, {range.subtype}, context.catalog());
    }
    const OperatorClassDescriptor* built_in = TRY(
        built_in_class_for({parts, option.location}, "btree", {range.subtype}, context.catalog()));
    if (built_in && replaces_built_in_order(*built_in, range.subtype))
        range.operator_class = built_in->oid;
    else if (name.name.ends_with("_pattern_ops"))
        collation = find_collation("C");
    return {};
}

/// Returns the TypeDescriptor::collation of a range type. `declared` is null if the definition has no collation. The
/// collation of the database is resolved here, because values are compared without a catalog.
std::string stored_range_collation(const Collation* declared, Oid subtype, const Catalog& catalog) {
    const Collation* collation =
        CollationKeys(catalog).effective(DerivedCollation::of_declaration(declared, subtype));
    return collation ? collation->name : std::string();
}

Result<Oid> range_difference(const ast::Option& option, Oid subtype, StatementContext& context) {
    const ScalarFunction& function =
        *TRY(exact_function(TRY(option_name(option)), {subtype, subtype}, context));
    const auto invalid = [&](std::string_view rule) {
        return error(SqlState::kInvalidObjectDefinition,
                     "range subtype diff function {0}({1}, {1}) must {2}", function.signature.name,
                     display_type_name(subtype, context), rule);
    };
    if (function.signature.result != type_oid::kFloat8)
        return invalid("return type double precision");
    if (function.spec->volatility != Volatility::kImmutable) return invalid("be immutable");
    TRY(check_usable(function, context));
    return function.spec->oid;
}

std::string default_multirange_name(std::string name) {
    constexpr std::size_t kLongestName = 63;
    constexpr std::string_view kSuffix = "_multirange";
    const std::size_t at = name.find("range");
    if (at != name.npos) return std::string(clip_text(name.insert(at, "multi"), kLongestName));
    return std::string(clip_text(name, kLongestName - kSuffix.size())).append(kSuffix);
}

/// Returns a descriptor with new OIDs, whose name is reserved.
Result<TypeDescriptor> claim_range_type(char kind, Oid schema, std::string_view name,
                                        StatementContext& context) {
    TypeDescriptor type;
    type.kind = kind;
    type.schema = schema;
    type.name = name;
    type.owner = context.current_role();
    if (kind == 'r') type.acl = initial_acl(AclKind::kType, type.owner, schema, context);
    type.oid = TRY(context.new_oid());
    type.array = TRY(context.new_oid());
    if (context.catalog().find_relation(schema, name) ||
        !TRY(context.store().claim_name(ObjectClass::kType, schema, name, type.oid)))
        return duplicate_object("type", name);
    return type;
}

Result<Oid> put_constructor(const TypeDescriptor& type, const NativeFunction& native,
                            std::vector<FunctionParameter> parameters, StatementContext& context) {
    FunctionDescriptor function;
    function.schema = type.schema;
    function.name = type.name;
    function.owner = kBootstrapRole;
    function.language = kNativeLanguage;
    function.body = native.declaration;
    function.parameters = std::move(parameters);
    function.result = type.oid;
    function.volatility = 'i';
    function.strict = !(native.traits & NativeFunction::kCalledOnNull);
    function.parallel = 's';
    function.cost = 1;
    if (TRY(put_new_object(function, context))) return function.oid;
    return error(SqlState::kDuplicateFunction,
                 "function \"{}\" already exists with same argument types", function.name);
}

/// Creates the constructors and the cast, and returns their OIDs.
Result<std::vector<Oid>> put_range_functions(const TypeDescriptor& range,
                                             const TypeDescriptor& multirange,
                                             StatementContext& context) {
    const RangeConstructors& native = range_constructors();
    const FunctionParameter bound{"", range.range->subtype}, flags{"", type_oid::kText},
        one{"", range.oid}, many{"", range.array, 'v'};
    std::vector<Oid> parts;
    parts.push_back(TRY(put_constructor(range, native.of_bounds, {bound, bound}, context)));
    parts.push_back(
        TRY(put_constructor(range, native.of_bounds_and_flags, {bound, bound, flags}, context)));
    parts.push_back(TRY(put_constructor(multirange, native.of_no_range, {}, context)));
    parts.push_back(TRY(put_constructor(multirange, native.of_ranges, {many}, context)));
    parts.push_back(TRY(put_constructor(multirange, native.of_one_range, {one}, context)));
    CastDescriptor cast;
    cast.name = cast_name(range.oid, multirange.oid);
    cast.spec = {range.oid, multirange.oid, CastContext::kExplicit, CastMethod::kFunction,
                 parts.back()};
    TRY(put_new_object(cast, context));
    parts.push_back(cast.oid);
    return parts;
}

}  // namespace

Status create_range_type(const ast::CreateTypeStatement& statement, StatementContext& context) {
    const Oid schema = TRY(creation_schema(relation_name(statement.name), context));
    // Check the options before the name: with `canonical`, a shell type already has the name.
    RangeOptions options = TRY(read_range_options(statement.options));
    TypeDescriptor range = TRY(claim_range_type('r', schema, statement.name.base(), context));
    RangeDefinition definition;
    definition.subtype =
        TRY(range_subtype(*options["subtype"], options["subtype_opclass"] != nullptr, context));
    const Collation* collation = nullptr;
    if (const ast::Option* option = options["collation"])
        collation = TRY(range_collation(*option, definition.subtype, context));
    if (const ast::Option* option = options["subtype_opclass"])
        TRY(apply_subtype_class(*option, definition, collation, context));
    else
        definition.operator_class = default_class_of(definition.subtype);
    definition.collation = collation ? collation->oid : type_info(definition.subtype).collation;
    range.collation = stored_range_collation(collation, definition.subtype, context.catalog());
    if (const auto chosen = operator_class_by_oid(definition.operator_class, context.catalog());
        (chosen && !has_built_in_order(*chosen, definition.subtype, context.catalog())) ||
        !type_info(definition.subtype).encode_key)
        range.implementation = kUserDefinedOrder;
    if (const ast::Option* option = options["subtype_diff"])
        definition.difference = TRY(range_difference(*option, definition.subtype, context));
    std::string name = default_multirange_name(range.name);
    Oid other_schema = schema;
    if (const ast::Option* option = options["multirange_type_name"]) {
        const QualifiedName given = TRY(option_name(*option));
        name = given.name;
        other_schema = TRY(creation_schema({{}, given.schema, given.name}, context));
    }
    Result<TypeDescriptor> claimed = claim_range_type('m', other_schema, name, context);
    if (!claimed.ok() && claimed.error().state() == SqlState::kDuplicateObject &&
        !options["multirange_type_name"])
        return claimed.take_error()
            .detail(
                fmt::format("Failed while creating a multirange type for type \"{}\".", range.name))
            .hint(
                "You can manually specify a multirange type name using the "
                "\"multirange_type_name\" attribute.");
    TypeDescriptor multirange = TRY(std::move(claimed));
    multirange.implementation = range.implementation;
    definition.range = range.oid;
    definition.multirange = multirange.oid;
    range.range = multirange.range = definition;
    TRY(context.store().put(range));
    TRY(context.save(multirange));
    range.range->parts = TRY(put_range_functions(range, multirange, context));
    range.range->parts.push_back(multirange.oid);
    return context.save(range);
}

}  // namespace aerolith
