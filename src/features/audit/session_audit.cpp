#include "features/audit/session_audit.h"

#include "catalog/global_settings.h"
#include "common/fast_paths.h"
#include "executor/rows/ledger_capture.h"
#include "features/audit/audit_notices.h"
#include "features/audit/node_audit.h"
#include "parser/hide_constants.h"
#include "security/secure_random.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "txn/node/disk_space_guard.h"
#include "types/json/json_tree.h"

namespace aerolith {
namespace {

constexpr std::string_view kSessionAuditSettings[] = {
    "pgaudit.log",       "pgaudit.log_catalog",   "pgaudit.log_client",
    "pgaudit.log_level", "pgaudit.log_parameter", "pgaudit.log_relation",
    "pgaudit.log_rows",  "pgaudit.log_statement", "pgaudit.log_statement_once",
    "pgaudit.role"};

Digest audit_record_key(const AuditRecord& record) {
    std::string key = fmt::format("{} {}", audit_class_name(record.kind), record.object);
    for (const std::string* part : {&record.command, &record.object_name, &record.columns,
                                    &record.detail, &record.role, &record.nested_statement})
        (key += '\0') += *part;
    append_big(key, record.change);
    return digest_of(key);
}

/// The message of RAISE or of another server can contain any value.
bool has_built_in_message(const Error& failure) {
    return failure.reason() != ErrorReason::kRaised &&
           failure.reason() != ErrorReason::kRemoteServer;
}

/// The users of JWTs share sessions. SQL can change the setting with their claims, but not its initial value.
std::string audited_identity(SessionContext& session) {
    const std::string& system_user = session.process().options.system_user;
    if (!system_user.starts_with("jwt:")) return system_user;
    const SessionSettings& settings = session.settings();
    std::string identity = "jwt:";
    const SettingSpec* spec = settings.find("request.jwt.claims");
    if (!spec) return identity;
    const Result<JsonTree> claims = parse_json(settings.initial_value(*spec));
    if (!claims.ok()) return identity;
    for (const JsonMember& claim : claims->members)
        if (claim.first == "sub") identity = "jwt:" + claim.second.text;
    return identity;
}

}  // namespace

Status SessionAudit::start() {
    TRY(load_settings());
    if (Status recorded = session_.parts().feature<NodeAudit>().record_settings(); !recorded.ok()) {
        if (!session_.roles().is_superuser() ||
            !session_.parts().feature<NodeAudit>().is_unwritable())
            return recorded;
        session_.parts().feature<NodeAudit>().report_unwritten({.command = "CONFIGURE"},
                                                               recorded.error().message());
    }
    if (!settings_.classes.has(AuditClass::kLogin)) return {};
    return write({{.kind = AuditClass::kLogin,
                   .command = "LOGIN",
                   .detail = session_.process().options.system_user}});
}

Status SessionAudit::start_job() {
    is_job_ = true;
    // Jobs omit the other settings for all roles.
    const CatalogPtr shared = TRY(session_.parts().catalog(kPostgresDatabase));
    for (const auto& [in, stored] : shared->role(kBootstrapRole)->settings)
        for (const std::string_view setting : stored)
            if (const std::size_t equals = setting.find('=');
                in == kGlobalSettings && is_audit_setting(setting))
                (void)session_.settings().set_initial(setting.substr(0, equals),
                                                      setting.substr(equals + 1),
                                                      SettingSource::kAllRoles);
    return load_settings();
}

Status SessionAudit::load_settings() {
    const SessionSettings& values = session_.settings();
    std::vector<AuditRecord> changed;
    for (const std::string_view name : kSessionAuditSettings) {
        const bool has_changed = is_started_
                                     ? values_[name] != values.value(name)
                                     : values.source(*find_setting(name)) == SettingSource::kClient;
        if (!has_changed) continue;
        changed.push_back({.command = "SET",
                           .object_type = "setting",
                           .object_name = std::string(name),
                           .detail = values.value(name)});
        TRY(describe(changed.back()));
    }
    TRY(commit(changed));
    for (const std::string_view name : kSessionAuditSettings) values_[name] = values.value(name);
    const AuditClasses classes = TRY(AuditClasses::parse(values.value("pgaudit.log")));
    settings_ = {classes, values.value("pgaudit.role"), values.boolean("pgaudit.log_catalog"),
                 values.boolean("pgaudit.log_statement")};
    is_started_ = true;
    is_stale_ = false;
    is_on_ = settings_.is_on();
    return {};
}

void SessionAudit::invalidate_settings() {
    if (!is_on_) begin_statement(session_.process().use.text);
    is_on_ = is_stale_ = is_started_;
}

Result<const AuditSettings*> SessionAudit::settings() {
    if (is_stale_) TRY(load_settings());
    return &std::as_const(settings_);
}

Result<CatalogPtr> SessionAudit::catalog() {
    const CatalogPtr& current = session_.catalog_state().current();
    if (current && transaction_.is_open()) return current;
    return session_.parts().catalog(session_.database());
}

void SessionAudit::begin_statement(std::string_view text) {
    // A short text is cheaper to copy than to scan, and most statements have no record.
    constexpr std::size_t kMaxCopiedBytes = 64u << 10;
    has_seen_escapes_ |= !session_.settings().boolean("standard_conforming_strings");
    has_constants_ = text.size() <= kMaxCopiedBytes;
    if (has_constants_)
        statement_ = text;
    else
        statement_ = hide_constants(text, has_seen_escapes_);
    last_denial_.clear();
    written_.clear();
}

Status SessionAudit::describe(AuditRecord& record) {
    const BackendProcess& process = session_.process();
    const CatalogPtr known = TRY(catalog());
    const RoleDescriptor* role = known->role(process.role);
    record.role = role ? role->name : std::to_string(process.role);
    record.login = process.options.user;
    record.identity = audited_identity(session_);
    record.database = process.options.database;
    record.client = process.options.client_address;
    record.application = session_.settings().value("application_name");
    record.process_id = process.id;
    has_seen_escapes_ |= !session_.settings().boolean("standard_conforming_strings");
    if (has_constants_) statement_ = hide_constants(statement_, has_seen_escapes_);
    has_constants_ = false;
    record.statement = settings_.logs_statement ? statement_ : "";
    record.nested_statement =
        settings_.logs_statement ? hide_constants(record.nested_statement, has_seen_escapes_) : "";
    return {};
}

Status SessionAudit::write(std::vector<AuditRecord> records) {
    constexpr std::size_t kMaxRemembered = 4096;
    if (written_.size() > kMaxRemembered) written_.clear();
    std::vector<Digest> keys;
    std::vector<AuditRecord> missing;
    std::map<Digest, Written> added;
    for (AuditRecord& record : records) {
        if (session_.process().is_rechecking_read && record.kind == AuditClass::kRead) continue;
        TRY(describe(record));
        const Digest& key = keys.emplace_back(audit_record_key(record));
        if (written_.contains(key) || added.contains(key)) continue;
        Written& entry = added[key];
        if (record.kind == AuditClass::kWrite && !is_job_)
            entry.change = record.change = new_change();
        missing.push_back(std::move(record));
    }
    TRY(commit(missing));
    send_audit_records(missing, session_);
    written_.merge(added);
    for (const Digest& key : keys) {
        auto& [change, index] = written_.at(key);
        if (change == 0 || (index < changes_.size() && changes_[index].id == change)) continue;
        index = changes_.size();
        note_change(change);
    }
    return {};
}

Status SessionAudit::commit(std::span<const AuditRecord> records) {
    if (records.empty()) return {};
    const CatalogPtr known = TRY(catalog());
    const RoleDescriptor* login = known->find_role(session_.process().options.user);
    DiskSpaceGuard& disk = session_.storage().disk_space();
    // These commits are admitted on a full disk, but the remaining space is for a superuser to repair the node.
    Status room = disk.check_room(0);
    if (!login || !login->superuser) {
        if (room.ok()) return commit_durably(records);
        room.error().diagnostic().context = "writing the audit log";
        return room;
    }
    NodeAudit& node = session_.parts().feature<NodeAudit>();
    const bool only_reads = session_.settings().hot().reads_without_leader &&
                            (!transaction_.is_open() || session_.transaction().read_only());
    // Turning auditing off outlasts the full disk, so that record is worth its space.
    const bool has_room =
        room.ok() || (records[0].kind == AuditClass::kAudit && !disk.store_lacks_space());
    if (has_room && !(only_reads && node.is_unwritable())) {
        Status committed = commit_durably(records);
        if (committed.ok() || committed.error().state() != SqlState::kDiskFull) return committed;
    }
    for (const AuditRecord& record : records)
        node.report_unwritten(record, "the node has no leader or no disk space");
    return {};
}

Status SessionAudit::commit_durably(std::span<const AuditRecord> records) {
    // A denial has already happened, so cancelling must not suppress its record.
    CancelToken* cancel =
        records[0].kind == AuditClass::kDenial ? nullptr : &session_.cancel_token();
    BackendProcess& process = session_.process();
    const auto commit_records = [&](bool lends_thread) {
        return commit_audit_records(records, session_.database(), process.transactions(), cancel,
                                    lends_thread);
    };
    // Like the session's own commits, sync the log on this thread if no other client needs it.
    if (!transaction_.is_open() || !process.executor.has_one_client() ||
        !is_enabled(FastPath::kInlineCommit))
        return commit_records(false);
    const SessionEval::Away away = session_.away();
    return commit_records(true);
}

void SessionAudit::write_denial(const Error& failure, AuditRecord about) {
    if (!is_on_ || failure.state() != SqlState::kInsufficientPrivilege ||
        (about.object == kInvalidOid && last_denial_ == failure.message()))
        return;
    last_denial_ = failure.message();
    // Records cannot be deleted, so a role without any privilege must not be able to fill the disk.
    constexpr std::int64_t kMaxDenialsPerWindow = 100;
    const std::string& user = session_.process().options.user;
    const Result<CatalogPtr> known = catalog();
    const RoleDescriptor* login = known.ok() ? (*known)->find_role(user) : nullptr;
    const std::int64_t denials =
        login && login->superuser ? 0 : session_.parts().feature<NodeAudit>().count_denial(user);
    if (denials > kMaxDenialsPerWindow + 1) return;
    about.kind = AuditClass::kDenial;
    about.sqlstate = sqlstate_code(failure.state());
    if (has_built_in_message(failure)) about.detail = failure.message();
    if (denials > kMaxDenialsPerWindow)
        about.detail =
            fmt::format("more than {} denials; further ones in this window are not audited",
                        kMaxDenialsPerWindow);
    if (Status written = write({about}); !written.ok() && describe(about).ok())
        session_.parts().feature<NodeAudit>().report_unwritten(about, written.error().message());
}

std::uint64_t SessionAudit::new_change() {
    if (last_change_ == 0)
        last_change_ =
            load_little<std::uint64_t>(secure_random_bytes(sizeof last_change_).data()) >> 2;
    return ++last_change_;
}

void SessionAudit::note_change(std::uint64_t change) {
    changes_.push_back({change, transaction_.savepoint_depth()});
}

void SessionAudit::end_savepoint(std::size_t position, bool keeps) {
    std::size_t outer = changes_.size();
    for (; outer > 0 && changes_[outer - 1].savepoint_depth > position; --outer)
        changes_[outer - 1].savepoint_depth = position;
    if (!keeps) changes_.resize(outer);
}

Status SessionAudit::append_changes() {
    constexpr std::size_t kMaxEntryBytes = 16u << 10;
    Transaction& transaction = session_.transaction();
    // A transaction can become read-only after it has written.
    TransactionOptions options = transaction.options();
    if (std::exchange(options.read_only, false)) TRY(transaction.set_options(options));
    std::string list;
    for (const Change& change : changes_) {
        list += fmt::format("{}{}", list.empty() ? "" : " ", change.id);
        if (list.size() < kMaxEntryBytes && &change != &changes_.back()) continue;
        std::string fields;
        append_ledger_field(1, std::exchange(list, {}), fields);
        TRY(append_ledger_record(LedgerKind::kCommitted, kAuditLedgerTable, {}, fields,
                                 transaction));
    }
    return {};
}

}  // namespace aerolith
