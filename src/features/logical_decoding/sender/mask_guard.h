#pragma once

#include <set>

#include "features/logical_decoding/output/output_plugin.h"

namespace aerolith {

class SessionContext;

/// Forwards a plugin's output, but fails with 42501 for the rows of a table that has masks for the session's role. A
/// table that the plugin omits, such as one outside the publication, does not stop the stream.
class MaskGuard final : public OutputSink {
  public:
    MaskGuard(SessionContext& session, OutputSink& sink) : session_(session), sink_(sink) {}

    /// Loads the current masks if the catalog has changed. Must precede each pass().
    Status refresh();
    /// Calls plugin.change(). The session's catalog must be that of the change.
    Status pass(OutputPlugin& plugin, const StreamTransaction& transaction,
                const StreamChange& change);
    Status write(const OutputMessage& message) override;

  private:
    Status check(const RelationPtr& written);

    SessionContext& session_;
    OutputSink& sink_;
    const StreamChange* change_ = nullptr;
    std::uint64_t generation_ = 0;
    CatalogPtr newest_;
    std::set<RelationPtr> allowed_;  // by `newest_`
};

}  // namespace aerolith
