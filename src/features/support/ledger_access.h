#pragma once

#include "ddl/tables/ledger_tables.h"
#include "functions/spec.h"
#include "replication/ledger/ledger_store.h"
#include "session/backend/backend.h"

namespace aerolith {

/// Returns the ledger of the session's database in the snapshot of the running statement.
LedgerStore statement_ledger(SessionContext& session);
/// Returns the ledger with all commits that this node has applied, and with the transaction's erasures.
LedgerStore newest_ledger(CatalogView& session);
/// Returns a probe that reads the newest commits. It must not outlive `session`.
LedgerVersionProbe ledger_version_probe(SessionContext& session);
/// Returns a slot for transactions that commit independently of the session's.
std::unique_ptr<SessionSlot> ledger_side_session(SessionContext& session);
/// Runs seal_ledger_entries() for the session's database.
Status seal_ledger(SessionContext& session);
/// Returns the ledger table `oid`, followed by its descendants unless `only`. Fails with 42809 for any other OID.
Result<std::vector<RelationPtr>> ledger_family(Oid oid, bool only, const Catalog& catalog);

/// Collects the result of a set-returning function, on disk if it is large, and returns it after finish().
class LedgerResult final : public SetSource {
  public:
    explicit LedgerResult(SessionContext& session) : rows_(session.new_cursor_rows()) {}

    /// Adds a row of about `bytes` bytes.
    Status add(const std::vector<Value>& row, std::size_t bytes);
    Status finish();
    void define_column(std::string_view, Type type) override { expected_.push_back(type); }
    Status next(EvalContext&, Chunk& out) override;

  private:
    Status store_batch();

    const std::unique_ptr<CursorRows> rows_;
    std::vector<Type> expected_;
    Chunk batch_;
    std::size_t bytes_ = 0;
};

/// Implements SetFunctionSpec::open with `fill`, which takes components, the arguments and the LedgerResult.
template <auto fill>
Result<std::unique_ptr<SetSource>> open_ledger_rows(EvalContext& context,
                                                    std::span<const Value> arguments) {
    Backend& session = *TRY(context.session());
    const SessionEval::Away away = session.away();
    auto result = std::make_unique<LedgerResult>(session);
    TRY(call_with_components(fill, session, arguments, *result));
    TRY(result->finish());
    return std::unique_ptr<SetSource>(std::move(result));
}

/// Converts text to a value, without checking the constraints of a domain.
Result<Value> parse_ledger_value(std::string_view text, Type type, const FormatSettings& format);
/// Appends the position, operation, transaction ID, role and time of an entry to `row`.
void append_entry_columns(const LedgerEntry& entry, std::vector<Value>& row);

}  // namespace aerolith
