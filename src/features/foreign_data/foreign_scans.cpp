// Reads the foreign tables of postgres_fdw and file_fdw.
#include "catalog/foreign_tables.h"
#include "copy/copy_file.h"
#include "copy/file_format.h"
#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "features/foreign_data/foreign_access.h"
#include "features/foreign_data/remote_links.h"
#include "functions/json/populate.h"
#include "functions/text/text_functions.h"
#include "session/routines/routine_calls.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

/// Returns a connection whose remote transaction lasts as long as the local one, so that all scans use one snapshot.
Result<std::shared_ptr<RemoteConnection>> connection_for_scans(Oid server, Oid role,
                                                               CatalogView& session,
                                                               RemoteLinks& remote) {
    ForeignOptions options = TRY(mapped_server_options(server, role, session.catalog()));
    auto& cached = remote.of_transaction[{server, role}];
    if (cached) {
        if (!cached->is_usable()) TRY(cached->run("ROLLBACK TO scan"));
        return cached;
    }
    const bool needs_password = !authority_of(session).is_superuser(role) &&
                                parse_boolean_word(options["password_required"]).value_or(true);
    options["fallback_application_name"] = "postgres_fdw";
    const std::string failure =
        fmt::format("could not connect to server \"{}\"",
                    session.catalog().objects<ForeignServerDescriptor>().find(server)->name);
    const auto connection = TRY(RemoteConnection::open(options, needs_password, failure, session));
    const bool is_serializable =
        TRY(session.eval().setting("transaction_isolation", false)) == "serializable";
    TRY(connection->run(
        fmt::format("BEGIN ISOLATION LEVEL {}, READ ONLY; SET LOCAL search_path = pg_catalog; "
                    "SET LOCAL TimeZone = 'UTC'; SET LOCAL extra_float_digits = 3; SAVEPOINT scan",
                    is_serializable ? "SERIALIZABLE" : "REPEATABLE READ")));
    return cached = connection;
}

std::string remote_select(const RelationDescriptor& table, const Catalog& catalog) {
    const auto name = [](const std::vector<std::string>& stored, const char* option,
                         const std::string& local) {
        return quoted_name(split_foreign_options(stored).try_emplace(option, local).first->second);
    };
    std::vector<std::string> columns;
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped)
            columns.push_back(name(column.foreign_options, "column_name", column.name));
    return fmt::format("SELECT {} FROM {}.{}", fmt::join(columns, ", "),
                       name(table.options, "schema_name", catalog.schema(table.schema)->name),
                       name(table.options, "table_name", table.name));
}

/// Closes the cursors of scans that ended early, which a loop would otherwise accumulate on the other server.
Status close_abandoned_cursors(RemoteConnection& connection) {
    for (auto next = connection.cursors.begin(); next != connection.cursors.end();) {
        const auto cursor = next++;
        if (!cursor->second.expired()) continue;
        const std::string sql = "CLOSE " + cursor->first;
        connection.cursors.erase(cursor);
        // The other server may have dropped a cursor that failed.
        if (TRY(connection.attempt(sql)).failure) TRY(connection.run("ROLLBACK TO scan"));
    }
    return {};
}

Result<std::unique_ptr<SetSource>> scan_remote_table(const RelationDescriptor& table, Oid role,
                                                     CatalogView& session, RemoteLinks& remote) {
    const std::weak_ptr<RemoteConnection> link =
        TRY(connection_for_scans(table.server, role, session, remote));
    TRY(close_abandoned_cursors(*link.lock()));
    const auto cursor = std::make_shared<std::string>(fmt::format("c{}", ++remote.last_cursor));
    // Moving the savepoint lets this cursor survive the failure of a later scan.
    TRY(link.lock()->run(
        fmt::format("DECLARE {} NO SCROLL CURSOR FOR {}; RELEASE scan; SAVEPOINT scan", *cursor,
                    remote_select(table, session.catalog()))));
    link.lock()->cursors[*cursor] = cursor;
    return produced_rows([=](EvalContext& context, std::span<const Type> columns,
                             PendingRows& rows) -> Result<bool> {
        const auto connection = link.lock();
        if (!connection)
            return Error(SqlState::kConnectionDoesNotExist, "the remote transaction has ended");
        if (!connection->is_usable()) TRY(connection->run("ROLLBACK TO scan"));
        RemoteResult batch =
            TRY(connection->run(fmt::format("FETCH {} FROM {}", kVectorSize, *cursor)));
        const bool has_more = batch.rows.size() == kVectorSize;
        if (!has_more) {
            connection->cursors.erase(*cursor);
            TRY(connection->run("CLOSE " + *cursor));
        }
        TRY(batch.take_rows(columns, context, rows));
        return has_more;
    });
}

