// CREATE EXTENSION and ALTER EXTENSION ... UPDATE.

#include <boost/algorithm/string/replace.hpp>
#include <cstring>

#include "catalog/internal_aggregates.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/dependency_lock.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/extensions/package.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/objects.h"
#include "extensions/extensions.h"
#include "functions/text/text_functions.h"
#include "functions/type_functions.h"
#include "parser/ast/create_extension.h"
#include "planner/bind/stored/define.h"

namespace aerolith {
namespace {

template <class Descriptor>
Descriptor native_member(std::string_view name, Oid schema, StatementContext& context) {
    Descriptor object;
    object.schema = schema;
    object.name = name;
    object.owner = context.current_role();
    return object;
}

Result<FunctionDescriptor> describe_native(const NativeFunction& source,
                                           const std::map<std::string, Oid>& own_types, Oid schema,
                                           StatementContext& context) {
    const auto type_named = [&](std::string_view name) {
        const Oid built_in = built_in_type_named(name);
        return built_in != kInvalidOid ? built_in : own_types.at(std::string(name));
    };
    const NativeDeclaration declared(source.declaration);
    auto function = native_member<FunctionDescriptor>(source.name(), schema, context);
    if (source.aggregate) function.make_aggregate().plain.state = kInternalStateType;
    function.language = kNativeLanguage;
    function.body = source.declaration;
    for (const auto& each : declared.parameters) {
        const Oid type = type_named(each.type);
        function.parameters.push_back(
            {std::string(each.name), type, each.is_output ? 'o' : 'i', {}});
        if (each.default_value.empty()) continue;
        const auto value = TRY(Parser().parse_expression(each.default_value));
        BindEnvironment environment = context.bind_environment();
        function.parameters.back().default_value = TRY(
            define_expression(*value, BoundTree::Kind::kDefault, nullptr, environment, Type{type}));
    }
    function.result = type_named(declared.result);
    function.returns_set = declared.returns_set;
    function.rows = declared.returns_set ? 1000 : 0;
    function.strict = !source.aggregate && !(source.traits & NativeFunction::kCalledOnNull);
    if (!(source.traits & NativeFunction::kVolatile))
        function.volatility = source.traits & NativeFunction::kStable ? 's' : 'i';
    function.parallel = 's';
    function.cost = 1;
    return function;
}

Status create_native_operator(const NativeOperator& source, const FunctionDescriptor& function,
                              StatementContext& context) {
    auto op = native_member<OperatorDescriptor>(source.name, function.schema, context);
    const std::vector<Oid> operands = function.input_types();
    if (operands.size() == 2) op.left = operands.front();
    op.right = operands.back();
    op.result = function.result;
    op.function = source.built_in != kInvalidOid ? source.built_in : function.oid;
    if (!source.commutator.empty()) op.commutator = {op.schema, source.commutator};
    if (!source.negator.empty()) op.negator = {op.schema, source.negator};
    if (!source.estimators.empty()) {
        op.restriction = find_type_function(fmt::format("{}sel", source.estimators))->oid;
        op.join = find_type_function(fmt::format("{}joinsel", source.estimators))->oid;
    }
    op.hashes = op.merges = source.name == "=";
    if (TRY(put_new_object(op, context))) return {};
    return error(SqlState::kDuplicateFunction, "operator {} already exists", op.name);
}

/// Creates the base types of a built-in extension in `schema`.
Status create_native_types(const BuiltInExtension& source, Oid schema, StatementContext& context) {
    for (const NativeType& native : source.types) {
        auto type = native_member<TypeDescriptor>(native.name, schema, context);
        type.kind = 'b';
        type.implementation = native.name;
        type.array = TRY(context.new_oid());
        if (context.catalog().find_relation(schema, type.name) ||
            !TRY(put_new_object(type, context)))
            return duplicate_object("type", type.name);
    }
    return {};
}

/// Creates the native functions and their operators. Their types are looked up among the built-in types and the
/// extension's members, never in the search path. REQUIRES: the extension's script is running.
Status create_native_functions(const BuiltInExtension& source, Oid schema,
                               StatementContext& context) {
    TRY(record_new_members(context));
    std::map<std::string, Oid> own_types;
    for (Oid member : find_extension(source.name, context)->members) {
        if (const TypePtr type = context.catalog().types().find(member)) {
            own_types[type->name] = type->oid;
            own_types[type->name + "[]"] = type->array;
        }
    }
    for (const NativeFunction& native : source.functions) {
        FunctionDescriptor function = TRY(describe_native(native, own_types, schema, context));
        TRY(put_routine(function, false, context));
        for (const NativeOperator& op : native.operators)
            TRY(create_native_operator(op, function, context));
    }
    return {};
}

Result<ExtensionPackage> find_session_package(std::string_view name, StatementContext& context) {
    // The path also applies to roles that may not read it.
    const ScopedRoleSwitch as_superuser(kBootstrapRole, context);
    const std::string path = TRY(context.eval().setting("extension_control_path", false));
    return find_package(name, TRY(control_directories(path, context.data_directory())));
}

/// Replaces a placeholder by a quoted name. The placeholder may be inside a literal or a function body, where no
/// quoting is safe for some characters.
Status substitute_name(std::string& script, const std::string& placeholder, const std::string& name,
                       std::string_view what) {
    if (script.find(placeholder) == script.npos) return {};
    if (name.find_first_of("\"$'\\") != name.npos)
        return error(SqlState::kInvalidTextRepresentation,
                     "invalid character in extension {}: must not contain any of \"\"$'\\\"", what);
    if (name.find_first_of("@\r\n") != name.npos || name.find("*/") != name.npos)
        return not_supported(
            fmt::format("\"@\", \"*/\" or a line break in the name of the extension {}", what));
    boost::replace_all(script, placeholder, quoted_name(name));
    return {};
}

/// Returns whether `version` is an earlier release of `current` with the same major number.
bool is_earlier_release(const std::string& version, const std::string& current) {
    return version.find_first_not_of("0123456789.") == version.npos &&
           version.starts_with(current.substr(0, current.find('.') + 1)) &&
           strverscmp(version.c_str(), current.c_str()) < 0;
}

Result<std::string> chosen_version(const ExtensionPackage& package, std::string_view version,
                                   StatementContext& context) {
    const std::string& current = package.control.default_version;
    if (package.built_in && is_earlier_release(std::string(version), current)) {
        context.notice(Severity::kWarning,
                       "using version \"{}\" of extension \"{}\" instead of version \"{}\"",
                       current, package.name, version);
        return current;
    }
    if (!version.empty()) return std::string(version);
    if (!current.empty()) return current;
    return Error(SqlState::kInvalidParameterValue, "version to install must be specified");
}

class ExtensionInstaller {
  public:
    ExtensionInstaller(StatementContext& context, std::string_view schema, bool cascade)
        : context_(context), schema_(schema), cascade_(cascade) {}

