#include "catalog/tablespaces.h"
#include "catalog/toast_tables.h"
#include "ddl/access/authorize.h"
#include "ddl/extensions/membership.h"
#include "executor/rows/table_format.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "session/statements/transaction_statements.h"
#include "txn/journal/notification_queue.h"
#include "txn/locks/lock_manager.h"
#include "txn/rows/row_locator.h"
#include "types/array/array.h"
#include "types/datetime/epoch.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::int64_t kBlockBytes = 8192;
/// Rounds up to whole blocks, like the size of a PostgreSQL file.
std::int64_t stored_bytes(CatalogView& session, IndexId index) {
    std::uint64_t bytes =
        session.storage().approximate_bytes(KeySpan::of_prefix(index_prefix(index)));
    return (static_cast<std::int64_t>(bytes) + kBlockBytes - 1) / kBlockBytes * kBlockBytes;
}

/// As in PostgreSQL, an index has at least one block. Monitoring queries divide by its size.
std::int64_t stored_index_bytes(CatalogView& session, const RelationDescriptor& table,
                                const IndexDescriptor& index) {
    return table.partition_key ? 0 : std::max(stored_bytes(session, index.storage), kBlockBytes);
}

/// Includes the TOAST table, and one block for its index.
std::int64_t table_bytes(CatalogView& session, const RelationDescriptor& table) {
    if (table.sequence) return kBlockBytes;
    // The estimate for an empty key range depends on its neighbours.
    if (table.partition_key || table.storage == 0) return 0;
    return stored_bytes(session, table.storage) +
           (table.overflow != 0 ? stored_bytes(session, table.overflow) + kBlockBytes : 0);
}

/// The primary key index is the table itself, and adds only the one block that every index has.
std::int64_t index_bytes(CatalogView& session, const RelationDescriptor& table) {
    if (table.partition_key) return 0;
    std::int64_t bytes = 0;
    for (const IndexDescriptor& index : table.indexes)
        bytes += index.storage == table.storage ? kBlockBytes
                                                : stored_index_bytes(session, table, index);
    return bytes;
}

/// Returns NULL if the OID is not a relation, and 0 for system tables, which are computed when read.
template <bool with_rows, bool with_indexes>
Result<Value> relation_size(CatalogView& session, const std::vector<Value>& arguments) {
    Oid oid = oid_at(arguments, 0);
    if (RelationPtr table = session.catalog().relation(oid)) {
        return Value::int8((with_rows ? table_bytes(session, *table) : 0) +
                           (with_indexes ? index_bytes(session, *table) : 0));
    }
    if (const Catalog::IndexLocation place = session.catalog().index(oid); place.index)
        return Value::int8(with_rows ? stored_index_bytes(session, *place.table, *place.index) : 0);
    if (const ToastRelation toast = find_toast(oid, session.catalog())) {
        if (toast.is_index) return Value::int8(with_rows ? kBlockBytes : 0);
        return Value::int8((with_rows ? stored_bytes(session, oid) : 0) +
                           (with_indexes ? kBlockBytes : 0));
    }
    for (const auto& [number, type] : session.catalog().types())
        if (type->kind == 'c' && type->relation == oid) return Value::int8(0);
    const bool is_computed = VirtualTables::find(oid) || session.catalog().listed_index(oid).index;
    return is_computed ? Value::int8(0) : Value::null({type_oid::kInt8});
}

/// A relation has only the main fork. That of a table excludes its out-of-line values.
Result<Value> relation_fork_size(CatalogView& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(oid_at(arguments, 0));
    Value size;
    if (table && table->overflow != 0 && !table->partition_key)
        size = Value::int8(stored_bytes(session, table->storage));
    else
        size = TRY((relation_size<true, false>(session, arguments)));
    const std::string_view fork =
        arguments.size() > 1 ? arguments[1].as<std::string_view>() : "main";
    if (size.is_null() || fork == "main") return size;
    if (fork == "fsm" || fork == "vm" || fork == "init") return Value::int8(0);
    return Error(SqlState::kInvalidParameterValue, "invalid fork name")
        .hint(R"(Valid fork names are "main", "fsm", "vm", and "init".)");
}

