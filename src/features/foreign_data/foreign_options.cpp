// The options of the built-in foreign-data wrappers, and their validator functions.
#include "common/name_list.h"
#include "copy/copy_options.h"
#include "ddl/access/authorize.h"
#include "extensions/support/definitions.h"
#include "features/foreign_data/foreign_access.h"
#include "features/support/newer_connection_options.h"
#include "postgresql/extension_comments.h"
#include "session/session_function.h"
#include "types/boolean/boolean.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

constexpr Oid kOnServer = ForeignServerDescriptor::kCatalog,
              kOnMapping = UserMappingDescriptor::kCatalog, kOnForeignTable = 3118,
              kOnForeignColumn = 1249;

struct WrapperOption {
    enum Kind : std::uint8_t { kText, kBoolean, kCount, kCost };
    Oid catalog;
    std::string_view names;
    Kind kind = kText;
};

constexpr WrapperOption kDblinkOptions[] = {
    {kOnMapping, "user, password, sslpassword, use_scram_passthrough"}};
constexpr WrapperOption kPostgresOptions[] = {
    {kOnMapping, "user, password, sslpassword, sslcert, sslkey, gssdelegation"},
    {kOnMapping, "password_required, use_scram_passthrough", WrapperOption::kBoolean},
    {kOnServer, "extensions, analyze_sampling"},
    {kOnServer, "use_remote_estimate, updatable, truncatable, async_capable",
     WrapperOption::kBoolean},
    {kOnServer, "parallel_commit, parallel_abort, keep_connections", WrapperOption::kBoolean},
    {kOnServer, "fetch_size, batch_size", WrapperOption::kCount},
    {kOnServer, "fdw_startup_cost, fdw_tuple_cost", WrapperOption::kCost},
    {kOnForeignTable, "schema_name, table_name, analyze_sampling"},
    {kOnForeignTable, "use_remote_estimate, updatable, truncatable, async_capable",
     WrapperOption::kBoolean},
    {kOnForeignTable, "fetch_size, batch_size", WrapperOption::kCount},
    {kOnForeignColumn, "column_name"}};
constexpr WrapperOption kFileOptions[] = {
    {kOnForeignTable,
     "filename, program, format, header, delimiter, quote, escape, null, encoding, compression"},
    {kOnForeignColumn, "force_not_null, force_null", WrapperOption::kBoolean}};

Status check_wrapper_value(const std::string& name, const std::string& value,
                           WrapperOption::Kind kind) {
    if (kind == WrapperOption::kBoolean && !parse_boolean_word(value))
        return error(SqlState::kSyntaxError, "{} requires a Boolean value", name);
    if (kind != WrapperOption::kCount && kind != WrapperOption::kCost) return {};
    const bool is_count = kind == WrapperOption::kCount;
    char* end = nullptr;
    const double number = std::strtod(value.c_str(), &end);
    if (value.empty() || *end)
        return error(SqlState::kInvalidParameterValue, "invalid value for {} option \"{}\": {}",
                     is_count ? "integer" : "floating point", name, value);
    if (number >= (is_count ? 1 : 0)) return {};
    return error(SqlState::kInvalidParameterValue, "\"{}\" must be {} zero", name,
                 is_count ? "an integer value greater than"
                          : "a floating point value greater than or equal to");
}

/// Checks the arguments of a validator. If the wrapper `connects`, its servers also accept libpq's parameters.
Result<ForeignOptions> checked_wrapper_options(const std::vector<Value>& arguments,
                                               std::span<const WrapperOption> known, bool connects,
                                               SqlState unknown = SqlState::kFdwInvalidOptionName) {
    std::map<std::string_view, WrapperOption::Kind> valid;
    if (connects && oid_at(arguments, 1) == kOnServer) {
        for (const std::string& name : connection_parameters())
            if (name != "user" && !name.ends_with("password")) valid[name] = WrapperOption::kText;
        for (const NewerConnectionOption& each : kNewerConnectionOptions)
            valid[each.name] = WrapperOption::kText;
    }
    for (const WrapperOption& each : known)
        if (each.catalog == oid_at(arguments, 1))
            for (const std::string_view name : split_names(each.names)) valid[name] = each.kind;
    std::vector<std::string> given, names;
    for (const auto& each : valid) names.emplace_back(each.first);
    for (const NullableBytes& each : byte_elements(arguments[0].as<std::string_view>()))
        given.emplace_back(each.value_or(""));
    ForeignOptions options = split_foreign_options(given);
    for (const auto& [name, value] : options) {
        if (!valid.contains(name))
            return error(unknown, "invalid option \"{}\"", name)
                .hint(valid.empty() ? "There are no valid options in this context."
                                    : fmt::format("Valid options in this context are: {}",
                                                  fmt::join(names, ", ")));
        TRY(check_wrapper_value(name, value, valid[name]));
    }
    return options;
}