    Status create(std::string_view name, std::string_view wanted_version) {
        const ExtensionPackage package = TRY(find_session_package(name, context_));
        const std::string version = TRY(chosen_version(package, wanted_version, context_));
        const std::vector<std::string> path = package.path("", version);
        if (path.empty())
            return error(
                SqlState::kInvalidParameterValue,
                "extension \"{}\" has no installation script nor update path for version \"{}\"",
                name, version);
        const ExtensionControl control = TRY(package.control_of(path.front()));
        if (!control.schema.empty() && !schema_.empty() && control.schema != schema_ && !cascade_)
            return error(SqlState::kFeatureNotSupported,
                         "extension \"{}\" must be installed in schema \"{}\"", name,
                         control.schema);
        if (name == kPlpgsqlName) return put_plpgsql(control.comment, context_);
        TRY(script_role(package.name, control, "create"));
        // Locks the list of extensions. If another transaction has changed it, the statement is retried.
        TRY(put_extensions(extensions_of(context_), context_));
        ExtensionDescriptor extension;
        extension.oid = TRY(context_.new_oid());
        extension.name = name;
        const bool is_in_catalog = package.built_in && !package.built_in->own_schema.empty() &&
                                   (schema_.empty() || schema_ == "pg_catalog");
        extension.schema = is_in_catalog ? kPgCatalogSchema : TRY(target_schema(control));
        extension.owner = context_.current_role();
        extension.comment = control.comment;
        return follow(package, std::move(extension), path);
    }