class ForeignFileRows final : public SetSource {
  public:
    ForeignFileRows(std::unique_ptr<CopyFile> file, CopyOptions options, std::string table)
        : file_(std::move(file)), options_(std::move(options)), table_(std::move(table)) {}

    void define_column(std::string_view name, Type type) override {
        columns_.push_back({std::string(name), type});
    }

    Status next(EvalContext& context, Chunk& out) override {
        const auto read = [this, &context]() -> Result<std::optional<std::string_view>> {
            TRY(context.check_interrupts());
            return file_->read_copy_data();
        };
        if (!reader_)
            reader_ =
                options_.format->make_reader(read, options_, table_, columns_, context.format());
        TRY(reader_->next(out));
        for (std::size_t i = 0; i < columns_.size(); ++i)
            for (std::size_t row = 0; columns_[i].type.oid >= kFirstUserOid && row < out.size;
                 ++row)
                TRY(check_domains(out.columns[i].value(row), context));
        return {};
    }

  private:
    std::unique_ptr<CopyFile> file_;
    CopyOptions options_;
    std::string table_;
    std::vector<CopyColumn> columns_;
    std::unique_ptr<CopyReader> reader_;
};

/// The validator has checked that the role which named the file may read it.
Result<std::unique_ptr<SetSource>> scan_foreign_file(const RelationDescriptor& table) {
    ForeignOptions stored = split_foreign_options(table.options);
    if (stored.contains("program")) return not_supported("the option \"program\" of file_fdw");
    CopyOptions options = TRY(file_copy_options(stored));
    for (const ColumnDescriptor& column : table.columns) {
        for (const auto& [name, value] : split_foreign_options(column.foreign_options)) {
            if (column.dropped || !parse_boolean_word(value).value_or(false)) continue;
            const bool is_null = name == "force_null";
            if (!options.format->is_quoted)
                return error(SqlState::kFeatureNotSupported,
                             "COPY force {}null available only in CSV mode", is_null ? "" : "not ");
            (is_null ? options.force_null : options.force_not_null).insert(column.name);
        }
    }
    auto file = TRY(CopyFile::open_unchecked(stored["filename"], true));
    return std::unique_ptr<SetSource>(
        std::make_unique<ForeignFileRows>(std::move(file), std::move(options), table.name));
}

}  // namespace

Result<std::unique_ptr<SetSource>> open_foreign_scan(std::span<const Value> arguments,
                                                     CatalogView& session, RemoteLinks& remote) {
    const auto oid = static_cast<Oid>(arguments[0].as<std::int32_t>());
    const auto role = static_cast<Oid>(arguments[1].as<std::int32_t>());
    const RelationPtr table = session.catalog().relation(oid);
    if (!table) return error(SqlState::kUndefinedTable, "relation with OID {} does not exist", oid);
    if (TRY(session.eval().setting("restrict_nonsystem_relation_kind", true))
            .find("foreign-table") != std::string::npos)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "access to non-system foreign table is restricted");
    switch (handler_of_server(table->server, session.catalog())) {
        case ForeignHandler::kPostgres:
            return scan_remote_table(*table, role != kInvalidOid ? role : session.current_role(),
                                     session, remote);
        case ForeignHandler::kFile:
            TRY(check_host_access("read a table of file_fdw", session));
            return scan_foreign_file(*table);
        case ForeignHandler::kNone:
            break;
    }
    return foreign_access_error("reading this foreign table", table->server, session.catalog());
}

}  // namespace aerolith
