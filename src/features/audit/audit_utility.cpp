#include "features/audit/audit_utility.h"

#include "common/clip_text.h"
#include "ddl/command_tag.h"
#include "ddl/objects/addresses.h"
#include "ddl/objects/resource_group.h"
#include "features/audit/audit_access.h"
#include "parser/ast/alter_object.h"
#include "parser/ast/database.h"
#include "parser/ast/role.h"
#include "parser/hide_constants.h"
#include "session/backend/utility.h"
#include "session/routines/routine_calls.h"
#include "session/settings/setting_files.h"
#include "session/state/session_transaction.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

/// Returns the clause of a statement that stores a setting for other sessions, or null.
const ast::SetStatement* stored_setting_clause(const ast::Statement& statement) {
    if (const auto* system = statement.try_as<ast::AlterSystemStatement>()) return system->set;
    if (const auto* role = statement.try_as<ast::AlterRoleSetStatement>()) return role->set;
    const auto* database = statement.try_as<ast::AlterDatabaseStatement>();
    return database ? database->set : nullptr;
}

/// Returns whether a "name=value" that is stored for any database or role satisfies `matches`.
bool has_stored_setting(const Catalog& catalog,
                        const std::function<bool(std::string_view)>& matches) {
    for (const auto& [oid, database] : catalog.databases())
        if (std::ranges::any_of(database->settings, matches)) return true;
    for (const auto& [oid, role] : catalog.roles())
        for (const auto& [in, settings] : role->settings)
            if (std::ranges::any_of(settings, matches)) return true;
    return false;
}

Status check_not_audit_role(std::string_view name, std::string_view action,
                            SessionContext& session) {
    const std::string stored = fmt::format("pgaudit.role={}", name);
    if (name.empty() || (session.settings().value("pgaudit.role") != name &&
                         session.parts().setting_files->value("pgaudit.role") != name &&
                         !has_stored_setting(session.catalog(), [&](std::string_view each) {
                             return each == stored;
                         })))
        return {};
    return error(SqlState::kObjectInUse, "cannot {} role \"{}\" because it is the audit role",
                 action, name)
        .hint("A superuser must first change every value of pgaudit.role that names it.");
}

/// Any other string can be a secret.
bool has_auditable_value(const SettingSpec& spec) {
    return spec.type != SettingType::kString || is_audit_setting(spec.name) ||
           spec.name == "role" || spec.name == "session_authorization" ||
           spec.name == "search_path";
}

/// Returns nullopt for a statement that is recorded by the relations or settings that it accesses.
std::optional<AuditClass> utility_audit_class(const ast::Statement& statement) {
    using enum ast::StatementKind;
    const auto is = [&](auto... kinds) { return ((statement.kind == kinds) || ...); };
    if (is(kCopy, kTruncate, kExecute)) return std::nullopt;
    if (const auto* set = statement.try_as<ast::SetStatement>())
        return set->name.empty() ? std::optional(AuditClass::kMiscSet) : std::nullopt;
    const auto* rename = statement.try_as<ast::RenameStatement>();
    if (is(kGrant, kGrantRole, kCreateRole, kAlterRole, kAlterRoleSet, kDropRole, kOwned,
           kResourceGroup) ||
        (rename && rename->object_type == ast::ObjectType::kRole))
        return AuditClass::kRole;
    if (is(kDo, kCall)) return AuditClass::kFunction;
    if (is(kVacuum, kCheckpoint, kLock, kAdministration, kJob)) return AuditClass::kMisc;
    if (find_utility(statement.kind) ||
        is(kAlterSystem, kCreateDatabase, kUndrop, kCreateSubscription, kAlterSubscription,
           kDropSubscription, kCreateChangefeed, kCreateModel))
        return AuditClass::kDdl;
    return AuditClass::kMisc;
}

