#pragma once

#include <deque>

#include "copy/file_format.h"
#include "executor/operator.h"
#include "executor/parallel/worker_group.h"
#include "portal/client.h"

namespace aerolith {

/// A buffer in which a worker thread encodes rows for COPY TO ahead of sending. Stops accepting rows when one fails to
/// encode or the buffer reaches `max_bytes`. Aligned to avoid false sharing.
class alignas(64) EncodedCopyRows final : public RowSink {
  public:
    EncodedCopyRows(std::unique_ptr<CopyEncoder> encoder, std::size_t max_bytes)
        : encoder_(std::move(encoder)), max_bytes_(max_bytes) {}
    Result<bool> push(Chunk& chunk) override;
    /// Empties the buffer but keeps its memory.
    void clear();

  private:
    friend class CopyWriter;

    std::unique_ptr<CopyEncoder> encoder_;
    std::size_t max_bytes_;
    std::vector<std::size_t> ends_;  // end offset of each row in the encoder's buffer
    bool has_stopped_ = false;
};

/// Writes pushed rows to the client as a COPY TO stream, with one message per row, as clients that read row by row
/// expect. For large results, worker threads encode the rows while this thread reads and sends.
class CopyWriter final : public RowSink {
  public:
    CopyWriter(Client& client, CopyOptions options, std::vector<CopyColumn> columns,
               const FormatSettings& format);
    void set_worker_group(const WorkerGroup& worker_group);
    Status begin();
    Result<bool> push(Chunk& chunk) override;
    Status end();
    std::uint64_t rows() const { return rows_; }

    /// Returns true if each row can be formatted without the others and without the session, and thus on any thread.
    bool can_encode_in_parallel() const;
    EncodedCopyRows new_encoded_rows(std::size_t max_bytes) const;
    /// Sends the rows that a worker has encoded into `printed`, as an alternative to push(). Returns false, sending
    /// nothing, if `printed` stopped accepting rows or its rows would be the first of the stream; the caller must then
    /// push the rows.
    Result<bool> send_if_complete(const EncodedCopyRows& printed);

  private:
    struct Batch {
        Chunk chunk;
        EncodedCopyRows printed;
        std::optional<BackgroundTask> task = {};
    };

    Status send(const EncodedCopyRows& printed);
    Status send_rows(const Chunk& chunk, std::size_t from);
    Status send_batches(std::size_t left);

    Client& client_;
    const CopyOptions options_;
    const std::vector<CopyColumn> columns_;
    const FormatSettings format_;  // a copy, as other threads read it
    std::unique_ptr<CopyEncoder> encoder_;
    std::optional<EncodedCopyRows> spare_;  // the last batch's buffer, kept for reuse
    WorkerGroup worker_group_;
    std::uint64_t rows_ = 0;
    std::deque<std::unique_ptr<Batch>> batches_;
};

}  // namespace aerolith