Result<Value> dblink_fdw_validator(StatementContext& session, const std::vector<Value>& arguments) {
    const ForeignOptions options = TRY(
        checked_wrapper_options(arguments, kDblinkOptions, true, SqlState::kFdwOptionNameNotFound));
    TRY(check_connection_files(options, session));
    return no_text();
}

Result<Value> postgres_fdw_validator(StatementContext& session,
                                     const std::vector<Value>& arguments) {
    ForeignOptions options = TRY(checked_wrapper_options(arguments, kPostgresOptions, true));
    if (authority_of(session).is_superuser(session.current_role())) return no_text();
    if (!parse_boolean_word(options["password_required"]).value_or(true))
        return Error(SqlState::kInsufficientPrivilege, "password_required=false is superuser-only");
    if (options.contains("sslcert") || options.contains("sslkey"))
        return Error(SqlState::kInsufficientPrivilege, "sslcert and sslkey are superuser-only");
    TRY(check_connection_files(options, session));
    return no_text();
}

Result<Value> file_fdw_validator(StatementContext& session, const std::vector<Value>& arguments) {
    const ForeignOptions options = TRY(checked_wrapper_options(arguments, kFileOptions, false));
    if (oid_at(arguments, 1) != kOnForeignTable) return no_text();
    TRY(file_copy_options(options));
    const bool has_program = options.contains("program");
    if (has_program && options.contains("filename")) return conflicting_options();
    if (!has_program && !options.contains("filename"))
        return Error(SqlState::kFdwDynamicParameterValueNeeded,
                     "either filename or program is required for file_fdw foreign tables");
    if (authority_of(session).acts_as(
            session.current_role(), has_program ? kExecuteServerProgramRole : kReadServerFilesRole))
        return no_text();
    return error(SqlState::kInsufficientPrivilege,
                 "only superuser or a role with privileges of the {} role may specify the {} "
                 "option of a file_fdw foreign table",
                 has_program ? "pg_execute_server_program" : "pg_read_server_files",
                 has_program ? "program" : "filename");
}

/// A handler only identifies the code that reads a wrapper's tables; see handler_of_server().
Result<Value> call_fdw_handler() {
    return Error(SqlState::kFeatureNotSupported, "cannot display a value of type fdw_handler");
}

}  // namespace

ForeignOptions split_foreign_options(const std::vector<std::string>& stored) {
    ForeignOptions options;
    for (const std::string& each : stored) {
        const std::size_t at = each.find('=');
        options[each.substr(0, at)] = at == each.npos ? "" : each.substr(at + 1);
    }
    return options;
}

Result<ForeignOptions> mapped_server_options(Oid server, Oid role, const Catalog& catalog) {
    for (const Oid mapped : {role, kInvalidOid}) {
        const auto mapping = catalog.objects<UserMappingDescriptor>().find(
            kInvalidOid, user_mapping_name(server, mapped));
        if (!mapping) continue;
        ForeignOptions options = split_foreign_options(mapping->options);
        options.merge(split_foreign_options(
            catalog.objects<ForeignServerDescriptor>().find(server)->options));
        return options;
    }
    return error(SqlState::kUndefinedObject, "user mapping not found for \"{}\"",
                 catalog.role(role) ? catalog.role(role)->name : "public");
}

Result<CopyOptions> file_copy_options(const ForeignOptions& options) {
    std::vector<ast::Option> list;
    for (const auto& [name, value] : options)
        if (name != "filename" && name != "program")
            list.push_back({name, {}, ast::Option::Type::kString, value});
    ast::CopyStatement statement;
    statement.is_from = true;
    statement.options = list;
    if (const auto path = options.find("filename"); path != options.end())
        statement.file = path->second;
    return read_copy_options(statement, database_conversion());
}

// The file_fdw extension (PostgreSQL manual, F.16).
BuiltInExtension file_fdw_extension() {
    BuiltInExtension extension{"file_fdw", "1.0", extension_comment::file_fdw};
    extension.trusted = false;
    extension.functions = {
        extension_call<file_fdw_validator>("file_fdw_validator(text[], oid) -> void"),
        extension_call<call_fdw_handler>("file_fdw_handler() -> fdw_handler")};
    extension.script =
        "CREATE FOREIGN DATA WRAPPER file_fdw HANDLER file_fdw_handler VALIDATOR "
        "file_fdw_validator";
    return extension;
}

// The postgres_fdw extension (PostgreSQL manual, F.38).
BuiltInExtension postgres_fdw_extension() {
    BuiltInExtension extension{"postgres_fdw", "1.1", "read and write the tables of other servers"};
    extension.trusted = false;
    extension.functions = {
        extension_call<postgres_fdw_validator>("postgres_fdw_validator(text[], oid) -> void"),
        extension_call<call_fdw_handler>("postgres_fdw_handler() -> fdw_handler")};
    extension.script =
        "CREATE FOREIGN DATA WRAPPER postgres_fdw HANDLER postgres_fdw_handler VALIDATOR "
        "postgres_fdw_validator";
    return extension;
}

ScalarKernel dblink_validator() {
    return strict_session_kernel<dblink_fdw_validator>;
}

}  // namespace aerolith
