#include "parser/ast/database.h"

#include "catalog/system_domains.h"
#include "executor/statements/authorize.h"
#include "executor/statements/drop_plan.h"
#include "executor/statements/handlers.h"
#include "executor/statements/large_object.h"
#include "executor/statements/objects.h"
#include "executor/statements/stored_settings.h"
#include "txn/cluster_node.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/transaction_manager.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

Status outside_block(std::string_view command, StatementContext& context) {
    if (!context.in_transaction_block()) return {};
    return error(SqlState::kActiveSqlTransaction, "{} cannot run inside a transaction block",
                 command);
}

Status require_database_creator(StatementContext& context) {
    if (authority_of(context).has_attribute(context.current_role(),
                                            &RoleDescriptor::create_database))
        return {};
    return Error(SqlState::kInsufficientPrivilege, "permission denied to create database");
}

/// What ALTER DATABASE can change, too; false: another option.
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

Status refuse_prepared(const DatabaseDescriptor& database, StatementContext& context) {
    const std::vector<PreparedTransaction> all =
        TRY(read_prepared_transactions(context.storage().store()));
    const auto here = std::ranges::count(
        all, database.oid, [](const PreparedTransaction& it) { return it.hold.database; });
    if (here == 0) return {};
    return error(SqlState::kObjectInUse, "database \"{}\" is being accessed by other users",
                 database.name)
        .detail(here == 1
                    ? std::string("There is 1 prepared transaction using the database.")
                    : fmt::format("There are {} prepared transactions using the database.", here));
}

/// They may be at other nodes, which do not say when they have gone: it looks for five seconds.
Status end_sessions(Oid database, StatementContext& context) {
    TRY(context.terminate_sessions_in(database));
    constexpr int kTries = 500;
    for (int tried = 0; tried < kTries && context.sessions_in(database) > 0; ++tried)
        TRY(context.eval().sleep(0.01));
    return {};
}

/// Returns whether the database has relations, functions, types or large objects.
Result<bool> has_objects(const Catalog& contents, Oid database, StatementContext& context) {
    bool found = contents.relations().begin() != contents.relations().end() ||
                 !contents.databases().at(database)->extensions.empty();
    contents.for_each_object([&](const auto& each) { found |= !is_system_domain(each.oid); });
    TRY(LargeObjectStore(context, database).for_each([&](const LargeObjectDescriptor&) {
        found = true;
        return Status();
    }));
    return found;
}

/// Stores the database with the schemas, privileges and default privileges of its template.
Status copy_template(Oid source, DatabaseDescriptor database, StatementContext& context) {
    const std::shared_ptr<Catalog> contents =
        TRY(CatalogStore(context.transaction(), source)
                .load(context.storage().transactions().visible()));
    const auto found = contents->databases().find(source);
    if (found == contents->databases().end())
        return error(SqlState::kInvalidCatalogName,
                     "template database \"template{}\" does not exist",
                     source == kTemplate1Database ? 1 : 0);
    const DatabaseDescriptor& model = *found->second;
    if (!model.is_template && !authority_of(context).owns(context.current_role(), model.owner))
        return error(SqlState::kInsufficientPrivilege, "permission denied to copy database \"{}\"",
                     model.name);
    if (TRY(has_objects(*contents, source, context)))
        return not_supported(fmt::format("copying the tables, functions, types and large objects "
                                         "of template database \"{}\"",
                                         model.name))
            .hint("Use TEMPLATE template0, and create the objects in the new database.");
    database.default_acls = model.default_acls;
    database.plpgsql = model.plpgsql;
    TRY(context.store().put(database));
    CatalogStore inside(context.transaction(), database.oid);
    for (const auto& [oid, schema] : contents->schemas()) {
        if (schema->name.starts_with(kTemporarySchema)) continue;
        TRY(inside.put(*schema));
        TRY(inside.claim_name(ObjectClass::kSchema, kInvalidOid, schema->name, oid));
    }
    return {};
}

}  // namespace

