#pragma once

#include <deque>

#include "copy/copy_encoder.h"
#include "executor/operators/operator.h"
#include "executor/parallel/crew.h"
#include "portal/client.h"

namespace aerolith {

/// A buffer in which a worker thread encodes rows for COPY TO ahead of sending. Stops accepting rows when one fails to
/// encode or the buffer reaches `most_bytes`. Aligned to avoid false sharing.
class alignas(64) PrintedRows final : public RowSink {
  public:
    PrintedRows(CopyEncoder encoder, std::size_t most_bytes)
        : encoder_(std::move(encoder)), most_bytes_(most_bytes) {}
    Result<bool> push(Chunk& chunk) override;
    /// Empties the buffer but keeps its memory.
    void clear();

  private:
    friend class CopyWriter;

    CopyEncoder encoder_;
    std::size_t most_bytes_;
    std::vector<std::size_t> ends_;  // end offset of each row in the encoder's buffer
    bool has_stopped_ = false;
};

/// Writes pushed rows to the client as a COPY TO stream, with one message per row, as clients that read row by row
/// expect. For large results, worker threads encode the rows while this thread reads and sends.
class CopyWriter final : public RowSink {
  public:
    CopyWriter(Client& client, CopyOptions options, std::vector<CopyColumn> columns,
               const FormatSettings& format);
    void set_crew(const Crew& crew);
    Status begin();
    Result<bool> push(Chunk& chunk) override;
    Status end();
    std::uint64_t rows() const { return rows_; }

    /// Returns true if all columns can be formatted without the session, and thus on any thread.
    bool prints_anywhere() const;
    PrintedRows new_printed_rows(std::size_t most_bytes) const;
    /// Sends pre-encoded rows instead of push(). Returns false, sending nothing, if `printed` is incomplete or would
    /// begin the stream; the caller must then push the rows.
    Result<bool> send_if_whole(const PrintedRows& printed);

  private:
    struct Batch {
        Chunk chunk;
        PrintedRows printed;
        std::optional<CrewTask> task = {};
    };

    Status send(const PrintedRows& printed);
    Status send_rows(const Chunk& chunk, std::size_t from);
    Status send_batches(std::size_t left);

    Client& client_;
    const CopyOptions options_;
    const std::vector<CopyColumn> columns_;
    const FormatSettings format_;  // a copy, as other threads read it
    CopyEncoder encoder_;
    std::optional<PrintedRows> spare_;  // the last batch's buffer, kept for reuse
    Crew crew_;
    std::uint64_t rows_ = 0;
    std::deque<std::unique_ptr<Batch>> batches_;
};

}  // namespace aerolith