    /// Runs the scripts that lead from the extension's version through the versions of `path`.
    Status follow(const ExtensionPackage& package, ExtensionDescriptor extension,
                  const std::vector<std::string>& path) {
        pending_.insert(package.name);
        for (const std::string& version : path) {
            const ExtensionControl control = TRY(package.control_of(version));
            const std::string from = std::exchange(extension.version, version);
            const Oid role =
                TRY(script_role(package.name, control, from.empty() ? "create" : "update"));
            extension.relocatable = control.relocatable;
            extension.required = control.required;
            for (const std::string& required : control.required)
                TRY(require(required, extension.name));
            TRY(put_extension(extension, context_));
            TRY(run(package, extension, TRY(package.script(from, version)), role));
            extension = *find_extension(package.name, context_);
        }
        pending_.erase(package.name);
        return {};
    }

  private:
    Status require(const std::string& name, const std::string& by) {
        if (has_extension(name, context_)) return {};
        if (!cascade_)
            return error(SqlState::kUndefinedObject, "required extension \"{}\" is not installed",
                         name)
                .hint("Use CREATE EXTENSION ... CASCADE to install required extensions too.");
        if (pending_.contains(name))
            return error(SqlState::kInvalidRecursion,
                         "cyclic dependency detected between extensions \"{}\" and \"{}\"", name,
                         by);
        context_.notice(Severity::kNotice, "installing required extension \"{}\"", name);
        return create(name, {});
    }

    /// Returns the role that runs a script. Fails with 42501 if the current role may not start it.
    Result<Oid> script_role(const std::string& name, const ExtensionControl& control,
                            std::string_view verb) {
        const Oid role = context_.current_role();
        if (!control.superuser || authority_of(context_).is_superuser(role)) return role;
        const DatabaseDescriptor& database =
            *context_.catalog().databases().at(context_.database());
        if (control.trusted && (authority_of(context_).on(role, database) & privilege::kCreate))
            return kBootstrapRole;
        return error(SqlState::kInsufficientPrivilege, "permission denied to {} extension \"{}\"",
                     verb, name)
            .hint(fmt::format(
                "Must {} to {} this extension.",
                control.trusted ? "have CREATE privilege on current database" : "be superuser",
                verb));
    }

    Result<Oid> target_schema(const ExtensionControl& control) {
        std::string name = control.schema.empty() ? std::string(schema_) : control.schema;
        for (Oid oid : context_.search_path())
            if (const SchemaDescriptor* schema = context_.catalog().schema(oid);
                name.empty() && schema && !schema->name.starts_with("pg_"))
                name = schema->name;
        if (name.empty())
            return Error(SqlState::kInvalidSchemaName, "no schema has been selected to create in");
        if (name == "pg_catalog") {
            // The members take part in every role's name resolution, so it is not enough that they are trusted.
            TRY(require_create(kPgCatalogSchema, context_));
            return kPgCatalogSchema;
        }
        if (name.starts_with("pg_") || name == "information_schema" || name == "aerolith")
            return not_supported("an extension in a system schema");
        if (!control.schema.empty() && !context_.catalog().find_schema(name))
            TRY(context_.run_script("CREATE SCHEMA " + quoted_name(name)));
        const Oid oid = TRY(get_schema(name, context_))->oid;
        TRY(lock_for_dependency(oid, false, context_));
        return oid;
    }

    Result<std::string> schema_name(const ExtensionDescriptor& extension) {
        const SchemaDescriptor* schema = context_.catalog().schema(extension.schema);
        if (!schema)
            return Error(SqlState::kUndefinedObject, "referenced schema was concurrently dropped");
        // In search_path, this name would denote a different schema.
        if (schema->name == "$user")
            return not_supported("an extension in a schema named \"$user\"");
        return schema->name;
    }