Result<const DatabaseDescriptor*> database_named_by(const Value& argument, const Catalog& catalog) {
    if (argument.type().oid == type_oid::kOid) {
        const auto found = catalog.databases().find(static_cast<Oid>(argument.as<std::int32_t>()));
        return found == catalog.databases().end() ? nullptr : found->second.get();
    }
    const auto name = argument.as<std::string_view>();
    if (const DatabaseDescriptor* found = catalog.find_database(name)) return found;
    return undefined_database(name);
}

/// Returns the size of the tables and indexes, plus one block for the catalog.
Result<std::int64_t> database_bytes(SessionContext& session, Oid database) {
    const CatalogPtr catalog = TRY(session.parts().catalog(database));
    std::int64_t bytes = kBlockBytes;
    for (const auto& [oid, table] : catalog->relations()) {
        TRY(session.cancel_token().check());
        if (table->has_rows()) bytes += table_bytes(session, *table) + index_bytes(session, *table);
    }
    return bytes;
}

Result<Value> database_size(SessionContext& session, const std::vector<Value>& arguments) {
    const DatabaseDescriptor* database = TRY(database_named_by(arguments[0], session.catalog()));
    if (!database) return Value::null({type_oid::kInt8});
    const AccessChecker authority = authority_of(session);
    if (!(authority.on(session.current_role(), *database) & privilege::kConnect) &&
        !authority.acts_as(session.current_role(), kReadAllStatsRole))
        return error(SqlState::kInsufficientPrivilege, "permission denied for database {}",
                     database->name);
    return Value::int8(TRY(database_bytes(session, database->oid)));
}

/// All rows count for pg_default. pg_global counts as one block, like each database's catalog.
Result<Value> tablespace_size(SessionContext& session, const std::vector<Value>& arguments) {
    const bool is_named = arguments[0].type().oid != type_oid::kOid;
    const Oid tablespace =
        is_named ? find_tablespace(arguments[0].as<std::string_view>(), session.catalog())
                 : oid_at(arguments, 0);
    if (tablespace == kGlobalTablespace) return Value::int8(kBlockBytes);
    if (!existing_tablespace(tablespace, session.catalog())) {
        if (!is_named) return Value::null({type_oid::kInt8});
        return error(SqlState::kUndefinedObject, "tablespace \"{}\" does not exist",
                     arguments[0].as<std::string_view>());
    }
    if (tablespace != kDefaultTablespace) return Value::int8(0);
    std::int64_t bytes = 0;
    for (const auto& [oid, database] : session.catalog().databases())
        bytes += TRY(database_bytes(session, oid));
    return Value::int8(bytes);
}

Result<Value> relation_filenode(CatalogView& session, const std::vector<Value>& arguments) {
    Oid oid = oid_at(arguments, 0);
    Oid node = kInvalidOid;
    if (const RelationPtr relation = session.catalog().relation(oid))
        node = file_node(*relation);
    else if (const Catalog::IndexLocation place = session.catalog().index(oid); place.index)
        node = file_node(*place.index, *place.table);
    else if (const ToastRelation toast = find_toast(oid, session.catalog());
             toast && !toast.is_index)
        node = oid;
    if (node == kInvalidOid) return Value::null({type_oid::kOid});
    return oid_value(node);
}

/// Returns the sessions that block this one by holding a lock or by being ahead in its wait queue.
Result<Value> blocking_sessions(CatalogView& session, const std::vector<Value>& arguments) {
    ArrayBuilder array(type_oid::kInt4);
    for (std::int32_t blocker : session.storage().transactions().lock_manager().blockers(
             arguments[0].as<std::int32_t>())) {
        array.add(Datum::of(blocker));
    }
    return array.to_value({type_oid::kInt4Array});
}

/// Like blocking_sessions(), but only while the session waits for a safe snapshot.
Result<Value> safe_snapshot_blockers(CatalogView& session, const std::vector<Value>& arguments) {
    for (const LockInfo& lock : session.storage().transactions().locks())
        if (lock.process_id == arguments[0].as<std::int32_t>() && !lock.granted &&
            lock.lock_class == LockClass::kObject && lock.high == kSerializableWriters)
            return blocking_sessions(session, arguments);
    std::string bytes;
    ArrayBuilder(type_oid::kInt4).finish(bytes);
    return Value::of<std::string_view>({type_oid::kInt4Array}, bytes);
}

