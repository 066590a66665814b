// pg_read_file() and the related functions. They access the files of the session's node.
#include <sys/stat.h>

#include <filesystem>

#include "backup/cluster_contents.h"
#include "catalog/predefined_roles.h"
#include "catalog/tablespaces.h"
#include "copy/server_file.h"
#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "functions/set/single_row.h"
#include "functions/set/value_rows.h"
#include "functions/vectorise.h"
#include "session/session_function.h"
#include "session/settings/log_file.h"
#include "types/datetime/epoch.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

using ServerPath = std::filesystem::path;

bool is_path_below(const ServerPath& path, const ServerPath& directory) {
    const ServerPath relative = path.lexically_relative(directory.lexically_normal());
    return !relative.empty() && *relative.begin() != "..";
}

ServerPath server_log_directory(SessionContext& session) {
    return session.parts().setting_files->value("log_directory");
}

/// Resolves a file name against the data directory. Only pg_read_server_files may leave it and the log directory.
Result<std::string> permitted_server_path(SessionContext& session, std::string_view name) {
    TRY(check_host_access("read a server file or directory", session));
    const ServerPath path = ServerPath(name).lexically_normal();
    if (path.empty()) return std::string();
    std::error_code ignored;
    const ServerPath data = std::filesystem::absolute(session.data_directory(), ignored);
    if (!authority_of(session).acts_as(session.current_role(), kReadServerFilesRole)) {
        if (path.is_absolute() && !is_path_below(path, data) &&
            !is_path_below(path, server_log_directory(session)))
            return Error(SqlState::kInsufficientPrivilege, "absolute path not allowed");
        if (*path.begin() == "..")
            return Error(SqlState::kInsufficientPrivilege,
                         "path must be in or below the current directory");
    }
    return (data / path).string();
}

Error server_file_error(int code, std::string_view failure) {
    const SqlState state = code == ENOENT                      ? SqlState::kUndefinedFile
                           : code == EACCES                    ? SqlState::kInsufficientPrivilege
                           : code == ENOTDIR || code == EISDIR ? SqlState::kWrongObjectType
                                                               : SqlState::kIoError;
    return error(state, "{}: {}", failure, std::generic_category().message(code));
}

bool is_option_true(std::span<const Value> arguments, std::size_t at) {
    return at < arguments.size() && arguments[at].as<bool>();
}

Value file_timestamp(std::int64_t seconds) {
    return unix_time_value(seconds * 1'000'000);
}

constexpr std::int64_t kMaxFileValueBytes = 0x3FFFFFFF - 4;

/// Appends up to `length` bytes to `out`. Does not rely on the file's size, which is 0 for the files in /proc.
Status read_file_range(File& file, std::int64_t offset, std::int64_t length, EvalContext& context,
                       Value& out) {
    std::string buffer(64 * 1024, '\0');
    for (std::int64_t done = 0; done < length;) {
        TRY(context.check_interrupts());
        const std::size_t wanted = std::min(buffer.size(), static_cast<std::size_t>(length - done));
        const std::size_t size =
            TRY(file.pread(buffer.data(), wanted, static_cast<std::uint64_t>(offset + done)));
        if (size == 0) break;
        done += static_cast<std::int64_t>(size);
        if (done > kMaxFileValueBytes)
            return Error(SqlState::kProgramLimitExceeded, "file length too large");
        out.append({buffer.data(), size});
    }
    return {};
}