    /// Fills in the placeholders of `script`, and returns its search path: pg_catalog is implicitly first, and
    /// temporary objects come last.
    Result<std::string> prepare(const ExtensionDescriptor& extension, std::string& script) {
        TRY(require_existing_role(context_));
        TRY(substitute_name(script, "@extowner@",
                            context_.catalog().role(context_.current_role())->name, "owner"));
        const std::string schema = TRY(schema_name(extension));
        if (!extension.relocatable)
            TRY(substitute_name(script, "@extschema@", schema,
                                fmt::format("\"{}\" schema", extension.name)));
        std::string path = quoted_name(schema);
        for (const std::string& name : extension.required) {
            const ExtensionDescriptor* required = find_extension(name, context_);
            if (!required) continue;  // plpgsql
            const std::string other = TRY(schema_name(*required));
            TRY(substitute_name(script, fmt::format("@extschema:{}@", name), other,
                                fmt::format("\"{}\" schema", name)));
            // Naming pg_catalog would let objects in the preceding schemas hide the built-in ones.
            if (required->schema != kPgCatalogSchema) path += ", " + quoted_name(other);
        }
        return path + ", pg_temp";
    }

    Status run(const ExtensionPackage& package, const ExtensionDescriptor& extension,
               std::string script, Oid role) {
        const std::string path = TRY(prepare(extension, script));
        const std::string_view outer = context_.role_restriction();
        const ScopedRoleSwitch as_role(
            role, context_,
            outer.empty() && role != context_.current_role() ? kDefinerFunction : outer);
        EvalContext& eval = context_.eval();
        TRY(eval.set_setting("search_path", path, true));
        TRY(eval.set_setting("check_function_bodies", "off", true));
        TRY(eval.set_setting("standard_conforming_strings", "on", true));
        if (TRY(eval.setting("client_min_messages", false)) != "error")
            TRY(eval.set_setting("client_min_messages", "warning", true));
        ExtensionScript state{extension.name, context_.catalog(),
                              context_.store().changes().size()};
        const ScopedValue running(context_.extension_script(), &state);
        if (package.built_in) {
            Oid schema = extension.schema;
            if (const std::string_view own = package.built_in->own_schema; !own.empty()) {
                TRY(context_.run_script("CREATE SCHEMA " + quoted_name(own)));
                schema = context_.catalog().find_schema(own)->oid;
            }
            TRY(create_native_types(*package.built_in, schema, context_));
            TRY(context_.run_script(package.built_in->prologue));
            TRY(create_native_functions(*package.built_in, schema, context_));
        }
        TRY(context_.run_script(script));
        return record_new_members(context_);
    }

    StatementContext& context_;
    const std::string_view schema_;
    const bool cascade_;
    std::set<std::string> pending_;  // the extensions whose requirements are being installed
};

}  // namespace

Result<std::string> execute_create_extension(const ast::CreateExtensionStatement& statement,
                                             StatementContext& context) {
    if (has_extension(statement.name, context)) {
        TRY(context.skip_or_fail(statement.if_not_exists,
                                 duplicate_object("extension", statement.name)));
    } else if (context.extension_script()) {
        return Error(SqlState::kFeatureNotSupported, "nested CREATE EXTENSION is not supported");
    } else {
        TRY(ExtensionInstaller(context, statement.schema, statement.cascade)
                .create(statement.name, statement.version));
    }
    return std::string("CREATE EXTENSION");
}

Status update_extension(std::string_view name, std::string_view version,
                        StatementContext& context) {
    if (context.extension_script())
        return Error(SqlState::kFeatureNotSupported, "nested ALTER EXTENSION is not supported");
    ExtensionDescriptor extension{.version = "1.0"};
    if (name != kPlpgsqlName || !has_plpgsql(context))
        extension = TRY(owned_extension(name, context));
    const ExtensionPackage package = TRY(find_session_package(name, context));
    const std::string target = TRY(chosen_version(package, version, context));
    if (target == extension.version) {
        context.notice(Severity::kNotice, "version \"{}\" of extension \"{}\" is already installed",
                       target, name);
        return {};
    }
    const std::vector<std::string> path = package.path(extension.version, target);
    if (path.empty())
        return error(SqlState::kInvalidParameterValue,
                     "extension \"{}\" has no update path from version \"{}\" to version \"{}\"",
                     name, extension.version, target);
    return ExtensionInstaller(context, {}, false).follow(package, std::move(extension), path);
}

}  // namespace aerolith
