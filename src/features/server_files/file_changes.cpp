// The functions of adminpack, which change files on the session's node.
#include "copy/server_file.h"
#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "extensions/support/definitions.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

/// Resolves a path relative to the data directory. That directory holds the node's keys and access rules, so unlike in
/// PostgreSQL, the EXECUTE privilege does not suffice for it.
Result<std::string> writable_path(const Value& argument, StatementContext& session) {
    if (!authority_of(session).acts_as(session.current_role(), kWriteServerFilesRole))
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser or have privileges of the pg_write_server_files role to "
                     "change a file");
    TRY(check_host_access("change a server file", session));
    const std::string path(argument.as<std::string_view>());
    return path.starts_with('/') ? path : session.data_directory() + "/" + path;
}

Result<Value> write_server_file(StatementContext& session, const std::vector<Value>& arguments) {
    const std::string path = TRY(writable_path(arguments[0], session));
    const bool exists = TRY(system_disk().exists(path));
    if (exists && !arguments[2].as<bool>())
        return error(SqlState::kDuplicateFile, "file \"{}\" exists",
                     arguments[0].as<std::string_view>());
    const auto file =
        TRY(system_disk().open(path, exists ? OpenMode::kReadWrite : OpenMode::kCreate));
    const auto text = arguments[1].as<std::string_view>();
    const std::uint64_t end = TRY(file->size());
    TRY(file->pwrite(text, end));
    return Value::int8(std::ssize(text));
}

Result<Value> sync_server_file(StatementContext& session, const std::vector<Value>& arguments) {
    const std::string path = TRY(writable_path(arguments[0], session));
    if (system_disk().list(path).ok()) {
        TRY(system_disk().sync_directory(path));
    } else {
        const auto file = system_disk().open(path, OpenMode::kRead);
        if (!file.ok())
            return error(file.error().state(), "could not stat file \"{}\": {}",
                         arguments[0].as<std::string_view>(), system_reason(file.error()));
        TRY((*file)->sync_data());
    }
    return void_value();
}

Result<Value> unlink_server_file(StatementContext& session, const std::vector<Value>& arguments) {
    const std::string path = TRY(writable_path(arguments[0], session));
    const bool exists = TRY(system_disk().exists(path));
    if (exists) TRY(system_disk().remove(path));
    return Value::boolean(exists);
}

/// The arguments are the old name, the new name, and optionally an archive name for the file that has the new name.
Result<Value> rename_server_file(StatementContext& session, const std::vector<Value>& arguments) {
    if (arguments[0].is_null() || arguments[1].is_null()) return Value::null({type_oid::kBool});
    Disk& disk = system_disk();
    const std::size_t last = arguments[2].is_null() ? 1 : 2;
    std::vector<std::string> paths;
    for (std::size_t i = 0; i <= last; ++i) {
        paths.push_back(TRY(writable_path(arguments[i], session)));
        if (TRY(disk.exists(paths[i])) == (i < last)) continue;
        const auto name = arguments[i].as<std::string_view>();
        if (i == last)
            return error(SqlState::kDuplicateFile, "cannot rename to target file \"{}\"", name);
        session.notice(
            Severity::kWarning,
            fmt::format("file \"{}\" is not accessible: No such file or directory", name));
        return Value::boolean(false);
    }
    if (last == 2) TRY(disk.rename(paths[1], paths[2]));
    Status renamed = disk.rename(paths[0], paths[1]);
    if (renamed.ok()) return Value::boolean(true);
    if (last == 2) TRY(disk.rename(paths[2], paths[1]));
    return renamed.take_error();
}

}  // namespace

// The adminpack extension (PostgreSQL manual, F.1).
BuiltInExtension adminpack_extension() {
    BuiltInExtension extension{"adminpack", "2.1", "write, rename and remove files on the server"};
    extension.trusted = false;
    extension.fixed_schema = "pg_catalog";
    extension.functions = {
        extension_call<write_server_file>("pg_file_write(text, text, bool) -> int8"),
        extension_call<sync_server_file>("pg_file_sync(text) -> void"),
        extension_call<unlink_server_file>("pg_file_unlink(text) -> bool"),
        {"pg_file_rename(text, text, text) -> bool",
         session_kernel<rename_server_file>,
         {},
         NativeFunction::kVolatile | NativeFunction::kCalledOnNull}};
    extension.script = R"(
        CREATE FUNCTION pg_file_rename(text, text) RETURNS bool STRICT
            RETURN pg_catalog.pg_file_rename($1, $2, NULL::text);
        REVOKE ALL ON FUNCTION pg_file_write, pg_file_sync, pg_file_unlink,
            pg_file_rename(text, text, text) FROM PUBLIC;)";
    return extension;
}

}  // namespace aerolith