/// The arguments are the name, optionally an offset and a length, and optionally missing_ok.
Result<Value> read_binary_server_file(SessionContext& session,
                                      const std::vector<Value>& arguments) {
    const auto name = arguments[0].as<std::string_view>();
    const bool is_range = arguments.size() > 2;
    std::int64_t offset = is_range ? arguments[1].as<std::int64_t>() : 0;
    const std::int64_t length = is_range ? arguments[2].as<std::int64_t>() : INT64_MAX;
    if (length < 0)
        return Error(SqlState::kInvalidParameterValue, "requested length cannot be negative");
    const std::string path = TRY(permitted_server_path(session, name));
    if (is_range && length > kMaxFileValueBytes)
        return Error(SqlState::kInvalidParameterValue, "requested length too large");

    const std::string cannot_open = fmt::format("could not open file \"{}\" for reading", name);
    struct stat status;
    if (stat(path.c_str(), &status) != 0) {
        if (errno == ENOENT && is_option_true(arguments, is_range ? 3 : 1)) return no_text();
        return server_file_error(errno, cannot_open);
    }
    if (S_ISDIR(status.st_mode))
        return server_file_error(EISDIR, fmt::format("could not read file \"{}\"", name));
    // Waiting for a pipe or a device would block the other sessions of this thread.
    if (!S_ISREG(status.st_mode)) return not_supported("reading a pipe or a device");
    if (offset < 0) offset += status.st_size;
    if (offset < 0)
        return server_file_error(EINVAL, fmt::format("could not seek in file \"{}\"", name));

    Result<std::unique_ptr<File>> file = open_server_file(path, true);
    if (!file.ok())
        return error(file.error().state(), "{}: {}", cannot_open, system_reason(file.error()));
    Value content = Value::of<std::string_view>({type_oid::kBytea}, "");
    TRY(read_file_range(**file, offset, length, session.eval(), content));
    return content;
}

Result<Value> read_text_server_file(SessionContext& session, const std::vector<Value>& arguments) {
    Value content = TRY(read_binary_server_file(session, arguments));
    std::string converted;
    if (!content.is_null()) TRY(text_of_database_bytes(content.as<std::string_view>(), converted));
    if (!converted.empty()) return Value::text(converted);
    content.set_type({type_oid::kText});
    return content;
}

SetRows stat_server_file(SessionContext& session, std::span<const Value> arguments) {
    const auto name = arguments[0].as<std::string_view>();
    const std::string path = TRY(permitted_server_path(session, name));
    const Value no_time = Value::null({type_oid::kTimestamptz});
    PendingRows rows;
    if (struct stat file; stat(path.c_str(), &file) == 0)
        rows.push_back({Value::int8(file.st_size), file_timestamp(file.st_atime),
                        file_timestamp(file.st_mtime), file_timestamp(file.st_ctime), no_time,
                        Value::boolean(S_ISDIR(file.st_mode))});
    else if (const int code = errno; code == ENOENT && is_option_true(arguments, 1))
        rows.push_back({Value::null({type_oid::kInt8}), no_time, no_time, no_time, no_time,
                        Value::null({type_oid::kBool})});
    else
        return server_file_error(code, fmt::format("could not stat file \"{}\"", name));
    return listed_rows(std::move(rows));
}

Result<std::vector<std::string>> server_directory_entries(const std::string& path,
                                                          std::string_view name) {
    std::vector<std::string> names;
    std::error_code failure;
    for (std::filesystem::directory_iterator at(path, failure), end; !failure && at != end;
         at.increment(failure))
        TRY(check_utf8(names.emplace_back(at->path().filename())));
    if (failure)
        return server_file_error(failure.value(),
                                 fmt::format("could not open directory \"{}\"", name));
    return names;
}

/// The arguments are the name, and optionally missing_ok and include_dot_dirs.
SetRows list_server_directory(SessionContext& session, std::span<const Value> arguments) {
    const auto name = arguments[0].as<std::string_view>();
    const std::string path = TRY(permitted_server_path(session, name));
    Result<std::vector<std::string>> names = server_directory_entries(path, name);
    PendingRows rows;
    if (!names.ok()) {
        if (names.error().state() == SqlState::kUndefinedFile && is_option_true(arguments, 1))
            return listed_rows(std::move(rows));
        return names.take_error();
    }
    if (is_option_true(arguments, 2)) names->insert(names->end(), {".", ".."});
    for (const std::string& entry : *names) rows.push_back({Value::text(entry)});
    return listed_rows(std::move(rows));
}

/// Lists all files at once, because they can change during the scan.
SetRows list_regular_files(StatementContext& session, const ServerPath& directory) {
    const ServerPath path = session.data_directory() / directory;
    const std::vector<std::string> names = TRY(server_directory_entries(path, directory.string()));
    PendingRows rows;
    for (const std::string& name : names)
        if (struct stat file;
            name[0] != '.' && stat((path / name).c_str(), &file) == 0 && S_ISREG(file.st_mode))
            rows.push_back(
                {Value::text(name), Value::int8(file.st_size), file_timestamp(file.st_mtime)});
    return listed_rows(std::move(rows));
}

