#pragma once

#include <memory>

#include "features/logical_decoding/output/output_options.h"
#include "replication/stream/change.h"

namespace aerolith {

class CatalogView;
struct Encoding;
struct ExecContext;

/// One unit of a plugin's output: an XLogData message, or a row of pg_logical_slot_get_changes().
struct OutputMessage {
    Lsn position;
    std::uint32_t xid;
    std::string_view data;
    /// True if the message only prepares the next one. The replication protocol sends it without a position.
    bool is_preamble;
};

/// Receives the output of a plugin.
class OutputSink {
  public:
    virtual ~OutputSink() = default;
    virtual Status write(const OutputMessage& message) = 0;
};

/// The services that a plugin uses. They must outlive it.
struct OutputContext {
    /// During OutputPlugin::change(), its catalog is that of the change. It may have no open transaction.
    CatalogView& session;
    ExecContext& evaluation;  ///< for immutable expressions
    const Encoding& client_encoding;
    OutputSink& sink;
};

/// Formats the change stream for a consumer. Must not be used after an error.
class OutputPlugin {
  public:
    explicit OutputPlugin(const OutputContext& context) : context_(context) {}
    virtual ~OutputPlugin() = default;

    /// Returns true if the output is not text.
    virtual bool is_binary() const { return false; }
    /// Returns the size of the output that the sink has not received yet.
    std::size_t buffered_bytes() const { return out_.size(); }
    /// Returns false to omit the transactions from this origin.
    virtual bool accepts(const ChangeOrigin& origin) const = 0;
    /// Discards everything derived from the catalog.
    virtual void invalidate() = 0;

    /// Formats a transaction. A non-transactional message is passed to change() alone.
    virtual Status begin(const StreamTransaction& transaction) = 0;
    virtual Status change(const StreamTransaction& transaction, const StreamChange& change) = 0;
    virtual Status commit(const StreamTransaction& transaction) = 0;

  protected:
    /// Returns the position of a change. Confirming that of a non-transactional message consumes the message.
    static Lsn change_position(const StreamTransaction& transaction) {
        return transaction.transactional ? begin_lsn(transaction.commit)
                                         : end_lsn(transaction.commit);
    }
    /// Returns the commit time as a timestamptz. A replayed transaction keeps the time of its origin.
    static std::int64_t commit_time(const StreamTransaction& transaction);
    /// Returns commit_time() in ISO style and the session's time zone.
    std::string commit_time_text(const StreamTransaction& transaction) const;

    /// Passes `out_` to the sink and clears it.
    Status emit_change(const StreamTransaction& transaction, bool is_preamble = false) {
        return emit({change_position(transaction), transaction.transactional ? transaction.xid : 0,
                     out_, is_preamble});
    }
    Status emit_commit(const StreamTransaction& transaction) {
        return emit({end_lsn(transaction.commit), transaction.xid, out_, false});
    }

    const OutputContext context_;
    std::string out_;

  private:
    Status emit(const OutputMessage& message);
};

/// Creates a plugin. Fails if the options are invalid.
using OutputPluginFactory = Result<std::unique_ptr<OutputPlugin>>(const OutputOptions&,
                                                                  const OutputContext&);
OutputPluginFactory make_pgoutput, make_test_decoding, make_wal2json;

/// Returns the factory of the plugin `name`. Fails with 58P01 if there is none.
Result<OutputPluginFactory*> find_output_plugin(std::string_view name);

}  // namespace aerolith
