// Functions that read the server's files. They are implemented in features/server_files/server_files.cpp.
#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"
#include "functions/set/single_row.h"
#include "functions/set/value_rows.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/record/record.h"

namespace aerolith {
namespace {

/// Calls the catalog function `name`, which returns all rows at once, because files can change during the scan.
template <FunctionName name>
Result<std::unique_ptr<SetSource>> open_file_rows(EvalContext& context,
                                                  std::span<const Value> arguments) {
    const Value result =
        TRY(context.catalog_function(name.value, {arguments.begin(), arguments.end()}));
    const ArrayView records(result.as<std::string_view>());
    PendingRows rows;
    for (ArrayView::Cursor record = records.elements(); record.next();) {
        std::vector<Value>& row = rows.emplace_back();
        for (const RecordField& field : read_record(record.datum().as<std::string_view>()))
            row.push_back(field.is_null ? Value::null({field.type})
                                        : Value::from({field.type}, physical_of_type(field.type),
                                                      field.value));
    }
    return listed_rows(std::move(rows));
}

template <FunctionName name>
constexpr SetFunctionSpec file_set(Oid oid, std::string_view signature, std::string_view summary,
                                   std::span<const std::pair<std::string_view, Oid>> columns = {}) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .columns = columns,
            .volatility = Volatility::kVolatile,
            .open = open_file_rows<name>};
}

/// Formats a position as PostgreSQL 15 does on timeline 1 with segments of 16 MB. A boundary belongs to the earlier one.
Status wal_file_name(EvalContext&, std::int64_t position, std::string& out) {
    const std::uint64_t segment = (static_cast<std::uint64_t>(position) - 1) >> 24;
    out += fmt::format("00000001{:08X}{:08X}", segment >> 8, segment & 0xFF);
    return {};
}

constexpr FunctionSpec kServerFileFunctions[] = {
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
    volatile_(function(3826, "pg_read_file(text) -> text", strict_catalog_kernel<"pg_read_file">,
                       "Reads a text file on this node.")),
    volatile_(function(6208, "pg_read_file(text, boolean) -> text",
                       strict_catalog_kernel<"pg_read_file">,
                       "Reads a text file that may be missing.")),
    volatile_(function(2624, "pg_read_file(text, bigint, bigint) -> text",
                       strict_catalog_kernel<"pg_read_file">,
                       "Reads a byte range of a text file on this node.")),
    volatile_(function(3293, "pg_read_file(text, bigint, bigint, boolean) -> text",
                       strict_catalog_kernel<"pg_read_file">,
                       "Reads a byte range of a text file that may be missing.")),
    volatile_(function(3828, "pg_read_binary_file(text) -> bytea",
                       strict_catalog_kernel<"pg_read_binary_file">,
                       "Reads a binary file on this node.")),
    volatile_(function(6209, "pg_read_binary_file(text, boolean) -> bytea",
                       strict_catalog_kernel<"pg_read_binary_file">,
                       "Reads a binary file that may be missing.")),
    volatile_(function(3827, "pg_read_binary_file(text, bigint, bigint) -> bytea",
                       strict_catalog_kernel<"pg_read_binary_file">,
                       "Reads a byte range of a binary file on this node.")),
    volatile_(function(3295, "pg_read_binary_file(text, bigint, bigint, boolean) -> bytea",
                       strict_catalog_kernel<"pg_read_binary_file">,
                       "Reads a byte range of a binary file that may be missing.")),
    volatile_(
        on_null(function(3800, "pg_current_logfile() -> text", catalog_kernel<"pg_current_logfile">,
                         "Path of this node's log file."))),
    volatile_(on_null(function(3801, "pg_current_logfile(text) -> text",
                               catalog_kernel<"pg_current_logfile">,
                               "Path of this node's log file, if it has the given format."))),
};

constexpr std::pair<std::string_view, Oid> kFileColumns[] = {
    {"name", type_oid::kText}, {"size", type_oid::kInt8}, {"modification", type_oid::kTimestamptz}};
constexpr std::pair<std::string_view, Oid> kFileStatusColumns[] = {
    {"size", type_oid::kInt8},
    {"access", type_oid::kTimestamptz},
    {"modification", type_oid::kTimestamptz},
    {"change", type_oid::kTimestamptz},
    {"creation", type_oid::kTimestamptz},
    {"isdir", type_oid::kBool}};
constexpr std::pair<std::string_view, Oid> kControlSystemColumns[] = {
    {"pg_control_version", type_oid::kInt4},
    {"catalog_version_no", type_oid::kInt4},
    {"system_identifier", type_oid::kInt8},
    {"pg_control_last_modified", type_oid::kTimestamptz}};

constexpr Oid kLogPositionType = 3220;  // pg_lsn
constexpr std::pair<std::string_view, Oid> kControlRecoveryColumns[] = {
    {"min_recovery_end_lsn", kLogPositionType},
    {"min_recovery_end_timeline", type_oid::kInt4},
    {"backup_start_lsn", kLogPositionType},
    {"backup_end_lsn", kLogPositionType},
    {"end_of_backup_record_required", type_oid::kBool}};

constexpr SetFunctionSpec kServerFileSets[] = {
    file_set<"pg_control_recovery">(3443, "pg_control_recovery() -> record", {},
                                    kControlRecoveryColumns),
    file_set<"pg_ls_archive_statusdir">(
        5031, "pg_ls_archive_statusdir() -> setof record",
        "Lists the status files of archive_command, of which there are none.", kFileColumns),
    file_set<"pg_control_system">(3441, "pg_control_system() -> record", {}, kControlSystemColumns),
    file_set<"pg_ls_waldir">(3354, "pg_ls_waldir() -> setof record",
                             "Lists the segments of the write-ahead log on this node.",
                             kFileColumns),
    file_set<"pg_stat_file">(2623, "pg_stat_file(text) -> record", {}, kFileStatusColumns),
    file_set<"pg_stat_file">(3307, "pg_stat_file(text, boolean) -> record", {}, kFileStatusColumns),
    file_set<"pg_ls_dir">(2625, "pg_ls_dir(text) -> setof text", "Lists a directory on this node."),
    file_set<"pg_ls_dir">(
        3297, "pg_ls_dir(text, boolean, boolean) -> setof text",
        "Lists a directory that may be missing, optionally with its dot entries."),
    file_set<"pg_ls_logdir">(3353, "pg_ls_logdir() -> setof record",
                             "Lists the log files on this node.", kFileColumns),
    file_set<"pg_ls_tmpdir">(5029, "pg_ls_tmpdir() -> setof record",
                             "Lists the temporary files on this node.", kFileColumns),
    file_set<"pg_ls_tmpdir">(5030, "pg_ls_tmpdir(oid) -> setof record",
                             "Lists the temporary files of a tablespace on this node.",
                             kFileColumns),
};

}  // namespace

std::span<const FunctionSpec> server_file_functions() {
    return kServerFileFunctions;
}
std::span<const SetFunctionSpec> server_file_set_functions() {
    return kServerFileSets;
}

}  // namespace aerolith