SetRows list_log_files(SessionContext& session) {
    return list_regular_files(session, server_log_directory(session));
}

SetRows list_wal_segments(StatementContext& session) {
    return list_regular_files(session, "log");
}

/// There is no control file, so the columns that describe one are NULL.
SetRows control_system_row(CatalogView& session) {
    const std::int64_t identifier = TRY(timeline_of(session.storage()));
    const Value no_version = Value::null({type_oid::kInt4});
    PendingRows rows;
    rows.push_back(
        {no_version, no_version, Value::int8(identifier), Value::null({type_oid::kTimestamptz})});
    return listed_rows(std::move(rows));
}

/// A node accepts sessions only after its recovery, and is never a standby.
SetRows control_recovery_row() {
    const Value none = lsn_value(0);
    PendingRows rows;
    rows.push_back({none, Value::int4(0), none, none, Value::boolean(false)});
    return listed_rows(std::move(rows));
}

/// The directory is empty, as in PostgreSQL with archive_mode off.
SetRows list_archive_status() {
    return listed_rows({});
}

SetRows list_temporary_files(StatementContext& session, std::span<const Value> arguments) {
    const Oid tablespace = arguments.empty() ? kDefaultTablespace : oid_at(arguments, 0);
    if (tablespace == kDefaultTablespace || tablespace == kGlobalTablespace)
        return list_regular_files(session, "tmp");
    if (existing_tablespace(tablespace, session.catalog())) return listed_rows({});
    return error(SqlState::kUndefinedObject, "tablespace with OID {} does not exist", tablespace);
}

Result<Value> current_log_file(Instance::Parts& node, const std::vector<Value>& arguments) {
    const SettingFiles& settings = *node.setting_files;
    if (!arguments.empty() && !arguments[0].is_null()) {
        const auto format = arguments[0].as<std::string_view>();
        if (format != "stderr" && format != "csvlog" && format != "jsonlog")
            return error(SqlState::kInvalidParameterValue, "log format \"{}\" is not supported",
                         format)
                .hint(R"(The supported log formats are "stderr", "csvlog", and "jsonlog".)");
        if (format != settings.value("log_destination")) return no_text();
    }
    const std::string path = log_file_path(settings);
    return path.empty() ? no_text() : Value::text(path);
}

/// Formats a position as PostgreSQL 15 does on timeline 1 with segments of 16 MB. A boundary belongs to the earlier one.
Status wal_file_name(EvalContext&, std::int64_t position, std::string& out) {
    const std::uint64_t segment = (static_cast<std::uint64_t>(position) - 1) >> 24;
    out += fmt::format("00000001{:08X}{:08X}", segment >> 8, segment & 0xFF);
    return {};
}

constexpr SetColumn kFileColumns[] = {
    {"name", type_oid::kText}, {"size", type_oid::kInt8}, {"modification", type_oid::kTimestamptz}};
constexpr SetColumn kFileStatusColumns[] = {{"size", type_oid::kInt8},
                                            {"access", type_oid::kTimestamptz},
                                            {"modification", type_oid::kTimestamptz},
                                            {"change", type_oid::kTimestamptz},
                                            {"creation", type_oid::kTimestamptz},
                                            {"isdir", type_oid::kBool}};
constexpr SetColumn kControlSystemColumns[] = {
    {"pg_control_version", type_oid::kInt4},
    {"catalog_version_no", type_oid::kInt4},
    {"system_identifier", type_oid::kInt8},
    {"pg_control_last_modified", type_oid::kTimestamptz}};

constexpr SetColumn kControlRecoveryColumns[] = {
    {"min_recovery_end_lsn", type_oid::kPgLsn},
    {"min_recovery_end_timeline", type_oid::kInt4},
    {"backup_start_lsn", type_oid::kPgLsn},
    {"backup_end_lsn", type_oid::kPgLsn},
    {"end_of_backup_record_required", type_oid::kBool}};