bool is_utility_audited(ast::StatementKind statement, AuditClass kind,
                        const AuditSettings& settings) {
    using enum ast::StatementKind;
    // These can copy audited tables.
    if (statement == kBackup || statement == kCreateDatabase || statement == kUndrop)
        return settings.is_on();
    // These can pass rows to a function, in a constraint, an index or extended statistics.
    constexpr ast::StatementKind kScanning[] = {kAlterTable, kAlterType, kCreateIndex,
                                                kReindex,    kCluster,   kVacuum};
    // Grants and memberships choose the audited relations.
    if (!settings.role.empty() &&
        (kind == AuditClass::kRole || std::ranges::count(kScanning, statement) > 0))
        return true;
    return kind == AuditClass::kAudit || settings.classes.has(kind);
}

std::string audited_command(const ast::Statement& statement, std::string_view text) {
    using enum ast::StatementKind;
    const auto is = [&](auto... kinds) { return ((statement.kind == kinds) || ...); };
    if (std::string tag = event_tag(statement); !tag.empty()) return tag;
    if (const auto* group = statement.try_as<ast::ResourceGroupStatement>())
        return resource_group_tag(*group);
    if (is(kAlterRoleSet)) return "ALTER ROLE";
    if (const auto* rename = statement.try_as<ast::RenameStatement>();
        rename && rename->object_type == ast::ObjectType::kRole)
        return "ALTER ROLE";
    if (!is(kTransaction, kGrant, kGrantRole, kBackup, kVacuum, kSet, kOwned, kJob))
        return command_words(statement.kind);
    // These kinds cover several commands, which the first word distinguishes.
    std::string word = hide_constants(text);
    word.erase(std::ranges::find_if_not(word, [](unsigned char c) { return std::isalpha(c); }),
               word.end());
    for (char& c : word) c = static_cast<char>(std::toupper(c));
    return word;
}

AuditRecord utility_audit_record(const ast::Statement& statement, std::string_view text,
                                 SessionContext& session) {
    AuditRecord record{.command = audited_command(statement, text)};
    if (session.call_stack().is_running()) record.nested_statement = text;
    const ast::SetStatement* set = stored_setting_clause(statement);
    if (!set || set->name.empty()) return record;
    const SettingSpec* spec = find_setting(set->name);
    record.object_type = "setting";
    record.object_name = spec ? spec->name : set->name;
    if (spec && has_auditable_value(*spec)) record.detail = setting_text(*set);
    return record;
}

/// Finds the objects that a statement has changed, by comparing the catalog with that at its start.
class AuditedObjects {
  public:
    explicit AuditedObjects(SessionContext& session, SessionTransaction& transaction,
                            SessionAudit& audit)
        : session_(session),
          transaction_(transaction),
          audit_(audit),
          before_(session.catalog()),
          first_transaction_(transaction.count()),
          first_change_(session.store().changes().size()) {}

    /// Adds a copy of `record` for each object. With `all`, the statement already has a durable record, so the copies
    /// join its transaction. Otherwise commits a copy for each audited relation.
    Status append(AuditRecord record, bool all, const AuditSettings& settings) {
        if (all) TRY(audit_.describe(record));
        bool found = false;
        for (const Oid oid : changed()) {
            const RelationPtr relation = before_.relation(oid);
            if (!all && !(relation && is_audited_relation(*relation, settings, before_))) continue;
            std::vector<ObjectAddress> addresses = addresses_of(oid, session_.catalog());
            if (addresses.empty()) addresses = addresses_of(oid, before_);
            if (addresses.empty()) continue;
            record.object = oid;
            record.object_type = addresses[0].type;
            record.object_name = addresses[0].identity;
            TRY(all ? append_audit_record(record, session_.transaction()) : audit_.write({record}));
            found = true;
        }
        if (found && !all) audit_.note_change(record.change);
        return {};
    }

