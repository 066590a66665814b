#include "ddl/organizations/ledger_rules.h"

#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

/// Returns whether the change of an existing row keeps all sealed entries and their hashes.
static bool keeps_sealed_history(LedgerRow kind, std::string_view before, RowAfterCommit after) {
    switch (kind) {
        case LedgerRow::kHead:  // sealing consumes these
        case LedgerRow::kChunk:
            return true;
        case LedgerRow::kAuditSettings:
        case LedgerRow::kCheckpoint:
        case LedgerRow::kPlacement:
            return after.has_value();
        case LedgerRow::kTile:
            return after && after->starts_with(before);
        case LedgerRow::kSize:
            return after && after->size() == before.size() && *after >= before;
        case LedgerRow::kRetention:
            return after && *after >= before;
        default:
            return false;
    }
}

Status LedgerRules::add(std::uint32_t index, std::string_view key, RowAfterCommit row) {
    if (index == kDescriptorIndex) {
        const std::optional<DescriptorAddress> address = DescriptorAddress::of_key(key);
        if (!address || address->kind != ObjectClass::kDatabase || address->database != kInvalidOid)
            return {};
        if (row)
            dropped_.erase(address->oid);
        else
            dropped_.insert(address->oid);
    }
    if ((index != kLedgerIndex && index != kLedgerBlockIndex) ||
        key.size() < kLedgerKeyPrefixBytes || is_unstamped_ledger_head(key))
        return {};
    const auto database = load_big<Oid>(key.data() + sizeof(index));
    const auto kind = static_cast<LedgerRow>(key[kLedgerKeyPrefixBytes - 1]);
    const std::optional<std::string> before = TRY(read_newest_row(store_, key));
    if (before == row) return {};
    if (index == kLedgerBlockIndex) {
        if (before) (row ? privileged_ : truncated_).insert(database);
        return {};
    }
    if (kind == LedgerRow::kRetention && row && !row->empty()) privileged_.insert(database);
    if (before && !keeps_sealed_history(kind, *before, row)) truncated_.insert(database);
    return {};
}

void LedgerRules::add(const ShareScope& scope) {
    privileged_.insert(scope.rewritten_ledgers.begin(), scope.rewritten_ledgers.end());
    truncated_.insert(scope.truncated_ledgers.begin(), scope.truncated_ledgers.end());
}

static std::string ledger_date_of(Timestamp at) {
    using namespace std::chrono;
    const year_month_day date(floor<days>(sys_time<microseconds>(microseconds(at.wall_micros()))));
    return fmt::format("{:04}-{:02}-{:02}", static_cast<int>(date.year()),
                       static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
}

Result<std::string> LedgerRules::check(Timestamp at, bool is_unrestricted) const {
    if (!is_unrestricted && !(privileged_.empty() && truncated_.empty()))
        return std::string("Only a node with a superuser may erase or retain a ledger's history.");
    for (const Oid database : dropped_) {
        std::string until;
        TRY(for_each_newest_row(store_, ledger_key(database, LedgerRow::kRetention),
                                [&](std::string_view, std::string_view date) {
                                    if (until < date) until = date;
                                }));
        if (until >= ledger_date_of(at))
            return fmt::format("The ledger of database {} is still retained.", database);
    }
    // A database that is being copied or restored has no descriptor yet.
    for (const Oid database : truncated_) {
        const DescriptorAddress address{kInvalidOid, ObjectClass::kDatabase, database};
        if (!dropped_.contains(database) && TRY(read_newest_row(store_, address.key())))
            return fmt::format("The ledger of database {} can only grow.", database);
    }
    return std::string();
}

}  // namespace aerolith