constexpr FunctionSpec kServerFileCalls[] = {
    function(2851, "pg_walfile_name(pg_lsn) -> text", vectorise<wal_file_name>,
             "Name that PostgreSQL gives to the WAL file of a position."),
    volatile_(function(3443, "pg_control_recovery() -> record", row_kernel<3443>,
                       "Recovery state, which is always that of a primary server.")),
    volatile_(function(3441, "pg_control_system() -> record", row_kernel<3441>,
                       "Identifier that all nodes of this cluster share.")),
    volatile_(function(3307, "pg_stat_file(text, boolean) -> record", row_kernel<3307>,
                       "Size and timestamps of a file that may be missing.")),
    volatile_(function(2623, "pg_stat_file(text) -> record", row_kernel<2623>,
                       "Size and timestamps of a file on this node.")),
    volatile_call<read_text_server_file>(3826, "pg_read_file(text) -> text",
                                         "Reads a text file on this node."),
    volatile_call<read_text_server_file>(6208, "pg_read_file(text, boolean) -> text",
                                         "Reads a text file that may be missing."),
    volatile_call<read_text_server_file>(2624, "pg_read_file(text, bigint, bigint) -> text",
                                         "Reads a byte range of a text file on this node."),
    volatile_call<read_text_server_file>(3293,
                                         "pg_read_file(text, bigint, bigint, boolean) -> text",
                                         "Reads a byte range of a text file that may be missing."),
    volatile_call<read_binary_server_file>(3828, "pg_read_binary_file(text) -> bytea",
                                           "Reads a binary file on this node."),
    volatile_call<read_binary_server_file>(6209, "pg_read_binary_file(text, boolean) -> bytea",
                                           "Reads a binary file that may be missing."),
    volatile_call<read_binary_server_file>(3827,
                                           "pg_read_binary_file(text, bigint, bigint) -> bytea",
                                           "Reads a byte range of a binary file on this node."),
    volatile_call<read_binary_server_file>(
        3295, "pg_read_binary_file(text, bigint, bigint, boolean) -> bytea",
        "Reads a byte range of a binary file that may be missing."),
    volatile_(on_null(function(3800, "pg_current_logfile() -> text",
                               session_kernel<current_log_file>, "Path of this node's log file."))),
    volatile_(
        on_null(function(3801, "pg_current_logfile(text) -> text", session_kernel<current_log_file>,
                         "Path of this node's log file, if it has the given format."))),
};

constexpr SetFunctionSpec kServerFileSets[] = {
    session_set<control_recovery_row>(3443, "pg_control_recovery() -> record", {},
                                      kControlRecoveryColumns),
    session_set<list_archive_status>(
        5031, "pg_ls_archive_statusdir() -> setof record",
        "Lists the status files of archive_command, of which there are none.", kFileColumns),
    session_set<control_system_row>(3441, "pg_control_system() -> record", {},
                                    kControlSystemColumns),
    session_set<list_wal_segments>(3354, "pg_ls_waldir() -> setof record",
                                   "Lists the segments of the write-ahead log on this node.",
                                   kFileColumns),
    session_set<stat_server_file>(2623, "pg_stat_file(text) -> record", {}, kFileStatusColumns),
    session_set<stat_server_file>(3307, "pg_stat_file(text, boolean) -> record", {},
                                  kFileStatusColumns),
    session_set<list_server_directory>(2625, "pg_ls_dir(text) -> setof text",
                                       "Lists a directory on this node."),
    session_set<list_server_directory>(
        3297, "pg_ls_dir(text, boolean, boolean) -> setof text",
        "Lists a directory that may be missing, optionally with its dot entries."),
    session_set<list_log_files>(3353, "pg_ls_logdir() -> setof record",
                                "Lists the log files on this node.", kFileColumns),
    session_set<list_temporary_files>(5029, "pg_ls_tmpdir() -> setof record",
                                      "Lists the temporary files on this node.", kFileColumns),
    session_set<list_temporary_files>(5030, "pg_ls_tmpdir(oid) -> setof record",
                                      "Lists the temporary files of a tablespace on this node.",
                                      kFileColumns),
};

}  // namespace

std::span<const FunctionSpec> server_file_calls() {
    return kServerFileCalls;
}
std::span<const SetFunctionSpec> server_file_sets() {
    return kServerFileSets;
}

}  // namespace aerolith