Result<std::string> execute_create_database(const ast::Statement& syntax,
                                            StatementContext& context) {
    const auto& statement = syntax.as<ast::CreateDatabaseStatement>();
    TRY(outside_block("CREATE DATABASE", context));
    TRY(require_database_creator(context));
    DatabaseDescriptor database;
    database.name = statement.name;
    database.owner = context.current_role();
    Oid source = kTemplate1Database;
    for (const ast::Option& option : statement.options) {
        if (option.type == ast::Option::Type::kNone || apply_database_option(option, database))
            continue;
        if (option.name == "owner") {
            const RoleDescriptor* owner = context.catalog().find_role(option.text);
            if (!owner)
                return error(SqlState::kUndefinedObject, "role \"{}\" does not exist", option.text);
            if (!authority_of(context).is_member(context.current_role(), owner->oid))
                return error(SqlState::kInsufficientPrivilege, "must be member of role \"{}\"",
                             owner->name);
            database.owner = owner->oid;
        } else if (option.name == "template") {
            if (option.text != "template0" && option.text != "template1")
                return not_supported("a template other than template1", option.location);
            if (option.text == "template0") source = kTemplate0Database;
        } else if (option.name == "encoding") {
            if (!is_utf8_name(option.text) && option.integer != 6)
                return not_supported("an encoding other than UTF8", option.location);
        } else if (option.name == "lc_collate" || option.name == "lc_ctype" ||
                   option.name == "locale") {
            if (option.text != "C" && option.text != "POSIX" && option.text != "C.UTF-8")
                return not_supported("a locale other than C", option.location);
        } else if (option.name == "locale_provider") {
            if (option.text != "libc")
                return not_supported("a locale provider other than libc", option.location);
        } else if (option.name == "tablespace") {
            if (option.text != "pg_default")
                return error(SqlState::kUndefinedObject, "tablespace \"{}\" does not exist",
                             option.text);
        } else {
            return not_supported(fmt::format("the database option {}", option.name),
                                 option.location);
        }
    }
    database.oid = TRY(context.new_oid());
    if (!TRY(context.store().claim_name(ObjectClass::kDatabase, kInvalidOid, database.name,
                                        database.oid))) {
        return error(SqlState::kDuplicateDatabase, "database \"{}\" already exists", database.name);
    }
    TRY(copy_template(source, std::move(database), context));
    TRY(context.catalog_changed());
    return std::string("CREATE DATABASE");
}

/// SET and RESET; OWNER TO and RENAME are statements of their own.
Result<std::string> execute_alter_database(const ast::Statement& syntax,
                                           StatementContext& context) {
    const auto& statement = syntax.as<ast::AlterDatabaseStatement>();
    const DatabaseDescriptor* database = context.catalog().find_database(statement.name);
    if (!database)
        return error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist",
                     statement.name);
    if (!statement.set && statement.options.empty())
        return not_supported("this form of ALTER DATABASE");
    TRY(require_owner(*database, context));
    DatabaseDescriptor changed = *database;
    for (const ast::Option& option : statement.options) {
        if (!apply_database_option(option, changed))
            return not_supported(fmt::format("changing the database option {}", option.name),
                                 option.location);
    }
    if (!statement.set) {
        TRY(context.store().put(changed));
        TRY(context.catalog_changed());
        return std::string("ALTER DATABASE");
    }
    TRY(change_settings(changed.settings, *statement.set, context));
    TRY(context.store().put(changed));
    TRY(context.catalog_changed());
    return std::string("ALTER DATABASE");
}

Result<std::string> execute_drop_database(const ast::Statement& syntax, StatementContext& context) {
    const auto& statement = syntax.as<ast::DropDatabaseStatement>();
    TRY(outside_block("DROP DATABASE", context));
    const DatabaseDescriptor* database = context.catalog().find_database(statement.name);
    if (!database) {
        if (!statement.if_exists)
            return error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist",
                         statement.name);
        context.notice(Severity::kNotice,
                       fmt::format("database \"{}\" does not exist, skipping", statement.name));
        return std::string("DROP DATABASE");
    }
    TRY(require_owner(*database, context));
    if (database->is_template)
        return Error(SqlState::kWrongObjectType, "cannot drop a template database");
    if (database->oid == context.database())
        return Error(SqlState::kObjectInUse, "cannot drop the currently open database");
    const DatabasePtr kept = context.catalog().databases().at(database->oid);  // over the queries
    if (statement.force) TRY(end_sessions(kept->oid, context));
    int others = context.sessions_in(database->oid);
    if (others > 0) {
        return error(SqlState::kObjectInUse, "database \"{}\" is being accessed by other users",
                     statement.name)
            .detail(others == 1
                        ? std::string("There is 1 other session using the database.")
                        : fmt::format("There are {} other sessions using the database.", others));
    }
    TRY(refuse_prepared(*database, context));
    Oid oid = database->oid;
    CatalogStore inside(context.transaction(), oid);
    std::shared_ptr<Catalog> contents =
        TRY(inside.load(context.storage().transactions().visible()));
    for (const auto& [relation_oid, relation] : contents->relations())
        TRY(erase_relation(*relation, inside, context));
    std::vector<SchemaObject> made;
    contents->for_each_object([&](const auto& each) {
        if (!is_system_domain(each.oid)) made.push_back(object_of(each, context));
    });
    for (const SchemaObject& object : made) TRY(erase_object(object, inside));
    LargeObjectStore objects(context, oid);
    TRY(objects.for_each(
        [&](const LargeObjectDescriptor& object) { return objects.erase(object.oid); }));
    for (const auto& [schema_oid, schema] : contents->schemas()) {
        TRY(inside.release_name(ObjectClass::kSchema, kInvalidOid, schema->name));
        TRY(inside.erase(ObjectClass::kSchema, schema_oid));
    }
    TRY(forget_role_settings(oid, context));
    TRY(context.store().release_name(ObjectClass::kDatabase, kInvalidOid, statement.name));
    TRY(context.store().erase(ObjectClass::kDatabase, oid));
    TRY(context.catalog_changed());
    return std::string("DROP DATABASE");
}

}  // namespace aerolith
