#include "ddl/objects/database.h"

#include "catalog/incremental_view.h"
#include "catalog/storage_quotas.h"
#include "catalog/system_domains.h"
#include "ddl/access/authorize.h"
#include "ddl/access/resource_group_access.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/large_object.h"
#include "ddl/objects/locales.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/stored_settings.h"
#include "ddl/objects/tablespace.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "ddl/tables/expiry_options.h"
#include "ddl/tables/ledger_retention.h"
#include "ddl/tables/ledger_tables.h"
#include "ddl/tables/storage_clauses.h"
#include "jobs/job_table.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/node/cluster_node.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Applies an option common to CREATE and ALTER DATABASE. Returns false for any other option.
bool apply_database_option(const ast::Option& option, DatabaseDescriptor& database) {
    const bool truth = option.integer != 0 || option.text == "true" || option.text == "on";
    if (option.name == "connection_limit")
        database.connection_limit = static_cast<std::int32_t>(option.integer);
    else if (option.name == "allow_connections")
        database.allow_connections = truth;
    else if (option.name == "is_template")
        database.is_template = truth;
    else
        return false;
    return true;
}

/// Returns the template, if the current role may copy it.
Result<DatabasePtr> find_template(std::string_view name, StatementContext& context) {
    const DatabaseDescriptor* model = context.catalog().find_database(name);
    if (!model)
        return error(SqlState::kInvalidCatalogName, "template database \"{}\" does not exist",
                     name);
    if (!model->is_template && !acts_as_owner(model->owner, context))
        return error(SqlState::kInsufficientPrivilege, "permission denied to copy database \"{}\"",
                     name);
    return context.catalog().databases().at(model->oid);
}

/// Cancels the jobs that the server starts again by itself. Each stops before its next batch.
Status cancel_automatic_jobs(Oid database, StatementContext& context) {
    const JobTable table(context.storage().transactions());
    const auto cancel = [](std::optional<StoredJob>& job) {
        if (job && !job->record.has_ended()) job->record.state = JobState::kCancelling;
        return Status();
    };
    for (const StoredJob& job : TRY(table.list()))
        if ((job.record.kind == kExpiryJob || job.record.kind == kIncrementalViewJob) &&
            job.origin.database == database && !job.record.has_ended() &&
            job.record.state != JobState::kCancelling)
            TRY(table.change(job.record.number, cancel, &context.cancel_token()));
    return {};
}

/// Waits up to five seconds, as PostgreSQL does. Fails with 55006 if the database still has sessions or prepared
/// transactions. With `only_controlled`, the false reports of another organization's node cannot cause that.
Status await_no_sessions(const DatabaseDescriptor& database, bool only_controlled,
                         StatementContext& context) {
    const auto count_sessions = [&]() -> Result<int> {
        TRY(cancel_automatic_jobs(database.oid, context));
        return only_controlled ? context.controlled_sessions_in(database.oid)
                               : context.sessions_in(database.oid);
    };
    // Other nodes do not report when a session ends.
    const Deadline deadline = Deadline::after(std::chrono::seconds(5));
    int sessions = TRY(count_sessions());
    for (double pause = 0.001; sessions > 0 && !deadline.passed();
         pause = std::min(2 * pause, 0.05)) {
        TRY(context.eval().sleep(pause));
        sessions = TRY(count_sessions());
    }
    const std::vector<PreparedTransaction> all =
        TRY(read_prepared_transactions(context.storage().store()));
    const auto prepared = std::ranges::count(
        all, database.oid, [](const PreparedTransaction& it) { return it.hold.database; });
    if (sessions == 0 && prepared == 0) return {};
    const std::int64_t users = sessions > 0 ? sessions : prepared;
    return error(SqlState::kObjectInUse, "database \"{}\" is being accessed by other users",
                 database.name)
        .detail(fmt::format("There {} {} {}{} using the database.", users == 1 ? "is" : "are",
                            users, sessions > 0 ? "other session" : "prepared transaction",
                            users == 1 ? "" : "s"));
}

/// Both PostgreSQL strategies produce the same database, so the option is validated and ignored.
Status check_strategy(const ast::Option& option) {
    const std::string strategy = option_text(option);
    if (strategy == "wal_log" || strategy == "file_copy") return {};
    return error(SqlState::kInvalidParameterValue, "invalid create database strategy \"{}\"",
                 strategy)
        .hint("Valid strategies are \"wal_log\", and \"file_copy\".");
}

}  // namespace

Error database_exists(std::string_view name) {
    return error(SqlState::kDuplicateDatabase, "database \"{}\" already exists", name);
}

Result<NewDatabase> check_create_database(const ast::CreateDatabaseStatement& statement,
                                          StatementContext& context) {
    TRY(outside_block("CREATE DATABASE", context));
    TRY(require_database_creator("create", context));
    DatabaseDescriptor database;
    database.name = statement.name;
    database.owner = context.current_role();
    std::string source = "template1";
    TRY(inherit_resource_group(database.settings, context));
    for (const ast::Option& option : statement.options) {
        if (option.type == ast::Option::Type::kNone || is_locale_option(option) ||
            apply_database_option(option, database))
            continue;
        if (option.name == "owner") {
            const RoleDescriptor* owner = TRY(get_role(option.text, context));
            TRY(require_may_become(*owner, context));
            database.owner = owner->oid;
        } else if (option.name == "template") {
            source = option_text(option);
        } else if (option.name == "resource_group") {
            TRY(assign_resource_group(option_text(option), database.settings, context));
        } else if (option.name == "strategy") {
            TRY(check_strategy(option));
        } else if (option.name == "tablespace") {
            database.tablespace = TRY(usable_tablespace(option_text(option), context));
        } else {
            return not_supported(fmt::format("the database option {}", option.name),
                                 option.location);
        }
    }
    DatabasePtr model = TRY(find_template(source, context));
    database.locale = TRY(choose_database_locale(statement.options, *model, is_superuser(context)));
    if (context.catalog().find_database(database.name)) return database_exists(database.name);
    set_shared_quotas(
        database.settings, context.catalog(),
        creator_quotas(context.catalog(), context.current_role(), context.session_role()));
    return NewDatabase{std::move(database), std::move(model)};
}

