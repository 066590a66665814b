#pragma once

#include "features/endorsement/repeatable_work.h"
#include "features/endorsement/request.h"
#include "session/backend/backend.h"
#include "txn/write_observer.h"

namespace aerolith {

/// Records the statements of a gateway's session that write, and has its commits endorsed. Records nothing unless the
/// database has an endorsed table. REQUIRES: the node is in byzantine mode.
class TransactionRecorder final : public RepeatableWork, public WriteObserver {
  public:
    explicit TransactionRecorder(Backend& session) : session_(session) {}

    // The methods of SessionHooks
    Status before_commit(bool prepares);
    void end_savepoint(std::size_t position, bool keeps);
    void end_transaction() { log_ = {}; }

    void begin_statement(std::string_view text, std::span<const Value> parameters) override;
    Status before_utility(const ast::Statement& statement) override;
    Status add_copy_data(std::string_view data) override;
    Result<std::int64_t> sequence_value(Oid sequence,
                                        const std::function<Result<std::int64_t>()>& read) override;
    Uuid random_uuid(Uuid drawn) override;
    Result<std::int64_t> next_row_ids(std::size_t count) override;
    Status before_write(std::string_view key) override;
    Status before_signing(std::string& entry) override;

  private:
    struct Statement {
        RecordedStatement recorded;
        std::size_t savepoints = 0;  ///< that were open when it began
        std::size_t bytes = 0;
        bool has_effects = false, writes_endorsed = false;
        std::optional<Error> refusal{};  ///< why it cannot be repeated
    };
    /// The state of one transaction.
    struct Log {
        bool has_statement = false;  // also if it is not recorded
        bool has_late_writes = false, has_writes_without_statement = false;
        std::optional<Statement> running;
        std::vector<Statement> earlier;
        std::vector<RecordedSetting> running_settings;
        std::vector<std::vector<RecordedSetting>> settings;
        std::size_t bytes = 0;  // of `earlier` and `settings`
        Timestamp began;
        std::int64_t began_nanos = 0;
        std::optional<std::set<IndexId>> committed_indexes;  // a cache of is_new_index()
        std::set<Stamp> stamps;                              // set by before_commit()
    };

    Status refuse(Error reason) override;
    /// Updates `indexes_`, and returns whether writes to any of them need endorsements.
    Result<bool> needs_endorsements();
    /// Returns whether this transaction has created the index, which the endorsers therefore lack.
    Result<bool> is_new_index(IndexId index);
    /// Counts the bytes for the running statement. Returns false if it is not recorded, or no longer.
    Result<bool> reserve(std::size_t bytes);
    Status add_choice(RecordedChoice choice);
    void end_statement();
    Status check_recording(bool prepares) const;

    Backend& session_;
    std::set<IndexId> indexes_;  // of the committed endorsed tables
    std::uint64_t catalog_generation_ = 0, catalog_version_ = 0;
    Log log_;
};

}  // namespace aerolith
