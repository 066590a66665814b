// Runs the statements of postgres_fdw, and reads the tables of file_fdw.
#include <charconv>

#include "catalog/foreign_tables.h"
#include "copy/copy_file.h"
#include "copy/file_format.h"
#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "features/foreign_data/foreign_access.h"
#include "features/foreign_data/parquet_tables.h"
#include "features/foreign_data/remote_links.h"
#include "features/foreign_data/remote_transaction.h"
#include "features/support/query_workers.h"
#include "functions/json/populate.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

/// Returns the remote transaction, which lasts as long as the local one, so that all statements use one snapshot.
Result<std::shared_ptr<RemoteTransaction>> remote_transaction(Oid server, Oid role,
                                                              CatalogView& session,
                                                              RemoteLinks& remote) {
    ForeignOptions options = TRY(mapped_server_options(server, role, session.catalog()));
    const bool needs_password = !authority_of(session).is_superuser(role) &&
                                parse_boolean_word(options["password_required"]).value_or(true);
    // Roles that share a mapping must see each other's writes, and must not wait for each other's locks.
    const bool has_own_mapping = session.catalog().objects<UserMappingDescriptor>().find(
                                     kInvalidOid, user_mapping_name(server, role)) != nullptr;
    const std::pair key(server, has_own_mapping ? role : kInvalidOid);
    if (const auto known = remote.of_transaction.find(key); known != remote.of_transaction.end()) {
        if (needs_password) TRY(known->second->connection().check_used_password(options));
        return known->second;
    }
    options["fallback_application_name"] = "postgres_fdw";
    const std::string failure =
        fmt::format("could not connect to server \"{}\"",
                    session.catalog().objects<ForeignServerDescriptor>().find(server)->name);
    const auto connection = TRY(RemoteConnection::open(options, needs_password, failure, session));
    const bool is_serializable =
        TRY(session.eval().setting("transaction_isolation", false)) == "serializable";
    return remote.of_transaction[key] =
               std::make_shared<RemoteTransaction>(connection, is_serializable);
}

/// Returns the rows of RETURNING, or else as many rows of NULLs as the command tag counts.
std::unique_ptr<SetSource> rows_of_change(RemoteResult changed) {
    std::uint64_t unreturned = 0;
    if (const std::string& tag = changed.tag; !changed.width)
        std::from_chars(tag.data() + (tag.rfind(' ') + 1), tag.data() + tag.size(), unreturned);
    const auto result = std::make_shared<RemoteResult>(std::move(changed));
    return produced_rows([=](EvalContext& context, std::span<const Type> columns,
                             PendingRows& rows) mutable -> Result<bool> {
        if (result->width) TRY(result->take_rows(columns, context, rows));
        for (; unreturned > 0 && rows.size() < kVectorSize; --unreturned) {
            std::vector<Value>& row = rows.emplace_back();
            for (const Type& type : columns) row.push_back(Value::null(type));
        }
        return !result->rows.empty() || unreturned > 0;
    });
}

/// Without the option fetch_size, batches begin with the default of postgres_fdw, and grow. `fetch_size` is then 0.
std::unique_ptr<SetSource> rows_of_cursor(std::weak_ptr<RemoteTransaction> link,
                                          RemoteTransaction::Cursor cursor, std::size_t fetch_size,
                                          SessionTransaction& transaction) {
    constexpr std::size_t kFirstBatch = 100;
    std::size_t wanted = std::min(fetch_size > 0 ? fetch_size : kFirstBatch, kVectorSize);
    return produced_rows([=, &transaction](EvalContext& context, std::span<const Type> columns,
                                           PendingRows& rows) mutable -> Result<bool> {
        const auto remote = link.lock();
        if (!remote)
            return Error(SqlState::kConnectionDoesNotExist, "the remote transaction has ended");
        RemoteResult batch = TRY(remote->fetch(cursor, wanted, transaction.savepoint_depth()));
        const bool has_more = batch.rows.size() == wanted;
        if (!has_more) cursor.reset();
        if (fetch_size == 0) wanted = std::min(2 * wanted, kVectorSize);
        TRY(batch.take_rows(columns, context, rows));
        return has_more;
    });
}

Result<std::unique_ptr<SetSource>> run_remotely(const std::shared_ptr<RemoteTransaction>& remote,
                                                const RelationDescriptor* table,
                                                std::span<const Value> arguments,
                                                SessionContext& session,
                                                SessionTransaction& transaction) {
    RemoteConnection::Parameters parameters;
    for (const Value& value : arguments.subspan(ForeignCall::kFirstParameter))
        parameters.push_back(
            value.is_null() ? std::nullopt : std::optional(printed_text(value, FormatSettings())));
    const std::string sql(arguments[ForeignCall::kSql].as<std::string_view>());
    const std::size_t depth = transaction.savepoint_depth();
    if (arguments[ForeignCall::kWrites].as<bool>()) {
        // The remote commit precedes the local one, so a retry after a conflict could repeat the change.
        session.process().external_effects_at = session.eval().transaction_time();
        return rows_of_change(TRY(remote->write(sql, parameters, depth)));
    }
    std::size_t fetch_size = 0;
    if (table) {
        const std::string_view text =
            table_or_server_option(*table, "fetch_size", "0", session.catalog());
        std::from_chars(text.data(), text.data() + text.size(), fetch_size);
    }
    return rows_of_cursor(remote, TRY(remote->declare(sql, parameters, depth)), fetch_size,
                          transaction);
}

