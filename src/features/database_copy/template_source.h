#pragma once

#include "features/database_copy/database_source.h"

namespace aerolith {

/// The template of CREATE DATABASE: a database of this cluster, read at one snapshot and without locks.
class TemplateSource final : public DatabaseSource {
  public:
    explicit TemplateSource(DatabasePtr database) : database_(std::move(database)) {}

    Result<DatabaseImage> read_image(SessionContext& session) override;
    Result<Oid> map_role(Oid role) const override { return role; }
    Status read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                        SessionContext& session) override;

  private:
    Status read_sequences(DatabaseImage& image, SessionContext& session) const;

    const DatabasePtr database_;
    Snapshot snapshot_;  // pinned until the session's transaction ends
};

}  // namespace aerolith