/// For PostgreSQL's isolation tester: returns whether one of the listed sessions blocks this one.
Result<Value> is_blocked_by(CatalogView& session, const std::vector<Value>& arguments) {
    std::vector<std::int32_t> blockers =
        session.storage().transactions().lock_manager().blockers(arguments[0].as<std::int32_t>());
    ArrayView named(arguments[1].as<std::string_view>());
    ArrayView::Cursor cursor = named.elements();
    bool blocked = false;
    while (cursor.next()) {
        blocked = blocked || (!cursor.is_null() &&
                              std::ranges::find(blockers, cursor.datum().as<std::int32_t>()) !=
                                  blockers.end());
    }
    return Value::boolean(blocked);
}

Result<Value> start_time(Instance::Parts& node) {
    return unix_time_value(node.start_time);
}

Result<Value> load_time(Instance::Parts& node) {
    return unix_time_value(node.setting_files->loaded_at());
}

Result<Value> running_query(BackendProcess& process) {
    std::lock_guard lock(process.activity->mutex);
    return Value::text(process.activity->query);
}

Result<Value> notification_usage() {
    return Value::of<double>({type_oid::kFloat8}, std::min(notification_queue::usage(), 1.0));
}

/// A NULL argument is treated as an empty string.
Result<Value> notify(SessionNotifications& notifications, const std::vector<Value>& arguments) {
    auto text = [&](std::size_t at) {
        return arguments[at].is_null() ? std::string_view() : arguments[at].as<std::string_view>();
    };
    TRY(notifications.send(text(0), text(1)));
    return void_value();
}

Result<Value> null_text() {
    return Value::null({type_oid::kText});
}
template <int SessionOptions::*port>
Result<Value> connection_port(BackendProcess& process) {
    const int number = process.options.*port;
    return number < 0 ? Value::null({type_oid::kInt4}) : Value::int4(number);
}
Result<Value> system_user(SessionContext& session) {
    const std::string& identity = session.process().options.system_user;
    return identity.empty() ? no_text() : Value::text(identity);
}

template <std::string SessionOptions::*address>
Result<Value> connection_address(SessionContext& session) {
    constexpr Type kInet{869};
    const SessionOptions& options = session.process().options;
    if (options.client_port < 0) return Value::null(kInet);
    const std::string& text = options.*address;  // inet has no zones
    return parse_typed(text.substr(0, text.find('%')), kInet, session.format());
}
/// Returns 0 if the session has no temporary schema yet.
Result<Value> my_temp_schema(CatalogView& session) {
    const SchemaDescriptor* schema = session.catalog().find_schema(session.temporary_schema_name());
    return oid_value(schema ? schema->oid : kInvalidOid);
}
Result<Value> is_false() {
    return Value::boolean(false);
}
Result<Value> setting_flags(SessionContext& session, const std::vector<Value>& arguments) {
    static constexpr std::pair<std::string_view, std::string_view> kFlags[] = {
#include "postgresql/setting_flags.def"
    };
    const SettingSpec* spec = session.settings().find(arguments[0].as<std::string_view>());
    if (!spec) return Value::null({type_oid::kTextArray});
    std::string_view flags = find_setting(spec->name) ? "{}" : "{NO_SHOW_ALL,NOT_IN_SAMPLE}";
    for (const auto& [name, listed] : kFlags)
        if (name == spec->name) flags = listed;
    return parse_typed(flags, {type_oid::kTextArray}, session.format());
}
Result<Value> reload_configuration(SessionContext& session) {
    // Reload synchronously, so that the next statement sees the new values.
    if (Status read = session.parts().setting_files->reload(); !read.ok())
        session.notice(Severity::kWarning,
                       "could not reload the configuration files, no changes were applied: " +
                           read.error().message());
    const std::function<void()>& reload = session.parts().options.reload;
    if (reload) reload();
    return Value::boolean(reload != nullptr);
}
Result<Value> tablespace_location(CatalogView& session, const std::vector<Value>& arguments) {
    const auto tablespace =
        session.catalog().objects<TablespaceDescriptor>().find(oid_at(arguments, 0));
    return Value::text(tablespace ? tablespace->location : "");
}

Result<Value> export_own_snapshot(SessionTransaction& transaction) {
    return Value::text(TRY(export_snapshot(transaction)));
}