  private:
    std::set<Oid> changed() const {
        const bool has_committed = first_transaction_ != transaction_.count();
        std::vector<std::string> keys;
        if (has_committed) keys = transaction_.committed_steps;
        std::ranges::copy(session_.store().changes().subspan(has_committed ? 0 : first_change_),
                          std::back_inserter(keys));
        const auto objects = session_.store().objects_at(keys);
        return {objects.begin(), objects.end()};
    }

    SessionContext& session_;
    SessionTransaction& transaction_;
    SessionAudit& audit_;
    const Catalog before_;
    const std::uint64_t first_transaction_;
    const std::size_t first_change_;
};

}  // namespace

bool configures_audit(const ast::Statement& statement, CatalogView& session) {
    const ast::SetStatement* stored = stored_setting_clause(statement);
    if (stored && stored->set_kind == ast::SetKind::kResetAll)
        return has_stored_setting(session.catalog(), is_audit_setting);
    const SettingSpec* spec = stored ? find_setting(stored->name) : nullptr;
    return spec && is_audit_setting(spec->name);
}

Status check_keeps_audit_role(const ast::Statement& statement, SessionContext& session) {
    if (const auto* rename = statement.try_as<ast::RenameStatement>();
        rename && rename->object_type == ast::ObjectType::kRole)
        return check_not_audit_role(rename->object.name.base(), "rename", session);
    if (const auto* drop = statement.try_as<ast::DropRoleStatement>();
        drop && !session.roles().is_superuser())
        for (const ast::RoleSpec& role : drop->roles)
            TRY(check_not_audit_role(role.name, "drop", session));
    return {};
}

Result<std::string> with_audit(const ast::Statement& statement, std::string_view text,
                               SessionContext& session, SessionTransaction& transaction,
                               SessionAudit& audit,
                               const std::function<Result<std::string>()>& run) {
    const AuditSettings settings = *TRY(audit.settings());
    if (!audit.is_on()) audit.begin_statement(text);
    const std::optional<AuditClass> kind =
        configures_audit(statement, session) ? AuditClass::kAudit : utility_audit_class(statement);
    const bool is_audited = kind && is_utility_audited(statement.kind, *kind, settings);
    AuditRecord record = utility_audit_record(statement, text, session);
    record.kind = kind.value_or(AuditClass::kMisc);
    std::optional<AuditedObjects> objects;
    if (kind == AuditClass::kDdl || kind == AuditClass::kRole || kind == AuditClass::kAudit) {
        record.change = audit.new_change();
        objects.emplace(session, transaction, audit);
    }
    if (is_audited) TRY(audit.write({record}));
    Result<std::string> tag = run();
    if (!tag.ok()) {
        record.change = 0;
        record.detail.clear();
        audit.write_denial(tag.error(), std::move(record));
    } else if (objects && transaction.is_open()) {
        if (is_audited) audit.note_change(record.change);
        TRY(objects->append(std::move(record), is_audited, settings));
    }
    return tag;
}

Status audit_role_change(std::string_view command, const RoleDescriptor& role,
                         std::string_view detail, SessionAudit& audit) {
    const AuditSettings& settings = *TRY(audit.settings());
    if (!settings.classes.has(AuditClass::kRole) && settings.role.empty()) return {};
    const std::uint64_t change = audit.new_change();
    TRY(audit.write({{.kind = AuditClass::kRole,
                      .command = std::string(command),
                      .object_type = "role",
                      .object_name = role.name,
                      .object = role.oid,
                      .detail = std::string(detail),
                      .change = change}}));
    audit.note_change(change);
    return {};
}

Status audit_setting(const SettingSpec& spec, const std::string& value, SessionAudit& audit) {
    if (!TRY(audit.settings())->classes.has(AuditClass::kMiscSet)) return {};
    return audit.write({{.kind = AuditClass::kMiscSet,
                         .command = "SET",
                         .object_type = "setting",
                         .object_name = std::string(clip_text(spec.name, 256)),
                         .detail = has_auditable_value(spec) ? value : ""}});
}

}  // namespace aerolith
