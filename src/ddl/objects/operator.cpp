#include "catalog/built_in_access.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "functions/registry.h"
#include "functions/type_functions.h"
#include "parser/ast/definition.h"
#include "planner/bind/resolve.h"
#include "planner/deparse/catalog_names.h"

/// CREATE and ALTER OPERATOR.
namespace aerolith {
namespace {

Error wrong_operator(std::string message) {
    return Error(SqlState::kInvalidFunctionDefinition, std::move(message));
}

/// Sets the RESTRICT or JOIN estimator, or clears it if the option has no value.
Status set_estimator(const ast::Option& option, OperatorDescriptor& op, StatementContext& context) {
    constexpr Oid kInternal = 2281;
    const bool is_join = option.name == "join";
    Oid& estimator = is_join ? op.join : op.restriction;
    estimator = kInvalidOid;
    if (option.type == ast::Option::Type::kNone) return {};
    std::vector<Oid> arguments{kInternal, type_oid::kOid, kInternal,
                               is_join ? type_oid::kInt2 : type_oid::kInt4};
    if (is_join) arguments.push_back(kInternal);
    const QualifiedName name = TRY(option_name(option));
    const TypeFunction* found = find_type_function(name.name);
    if (found && found->arguments == fmt::format("{}", fmt::join(arguments, " "))) {
        estimator = found->oid;
        return {};
    }
    const ScalarFunction* own = TRY(exact_function(name, arguments, context));
    TRY(check_usable(*own, context));
    if (own->signature.result != type_oid::kFloat8)
        return error(SqlState::kInvalidObjectDefinition,
                     "{} estimator function {} must return type float8",
                     is_join ? "join" : "restriction", name.text());
    estimator = own->spec->oid;
    return {};
}

Status check_hints(const OperatorDescriptor& op) {
    const struct {
        bool is_given, needs_two, needs_truth;
        std::string_view what;
    } hints[] = {
        {!op.commutator.name.empty(), true, false, "have commutators"},
        {!op.negator.name.empty(), false, true, "have negators"},
        {op.restriction != kInvalidOid, false, true, "have restriction selectivity"},
        {op.join != kInvalidOid, true, true, "have join selectivity"},
        {op.merges, true, true, "merge join"},
        {op.hashes, true, true, "hash"},
    };
    for (const auto& hint : hints)
        if (hint.is_given && hint.needs_two && op.left == kInvalidOid)
            return wrong_operator(fmt::format("only binary operators can {}", hint.what));
    for (const auto& hint : hints)
        if (hint.is_given && hint.needs_truth && op.result != type_oid::kBool)
            return wrong_operator(fmt::format("only boolean operators can {}", hint.what));
    if (op.negator == OperatorName{op.schema, op.name})
        return wrong_operator("operator cannot be its own negator");
    return {};
}

/// Resolves a commutator or negator. If it does not exist yet, uses the schema where it would be created.
Result<OperatorName> partner(const ast::Option* option, Oid left, Oid right,
                             StatementContext& context) {
    if (!option) return OperatorName();
    const QualifiedName name = TRY(option_name(*option));
    if (const OperatorSpec* found = exact_operator(name, left, right, context)) {
        const auto own = context.catalog().operators().find(found->oid);
        // The link also appears in the partner's row of pg_operator.
        if (own) TRY(require_owner(own->descriptor.owner, "operator", name.name, context));
        return OperatorName{own ? own->descriptor.schema : kPgCatalogSchema, name.name};
    }
    return OperatorName{TRY(creation_schema({{}, name.schema, name.name}, context)), name.name};
}

/// Checks that `op` agrees with its commutator or negator. Either operator may be the one that names the other.
Status check_partner(const OperatorDescriptor& op, bool commutes, const Catalog& catalog) {
    const auto link = commutes ? &OperatorDescriptor::commutator : &OperatorDescriptor::negator;
    const std::string_view word = commutes ? "commutator" : "negator";
    const Oid left = commutes ? op.right : op.left, right = commutes ? op.left : op.right;
    const auto check = [&](std::string_view name, Oid result, std::string_view taken_by) -> Status {
        if (!taken_by.empty())
            return wrong_operator(fmt::format("{0} operator {1} is already the {0} of operator {2}",
                                              word, name, taken_by));
        if (result == op.result) return {};
        if (!commutes && op.result != type_oid::kBool)
            return wrong_operator("only boolean operators can have negators");
        return wrong_operator(
            fmt::format("{} operator {} does not return the same data type as operator {}", word,
                        name, op.name));
    };
    const OperatorName own{op.schema, op.name}, &named = op.*link;
    for (const auto& [oid, each] : catalog.operators()) {
        const OperatorDescriptor& other = each->descriptor;
        if (other.left != left || other.right != right) continue;
        const bool is_named = named == OperatorName{other.schema, other.name};
        if (other.*link == own)
            TRY(check(other.name, other.result, is_named || named.name.empty() ? "" : op.name));
        else if (is_named)
            TRY(check(other.name, other.result, ""));
    }
    const Registry& registry = Registry::instance();
    const OperatorSpec* built_in = named.schema == kPgCatalogSchema
                                       ? registry.find_operator(named.name, left, right)
                                       : nullptr;
    if (!built_in) return {};
    const OperatorSpec* third =
        registry.find_operator(commutes ? built_in->commutator : built_in->negator);
    return check(built_in->name, built_in->result, third ? third->name : "");
}

/// Sets an attribute on which existing plans and indexes can rely.
template <class T>
Status set_once(const ast::Option& option, T& attribute, T value) {
    if (attribute != T() && attribute != value)
        return wrong_operator(fmt::format(
            "operator attribute \"{}\" cannot be changed if it has already been set", option.name));
    attribute = std::move(value);
    return {};
}

Result<Oid> operand_type(const ast::Option& option, StatementContext& context) {
    if (option.type_name && option.type_name->set_of)
        return wrong_operator("SETOF type not allowed for operator argument");
    return option_type(option, context);
}

FoundObject find_operator_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const std::vector<Oid> types = TRY(types_named(reference.argument_types, context));
    if (types[1] == kInvalidOid)
        return Error(SqlState::kSyntaxError, "postfix operators are not supported");
    const OperatorSpec* found =
        exact_operator(QualifiedName(reference.name), types[0], types[1], context);
    if (!found) return std::optional<SchemaObject>();
    if (found->oid < kFirstUserOid) return not_supported("changing a built-in operator");
    return std::optional(object_of(found->oid, context));
}

Error missing_operator(const ObjectLookup& lookup) {
    Result<std::vector<std::string>> types =
        display_argument_types(lookup.reference, lookup.context);
    if (!types.ok()) return types.take_error();
    return error(SqlState::kUndefinedFunction, "operator does not exist: {}{}{} {}", types->front(),
                 types->front().empty() ? "" : " ", written_name(lookup.reference.name),
                 types->back());
}

Status drop_missing_operator(const ObjectLookup& lookup, bool if_exists) {
    if (!if_exists || missing_operator(lookup).state() != SqlState::kUndefinedFunction)
        return drop_missing_object(lookup, if_exists);
    return report_missing(SqlState::kUndefinedFunction,
                          "operator " + written_name(lookup.reference.name), true, lookup.context);
}

/// Returns the OID and the result type of a scalar or set-returning function.
Result<std::pair<Oid, Oid>> operator_function(const QualifiedName& name,
                                              const std::vector<Oid>& arguments,
                                              StatementContext& context) {
    if (name.schema.empty() || name.schema == "pg_catalog")
        for (const SetFunction* set : Registry::instance().sets(name.name))
            if (set->signature.schema.empty() && set->signature.arguments == arguments &&
                !is_internal_function(set->spec->oid))
                return std::pair(set->spec->oid, set->signature.result);
    const ScalarFunction* function = TRY(exact_function(name, arguments, context));
    return std::pair(function->spec->oid, function->signature.result);
}

}  // namespace