/// OWNER TO and RENAME are separate statement kinds and are not handled here.
Result<std::string> execute_alter_database(const ast::AlterDatabaseStatement& statement,
                                           StatementContext& context) {
    const DatabaseDescriptor* database = TRY(get_database(statement.name, context));
    if (!statement.set && statement.options.empty() && !statement.refresh_collation_version)
        return not_supported("this form of ALTER DATABASE");
    TRY(require_owner(*database, context));
    DatabaseDescriptor changed = *database;
    if (statement.refresh_collation_version) {
        if (!changed.locale) changed.locale.emplace();
        refresh_version(changed.locale->version, find_collation(changed.locale->collation),
                        context);
    }
    for (const ast::Option& option : statement.options) {
        if (option.name == "tablespace")
            changed.tablespace = TRY(usable_tablespace(option_text(option), context));
        else if (option.name == "resource_group")
            TRY(assign_resource_group(option_text(option), changed.settings, context));
        else if (!apply_database_option(option, changed))
            return not_supported(fmt::format("changing the database option {}", option.name),
                                 option.location);
    }
    if (statement.set) TRY(change_session_defaults(changed.settings, *statement.set, context));
    TRY(context.save(changed));
    return std::string("ALTER DATABASE");
}

Result<std::string> execute_drop_database(const ast::DropDatabaseStatement& statement,
                                          StatementContext& context) {
    TRY(outside_block("DROP DATABASE", context));
    const DatabaseDescriptor* database = context.catalog().find_database(statement.name);
    if (!database) {
        TRY(context.skip_or_fail(statement.if_exists, undefined_database(statement.name)));
        return std::string("DROP DATABASE");
    }
    TRY(require_owner(*database, context));
    if (database->is_template)
        return Error(SqlState::kWrongObjectType, "cannot drop a template database");
    if (database->oid == context.database())
        return Error(SqlState::kObjectInUse, "cannot drop the currently open database");
    // Outlives catalog refreshes
    const DatabasePtr kept = context.catalog().databases().at(database->oid);
    const Oid oid = kept->oid;
    TRY(check_no_subscriptions(*kept, context));
    TRY(check_ledger_droppable(*kept, statement.force, context));
    if (statement.force) TRY(context.terminate_sessions_in(oid));
    TRY(await_no_sessions(*kept, statement.force, context));
    TRY(check_no_subscriptions(*kept, context));  // one of those sessions may have created one
    TRY(check_ledger_droppable(*kept, statement.force, context));
    CatalogStore inside(context.transaction(), oid);
    std::shared_ptr<Catalog> contents =
        TRY(inside.load(context.storage().transactions().visible()));
    for (const auto& [relation_oid, relation] : contents->relations())
        TRY(erase_relation(*relation, inside, context));
    std::vector<SchemaObject> made;
    contents->for_each_object([&](const auto& each) {
        if (!is_system_domain(each.oid) && !is_shared(class_of(each)))
            made.push_back(object_of(each, context));
    });
    for (const SchemaObject& object : made) TRY(erase_object(object, inside));
    TRY(context.before_drop_database(*kept));
    TRY(drop_ledger(oid, context));
    LargeObjectStore objects(context, oid);
    TRY(objects.for_each(
        [&](const LargeObjectDescriptor& object) { return objects.erase(object.oid); }));
    for (const auto& [schema_oid, schema] : contents->schemas()) {
        TRY(inside.release_name(ObjectClass::kSchema, kInvalidOid, schema->name));
        TRY(inside.erase(ObjectClass::kSchema, schema_oid));
    }
    TRY(remove_role_settings(oid, context));
    TRY(erase_slots_of(oid, context.transaction(), context.storage().store()));
    TRY(context.store().release_name(ObjectClass::kDatabase, kInvalidOid, statement.name));
    TRY(context.store().erase(ObjectClass::kDatabase, oid));
    TRY(context.catalog_changed());
    return std::string("DROP DATABASE");
}

Status rename_database(std::string_view name, std::string_view new_name,
                       StatementContext& context) {
    DatabaseDescriptor changed = *TRY(get_database(name, context));
    TRY(require_owner(changed, context));
    TRY(require_database_creator("rename", context));
    if (name == new_name || !TRY(context.store().claim_name(ObjectClass::kDatabase, kInvalidOid,
                                                            new_name, changed.oid)))
        return database_exists(new_name);
    if (changed.oid == context.database())
        return Error(SqlState::kFeatureNotSupported, "current database cannot be renamed");
    TRY(await_no_sessions(changed, true, context));
    TRY(context.store().release_name(ObjectClass::kDatabase, kInvalidOid, name));
    changed.name = new_name;
    return context.save(changed);
}

}  // namespace aerolith
