#pragma once

#include "ddl/subscriptions/subscription_store.h"
#include "features/subscriptions/apply_target.h"

namespace aerolith {

/// Appends `conflicts` to the log of a subscription, and deletes the oldest entries beyond its capacity. A conflict that
/// stops the subscription is recorded once, however often it is retried.
Status record_conflicts(Oid subscription, std::vector<ConflictRecord> conflicts,
                        Transaction& transaction);

/// Applies the row changes of a subscription, and detects and resolves their conflicts (docs/guides/active-active.md).
class ChangeApplier {
  public:
    /// `remote_wins_ties` decides between writes with the same commit time, and must differ at the two sites. Before a
    /// call fails because of a conflict, it stores the conflict in `fatal`.
    ChangeApplier(SessionContext& session, std::optional<bool> remote_wins_ties,
                  std::optional<ConflictRecord>& fatal)
        : session_(session), remote_wins_ties_(remote_wins_ties), fatal_(fatal) {}

    /// Applies changes to one table, as `role`. With `one_by_one` it uses no batches, and looks up the row that a
    /// change collides with.
    Status apply(ApplyTarget& target, Oid role, std::span<const RemoteChange> changes,
                 bool one_by_one);
    /// Returns the conflicts that were resolved since the last call.
    std::vector<ConflictRecord> take_conflicts() { return std::exchange(conflicts_, {}); }

  private:
    /// The versions of one row. nullopt means that the row is absent.
    struct Versions {
        std::optional<AppliedRow> local, remote,
            base;  // `base` is the publisher's row before the change
        RemoteCommit commit;
    };

    Status apply_run(std::span<const RemoteChange> changes);
    Status apply_one(const RemoteChange& change, bool diagnoses);
    Result<std::optional<ConflictRecord>> find_collision(Versions rows);
    Status write(const RemoteChange& change, Versions rows);
    Status note_missing(const RemoteChange& change);
    Result<Versions> versions_of(const RemoteChange& change);
    Status resolve(Versions rows);
    Result<bool> is_last_writer(Versions& rows);
    Status await_clock(std::int64_t time);
    Status store(const Versions& rows, std::optional<AppliedRow> wanted);
    bool same(const std::optional<AppliedRow>& a, const std::optional<AppliedRow>& b);
    AppliedRow key_of(const AppliedRow& row) const;
    Result<ConflictRecord> describe(const Versions& rows, std::string resolution);

    SessionContext& session_;
    const std::optional<bool> remote_wins_ties_;
    std::optional<ConflictRecord>& fatal_;
    ApplyTarget* target_ = nullptr;  // during apply()
    std::vector<ConflictRecord> conflicts_;
};

}  // namespace aerolith