SchemaObject object_of(const OperatorDescriptor& op, StatementContext& context) {
    const CatalogNames names{context.catalog(), context.search_path()};
    return {class_of(op), op, "operator",
            names.operator_signature({op.oid, op.name, op.left, op.right, op.result, op.function}),
            fmt::format("{}({},{}", op.name, op.left, op.right)};
}

const OperatorSpec* exact_operator(const QualifiedName& name, Oid left, Oid right,
                                   StatementContext& context) {
    const RoutineScope scope{context.catalog(), context.search_path()};
    for (const OperatorSpec* spec : scope.operators(name.schema, name.name))
        if (spec->left == left && spec->right == right) return spec;
    return nullptr;
}

std::vector<ObjectKind> kinds_of(std::type_identity<OperatorDescriptor>) {
    return {{ast::ObjectType::kOperator, "OPERATOR", "operator", find_operator_object,
             missing_operator, drop_missing_operator}};
}

Result<std::string> execute_create_operator(const ast::CreateOperatorStatement& statement,
                                            StatementContext& context) {
    OperatorDescriptor op;
    op.schema = TRY(creation_schema(relation_name(statement.name), context));
    op.name = statement.name.base();
    op.owner = context.current_role();
    const ast::Option *function_name = nullptr, *commutator = nullptr, *negator = nullptr;
    for (const ast::Option& option : statement.options) {
        if (option.name == "leftarg")
            op.left = TRY(operand_type(option, context));
        else if (option.name == "rightarg")
            op.right = TRY(operand_type(option, context));
        else if (option.name == "function" || option.name == "procedure")
            function_name = &option;
        else if (option.name == "commutator")
            commutator = &option;
        else if (option.name == "negator")
            negator = &option;
        else if (option.name == "restrict" || option.name == "join")
            TRY(set_estimator(option, op, context));
        else if (option.name == "hashes")
            op.hashes = TRY(option_boolean(option));
        else if (option.name == "merges")
            op.merges = TRY(option_boolean(option));
        else if (option.name == "sort1" || option.name == "sort2" || option.name == "ltcmp" ||
                 option.name == "gtcmp")
            op.merges = true;
        else
            warn_unknown_option("operator", option, context);
    }
    if (!function_name) return wrong_operator("operator function must be specified");
    if (op.right == kInvalidOid)
        return op.left == kInvalidOid
                   ? wrong_operator("operator argument types must be specified")
                   : wrong_operator("operator right argument type must be specified")
                         .detail("Postfix operators are not supported.");
    std::vector<Oid> arguments{op.left, op.right};
    std::erase(arguments, kInvalidOid);
    for (Oid type : arguments) TRY(require_usage(type, context));
    const QualifiedName function = TRY(option_name(*function_name));
    std::tie(op.function, op.result) = TRY(operator_function(function, arguments, context));
    TRY(authority_of(context).require(context.current_role(), AclKind::kFunction, op.function));
    TRY(require_usage(op.result, context));
    op.commutator = TRY(partner(commutator, op.right, op.left, context));
    op.negator = TRY(partner(negator, op.left, op.right, context));
    TRY(check_hints(op));
    for (const bool commutes : {true, false}) TRY(check_partner(op, commutes, context.catalog()));
    if (!TRY(put_new_object(op, context)))
        return error(SqlState::kDuplicateFunction, "operator {} already exists", op.name);
    return std::string("CREATE OPERATOR");
}

