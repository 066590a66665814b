#include "server/verify_ledger.h"

#include <fmt/format.h>
#include <fstream>

#include "replication/ledger/ledger_entry.h"
#include "replication/ledger/ledger_verifier.h"
#include "runtime/disk.h"
#include "security/base64.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<VerifiedLedger> verify_ledger_file(const std::string& file, const std::string& authority,
                                          LedgerTrust trust) {
    trust.authority = TRY(system_disk().read_file(authority));
    std::ifstream document(file);
    if (!document) return error(SqlState::kUndefinedFile, "could not open file \"{}\"", file);
    return verify_ledger_document(document, trust);
}

std::string ledger_time_text(std::int64_t time) {
    std::string text;
    type_info(type_oid::kTimestamptz).print(Datum::of(time), ledger_format(), text);
    return text;
}

Status print_ledger_entry(std::string_view bytes) {
    const LedgerEntry entry = TRY(LedgerEntry::decode(bytes));
    const std::string values = entry.is_erased ? "erased or withheld" : TRY(entry.fields_as_json());
    const std::string time = ledger_time_text(entry.time());
    fmt::print(
        "entry       {}: {} in table {}\ncommitted   {} by {} in transaction {}\nvalues      {}\n",
        entry.position, entry.operation(), entry.table, time, entry.role, entry.xid, values);
    return {};
}

}  // namespace

Status run_verify_ledger(const VerifyOptions& options) {
    LedgerTrust trust;
    if (!options.since.empty()) {
        const std::string& authority =
            options.since_authority.empty() ? options.authority : options.since_authority;
        trust.earlier = TRY(verify_ledger_file(options.since, authority, {})).checkpoint;
    }
    trust.quorum = options.quorum;
    const VerifiedLedger valid = TRY(verify_ledger_file(options.file, options.authority, trust));
    fmt::print(
        "The ledger {} is valid.\nledger      {}\nsize        {} entries\nsigned by   nodes {}\n",
        valid.exported > 0                         ? "export"
        : !valid.included.empty() || trust.earlier ? "proof"
                                                   : "checkpoint",
        base64_encode(bytes_of(valid.checkpoint.ledger)), valid.checkpoint.tree.size,
        fmt::join(valid.signers, ", "));
    if (trust.earlier) fmt::print("unchanged   the first {} entries\n", trust.earlier->tree.size);
    if (valid.first_new_time)
        fmt::print("new since   {}\n", ledger_time_text(*valid.first_new_time));
    if (valid.exported > 0) fmt::print("erased      {} entries\n", valid.erased);
    return valid.included.empty() ? Status() : print_ledger_entry(valid.included);
}

}  // namespace aerolith