class ForeignFileRows final : public SetSource {
  public:
    ForeignFileRows(std::unique_ptr<CopyFile> file, CopyOptions options, std::string table)
        : file_(std::move(file)),
          compressed_(*file_, options.stream_compression()),
          options_(std::move(options)),
          table_(std::move(table)) {}

    void define_column(std::string_view name, Type type) override {
        columns_.push_back({std::string(name), type});
    }

    Status next(EvalContext& context, Chunk& out) override {
        const auto read = [this, &context]() -> Result<std::optional<std::string_view>> {
            TRY(context.check_interrupts());
            return compressed_.or_plain().read_copy_data();
        };
        if (!reader_) {
            TRY(compressed_.or_plain().begin_copy_in(options_.format->is_binary, columns_.size()));
            reader_ =
                options_.format->make_reader(read, options_, table_, columns_, context.format());
        }
        TRY(reader_->next(out));
        for (const Vector& values : out.columns)
            TRY(check_column_domains(values, out.size, context));
        return {};
    }

  private:
    std::unique_ptr<CopyFile> file_;
    CompressedCopy compressed_;
    CopyOptions options_;
    std::string table_;
    std::vector<CopyColumn> columns_;
    std::unique_ptr<CopyReader> reader_;
};

/// The validator has checked that the role which named the file may read it.
Result<std::unique_ptr<SetSource>> scan_foreign_file(const RelationDescriptor& table,
                                                     std::span<const Value> request,
                                                     SessionContext& session) {
    ForeignOptions stored = split_foreign_options(table.options);
    if (stored.contains("program")) return not_supported("the option \"program\" of file_fdw");
    CopyOptions options = TRY(file_copy_options(stored));
    for (const ColumnDescriptor& column : table.columns) {
        for (const auto& [name, value] : split_foreign_options(column.foreign_options)) {
            if (column.dropped || !parse_boolean_word(value).value_or(false)) continue;
            const bool is_null = name == "force_null";
            if (!options.format->is_quoted)
                return error(SqlState::kFeatureNotSupported, "COPY FORCE_{}NULL requires CSV mode",
                             is_null ? "" : "NOT_");
            (is_null ? options.force_null : options.force_not_null).insert(column.name);
        }
    }
    if (options.format == &kParquetFormat)
        return scan_parquet_table(stored["filename"], request, query_workers(session));
    auto file = TRY(CopyFile::open_unchecked(stored["filename"], true));
    return std::unique_ptr<SetSource>(
        std::make_unique<ForeignFileRows>(std::move(file), std::move(options), table.name));
}

Result<std::unique_ptr<SetSource>> list_importable_files(std::span<const Value> arguments,
                                                         SessionContext& session) {
    if (authority_of(session).acts_as(session.current_role(), kReadServerFilesRole))
        return list_parquet_tables(std::string(arguments[ForeignCall::kSql].as<std::string_view>()),
                                   arguments[ForeignCall::kFirstParameter],
                                   arguments[ForeignCall::kFirstParameter + 1].as<bool>());
    return Error(SqlState::kInsufficientPrivilege, "permission denied to import files")
        .detail(only_for_role("pg_read_server_files", "import files"));
}

}  // namespace

Status check_column_domains(const Vector& values, std::size_t count, EvalContext& context) {
    for (std::size_t row = 0; values.type().oid >= kFirstUserOid && row < count; ++row)
        TRY(check_domains(values.value(row), context));
    return {};
}

Result<std::unique_ptr<SetSource>> open_foreign_scan(std::span<const Value> arguments,
                                                     SessionContext& session,
                                                     SessionTransaction& transaction,
                                                     RemoteLinks& remote) {
    const auto oid_at = [&](std::size_t at) {
        return static_cast<Oid>(arguments[at].as<std::int32_t>());
    };
    const Oid server = oid_at(ForeignCall::kServer), oid = oid_at(ForeignCall::kTable);
    const Oid role =
        oid_at(ForeignCall::kRole) ? oid_at(ForeignCall::kRole) : session.current_role();
    const RelationPtr table = session.catalog().relation(oid);
    if (oid != kInvalidOid && !table)
        return error(SqlState::kUndefinedTable, "relation with OID {} does not exist", oid);
    if (TRY(session.eval().setting("restrict_nonsystem_relation_kind", true))
            .find("foreign-table") != std::string::npos)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "access to non-system foreign table is restricted");
    switch (handler_of_server(server, session.catalog())) {
        case ForeignHandler::kPostgres:
            return run_remotely(TRY(remote_transaction(server, role, session, remote)), table.get(),
                                arguments, session, transaction);
        case ForeignHandler::kFile:
            TRY(check_host_access("read a table of file_fdw", session));
            if (!table) return list_importable_files(arguments, session);
            return scan_foreign_file(*table, arguments.subspan(ForeignCall::kFirstParameter),
                                     session);
        case ForeignHandler::kNone:
            break;
    }
    return foreign_access_error("reading this foreign table", server, session.catalog());
}

}  // namespace aerolith
