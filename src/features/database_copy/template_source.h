#pragma once

#include "ddl/objects/database.h"
#include "features/support/databases/database_source.h"

namespace aerolith {

/// The template of CREATE DATABASE: a database of this cluster, read at one snapshot and without locks.
class TemplateSource final : public DatabaseSource {
  public:
    /// `as_of` is the time of AS OF SYSTEM TIME. `caller` runs the statement, and must outlive this object. Unless
    /// `may_share`, all rows are copied.
    TemplateSource(const NewDatabase& created, std::optional<Timestamp> as_of, bool may_share,
                   SessionContext& caller);

    /// Fails with 40001 if a sequence is dropped or restarted meanwhile, and with 42501 if the caller may not read the
    /// past.
    Result<DatabaseImage> read_image(SessionContext& session) override;
    Result<Oid> map_role(Oid role) const override;
    std::optional<Timestamp> shareable_at() const override;
    Status read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                        SessionContext& session) override;

    /// Returns the warnings for the caller.
    std::vector<Error> take_warnings() { return std::move(warnings_); }

  private:
    Status take_snapshot(SessionContext& session);
    Status check_history_access(DatabaseImage& image, SessionContext& session) const;
    Status check_history_owner(Oid owner, std::string_view object) const;
    Status read_sequences(DatabaseImage& image, SessionContext& session);
    /// Continues the sequences, whose states are gone, after the last values in the columns that use them.
    Status guess_sequences(const std::vector<Oid>& lost, DatabaseImage& image,
                           SessionContext& session);

    const DatabasePtr database_;
    const DatabaseDescriptor copy_;
    const std::optional<Timestamp> as_of_;
    const bool may_share_;
    SessionContext& caller_;
    Snapshot snapshot_;  // pinned until the session's transaction ends
    std::vector<Error> warnings_;
};

}  // namespace aerolith
