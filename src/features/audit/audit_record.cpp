#include "features/audit/audit_record.h"

#include "common/clip_text.h"
#include "common/name_list.h"
#include "executor/rows/ledger_capture.h"
#include "runtime/clock.h"
#include "session/settings/settings.h"
#include "txn/transaction_manager.h"
#include "types/datetime/epoch.h"
#include "types/text/utf8.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::string_view kAuditClassNames[] = {"READ", "WRITE",    "FUNCTION", "ROLE",   "DDL",
                                                 "MISC", "MISC_SET", "LOGIN",    "DENIAL", "AUDIT"};

std::optional<unsigned> audit_class_bits(std::string_view word) {
    constexpr auto kSelectable = static_cast<unsigned>(AuditClass::kDenial);
    if (same_setting_word(word, "none")) return 0;
    if (same_setting_word(word, "all")) return (1u << kSelectable) - 1;
    const unsigned implied = same_setting_word(word, "misc") ? *audit_class_bits("misc_set") : 0;
    for (unsigned bit = 0; bit < kSelectable; ++bit)
        if (same_setting_word(word, kAuditClassNames[bit])) return 1u << bit | implied;
    return std::nullopt;
}

}  // namespace

std::string_view audit_class_name(AuditClass kind) {
    return kAuditClassNames[static_cast<std::size_t>(kind)];
}

Result<AuditClasses> AuditClasses::parse(std::string_view list) {
    AuditClasses classes;
    for (const std::string_view word : split_names(list)) {
        const bool subtracts = word.starts_with('-');
        const std::optional<unsigned> bits = audit_class_bits(word.substr(subtracts ? 1 : 0));
        if (!bits)
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for parameter \"pgaudit.log\": \"{}\"", list)
                .detail(fmt::format("Unrecognized key word: \"{}\".", word));
        classes.bits_ = subtracts ? classes.bits_ & ~*bits : classes.bits_ | *bits;
    }
    return classes;
}

Status append_audit_record(const AuditRecord& record, Transaction& transaction) {
    const auto number = [](auto value) { return value ? std::to_string(value) : std::string(); };
    const std::int64_t now = system_clock().wall_micros() - kUnixMicrosAt2000;
    std::string time, fields;
    type_info(type_oid::kTimestamptz)
        .print(Value::of({type_oid::kTimestamptz}, now).datum(), ledger_format(), time);
    const std::string object = number(record.object), process = number(record.process_id),
                      change = number(record.change);
    // On-disk format: the order gives the field numbers.
    const std::string_view values[kAuditFieldCount] = {time,
                                                       audit_class_name(record.kind),
                                                       record.command,
                                                       record.object_type,
                                                       record.object_name,
                                                       object,
                                                       record.columns,
                                                       record.login,
                                                       record.role,
                                                       record.database,
                                                       record.client,
                                                       clip_text(record.application, 256),
                                                       process,
                                                       record.statement,
                                                       record.nested_statement,
                                                       record.sqlstate,
                                                       clip_text(record.detail, 4096),
                                                       change,
                                                       clip_text(record.identity, 512)};
    for (std::int16_t field = 1; field <= kAuditFieldCount; ++field)
        if (const std::string_view text = values[field - 1]; !text.empty())
            append_ledger_field(field, check_utf8(text).ok() ? text : "?", fields);
    return append_ledger_record(LedgerKind::kAudit, kAuditLedgerTable, record.role, fields,
                                transaction);
}

Status commit_audit_records(std::span<const AuditRecord> records, Oid database,
                            TransactionManager& transactions, CancelToken* cancel,
                            bool lends_thread) {
    constexpr int kMaxAttempts = 5;
    const auto slot = transactions.attach_session(0, cancel);
    slot->set_database(database);
    const auto commit = [&]() -> Status {
        const auto transaction = transactions.begin(*slot);
        TRY(transaction->begin_statement(transactions.visible()));
        for (const AuditRecord& record : records) TRY(append_audit_record(record, *transaction));
        CommitOptions options;
        options.lends_thread = lends_thread;
        return transaction->commit(options);
    };
    for (int attempt = 1;; ++attempt) {
        Status committed = commit();
        if (committed.ok()) return {};
        if (attempt < kMaxAttempts && sqlstate_code(committed.error().state()).starts_with("40"))
            continue;
        committed.error().diagnostic().context = "writing the audit log";
        return committed;
    }
}

}  // namespace aerolith