Result<Value> extension_config_dump(StatementContext& session,
                                    const std::vector<Value>& arguments) {
    TRY(mark_configuration_table(oid_at(arguments, 0), arguments[1].as<std::string_view>(),
                                 session));
    return void_value();
}

constexpr FunctionSpec kNodeFunctions[] = {
    volatile_(on_null(internal(817, "current_query() -> text", session_kernel<running_query>))),
    stable_call<system_user>(
        15860, "system_user() -> text",
        "Authentication method and identity of the client, or NULL if it was not "
        "authenticated."),
    stable(on_null(internal(2196, "inet_client_addr() -> inet",
                            session_kernel<connection_address<&SessionOptions::client_address>>))),
    stable(on_null(internal(2198, "inet_server_addr() -> inet",
                            session_kernel<connection_address<&SessionOptions::server_address>>))),
    stable(on_null(internal(2197, "inet_client_port() -> integer",
                            session_kernel<connection_port<&SessionOptions::client_port>>))),
    stable(on_null(internal(2199, "inet_server_port() -> integer",
                            session_kernel<connection_port<&SessionOptions::server_port>>))),
    volatile_call<blocking_sessions>(2561, "pg_blocking_pids(integer) -> integer[]"),
    volatile_call<is_blocked_by>(
        3378, "pg_isolation_test_session_is_blocked(integer, integer[]) -> boolean"),
    stable_call<load_time>(2034, "pg_conf_load_time() -> timestamp with time zone"),
    volatile_call<database_size>(2168, "pg_database_size(name) -> bigint"),
    volatile_call<database_size>(2324, "pg_database_size(oid) -> bigint"),
    volatile_call<export_own_snapshot>(3809, "pg_export_snapshot() -> text"),
    volatile_call<relation_size<false, true>>(2998, "pg_indexes_size(regclass) -> bigint"),
    volatile_call<is_false>(3810, "pg_is_in_recovery() -> boolean"),
    volatile_call<is_false>(315, "pg_jit_available() -> boolean"),
    stable_call<my_temp_schema>(2854, "pg_my_temp_schema() -> oid"),
    volatile_call<notification_usage>(3296, "pg_notification_queue_usage() -> double precision"),
    volatile_(on_null(internal(3036, "pg_notify(text, text) -> void", session_kernel<notify>))),
    stable_call<start_time>(2560, "pg_postmaster_start_time() -> timestamp with time zone"),
    stable_call<relation_filenode>(2999, "pg_relation_filenode(regclass) -> oid"),
    stable_call<null_text>(3034, "pg_relation_filepath(regclass) -> text"),
    volatile_call<relation_fork_size>(2325, "pg_relation_size(regclass) -> bigint"),
    volatile_call<relation_fork_size>(2332, "pg_relation_size(regclass, text) -> bigint"),
    volatile_call<reload_configuration>(2621, "pg_reload_conf() -> boolean"),
    // Does nothing: log files are rotated only by size.
    volatile_call<is_false>(2622, "pg_rotate_logfile() -> boolean"),
    volatile_call<relation_size<true, false>>(2997, "pg_table_size(regclass) -> bigint"),
    stable_call<tablespace_location>(3778, "pg_tablespace_location(oid) -> text"),
    volatile_call<tablespace_size>(2322, "pg_tablespace_size(oid) -> bigint"),
    volatile_call<tablespace_size>(2323, "pg_tablespace_size(name) -> bigint"),
    volatile_call<relation_size<true, true>>(2286, "pg_total_relation_size(regclass) -> bigint"),
    volatile_call<safe_snapshot_blockers>(
        3376, "pg_safe_snapshot_blocking_pids(integer) -> integer[]",
        "Sessions that keep a DEFERRABLE transaction from taking its snapshot."),
    stable_call<setting_flags>(6240, "pg_settings_get_flags(text) -> text[]",
                               "Flags of a setting, or NULL if the setting does not exist.",
                               {"SELECT pg_settings_get_flags('work_mem')", "{EXPLAIN}"}),
    volatile_call<extension_config_dump>(
        3086, "pg_extension_config_dump(regclass, text) -> void",
        "Marks a table of an extension, so that pg_dump dumps its rows."),
};

}  // namespace

std::span<const FunctionSpec> node_functions() {
    return kNodeFunctions;
}

}  // namespace aerolith
