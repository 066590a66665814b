#include "ddl/objects/base_type.h"
#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "functions/type_functions.h"
#include "planner/bind/function_alias.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

class BaseTypeMaker {
  public:
    BaseTypeMaker(TypeDescriptor shell, StatementContext& context)
        : type_(std::move(shell)), context_(context) {}

    Result<TypeDescriptor> make(ast::List<ast::Option> options) {
        TRY(read_options(options));
        for (const char* name : {"input", "output"})
            if (!options_.contains(name))
                return error(SqlState::kInvalidObjectDefinition,
                             "type {} function must be specified", name);
        TRY(add_function("input", find_type_by_name("cstring")->oid, &TypeIo::input));
        TRY(add_function("output", type_.oid, &TypeIo::output));
        TRY(add_function("receive", find_type_by_name("internal")->oid, &TypeIo::receive));
        TRY(add_function("send", type_.oid, &TypeIo::send));
        if (options_.contains("like")) TRY(option_type(*options_.at("like"), context_));
        if (options_.contains("default"))
            type_.default_text = TRY(option_value(*options_.at("default")));
        type_.kind = 'b';
        return std::move(type_);
    }

  private:
    Status read_options(ast::List<ast::Option> options) {
        // The last five describe PostgreSQL's storage layout. Here, the built-in type determines the layout.
        constexpr std::string_view kAccepted[] = {
            "input", "output",         "receive",       "send",      "default",
            "like",  "internallength", "passedbyvalue", "alignment", "storage"};
        constexpr std::string_view kUnsupported[] = {"typmod_in", "typmod_out", "analyze",
                                                     "subscript", "category",   "preferred",
                                                     "delimiter", "element",    "collatable"};
        for (const ast::Option& option : options) {
            if (std::ranges::count(kUnsupported, option.name) > 0)
                return not_supported(
                    fmt::format("the attribute \"{}\" of a base type", option.name));
            if (std::ranges::count(kAccepted, option.name) == 0)
                warn_unknown_option("type", option, context_);
            else if (!options_.emplace(option.name, &option).second)
                return conflicting_options();
        }
        return {};
    }

    /// Resolves the function of an option. The first function determines the built-in type.
    Status add_function(std::string_view option, Oid argument, Oid TypeIo::*role) {
        Oid& added = type_.io_functions.emplace_back(kInvalidOid);
        if (!options_.contains(option)) return {};
        const QualifiedName name = TRY(option_name(*options_.at(option)));
        Result<const ScalarFunction*> with_modifier =
            exact_function(name, {argument, type_oid::kOid, type_oid::kInt4}, context_);
        const ScalarFunction* function =
            with_modifier.ok() ? *with_modifier : TRY(exact_function(name, {argument}, context_));
        if (argument != type_.oid && function->signature.result != type_.oid)
            return error(SqlState::kInvalidObjectDefinition,
                         "type {} function {} must return type {}", option, name.text(),
                         type_.name);
        const TypeFunction* support =
            function->routine ? aliased_support_function(function->routine->descriptor) : nullptr;
        if (support && role == &TypeIo::input && is_self_contained(support->result))
            type_.base = {support->result};
        const TypeIo* io = find_type_io(type_.base.oid);
        if (!support || !io || io->*role != support->oid)
            return not_supported(
                "a base type whose functions are not those of one built-in scalar type");
        added = function->spec->oid;
        return {};
    }

    /// Returns whether values of a built-in type can be read and printed without the catalog.
    static bool is_self_contained(Oid oid) {
        const TypeInfo* type = find_type(oid);
        return type && type->kind == 'b' && type->category != 'A' && type->parse && type->print &&
               type->receive && type->send && !type->name.starts_with("reg");
    }

    TypeDescriptor type_;
    StatementContext& context_;
    std::map<std::string_view, const ast::Option*> options_;
};

}  // namespace

Result<TypeDescriptor> make_shell_type(StatementContext& context) {
    TRY(require_superuser("create a base type", context));
    TypeDescriptor shell;
    shell.kind = 'p';
    return shell;
}

Result<Oid> find_shell_type(const ast::TypeName& name, StatementContext& context) {
    if (!name.array_bounds.empty() ||
        (!name.name.qualified() && find_type_by_name(name.name.base())))
        return kInvalidOid;
    ast::ObjectReference reference;
    reference.name = name.name;
    const auto found = find_object(ast::ObjectType::kType, reference, context);
    const TypePtr type =
        found.ok() && *found ? context.catalog().types().find((*found)->head.oid) : nullptr;
    if (!type || !type->is_shell()) return kInvalidOid;
    if (name.type_modifiers.empty()) return type->oid;
    return error(SqlState::kSyntaxError, "type modifier cannot be specified for shell type \"{}\"",
                 written_name(name.name));
}

Result<std::string> define_base_type(const ast::CreateTypeStatement& statement,
                                     StatementContext& context) {
    TRY(require_superuser("create a base type", context));
    const Oid schema = TRY(creation_schema(relation_name(statement.name), context));
    const TypePtr shell = context.catalog().types().find(schema, statement.name.base());
    if (!shell)
        return error(SqlState::kDuplicateObject, "type \"{}\" does not exist",
                     statement.name.base())
            .hint(
                "Create the type as a shell type, then create its I/O functions, then do a full "
                "CREATE TYPE.");
    if (!shell->is_shell()) return duplicate_object("type", shell->name);
    const TypeDescriptor type = TRY(BaseTypeMaker(*shell, context).make(statement.options));
    TRY(context.save(type));
    return std::string("CREATE TYPE");
}

}  // namespace aerolith