Result<std::string> execute_alter_operator(const ast::AlterOperatorStatement& statement,
                                           StatementContext& context) {
    const SchemaObject object =
        TRY(get_object(ast::ObjectType::kOperator, statement.object, context));
    OperatorDescriptor op = context.catalog().operators().find(object.head.oid)->descriptor;
    TRY(require_owner_of(op, object.kind, context));
    constexpr std::string_view kFixed[] = {"leftarg", "rightarg", "function", "procedure"};
    for (const ast::Option& option : statement.options) {
        if (option.name == "restrict" || option.name == "join")
            TRY(set_estimator(option, op, context));
        else if (option.name == "commutator")
            TRY(set_once(option, op.commutator, TRY(partner(&option, op.right, op.left, context))));
        else if (option.name == "negator")
            TRY(set_once(option, op.negator, TRY(partner(&option, op.left, op.right, context))));
        else if (option.name == "hashes" || option.name == "merges")
            TRY(set_once(option, option.name == "hashes" ? op.hashes : op.merges,
                         TRY(option_boolean(option))));
        else
            return error(SqlState::kSyntaxError, "operator attribute \"{}\" {}", option.name,
                         std::ranges::count(kFixed, option.name) > 0 ? "cannot be changed"
                                                                     : "not recognized");
    }
    TRY(check_hints(op));
    for (const bool commutes : {true, false}) TRY(check_partner(op, commutes, context.catalog()));
    TRY(context.save(op));
    return std::string("ALTER OPERATOR");
}

}  // namespace aerolith
