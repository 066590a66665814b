#pragma once

#include <set>

#include "executor/context.h"
#include "features/logical_decoding/output/output_plugin.h"
#include "replication/stream/change_stream.h"
#include "replication/stream/past_types.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;

/// Forwards a plugin's output, but fails with 42501 for the rows of a table that has masks for the session's role. A
/// table that the plugin omits, such as one outside the publication, does not stop the stream.
class MaskGuard final : public OutputSink {
  public:
    MaskGuard(SessionContext& session, OutputSink& sink) : session_(session), sink_(sink) {}

    /// Discloses the table of a change, which may be null, under the current masks. `then` is the catalog of
    /// the change. Must precede each pass().
    Status admit(const RelationPtr& written, const Catalog& then);
    /// Calls plugin.change(). The session's catalog must be that of the change.
    Status pass(OutputPlugin& plugin, const StreamTransaction& transaction,
                const StreamChange& change);
    Status write(const OutputMessage& message) override;

  private:
    Status check() const;

    SessionContext& session_;
    OutputSink& sink_;
    const StreamChange* change_ = nullptr;
    std::uint64_t generation_ = 0;
    CatalogPtr newest_;
    std::optional<Error> refusal_;  // from admit(); raised only if the plugin outputs the change
};

/// Passes the transactions of a slot through its output plugin. Must not be used after an error.
class SlotDecoder {
  public:
    /// `session` may have no open transaction, so that a long-lived consumer delays no other session.
    explicit SlotDecoder(SessionContext& session, SessionTransaction& transaction);

    /// Starts at `start` or at the slot's confirmed position, whichever is later. `slot` and `sink` must outlive this
    /// object. Fails if the plugin rejects the options.
    Status open(AcquiredSlot& slot, Lsn start, const OutputOptions& options, OutputSink& sink);
    /// Decodes the begin or commit of a transaction, or one change. Returns false if no further transaction has
    /// committed at or before `limit`.
    Result<bool> step(Timestamp limit = {UINT64_MAX});

    bool is_binary() const { return plugin_->is_binary(); }
    bool is_in_transaction() const { return current_ != nullptr; }
    /// Returns the position before which every transaction has been passed to the sink completely.
    Lsn position() const { return position_; }
    /// Returns the end position of the last decoded transaction, or 0.
    Lsn last_commit() const { return last_commit_; }
    /// See ChangeReader::wait().
    Status wait(std::chrono::milliseconds timeout) { return reader_->wait(timeout); }

  private:
    void end_transaction();

    SessionContext& session_;
    const std::unique_ptr<Transaction> placeholder_;
    TempSpace temp_;
    ExecContext evaluation_;
    CatalogPtr catalog_;
    DraftTypes types_;  // of `catalog_`
    std::optional<MaskGuard> guard_;
    std::unique_ptr<OutputPlugin> plugin_;
    std::unique_ptr<ChangeReader> reader_;
    const StreamTransaction* current_ = nullptr;
    Lsn position_ = 0, last_commit_ = 0;
};

}  // namespace aerolith
