#pragma once

#include <deque>

#include "executor/operators/operator.h"
#include "executor/parallel/crew.h"
#include "session/client.h"
#include "session/copy/copy_encoder.h"

namespace aerolith {

/// What COPY TO sends of the rows that are pushed into it, made ahead by another thread. It stops at a
/// row that fails, and when it has so many bytes. It shares no cache line with another thread's.
class alignas(64) PrintedRows final : public RowSink {
  public:
    PrintedRows(CopyEncoder encoder, std::size_t most_bytes)
        : encoder_(std::move(encoder)), most_bytes_(most_bytes) {}
    Result<bool> push(Chunk& chunk) override;
    /// Its memory stays.
    void clear();

  private:
    friend class CopyWriter;

    CopyEncoder encoder_;
    std::size_t most_bytes_;
    std::vector<std::size_t> ends_;  // of the rows in the encoder
    bool has_stopped_ = false;
};

/// Writes pushed rows to the client as a COPY TO stream, one message each: clients that read row by row
/// expect that. Of many rows other threads make the texts, while this one reads and sends.
class CopyWriter final : public RowSink {
  public:
    CopyWriter(Client& client, CopyOptions options, std::vector<CopyColumn> columns,
               const FormatSettings& format);
    void set_crew(const Crew& crew);
    Status begin();
    Result<bool> push(Chunk& chunk) override;
    Status end();
    std::uint64_t rows() const { return rows_; }

    /// Whether its columns are printed without the session.
    bool prints_anywhere() const;
    PrintedRows new_printed_rows(std::size_t most_bytes) const;
    /// In the place of push(). false: they have to be pushed.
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
    std::optional<PrintedRows> spare_;  // of the last batch, with its memory
    Crew crew_;
    std::uint64_t rows_ = 0;
    std::deque<std::unique_ptr<Batch>> batches_;
};

}  // namespace aerolith
